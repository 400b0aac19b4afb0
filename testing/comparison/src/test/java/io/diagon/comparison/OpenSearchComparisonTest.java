package io.diagon.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Diagon and OpenSearch return the same responses to random searches. */
@EnabledIf(
        value = "isAvailable",
        disabledReason = "needs the jars of make build, and OpenSearch: mvn -f testing/benchmarks/opensearch/pom.xml package")
class OpenSearchComparisonTest {
    private static final int DOCUMENTS = 400;
    private static final int SEARCHES =
            Integer.getInteger("diagon.searches", "full".equals(System.getProperty("diagon.tests")) ? 5_000 : 1_000);
    private static final int STORED_QUERIES = 500;
    private static final long SEED = Long.getLong("diagon.seed", 42);
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private static final AnswerComparison EXACT = new AnswerComparison(AnswerComparison.EXACT);

    private static Sides<SearchServer> servers;

    static boolean isAvailable() throws IOException {
        try (Stream<Path> jars = Files.list(Path.of("coordinator-service/target"))) {
            return Files.isDirectory(OpenSearchServer.DISTRIBUTION)
                    && jars.anyMatch(jar -> jar.toString().endsWith("-exec.jar"));
        }
    }

    @BeforeAll
    static void start() throws Exception {
        servers = new Sides<>(OpenSearchServer.start(1, "512m"), DiagonServer.start(1));
        fill();
    }

    private static void fill() {
        for (SearchServer server : servers) {
            for (int shards : List.of(1, 3)) {
                String index = "/random" + shards;
                create(server, index, shards, RandomDocuments.MAPPING);
                RandomDocuments documents = new RandomDocuments(new Random(SEED));
                // The last two segments have one document each, so they lack many fields and terms.
                for (String bulk : List.of(
                        documents.bulk(0, DOCUMENTS - 2),
                        documents.bulk(DOCUMENTS - 2, 1),
                        documents.bulk(DOCUMENTS - 1, 1))) {
                    assertThat(server.endpoint().send("POST", index + "/_bulk?refresh=true", bulk))
                            .contains("\"errors\":false");
                }
            }
            create(server, "/counted", 1, RandomDocuments.MAPPING);
            String counted = new RandomDocuments(new Random(SEED))
                    .bulk(0, DOCUMENTS)
                    .replace("{\"title\":\"f", "{\"_doc_count\":3,\"title\":\"f");
            assertThat(server.endpoint().send("POST", "/counted/_bulk?refresh=true", counted))
                    .contains("\"errors\":false");
        }
    }

    @AfterAll
    static void stop() throws IOException {
        for (SearchServer server : servers) {
            server.close();
        }
    }

    @Test
    void ofOneShard() throws IOException {
        compare("/random1/_search", "one", SEARCHES, new RandomSearches(random("/random1/_search"))::next);
    }

    @Test
    void ofThreeShards() throws IOException {
        compare("/random3/_search", "three", SEARCHES, new RandomSearches(random("/random3/_search"))::next);
    }

    /** In one index, fields have other types or are not mapped. Another one is empty. */
    @Test
    void ofSeveralIndices() throws IOException {
        for (SearchServer server : servers) {
            create(server, "/other", 2, RandomDocuments.OTHER_MAPPING);
            create(server, "/empty", 1, RandomDocuments.MAPPING);
            String bulk = new RandomDocuments(new Random(SEED + 1)).bulk(DOCUMENTS * 3 / 4, DOCUMENTS / 2);
            assertThat(server.endpoint().send("POST", "/other/_bulk?refresh=true", bulk))
                    .contains("\"errors\":false");
        }
        String path = "/random1,other,empty/_search";
        RandomSearches searches = new RandomSearches(random(path));
        // Without an index, more_like_this takes the documents of all indices (docs/compatibility.md).
        compare(
                path,
                "several",
                SEARCHES,
                () -> searches.next().replace("\"routing\":", "\"_index\":\"random1\",\"routing\":"));
    }

