package io.diagon.chart;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.diagon.testing.Repository;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** The script of the Job that creates Secrets, with a fake Kubernetes API. */
class SecretsScriptTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String RENEWED = "wrote a-master-tls\nwrote a-coordinator-tls\nwrote a-data-tls\n";

    private final Map<String, JsonNode> secrets = new ConcurrentHashMap<>();
    private final Map<String, String> environment = new HashMap<>(Map.of(
            "PREFIX",
            "a",
            "RELEASE",
            "a",
            "PASSWORD_KEY",
            "password",
            "AUTHORITIES",
            "1",
            "NAMES",
            "a.example.com",
            "DAYS",
            "825",
            "REVISION",
            "1"));
    private HttpServer server;

    @TempDir
    Path account;

    @BeforeEach
    void install() throws Exception {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/secrets", this::answer);
        server.start();
        Files.writeString(account.resolve("token"), "valid");
        environment.put("ACCOUNT", account.toString());
        environment.put("API", "http://127.0.0.1:" + server.getAddress().getPort() + "/secrets");
        assertThat(run()).isEqualTo("wrote a-admin\nwrote a-ca-1\n" + RENEWED);
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void createsAPasswordAndACertificateForEachRole() throws Exception {
        assertThat(new String(value("a-admin", "password"), UTF_8)).matches("[0-9a-f]{32}");
        assertThat(certificate("a-data-tls").getSubjectX500Principal().getName())
                .contains("OU=diagon-data-node");
        assertThat(certificate("a-coordinator-tls").getSubjectAlternativeNames())
                .contains(List.of(2, "a.example.com"));
        certificate("a-master-tls").verify(certificate("a-ca-1").getPublicKey());
    }

    @Test
    void laterRunsCreateOnlyWhatIsMissing() throws Exception {
        environment.put("DASHBOARDS", "true");
        assertThat(run()).isEqualTo("wrote a-dashboards\n");
        assertThat(run()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"REVISION, 2", "NAMES, b.example.com", "DAYS, 90"})
    void otherValuesRenewOnlyTheCertificates(String variable, String value) throws Exception {
        environment.put(variable, value);
        assertThat(run()).isEqualTo(RENEWED);
    }

    @Test
    void renewsACertificateInTheLastThirdOfItsTime() throws Exception {
        JsonNode metadata = secret("a-master-tls").get("metadata");
        environment.put("DAYS", "270");
        run();
        ((ObjectNode) secret("a-master-tls")).set("metadata", metadata);
        environment.put("DAYS", "825");
        assertThat(run()).contains("wrote a-master-tls");
    }

    @Test
    void replacesTheAuthorityOnlyInThreeSteps() throws Exception {
        assertThat(runWithAuthorities("2")).contains("FAILED: nodes would refuse each other");
        assertThat(runWithAuthorities("2 1")).startsWith("FAILED");
        assertThat(runWithAuthorities("1 2")).isEqualTo(RENEWED);
        assertThat(runWithAuthorities("2")).startsWith("FAILED");
        assertThat(runWithAuthorities("2 1")).isEqualTo(RENEWED);
        assertThat(runWithAuthorities("2")).isEqualTo(RENEWED);
        assertThat(value("a-data-tls", "ca.crt")).isEqualTo(value("a-ca-2", "tls.crt"));
        certificate("a-data-tls").verify(certificate("a-ca-2").getPublicKey());
    }

    @Test
    void aRefusalIsNotTakenForAMissingSecret() throws Exception {
        Files.writeString(account.resolve("token"), "expired");
        assertThat(run()).startsWith("FAILED: GET").contains("status 401").hasLineCount(1);
    }

    private void answer(HttpExchange exchange) throws IOException {
        String name = exchange.getRequestURI().getPath().replaceFirst("/secrets/?", "");
        int status;
        if (!"Bearer valid".equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
            status = 401;
        } else if (exchange.getRequestMethod().equals("GET")) {
            status = secrets.containsKey(name) ? 200 : 404;
        } else {
            JsonNode secret = JSON.readTree(exchange.getRequestBody());
            status = exchange.getRequestMethod().equals("POST")
                    ? (secrets.putIfAbsent(secret.at("/metadata/name").asString(), secret) == null ? 201 : 409)
                    : (secrets.replace(name, secret) == null ? 404 : 200);
        }
        byte[] body = (status == 200 ? secret(name).toPrettyString().replace("\" : ", "\": ") : "{}").getBytes(UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        try (var out = exchange.getResponseBody()) {
            out.write(body);
        }
    }

    private JsonNode secret(String name) {
        return Objects.requireNonNull(secrets.get(name), name);
    }

    private byte[] value(String name, String key) {
        return Base64.getDecoder().decode(secret(name).at("/data/" + key).asString());
    }

    private X509Certificate certificate(String name) throws CertificateException {
        return (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(value(name, "tls.crt")));
    }

    private String runWithAuthorities(String numbers) throws IOException, InterruptedException {
        environment.put("AUTHORITIES", numbers);
        return run();
    }

    private String run() throws IOException, InterruptedException {
        ProcessBuilder script = new ProcessBuilder(
                        "bash", Repository.CHART.resolve("files/secrets.sh").toString())
                .redirectErrorStream(true);
        script.environment().putAll(environment);
        Process process = script.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(output.contains("FAILED") ? 1 : 0);
        return output;
    }
}
