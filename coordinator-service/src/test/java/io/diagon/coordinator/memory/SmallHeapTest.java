package io.diagon.coordinator.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexRouting;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.ShardRouting;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks that a coordinator with a heap of 128 MB and few connections rejects requests that are too large for it, and
 * serves the next one.
 */
class SmallHeapTest {
    private static final int MAX_CONNECTIONS = 64;

    private static final Pattern LENGTH = Pattern.compile("(?i)content-length: ([0-9]+)");

    private static LargeDocumentsNode node;
    private static CoordinatorProcess coordinator;

    @BeforeAll
    static void start() throws IOException {
        node = new LargeDocumentsNode();
        ClusterStateMessage state = ClusterStateMessage.newBuilder()
                .setClusterUuid("cluster")
                .setVersion(1)
                .addNodes(Node.newBuilder()
                        .setId("node")
                        .setName("node")
                        .setEphemeralId("node")
                        .setHost("127.0.0.1")
                        .setGrpcPort(node.port())
                        .addRoles(NodeRole.DATA))
                .addIndices(IndexMetadata.newBuilder()
                        .setName("books")
                        .setUuid("books")
                        .setNumberOfShards(1))
                .addRouting(IndexRouting.newBuilder()
                        .setIndexUuid("books")
                        .addShards(ShardRouting.newBuilder()
                                .setPrimary(true)
                                .setNodeId("node")
                                .setState(ShardRouting.State.STARTED)))
                .build();
        coordinator = new CoordinatorProcess(
                state,
                List.of("-Xmx128m", "-XX:TieredStopAtLevel=1"),
                "--diagon.http.max-connections=" + MAX_CONNECTIONS,
                "--diagon.worker.heap=128MB",
                "--diagon.http.read-timeout=5s");
    }

    @AfterAll
    static void stop() {
        if (coordinator != null) {
            coordinator.close();
        }
        node.close();
    }

    @AfterEach
    void servesTheNextRequest() throws IOException {
        HttpResponse<String> next = coordinator.send("GET", "/books/_search?size=20", new byte[0]);
        assertThat(next.statusCode()).as(shortened(next)).isEqualTo(200);
        assertThat(next.body()).hasSizeGreaterThan(20 * LargeDocumentsNode.DOCUMENT_BYTES);
        assertThat(coordinator.alive()).isTrue();
    }

    private static String shortened(HttpResponse<String> answer) {
        return answer.body().substring(0, Math.min(500, answer.body().length()));
    }

    private static void assertRefused(HttpResponse<String> answer) {
        assertThat(answer.body())
                .as(shortened(answer))
                .contains("circuit_breaking_exception", "Data too large", "\"bytes_limit\":");
        assertThat(answer.statusCode()).isEqualTo(429);
    }