    @Test
    void ofShardsThatAreFilteredAndReducedInBatches() throws IOException {
        String path = "/random3/_search?pre_filter_shard_size=1&batched_reduce_size=2";
        compare(path, "batches", SEARCHES / 4, new RandomSearches(random(path))::next);
    }

    /** A document may be in another slice than in OpenSearch, so the test compares all slices together. */
    @Test
    void ofSlices() {
        for (String index : List.of("/random1", "/random3")) {
            Random random = random(index);
            RandomQueries queries = new RandomQueries(random);
            for (int i = 0; i < SEARCHES / 50; i++) {
                Map<String, Object> query = queries.query(0);
                int max = random.nextInt(2, 8);
                assertThat(idsOfSlices(servers.diagon(), index, query, max))
                        .as("%d slices of %s", max, query)
                        .isEqualTo(idsOfSlices(servers.baseline(), index, query, max));
            }
        }
    }

    private static List<String> idsOfSlices(SearchServer server, String index, Map<String, Object> query, int max) {
        List<String> ids = new ArrayList<>();
        for (int id = 0; id < max; id++) {
            String body = JSON.writeValueAsString(
                    Map.of("size", DOCUMENTS, "_source", false, "query", query, "slice", Map.of("id", id, "max", max)));
            String answer = server.endpoint()
                    .exchange("POST", index + "/_search?scroll=1m", body)
                    .body();
            ids.addAll(JSON.readTree(answer).findValuesAsString("_id"));
        }
        server.endpoint().exchange("DELETE", "/_search/scroll/_all", "");
        return ids.stream().sorted().toList();
    }

    @Test
    void ofDocumentsThatCountForSeveral() throws IOException {
        RandomSearches searches = new RandomSearches(random("/counted/_search"));
        compare("/counted/_search", "counted", SEARCHES / 4, searches::next);
    }

    @Test
    void ofApproximateAggregations() throws IOException {
        String path = "/random1/_search";
        AnswerComparison approximate = new AnswerComparison(AnswerComparison.APPROXIMATE);
        compare(path, "approximate", SEARCHES / 4, new RandomStatistics(random(path))::next, approximate);
    }

    @Test
    void ofSetsAndSamplesOfTerms() throws IOException {
        for (String path : List.of("/random1/_search", "/random3/_search")) {
            compare(path, "terms", SEARCHES / 10, new RandomTermsSearches(random(path))::next);
        }
    }

    @Test
    void ofOtherFieldTypes() throws IOException {
        for (SearchServer server : servers) {
            server.endpoint().send("PUT", "/types", """
                {"settings": {"number_of_shards": 1, "number_of_replicas": 0}, "mappings": %s}""".formatted(RandomFieldTypes.MAPPING));
            String bulk = new RandomFieldTypes(new Random(SEED)).bulk(DOCUMENTS);
            assertThat(server.endpoint().send("POST", "/types/_bulk?refresh=true", bulk))
                    .contains("\"errors\":false");
        }
        compare("/types/_search", "types", SEARCHES, new RandomFieldTypes(random("/types/_search"))::next);
    }

    @Test
    void ofHighlightsAndCorrections() throws IOException {
        for (SearchServer server : servers) {
            server.endpoint().send("PUT", "/texts", RandomTexts.INDEX);
            String bulk = new RandomTexts(new Random(SEED)).bulk(DOCUMENTS / 2);
            assertThat(server.endpoint().send("POST", "/texts/_bulk?refresh=true", bulk))
                    .contains("\"errors\":false");
            // The scores of corrections depend on the number of segments.
            server.endpoint().send("POST", "/texts/_forcemerge?max_num_segments=1", "");
            server.endpoint().send("POST", "/texts/_refresh", "");
        }
        compare("/texts/_search", "texts", SEARCHES / 2, new RandomTexts(random("/texts/_search"))::next);
    }

    @Test
    void ofCompletions() throws IOException {
        for (SearchServer server : servers) {
            server.endpoint().send("PUT", "/completions", RandomCompletions.INDEX);
            String bulk = new RandomCompletions(new Random(SEED)).bulk(DOCUMENTS);
            assertThat(server.endpoint().send("POST", "/completions/_bulk?refresh=true", bulk))
                    .contains("\"errors\":false");
        }
        String path = "/completions/_search";
        compare(path, "completions", SEARCHES / 4, new RandomCompletions(random(path))::next);
    }

