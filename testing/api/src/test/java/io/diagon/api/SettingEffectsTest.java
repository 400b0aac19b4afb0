package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.diagon.testing.Poll;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The settings that limit requests and indices, or give them defaults, have their effects. */
class SettingEffectsTest extends SharedClusterTest {
    @BeforeAll
    static void createIndices() throws Exception {
        rest.put("/words", "{\"settings\": {\"number_of_shards\": 2, \"max_slices_per_pit\": 2}}");
        fill("words", 0, 10);
        rest.put("/strict", """
                {"settings": {"query.parse.allow_unmapped_fields": false},
                 "mappings": {"properties": {"known": {"type": "keyword"}}}}""");
    }

    @AfterEach
    void resetSettings() {
        rest.put("/_cluster/settings", "{\"transient\": {\"*\": null}}");
    }

    private static void set(String name, Object value) {
        rest.put("/_cluster/settings", "{\"transient\": {\"%s\": \"%s\"}}".formatted(name, value));
    }

    private static String repeated(String format, int count) {
        return IntStream.range(0, count).mapToObj(format::formatted).collect(Collectors.joining(", "));
    }

    @Test
    void theLimitOfClausesHoldsInAllPhases() {
        String path = "/words/_search?search_type=dfs_query_then_fetch&allow_partial_search_results=false";
        String match = """
                {"query": {"match": {"text": "%s"}}, "size": 1, "highlight": {"fields": {"text": {}}},
                 "collapse": {"field": "n", "inner_hits": {"name": "same"}}}""";
        String bool = "{\"query\": {\"bool\": {\"should\": [" + repeated("{\"term\": {\"n\": %d}}", 1100) + "]}}}";
        assertBadRequest("POST", path, bool, "maxClauseCount is set to 1024");

        set("indices.query.bool.max_clause_count", 1100);
        assertThat(rest.post(path, bool).at("/hits/hits")).hasSize(10);
        assertThat(rest.text("POST", path, match.formatted(repeated("w%d", 1100))))
                .contains("<em>w", "\"same\"");

        set("indices.query.bool.max_clause_count", 2);
        assertBadRequest("POST", path, match.formatted("a b c"), "maxClauseCount is set to 2");
    }

    @Test
    void idsCanBeKeptOutOfSortsAndAggregations() {
        String cached = "{\"size\": 0, \"aggs\": {\"ids\": {\"terms\": {\"field\": \"_id\"}}}}";
        rest.search("words", cached);
        set("indices.id_field_data.enabled", false);

        assertBadRequest("POST", "/words/_search", cached, "_id field is disallowed");
        assertBadRequest("GET", "/words/_search?sort=_id", "", "_id field is disallowed");
        assertThat(rest.get("/words/_search?q=_id:1").at("/hits/hits")).hasSize(1);
    }

    @Test
    void queryStringsAndScriptsHaveTheirLengths() {
        set("search.query.max_query_string_length", 3);
        assertBadRequest("GET", "/words/_search?q=text:w1", "", "max allowed length 3");
        set("search.query.max_query_string_length_monitor_only", true);
        rest.get("/words/_search?q=text:w1");

        String script = "{\"script\": {\"lang\": \"painless\", \"source\": \"1" + " ".repeat(66_000) + "\"}}";
        assertBadRequest("PUT", "/_scripts/long", script, "[65535]");
        assertBadRequest("POST", "/_scripts/painless/_execute", script, "[65535]");
        set("script.max_size_in_bytes", 70_000);
        rest.put("/_scripts/long", script);
        rest.post("/_scripts/painless/_execute", script);
    }

    @Test
    void scrollsAndPointsInTimeHaveTheirOwnLimits() {
        String open = "/words/_search/point_in_time?keep_alive=1m";
        set("search.max_open_pit_context", 2);
        set("search.max_open_scroll_context", 0);
        Poll.until(
                "the data node refuses scrolls",
                () -> rest.send("GET", "/words/_search?scroll=1m", "").status() == 429);

        String id = rest.post(open, "").get("pit_id").asString();
        assertThat(rest.send("POST", open, "").text()).contains("search.max_open_pit_context");
        assertBadRequest(
                "POST",
                "/_search",
                "{\"pit\": {\"id\": \"" + id + "\"}, \"slice\": {\"id\": 0, \"max\": 3}}",
                "index.max_slices_per_pit");
        rest.ok("DELETE", "/_search/point_in_time/_all", "");
        rest.post(open, "");
    }