    /** Sends the same request several times concurrently. */
    private static List<HttpResponse<String>> together(int count, String target) {
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<HttpResponse<String>>> answers = IntStream.range(0, count)
                    .mapToObj(i -> CompletableFuture.supplyAsync(() -> get(target), clients))
                    .toList();
            return answers.stream().map(CompletableFuture::join).toList();
        }
    }

    private static HttpResponse<String> get(String target) {
        try {
            return coordinator.send("GET", target, new byte[0]);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static HttpResponse<String> post(String target, String body) throws IOException {
        return coordinator.send("POST", target, body.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void rejectsPagesThatExceedTheHeap() {
        together(5, "/books/_search?size=600").forEach(SmallHeapTest::assertRefused);
    }

    /** Requests reserve their memory in steps, so those of one round may all reject each other. */
    @Test
    void servesOrRejectsConcurrentPages() {
        assertThat(IntStream.range(0, 5).anyMatch(_ -> servesSomeConcurrentPages()))
                .isTrue();
    }

    private static boolean servesSomeConcurrentPages() {
        List<HttpResponse<String>> answers = together(8, "/books/_search?size=100");
        for (HttpResponse<String> answer : answers) {
            if (answer.statusCode() == 200) {
                assertThat(answer.body()).hasSizeGreaterThan(100 * LargeDocumentsNode.DOCUMENT_BYTES);
            } else {
                assertRefused(answer);
            }
        }
        return answers.stream().anyMatch(answer -> answer.statusCode() == 200);
    }

    @Test
    void limitsScrollsMultiSearchesAndMultiGets() throws IOException {
        assertRefused(post("/books/_search?scroll=1m&size=600", "{}"));
        String ids = IntStream.range(0, 600).mapToObj(id -> "\"" + id + "\"").collect(Collectors.joining(","));
        assertRefused(post("/books/_mget", "{\"ids\":[" + ids + "]}"));
        // Concurrent searches may all reject each other.
        HttpResponse<String> searches =
                post("/books/_msearch?max_concurrent_searches=1", "{}\n{\"size\":100}\n".repeat(8));
        assertThat(searches.statusCode()).isEqualTo(200);
        assertThat(searches.body()).contains("circuit_breaking_exception", "\"status\":429", "\"status\":200");
    }

    @Test
    void rejectsSmallGzipBodyWithALargeTree() throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
            gzip.write("{\"query\":{\"terms\":{\"a\":[0".getBytes(StandardCharsets.US_ASCII));
            byte[] zeros = ",0".repeat(1 << 19).getBytes(StandardCharsets.US_ASCII);
            for (int i = 0; i < 16; i++) {
                gzip.write(zeros);
            }
            gzip.write("]}}}".getBytes(StandardCharsets.US_ASCII));
        }
        assertThat(packed.size()).isLessThan(100_000);
        assertRefused(coordinator.send("POST", "/books/_search", packed.toByteArray(), "Content-Encoding", "gzip"));
    }

    @Test
    void manyWildcardsInFilterPathTakeLittleMemory() throws IOException {
        HttpResponse<String> answer = get("/books/_search?size=20&filter_path=" + "**.".repeat(300) + "_id");
        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.body()).contains("{\"_id\":\"d19\"}");
    }

    @Test
    void announcedBodiesReserveNoMemory() throws IOException {
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < 20; i++) {
                Socket socket = new Socket("127.0.0.1", coordinator.port());
                idle.add(socket);
                socket.getOutputStream()
                        .write(("POST /_bulk HTTP/1.1\r\nHost: a\r\nContent-Type: application/x-ndjson\r\n"
                                        + "Content-Length: 50000000\r\n\r\n{")
                                .getBytes(StandardCharsets.US_ASCII));
            }
            HttpResponse<String> answer = post("/books/_search", "{\"size\":1}");
            assertThat(answer.statusCode()).as(shortened(answer)).isEqualTo(200);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @Test
    void missingBodyTimesOut() throws IOException {
        try (Socket socket = new Socket("127.0.0.1", coordinator.port())) {
            String answer = exchange(
                    socket,
                    "POST /books/_search HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\n"
                            + "Content-Length: 100\r\n\r\n{");
            assertThat(answer).startsWith("HTTP/1.1 408").containsIgnoringCase("connection: close");
        }
    }

    private static String exchange(Socket socket) throws IOException {
        return exchange(socket, "GET / HTTP/1.1\r\nHost: a\r\n\r\n");
    }

    /** Sends a request, reads the response by its content length and returns its head. */
    private static String exchange(Socket socket, String request) throws IOException {
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        InputStream in = socket.getInputStream();
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("connection was closed after [" + head + "]");
            }
            head.append((char) next);
        }
        Matcher length = LENGTH.matcher(head);
        assertThat(length.find()).as(head.toString()).isTrue();
        in.readNBytes(Integer.parseInt(length.group(1)));
        return head.toString();
    }

    @Test
    void connectionServesAThousandRequests() throws IOException {
        try (Socket socket = new Socket("127.0.0.1", coordinator.port())) {
            for (int i = 0; i < 1000; i++) {
                assertThat(exchange(socket)).startsWith("HTTP/1.1 200").doesNotContainIgnoringCase("connection: close");
            }
        }
    }

    @Test
    void closesIdleConnectionsForNewOnes() throws IOException {
        List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i < 2 * MAX_CONNECTIONS; i++) {
                Socket socket = new Socket("127.0.0.1", coordinator.port());
                silent.add(socket);
                assertThat(exchange(socket)).startsWith("HTTP/1.1 200");
            }
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }
}