    @Test
    void ofParentsAndChildren() throws IOException {
        for (String path : List.of("/random1/_search", "/random3/_search")) {
            compare(path, "join", SEARCHES / 10, new RandomJoinSearches(random(path))::next);
        }
    }

    @Test
    void ofHitsWithinHits() throws IOException {
        for (String path : List.of("/random1/_search", "/random3/_search")) {
            compare(path, "inner", SEARCHES / 10, new RandomInnerHits(random(path))::next);
        }
    }

    /** Both accept the same queries into a percolator field, and find them by the same documents. */
    @Test
    void ofStoredQueries() throws IOException {
        RandomPercolations percolations = new RandomPercolations(random("/percolator"));
        for (SearchServer server : servers) {
            server.endpoint().send("PUT", "/percolator", """
                    {"settings": {"number_of_shards": 1, "number_of_replicas": 0, "refresh_interval": -1}, "mappings": %s}""".formatted(scored(server, RandomPercolations.MAPPING)));
        }
        List<String> differences = new ArrayList<>();
        for (int id = 0; id < STORED_QUERIES; id++) {
            String path = "/percolator/_doc/" + id;
            String body = percolations.query();
            HttpResponse<String> theirs = servers.baseline().endpoint().exchange("PUT", path, body);
            HttpResponse<String> ours = servers.diagon().endpoint().exchange("PUT", path, body);
            if (theirs.statusCode() != ours.statusCode()) {
                differences.add(described("status", body, theirs, ours));
                for (SearchServer server : servers) {
                    server.endpoint().exchange("DELETE", path, "");
                }
            }
        }
        Files.write(Path.of("testing/comparison/target/stored.differences"), differences);
        for (SearchServer server : servers) {
            server.endpoint().send("POST", "/percolator/_refresh", "");
        }
        compare("/percolator/_search", "percolations", SEARCHES / 5, percolations::next);
        assertThat(differences).isEmpty();
    }

