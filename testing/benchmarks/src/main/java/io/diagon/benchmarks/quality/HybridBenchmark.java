package io.diagon.benchmarks.quality;

import io.diagon.benchmarks.Arguments;
import io.diagon.benchmarks.cluster.Endpoint;
import io.diagon.benchmarks.quality.TestCollection.Hit;
import io.diagon.testing.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Gatherers;
import tools.jackson.databind.json.JsonMapper;

/**
 * Measures nDCG@10 of words, of embeddings and of both on a local cluster. Every query and mapping has the default
 * parameters.
 */
public final class HybridBenchmark {
    private static final JsonMapper JSON = JsonMapper.shared();

    private HybridBenchmark() {}

    /** @param arguments {@code collections}: their directories; {@code models}: ids of models with 384 dimensions */
    public static void main(String[] arguments) throws IOException {
        Arguments options = Arguments.parse(Map.of("collections", "", "models", "all-minilm-l6-v2"), arguments);
        System.out.println("| collection | model | documents a second | BM25 | neural | hybrid | hybrid ÷ BM25 | BM25, "
                + "english | hybrid, english |");
        System.out.println("|---|---|---:|---:|---:|---:|---:|---:|---:|");
        try (LocalCluster cluster = LocalCluster.startForMeasurement(1)) {
            Endpoint endpoint = Endpoint.of(cluster);
            for (String model : options.list("models")) {
                for (Path directory :
                        options.list("collections").stream().map(Path::of).toList()) {
                    TestCollection collection = TestCollection.read(directory);
                    double rate = index(endpoint, collection, model);
                    ToDoubleFunction<Function<String, Object>> gain = query -> gain(endpoint, collection, query);
                    double words = gain.applyAsDouble(text -> match("text", text));
                    double both = gain.applyAsDouble(text -> hybrid("text", text));
                    System.out.printf(
                            Locale.ROOT,
                            "| %s | %s | %.0f | %.3f | %.3f | %.3f | %.2f | %.3f | %.3f |%n",
                            directory.getFileName(),
                            model,
                            rate,
                            words,
                            gain.applyAsDouble(HybridBenchmark::neural),
                            both,
                            both / words,
                            gain.applyAsDouble(text -> match("text.english", text)),
                            gain.applyAsDouble(text -> hybrid("text.english", text)));
                    endpoint.send("DELETE", "/quality", "");
                }
            }
        }
    }

    /** Returns documents per second. */
    private static double index(Endpoint endpoint, TestCollection collection, String model) {
        endpoint.send("PUT", "/quality", """
            {"mappings": {"properties": {"text":
              {"type": "semantic", "model_id": "%s", "dimension": 384,
               "fields": {"english": {"type": "text", "analyzer": "english"}}}}}}""".formatted(model));
        long start = System.nanoTime();
        collection.documents().entrySet().stream()
                .map(document -> "{\"index\": {\"_id\": \"" + document.getKey() + "\"}}\n"
                        + JSON.writeValueAsString(Map.of("text", document.getValue())) + "\n")
                .gather(Gatherers.windowFixed(200))
                .map(lines -> endpoint.send("POST", "/quality/_bulk?filter_path=items.*.error", String.join("", lines)))
                .filter(errors -> !errors.equals("{}"))
                .forEach(errors -> {
                    throw new IllegalStateException(errors);
                });
        endpoint.send("POST", "/quality/_refresh", "");
        return collection.documents().size() / ((System.nanoTime() - start) / 1e9);
    }

    private static Object match(String field, String text) {
        return Map.of("match", Map.of(field, text));
    }

    private static Object neural(String text) {
        return Map.of("neural", Map.of("text", Map.of("query_text", text)));
    }

    private static Object hybrid(String field, String text) {
        return Map.of("hybrid", Map.of("queries", List.of(match(field, text), neural(text))));
    }

    private static double gain(Endpoint endpoint, TestCollection collection, Function<String, Object> query) {
        Map<String, List<Hit>> run = new HashMap<>();
        collection.topics().forEach((topic, text) -> {
            String response = endpoint.send(
                    "POST",
                    "/quality/_search",
                    JSON.writeValueAsString(Map.of("_source", false, "query", query.apply(text))));
            run.put(
                    topic,
                    JSON.readTree(response)
                            .at("/hits/hits")
                            .valueStream()
                            .map(hit -> new Hit(
                                    hit.path("_id").asString(),
                                    hit.path("_score").asDouble()))
                            .toList());
        });
        return Measures.of(run, collection.judgments()).gain();
    }
}
