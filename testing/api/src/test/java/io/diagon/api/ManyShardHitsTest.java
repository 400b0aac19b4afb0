package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Shards that leave out hits, or send documents early, must not change a page. */
class ManyShardHitsTest extends SharedClusterTest {
    private static final int DOCUMENTS = 400;
    private static final Random RANDOM = new Random(Suite.seed());

    /** The field has ties, gaps, arrays, and another type in each index. One shard has most documents of its index. */
    @BeforeAll
    static void index() {
        for (String type : List.of("long", "date", "float")) {
            rest.put("/hits-" + type, """
                    {"settings": {"number_of_shards": 3, "number_of_replicas": 0},
                     "mappings": {"properties": {"n": {"type": "%s"}, "id": {"type": "long"}}}}""".formatted(type));
            StringBuilder bulk = new StringBuilder();
            for (int id = 0; id < DOCUMENTS; id++) {
                bulk.append("{\"index\": {\"_id\": %d, \"routing\": %d}}\n{\"id\": %1$d, \"n\": %s}\n"
                        .formatted(
                                id,
                                Math.min(id, DOCUMENTS / 2),
                                RANDOM.ints(RANDOM.nextInt(3), 10_000, 10_060)
                                        .boxed()
                                        .toList()));
            }
            rest.bulk("/hits-" + type + "/_bulk?refresh=true", bulk.toString());
        }
    }

    @Test
    void theShardsOfOneCallReturnThePageOfSeparateCalls() throws Exception {
        for (int i = 0; i < Suite.volume(30, 1000); i++) {
            String search = """
                    {"from": %d, "size": %d, "query": {"range": {"id": {"gte": %d}}}, "track_total_hits": %b,
                     "sort": [{"n": {"order": "%s", "missing": "%s"}}%s]%s}""".formatted(
                            RANDOM.nextInt(20),
                            RANDOM.nextInt(1, 120),
                            RANDOM.nextInt(DOCUMENTS),
                            RANDOM.nextBoolean(),
                            any("asc", "desc"),
                            any("_last", "_last", "_first"),
                            any("", ", \"id\""),
                            any(
                                    "",
                                    ", \"collapse\": {\"field\": \"id\"}",
                                    ", \"aggs\": {\"s\": {\"sum\": {\"field\": \"id\"}}}"));
            String path = "/hits-*/_search?filter_path=-took";
            assertThat(send("POST", path, search))
                    .as(search)
                    .isEqualTo(send("POST", path + "&max_concurrent_shard_requests=1", search));
        }
    }

    @Test
    void topHitsOfBucketsDoNotDependOnTheBatches() throws Exception {
        String search = """
                {"size": 0, "aggs": {"a": {"histogram": {"field": "id", "interval": 70}, "aggs": {"b": {"top_hits": {
                   "from": 2, "size": 5, "sort": ["id", "_index"], "track_scores": true}}}}}}""";
        JsonNode batched = json("POST", "/hits-*/_search?batched_reduce_size=2", search);
        assertThat(batched.get("num_reduce_phases").asInt()).isGreaterThan(1);
        assertThat(batched.get("aggregations"))
                .isEqualTo(json("POST", "/hits-*/_search?max_concurrent_shard_requests=1", search)
                        .get("aggregations"));
    }

    @Test
    void equalTopHitsHaveTheOrderOfEqualHits() throws Exception {
        JsonNode response = json("POST", "/hits-*/_search?batched_reduce_size=2", """
                {"size": 50, "query": {"range": {"id": {"lt": 20}}}, "aggs": {"a": {
                   "histogram": {"field": "id", "interval": 20}, "aggs": {"b": {"top_hits": {"size": 50}}}}}}""");
        assertThat(response.at("/aggregations/a/buckets/0/b/hits")).isEqualTo(response.get("hits"));
    }

    @Test
    void onlyTheShardsOfThePageFetch() {
        rest.search("hits-*", "{\"size\": 11, \"sort\": \"_index\", \"stats\": [\"page\"]}");
        assertThat(rest.get("/hits-*/_stats/search?groups=page")
                        .at("/_all/total/search/groups/page/fetch_total")
                        .asInt())
                .isOne();
    }

    @Test
    void aScrollOfUnevenShardsHasFullPagesInOrder() throws Exception {
        int size = DOCUMENTS / 4;
        List<JsonNode> hits = new ArrayList<>();
        JsonNode page = json("POST", "/hits-long/_search?scroll=1m&sort=_doc&size=" + size, "");
        while (!page.at("/hits/hits").isEmpty()) {
            assertThat(page.at("/hits/hits")).hasSize(size);
            page.at("/hits/hits").forEach(hits::add);
            page = json(
                    "POST",
                    "/_search/scroll?scroll=1m&scroll_id="
                            + page.get("_scroll_id").asString(),
                    "");
        }
        assertThat(hits)
                .containsExactlyElementsOf(json("POST", "/hits-long/_search?sort=_doc&size=1000", "")
                        .at("/hits/hits"));
    }

    private static String any(String... values) {
        return values[RANDOM.nextInt(values.length)];
    }
}
