package io.diagon.springai;

import java.net.URI;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.hc.core5.http.HttpHost;
import org.junit.jupiter.api.Nested;
import org.opensearch.client.opensearch.OpenSearchClient;
import org.opensearch.client.transport.httpclient5.ApacheHttpClient5TransportBuilder;
import org.springframework.ai.document.Document;
import org.springframework.ai.embedding.Embedding;
import org.springframework.ai.embedding.EmbeddingModel;
import org.springframework.ai.embedding.EmbeddingRequest;
import org.springframework.ai.embedding.EmbeddingResponse;
import org.springframework.ai.test.vectorstore.BaseVectorStoreTests;
import org.springframework.ai.vectorstore.VectorStore;
import org.springframework.ai.vectorstore.opensearch.OpenSearchVectorStore;

/** The unchanged contract tests, with both kinds of search that the store has. */
class VectorStoreTest {
    private static final OpenSearchClient CLIENT = new OpenSearchClient(
            ApacheHttpClient5TransportBuilder.builder(HttpHost.create(URI.create(System.getProperty("diagon.url"))))
                    .build());

    @Nested
    class Exact extends BaseVectorStoreTests {
        @Override
        protected void executeTest(Consumer<VectorStore> test) {
            test.accept(store(false));
        }
    }

    @Nested
    class Approximate extends BaseVectorStoreTests {
        @Override
        protected void executeTest(Consumer<VectorStore> test) {
            test.accept(store(true));
        }
    }

    private static VectorStore store(boolean isApproximate) {
        OpenSearchVectorStore store = OpenSearchVectorStore.builder(CLIENT, new LetterCounts())
                .index("store-" + UUID.randomUUID())
                .useApproximateKnn(isApproximate)
                .dimensions(LetterCounts.DIMENSION)
                .initializeSchema(true)
                .build();
        store.afterPropertiesSet();
        return store;
    }

    /** Spring AI embeds in the application, so the model has no part in what is tested. */
    private static final class LetterCounts implements EmbeddingModel {
        static final int DIMENSION = 32;

        @Override
        public EmbeddingResponse call(EmbeddingRequest request) {
            List<String> texts = request.getInstructions();
            return new EmbeddingResponse(IntStream.range(0, texts.size())
                    .mapToObj(i -> new Embedding(counts(texts.get(i)), i))
                    .toList());
        }

        @Override
        public float[] embed(Document document) {
            return counts(document.getText());
        }

        private static float[] counts(String text) {
            float[] counts = new float[DIMENSION];
            text.chars().forEach(letter -> counts[letter % DIMENSION]++);
            return counts;
        }
    }
}