    @Test
    void anUnmappedFieldFailsAStrictIndexAndWithoutPartialResultsTheSearch() {
        String query = "{\"query\": {\"term\": {\"n\": 1}}}";
        rest.get("/strict/_search?q=known:a");
        assertThat(rest.search("words,strict", query).at("/_shards/failed").asInt())
                .isOne();

        set("search.default_allow_partial_results", false);
        assertBadRequest("POST", "/words,strict/_search", query, "No field mapping can be found");
        rest.post("/words,strict/_search?allow_partial_search_results=true", query);
    }

    @Test
    void slowSearchesAreLoggedInOneLine() {
        Logger logger = (Logger) LoggerFactory.getLogger("cluster.search.request.slowlog");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        rest.search("words", "{}");
        set("cluster.search.request.slowlog.threshold.info", "0ms");
        rest.search("words", "{\"size\":\n1}");
        logger.detachAppender(log);

        assertThat(log.list)
                .singleElement()
                .asString()
                .contains("level[info]", "indices[words], source[{\"size\": 1}]");
    }

    @Test
    void catRefusesLargeTables() {
        set("cat.indices.response.limit.number_of_indices", 1);
        set("cat.segments.response.limit.number_of_indices", 1);
        set("cat.shards.response.limit.number_of_shards", 4);
        for (String table : new String[] {"indices", "segments", "shards"}) {
            assertThat(rest.send("GET", "/_cat/" + table, "").status()).isEqualTo(429);
            rest.text("GET", "/_cat/" + table + "/words", "");
        }
    }

    @Test
    void theClusterSetsTheDefaultAndTheMinimumOfRefreshes() {
        assertBadRequest(
                "PUT",
                "/_cluster/settings",
                "{\"transient\": {\"cluster.minimum.index.refresh_interval\": \"2s\"}}",
                "must not exceed");
        set("cluster.default.index.refresh_interval", -1);
        rest.put("/own", "{\"settings\": {\"refresh_interval\": \"10ms\"}}");
        rest.put("/strict/_doc/1", "{}");
        rest.put("/own/_doc/1?refresh=wait_for", "{}");
        rest.put("/own/_doc/2?refresh=wait_for", "{}");
        assertThat(rest.get("/strict/_count").get("count").asInt()).isZero();

        set("cluster.default.index.refresh_interval", "50ms");
        await("/strict/_count", "/count", "1");
        set("cluster.minimum.index.refresh_interval", "50ms");
        rest.put("/own/_settings", "{\"priority\": 2}");
        assertBadRequest("PUT", "/own/_settings", "{\"refresh_interval\": \"20ms\"}", "cannot be smaller");
        rest.put("/own/_settings", "{\"refresh_interval\": -1}");
    }

    @Test
    void dotIndicesMayExceedTheLimitOfShards() {
        set("cluster.routing.allocation.total_shards_limit", 5);
        assertBadRequest("PUT", "/.dot", "", "/[5] maximum shards open");
        set("cluster.ignore_dot_indexes", true);
        assertBadRequest("PUT", "/plain", "", "/[5] maximum shards open");
        rest.put("/.dot", "");
    }

    @Test
    void copiesMustFitTheForcedZones() {
        set("cluster.routing.allocation.awareness.attributes", "zone");
        set("cluster.routing.allocation.awareness.force.zone.values", "a,b,c");
        set("cluster.routing.allocation.awareness.balance", true);

        assertBadRequest("PUT", "/uneven", "", "multiple of total awareness attributes [3]");
        assertBadRequest("PUT", "/strict/_settings", "{\"auto_expand_replicas\": \"0-3\"}", "multiple");
        rest.put("/strict/_settings", "{\"number_of_replicas\": 2}");
    }

    @Test
    void sqlAndPplObeyTheirLimits() {
        rest.put("/tagged/_doc/1?refresh", "{\"n\": [3, 1, 2]}");
        set("plugins.ppl.values.max.limit", 2);
        set("plugins.query.field_type_tolerance", false);
        assertThat(rest.post("/_plugins/_ppl", "{\"query\": \"source=words | stats values(n)\"}")
                        .at("/datarows/0/0"))
                .hasToString("[\"0\",\"1\"]");
        String query = "{\"query\": \"SELECT ((((n)))) FROM tagged\"}";
        assertThat(rest.post("/_plugins/_sql", query).get("datarows")).hasToString("[[3]]");
        set("plugins.query.max_expression_depth", 3);
        assertBadRequest("POST", "/_plugins/_sql", query, "[3] levels");
        rest.ok("DELETE", "/tagged", "");
    }
}
