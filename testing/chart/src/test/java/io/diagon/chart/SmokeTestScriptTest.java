package io.diagon.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.diagon.testing.Repository;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The script of {@code helm test}, with correct and wrong responses. */
class SmokeTestScriptTest {
    private static final String NOVELS = "{\"key\":\"novel\",\"doc_count\":2,\"pages\":{\"value\":600.0}}";

    private static final Map<String, String> ANSWERS = Map.of(
            "GET /_cluster/health", "{\"status\":\"green\",\"timed_out\":false}",
            "PUT /index", "{\"acknowledged\":true}",
            "POST /index/_bulk", "{\"errors\":false}",
            "GET /index/_doc/2", "{\"_source\":{\"title\":\"tales of the unexpected\"}}",
            "POST /index/_search",
                    "{\"_shards\":{\"failed\":0},\"hits\":{\"total\":{\"value\":2,\"relation\":\"eq\"}},"
                            + "\"aggregations\":{\"kinds\":{\"buckets\":[" + NOVELS + "]}}}",
            "DELETE /index/_doc/1", "{\"result\":\"deleted\"}",
            "GET /index/_count", "{\"count\":2}",
            "DELETE /index", "{\"acknowledged\":true}");

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private volatile String brokenCall = "";
    private volatile String login = "";
    private HttpServer server;

    @TempDir
    Path directory;

    private record Outcome(int code, String output) {}

    @BeforeEach
    void listen() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String call =
                    exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
            calls.add(call);
            exchange.getRequestBody().readAllBytes();
            String answer = call.endsWith("/authinfo") ? "{\"user_name\":\"admin\"}" : ANSWERS.getOrDefault(call, "{}");
            byte[] body = (call.equals(brokenCall) ? "{\"error\":\"é\"}" : answer).getBytes(StandardCharsets.UTF_8);
            boolean accepted =
                    login.isEmpty() || login.equals(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(accepted ? 200 : 401, body.length);
            try (var out = exchange.getResponseBody()) {
                out.write(body);
            }
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void passesWithCorrectResponses() throws Exception {
        Outcome outcome = run();
        assertThat(outcome.output()).endsWith("all checks passed\n");
        assertThat(outcome.code()).isZero();
        assertThat(calls).containsAll(ANSWERS.keySet()).endsWith("DELETE /index");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /_cluster/health",
                "PUT /index",
                "POST /index/_bulk",
                "GET /index/_doc/2",
                "POST /index/_search",
                "DELETE /index/_doc/1",
                "GET /index/_count",
                "DELETE /index"
            })
    void failsWithAWrongResponseAndDeletesItsIndex(String call) throws Exception {
        brokenCall = call;
        Outcome outcome = run();
        assertThat(outcome.code()).isEqualTo(1);
        assertThat(outcome.output()).contains("FAILED: ").contains("{\"error\":\"é\"}");
        assertThat(calls).endsWith("DELETE /index");
    }

    @Test
    void logsInWithThePasswordOfItsDirectory() throws Exception {
        login = "Basic " + Base64.getEncoder().encodeToString("admin:a \"long\" one".getBytes(StandardCharsets.UTF_8));
        Files.writeString(directory.resolve("password"), "a \"long\" one\n");
        assertThat(run().output()).endsWith("all checks passed\n");

        Files.writeString(directory.resolve("password"), "another one");
        assertThat(run().output()).contains("FAILED: admin logs in");
    }

    @Test
    void failsIfASecureClusterAnswersWithoutAPassword() throws Exception {
        Files.writeString(directory.resolve("password"), "a password");
        assertThat(run().output()).contains("FAILED: a request without a password is refused");
    }

    @Test
    void failsWithoutAServer() throws Exception {
        server.stop(0);
        assertThat(run().code()).isEqualTo(1);
    }

    private Outcome run() throws IOException, InterruptedException {
        Path file = directory.resolve("smoke-test.sh");
        Files.writeString(file, Repository.read(Repository.CHART.resolve("files/smoke-test.sh")));
        ProcessBuilder script = new ProcessBuilder("bash", file.toString()).redirectErrorStream(true);
        script.environment()
                .putAll(Map.of(
                        "HOST",
                        server.getAddress().getHostString(),
                        "URL",
                        "http://search.example.com:" + server.getAddress().getPort(),
                        "INDEX",
                        "index"));
        Process process = script.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Outcome(process.waitFor(), output);
    }
}
