package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.Arguments;
import io.diagon.benchmarks.Machine;
import io.diagon.benchmarks.corpus.Recall;
import io.diagon.benchmarks.corpus.VectorCorpus;
import io.diagon.migration.compare.AnswerComparison;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares searches of vectors with OpenSearch's k-NN plugin over HTTP. Fails if exact searches differ. Approximate
 * ones run at the same recall.
 */
public final class KnnBenchmark {
    /** The plugin has no native libraries in this build, so it uses its engine "lucene". */
    private static final Path DISTRIBUTION = Path.of("testing/benchmarks/opensearch/target/opensearch-knn");

    private static final String SEARCH = "/vectors/_search?request_cache=false";
    private static final int EXACT_QUERIES = 20;

    private final Sides<SearchServer> servers;
    private final VectorCorpus corpus;

    private KnnBenchmark(Sides<SearchServer> servers, VectorCorpus corpus) {
        this.servers = servers;
        this.corpus = corpus;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Map<String, String> defaults = new HashMap<>(VectorCorpus.OPTIONS);
        defaults.put("docs", "100000");
        Arguments options = Arguments.parse(defaults, arguments);
        try (SearchServer openSearch = OpenSearchServer.start(DISTRIBUTION, 1, "4g");
                SearchServer diagon = DiagonServer.start(1)) {
            new KnnBenchmark(new Sides<>(openSearch, diagon), VectorCorpus.of(options)).run(options.number("docs"));
        }
    }

    private void run(int count) throws IOException, InterruptedException {
        System.out.println(Machine.description());
        for (SearchServer server : servers) {
            server.endpoint()
                    .send(
                            "PUT",
                            "/_template/knn",
                            "{\"index_patterns\": [\"vectors\"], \"settings\": {\"index.knn\": true}}");
        }
        Indexing vectors = new Indexing(servers, "vectors");
        Sides<Indexing.Cost> costs = vectors.index(
                1,
                """
            {"filters": {"type": "keyword"},
             "vector": {"type": "knn_vector", "dimension": 384,
              "method": {"name": "hnsw", "engine": "lucene", "space_type": "cosinesimil"}}}""",
                indexing ->
                        IntStream.range(0, count).forEach(number -> indexing.add("" + number, corpus.json(number))));
        compareExactSearches();
        List<Integer> percents = List.of(100, 10, 1);
        List<List<Set<Integer>>> nearest = corpus.nearest(
                count,
                percents.stream()
                        .<IntPredicate>map(percent -> number -> VectorCorpus.percentile(number) < percent)
                        .toList());
        Map<String, Sides<List<byte[]>>> classes = new LinkedHashMap<>();
        for (int i = 0; i < percents.size(); i++) {
            int percent = percents.get(i);
            List<Set<Integer>> expected = nearest.get(i);
            Sides<Recall> recalls = servers.map(server -> Recall.reach(
                    expected,
                    (query, efSearch) -> search(server, knn(corpus.queries().get(query), efSearch, percent))
                            .at("/hits/hits")
                            .valueStream()
                            .map(hit -> hit.path("_id").asInt())
                            .toList()));
            classes.put(
                    "%d %% of the vectors (ef · recall: %s and %s)"
                            .formatted(percent, recalls.baseline(), recalls.diagon()),
                    recalls.map(recall -> corpus.queries().stream()
                            .map(query ->
                                    Connection.request("", "POST", SEARCH, knn(query, recall.efSearch(), percent)))
                            .toList()));
        }
        Tables tables = new Tables("OpenSearch");
        for (int connections : List.of(1, 8)) {
            List<ClassResult> results =
                    new Throughput(servers, connections).measure(classes, 4, 4, Duration.ofMillis(1_500));
            System.out.printf("%nConnections: %d%n%n%s", connections, tables.classes(results));
        }
        List<Figure> resources = new ArrayList<>(Figure.ofIndexing(count, costs));
        resources.add(vectors.size());
        System.out.printf("%n%s", tables.figures(resources));
    }

    private static String filter(int percent) {
        return "{\"term\": {\"filters\": \"" + percent + "\"}}";
    }

    private static String knn(float[] vector, int efSearch, int percent) {
        return """
            {"_source": false, "query": {"knn": {"vector": {"vector": %s, "k": 10, \
            "method_parameters": {"ef_search": %d}%s}}}}""".formatted(
                        Arrays.toString(vector), efSearch, percent == 100 ? "" : ", \"filter\": " + filter(percent));
    }

    /** With as many candidates as the filter has matches, {@code knn} is exact too. */
    private void compareExactSearches() throws IOException {
        List<String> bodies = new ArrayList<>();
        for (float[] query : corpus.queries().subList(0, EXACT_QUERIES)) {
            bodies.add(knn(query, 10_000, 1));
            for (String space : List.of("l2", "l1", "linf", "cosinesimil", "innerproduct")) {
                bodies.add("""
                    {"_source": false, "query": {"script_score": {"query": %s,
                     "script": {"lang": "knn", "source": "knn_score",
                      "params": {"field": "vector", "query_value": %s,
                       "space_type": "%s"}}}}}""".formatted(filter(10), Arrays.toString(query), space));
            }
        }
        for (String body : bodies) {
            Sides<JsonNode> answers = servers.map(server -> search(server, body));
            String difference =
                    new AnswerComparison(AnswerComparison.EXACT).difference(answers.baseline(), answers.diagon());
            if (difference != null) {
                throw new IllegalStateException(difference + " differs: " + answers + " for " + body);
            }
        }
        System.out.println("\nAll " + bodies.size() + " answers of exact searches are equal.");
    }

    private static JsonNode search(SearchServer server, String body) {
        return JsonMapper.shared().readTree(server.endpoint().send("POST", SEARCH, body));
    }
}
