package io.diagon.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.comparison.differences.KnownDifferences;
import io.diagon.comparison.generators.RandomCompletions;
import io.diagon.comparison.generators.RandomDocuments;
import io.diagon.comparison.generators.RandomFieldTypes;
import io.diagon.comparison.generators.RandomIngestPipelines;
import io.diagon.comparison.generators.RandomInnerHits;
import io.diagon.comparison.generators.RandomJoinSearches;
import io.diagon.comparison.generators.RandomPercolations;
import io.diagon.comparison.generators.RandomQueries;
import io.diagon.comparison.generators.RandomScriptRequests;
import io.diagon.comparison.generators.RandomScriptSearches;
import io.diagon.comparison.generators.RandomSearches;
import io.diagon.comparison.generators.RandomSource;
import io.diagon.comparison.generators.RandomStatistics;
import io.diagon.comparison.generators.RandomTermsSearches;
import io.diagon.comparison.generators.RandomTexts;
import io.diagon.migration.compare.AnswerComparison;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.RestClient;
import io.diagon.testing.RestClient.Response;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Diagon and OpenSearch return the same responses to random requests. {@code -Ddiagon.searches=n} sets the volume. */
@UsesCluster(dataNodes = 1)
class OpenSearchComparisonTest {
    private static final int DOCUMENTS = 400;
    private static final int SEARCHES = Integer.getInteger("diagon.searches", Suite.volume(100, 5_000));
    private static final int STORED_QUERIES = Suite.volume(100, 500);
    private static final long SEED = Suite.seed();

    private static BothServers servers;

    private final DifferenceReport report = new DifferenceReport();

    @BeforeAll
    static void fill(LocalCluster cluster) {
        servers = BothServers.of(cluster);
        for (int shards : List.of(1, 3)) {
            RandomDocuments documents = new RandomDocuments(random(""));
            // The last two segments have one document each, so they lack many fields and terms.
            create(
                    "/random" + shards,
                    shards,
                    RandomDocuments.MAPPING,
                    documents.bulk(0, DOCUMENTS - 2),
                    documents.bulk(DOCUMENTS - 2, 1),
                    documents.bulk(DOCUMENTS - 1, 1));
        }
    }

    @Test
    void ofOneShard() {
        compare("/random1/_search", "one", SEARCHES, new RandomSearches(random("one"))::next);
    }

    @Test
    void ofThreeShards() {
        compare("/random3/_search", "three", SEARCHES, new RandomSearches(random("three"))::next);
    }

    @Test
    @Tag("full")
    void ofFourShards() {
        compareOnShards(4);
    }

    /** The data node merges the aggregations of so many shards. */
    @Test
    @Tag("full")
    void ofFortyShards() {
        compareOnShards(40);
    }

    private void compareOnShards(int shards) {
        String name = "shards" + shards;
        create("/" + name, shards, RandomDocuments.MAPPING, new RandomDocuments(random("")).bulk(0, DOCUMENTS));
        RandomSource random = random(name);
        RandomSearches searches = new RandomSearches(random);
        String path = "/" + name + "/_search";
        compare(path, name, SEARCHES / 2, searches::next);
        compare(path, name + "-aggregations", SEARCHES / 2, searches::nextAggregations);
        compare(path, name + "-terms", SEARCHES / 10, new RandomTermsSearches(random)::next);
    }

    /** In one index, fields have other types or are not mapped. Another one is empty. */
    @Test
    void ofSeveralIndices() {
        create(
                "/other",
                2,
                RandomDocuments.OTHER_MAPPING,
                new RandomDocuments(random("other")).bulk(DOCUMENTS * 3 / 4, DOCUMENTS / 2));
        create("/empty", 1, RandomDocuments.MAPPING);
        RandomSearches searches = new RandomSearches(random("several"));
        String exists = KnownDifferences.isAvoided("count-of-texts-without-words")
                ? "{\"script_score\":{\"query\":$0,\"script\":{\"source\":\"1\"}}}"
                : "$0";
        compare(
                "/random1,other,empty/_search",
                "several",
                SEARCHES,
                () -> searches.next()
                        .replaceFirst("(?<=\"query\":|\"filter\":)\\{\"exists\":\\{\"field\":\"body\"}}", exists));
    }