    /** Random pipelines change random documents in the same way. */
    @Test
    void ofIngestPipelines() throws IOException {
        String path = "/_ingest/pipeline/_simulate";
        RandomIngestPipelines pipelines = new RandomIngestPipelines(random(path));
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < SEARCHES; i++) {
            String body = pipelines.next();
            HttpResponse<String> theirs = servers.baseline().endpoint().exchange("POST", path, body);
            HttpResponse<String> ours = servers.diagon().endpoint().exchange("POST", path, body);
            String difference = IngestAnswers.difference(theirs, ours);
            if (difference != null) {
                differences.add(described(difference, body, theirs, ours));
            }
        }
        Files.write(Path.of("testing/comparison/target/ingest.differences"), differences);
        assertThat(differences).as("of %d answers", SEARCHES).isEmpty();
    }

    @Test
    void ofSearchesWithScripts() throws IOException {
        for (int shards : List.of(1, 3)) {
            String path = "/random" + shards + "/_search";
            compare(path, "scripts" + shards, SEARCHES / 5, new RandomScriptSearches(random(path))::next);
        }
    }

    @Test
    void ofOtherRequestsWithScripts() throws IOException {
        for (SearchServer server : servers) {
            create(server, "/updated", 2, "{\"dynamic\": false}");
            create(server, "/copied", 1, "{\"dynamic\": false}");
        }
        RandomScriptRequests requests = new RandomScriptRequests(random("/updated"));
        List<String> differences = new ArrayList<>();
        int answered = 0;
        for (int i = 0; i < SEARCHES / 3; i++) {
            for (RandomScriptRequests.Request request : requests.next()) {
                HttpResponse<String> theirs =
                        servers.baseline().endpoint().exchange("POST", request.path(), request.body());
                HttpResponse<String> ours =
                        servers.diagon().endpoint().exchange("POST", request.path(), request.body());
                boolean isAnswered = theirs.statusCode() < 300;
                answered += isAnswered ? 1 : 0;
                if (theirs.statusCode() != ours.statusCode()
                        || (isAnswered && !JSON.readTree(theirs.body()).equals(JSON.readTree(ours.body())))) {
                    differences.add(described(request.path(), request.body(), theirs, ours));
                }
            }
        }
        Files.write(Path.of("testing/comparison/target/scripted.differences"), differences);
        assertThat(differences).isEmpty();
        assertThat(answered).as("requests that had an answer").isGreaterThan(SEARCHES / 4);
    }

    private static String described(
            String difference, String body, HttpResponse<String> theirs, HttpResponse<String> ours) {
        return "%s: %s%n  OpenSearch %s%n  Diagon     %s".formatted(difference, body, theirs.body(), ours.body());
    }

    private static void create(SearchServer server, String index, int shards, String mapping) {
        server.endpoint().send("PUT", index, """
            {"settings": {"number_of_shards": %d, "number_of_replicas": 0, "refresh_interval": -1}, "mappings": %s}""".formatted(shards, scored(server, mapping)));
    }

    /** Since 3.2, OpenSearch scores keyword fields by BM25 only with a parameter. */
    private static String scored(SearchServer server, String mapping) {
        return server == servers.baseline()
                ? mapping.replace("\"keyword\"", "\"keyword\", \"use_similarity\": true")
                : mapping;
    }

    private static Random random(String path) {
        return new Random(SEED + path.hashCode());
    }

    /** @param name of the file with the differences */
    private static void compare(String path, String name, int count, Supplier<String> searches) throws IOException {
        compare(path, name, count, searches, EXACT);
    }

    private static void compare(
            String path, String name, int count, Supplier<String> searches, AnswerComparison comparison)
            throws IOException {
        List<String> differences = new ArrayList<>();
        int answered = 0;
        for (int i = 0; i < count; i++) {
            String body = searches.get();
            HttpResponse<String> theirs = servers.baseline().endpoint().exchange("POST", path, body);
            HttpResponse<String> ours = servers.diagon().endpoint().exchange("POST", path, body);
            String difference = difference(theirs, ours, comparison);
            answered += theirs.statusCode() == 200 ? 1 : 0;
            if (difference != null) {
                differences.add(described(difference, body, theirs, ours));
            }
        }
        Files.write(Path.of("testing/comparison/target/" + name + ".differences"), differences);
        assertThat(differences).as("of %d answers", count).isEmpty();
        assertThat(answered).as("searches that had an answer").isGreaterThan(count * 9 / 10);
    }

    /** Returns the first difference, or null. */
    private static @Nullable String difference(
            HttpResponse<String> theirs, HttpResponse<String> ours, AnswerComparison comparison) {
        if (ours.statusCode() >= 500) {
            return "status " + ours.statusCode();
        }
        // OpenSearch fails to sort some empty buckets, and those of geotile_grid by their key, and for intervals with
        // an unmapped use_field.
        if (theirs.statusCode() == 500
                || theirs.body().contains("class_cast_exception")
                || theirs.body().contains("null_pointer_exception")) {
            return null;
        }
        JsonNode answer = JSON.readTree(theirs.body());
        boolean lacksAggregations = !answer.has("aggregations") && ours.body().contains("\"aggregations\"");
        if ((ours.statusCode() == 400 || lacksAggregations) && hasOnlyFailuresAndSkippedShards(answer)) {
            return null;
        }
        if (theirs.statusCode() != ours.statusCode()) {
            return "status " + theirs.statusCode() + " and " + ours.statusCode();
        }
        return theirs.statusCode() != 200 ? null : comparison.difference(answer, JSON.readTree(ours.body()));
    }

    /** OpenSearch skips shards on which the query matches nothing, and counts them as successful. So the search succeeds if all others fail, without its aggregations. */
    private static boolean hasOnlyFailuresAndSkippedShards(JsonNode answer) {
        return answer.at("/_shards/failed").asInt(0) > 0
                && answer.at("/hits/total/value").asInt(0) == 0
                && answer.at("/hits/hits").isEmpty();
    }
}
