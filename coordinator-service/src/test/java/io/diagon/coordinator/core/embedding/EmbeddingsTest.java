package io.diagon.coordinator.core.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.diagon.embedding.ModelRuntime;
import io.diagon.error.SearchException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Uses a model behind HTTP, whose embedding of a text is its length. */
class EmbeddingsTest {
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final Semaphore waiting = new Semaphore(0);
    private final CountDownLatch released = new CountDownLatch(1);
    private HttpServer server;
    private Embeddings embeddings;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::respond);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
        embeddings = new Embeddings(new EmbeddingSettings(
                null,
                0,
                Map.of(
                        "m",
                        new EmbeddingSettings.Model(
                                null,
                                ModelRuntime.Pooling.MEAN,
                                URI.create("http://127.0.0.1:"
                                        + server.getAddress().getPort()),
                                "small",
                                Files.writeString(directory.resolve("key"), "key\n"),
                                "query: ",
                                ""))));
    }

    @AfterEach
    void stop() {
        released.countDown();
        embeddings.close();
        server.stop(0);
    }

    private void respond(HttpExchange exchange) throws IOException {
        JsonNode request = JsonMapper.shared().readTree(exchange.getRequestBody());
        requests.add(exchange.getRequestHeaders().getFirst("Authorization") + " "
                + request.path("model").asString());
        JsonNode input = request.path("input");
        String first = input.path(0).asString();
        if (first.equals("slow")) {
            waiting.release();
            try {
                released.await();
            } catch (InterruptedException interrupted) {
                throw new IOException(interrupted);
            }
        }
        List<String> items = IntStream.range(first.equals("short") ? 1 : 0, input.size())
                .mapToObj(i -> "{\"index\": " + i + ", \"embedding\": ["
                        + input.get(i).asString().length() + "]}")
                .toList();
        byte[] body = (first.equals("garbage") ? "<html>" : "{\"data\": " + items.reversed() + "}")
                .getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(first.equals("busy") ? 503 : 200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    @Test
    void chunksAreSentInBatchesAndKeepTheirOrder() {
        List<float[]> vectors = embeddings.ofChunks(
                "m", IntStream.range(0, 40).mapToObj("a"::repeat).toList());
        assertThat(vectors.stream().map(vector -> (int) vector[0]))
                .containsExactlyElementsOf(IntStream.range(0, 40).boxed().toList());
        assertThat(requests).hasSize(3).containsOnly("Bearer key small");
    }

    @Test
    void queriesDoNotWaitForDocumentsAndAreCached() throws Exception {
        Thread documents = Thread.ofVirtual().start(() -> embeddings.ofChunks("m", Collections.nCopies(500, "slow")));
        waiting.acquire(8); // all threads for documents
        assertThat(embeddings.progress().pendingChunks()).isEqualTo(500);
        assertThat(embeddings.ofQuery("m", "abc", () -> {})).containsExactly(10);
        assertThat(embeddings.ofQuery("m", "abc", () -> fail("blocks"))).containsExactly(10);
        released.countDown();
        documents.join();
        assertThat(embeddings.progress().chunks()).isEqualTo(500);
    }

    @ParameterizedTest
    @CsvSource({
        "m,busy,status [503]",
        "m,garbage,malformed",
        "m,short,for each text",
        "x,a,no such model",
        "all-minilm-l6-v2,a,embeddings module"
    })
    void failuresSayWhatIsWrong(String model, String text, String reason) {
        assertThatThrownBy(() -> embeddings.ofChunks(model, List.of(text, "b")))
                .isInstanceOf(SearchException.class)
                .hasMessageContaining(reason);
        assertThat(embeddings.progress().pendingChunks()).isZero();
    }

    @Test
    void chunksEndWithSentencesAndLoseNothing() {
        assertThat(Chunks.of("One two three. ".repeat(100))).hasSize(2).allMatch(chunk -> chunk.endsWith("three."));
        for (String text : List.of("x".repeat(2_500), "語".repeat(1_000), "😀".repeat(700))) {
            assertThat(String.join("", Chunks.of(text))).isEqualTo(text);
            assertThat(Chunks.of(text)).hasSize(3);
        }
    }
}