    @Test
    void ofShardsThatAreFilteredAndReducedInBatches() {
        String path = "/random3/_search?pre_filter_shard_size=1&batched_reduce_size=2";
        compare(path, "batches", SEARCHES / 4, new RandomSearches(random("batches"))::next);
    }

    @Test
    void ofSlices() {
        for (String index : List.of("/random1", "/random3")) {
            RandomSource random = random(index);
            RandomQueries queries = new RandomQueries(random);
            for (int i = 0; i < SEARCHES / 50; i++) {
                Map<String, Object> query = queries.query(0);
                int max = random.nextInt(2, 8);
                assertThat(idsOfSlices(servers.diagon(), index, query, max))
                        .as("%d slices of %s", max, query)
                        .isEqualTo(idsOfSlices(servers.openSearch(), index, query, max));
            }
        }
    }

    private static List<String> idsOfSlices(RestClient server, String index, Map<String, Object> query, int max) {
        List<String> ids = new ArrayList<>();
        for (int id = 0; id < max; id++) {
            String body = JsonMapper.shared()
                    .writeValueAsString(Map.of(
                            "size",
                            DOCUMENTS,
                            "_source",
                            false,
                            "query",
                            query,
                            "slice",
                            Map.of("id", id, "max", max)));
            String slice = id + "/";
            server.send("POST", index + "/_search?scroll=1m", body)
                    .json()
                    .findValuesAsString("_id")
                    .forEach(document -> ids.add(slice + document));
        }
        server.send("DELETE", "/_search/scroll/_all", "");
        return ids.stream().sorted().toList();
    }

    @Test
    void ofDocumentsThatCountForSeveral() {
        String bulk = new RandomDocuments(random("")).bulk(0, DOCUMENTS);
        create(
                "/counted",
                1,
                RandomDocuments.MAPPING,
                bulk.replace("{\"title\":\"f", "{\"_doc_count\":3,\"title\":\"f"));
        compare("/counted/_search", "counted", SEARCHES / 4, new RandomSearches(random("counted"))::next);
    }

    @Test
    void ofApproximateAggregations() {
        RandomStatistics statistics = new RandomStatistics(random("approximate"));
        compare("/random1/_search", "approximate", SEARCHES / 4, statistics::next, AnswerComparison.APPROXIMATE);
    }

    @Test
    void ofSetsAndSamplesOfTerms() {
        compareOnOneAndThreeShards("terms", SEARCHES / 10, new RandomTermsSearches(random("terms"))::next);
    }

    @Test
    void ofOtherFieldTypes() {
        RandomFieldTypes types = new RandomFieldTypes(random("types"));
        create("/types", 1, RandomFieldTypes.MAPPING, types.bulk(DOCUMENTS));
        compare("/types/_search", "types", SEARCHES, types::next);
    }

    @Test
    void ofHighlightsAndCorrections() {
        RandomTexts texts = new RandomTexts(random("texts"));
        servers.ok("PUT", "/texts", RandomTexts.INDEX);
        servers.bulk("/texts", texts.bulk(DOCUMENTS / 2));
        // In both servers, the scores of corrections depend on the number of segments.
        servers.ok("POST", "/texts/_forcemerge?max_num_segments=1", "");
        servers.ok("POST", "/texts/_refresh", "");
        compare("/texts/_search", "texts", SEARCHES / 2, texts::next);
    }

    @Test
    void ofCompletions() {
        RandomCompletions completions = new RandomCompletions(random("completions"));
        servers.ok("PUT", "/completions", RandomCompletions.INDEX);
        servers.bulk("/completions", completions.bulk(DOCUMENTS));
        compare("/completions/_search", "completions", SEARCHES / 4, completions::next);
    }

    @Test
    void ofParentsAndChildren() {
        compareOnOneAndThreeShards("join", SEARCHES / 10, new RandomJoinSearches(random("join"))::next);
    }

    @Test
    void ofHitsWithinHits() {
        compareOnOneAndThreeShards("inner", SEARCHES / 10, new RandomInnerHits(random("inner"))::next);
    }

    /** Both accept the same queries into a percolator field, and find them by the same documents. */
    @Test
    void ofStoredQueries() {
        RandomPercolations percolations = new RandomPercolations(random("percolations"));
        create("/percolator", 1, RandomPercolations.MAPPING);
        for (int id = 0; id < STORED_QUERIES; id++) {
            String path = "/percolator/_doc/" + id;
            BothServers.Answers answers = servers.send("PUT", path, percolations.query());
            if (answers.theirs().status() != answers.ours().status()) {
                report.add("status", answers);
                servers.send("DELETE", path, "");
            }
        }
        servers.ok("POST", "/percolator/_refresh", "");
        compare("/percolator/_search", "percolations", SEARCHES / 5, percolations::next);
    }

    /** Random pipelines change random documents in the same way. */
    @Test
    void ofIngestPipelines() {
        RandomIngestPipelines pipelines = new RandomIngestPipelines(random("ingest"));
        for (int i = 0; i < SEARCHES; i++) {
            BothServers.Answers answers = servers.send("POST", "/_ingest/pipeline/_simulate", pipelines.next());
            report.add(IngestAnswers.difference(answers.theirs(), answers.ours()), answers);
        }
        report.verify("ingest");
    }

    @Test
    void ofSearchesWithScripts() {
        compareOnOneAndThreeShards("scripts", SEARCHES / 5, new RandomScriptSearches(random("scripts"))::next);
    }

    @Test
    void ofOtherRequestsWithScripts() {
        create("/updated", 2, "{\"dynamic\": false}");
        create("/copied", 1, "{\"dynamic\": false}");
        RandomScriptRequests requests = new RandomScriptRequests(random("scripted"));
        int answered = 0;
        for (int i = 0; i < SEARCHES / 3; i++) {
            for (RandomScriptRequests.Request request : requests.next()) {
                BothServers.Answers answers = servers.send("POST", request.path(), request.body());
                Response theirs = answers.theirs();
                boolean isAnswered = theirs.status() < 300;
                boolean comparesBodies = isAnswered || !KnownDifferences.isAvoided("texts-of-errors");
                answered += isAnswered ? 1 : 0;
                if (theirs.status() != answers.ours().status()
                        || (comparesBodies
                                && !theirs.json().equals(answers.ours().json()))) {
                    report.add("response", answers);
                }
            }
        }
        report.verify("scripted");
        assertThat(answered).as("requests that had an answer").isGreaterThan(SEARCHES / 4);
    }

    /** Each bulk request makes one segment in each shard. */
    private static void create(String index, int shards, String mapping, String... bulks) {
        String definition = """
            {"settings": {"number_of_shards": %d, "number_of_replicas": 0, "refresh_interval": -1}, \
            "mappings": %s}""".formatted(shards, mapping);
        servers.ok("PUT", index, definition);
        for (String bulk : bulks) {
            servers.bulk(index, bulk);
        }
    }

    private static RandomSource random(String name) {
        return RandomSource.avoidingDifferences(SEED + name.hashCode());
    }

    private void compareOnOneAndThreeShards(String name, int count, Supplier<String> searches) {
        compare("/random1/_search", name + 1, count, searches);
        compare("/random3/_search", name + 3, count, searches);
    }

    /** @param name of the file with the differences */
    private void compare(String path, String name, int count, Supplier<String> searches) {
        compare(path, name, count, searches, AnswerComparison.EXACT);
    }

    private void compare(String path, String name, int count, Supplier<String> searches, double tolerance) {
        SearchAnswers comparison = new SearchAnswers(tolerance);
        int answered = 0;
        for (int i = 0; i < count; i++) {
            String search = searches.get();
            BothServers.Answers answers = servers.send("POST", path, search);
            String difference = comparison.difference(answers.theirs(), answers.ours());
            if (difference != null
                    && difference.contains("doc_count_error_upper_bound")
                    && KnownDifferences.isAvoided("error-of-terms-in-batches")) {
                String inOneBatch = path.replaceFirst("&batched_reduce_size=\\d+", "");
                difference =
                        comparison.difference(servers.openSearch().send("POST", inOneBatch, search), answers.ours());
            }
            report.add(difference, answers);
            answered += answers.theirs().status() == 200 ? 1 : 0;
        }
        report.verify(name);
        assertThat(answered).as("searches that had an answer").isGreaterThan(count * 9 / 10);
    }
}
