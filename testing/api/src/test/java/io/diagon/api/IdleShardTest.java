package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Answers do not tell that a shard is idle. {@link PromiseTableTest} has the promises that all states share. */
class IdleShardTest extends SecureClusterTest {
    private static final RestClient rest = new RestClient(URL, LOGIN);

    /** Each idle index has an awake twin. */
    @BeforeAll
    static void createIndices() {
        rest.put("/_snapshot/bucket", "{\"type\": \"fs\", \"settings\": {\"location\": \"idle\"}}");
        for (String index : List.of("idle-1", "idle-2", "awake-1", "awake-2")) {
            rest.put("/" + index + "/_doc/1?refresh=true", """
                {"born": "198%s-06-01", "n": %1$s, "tag": "a"}""".formatted(index.charAt(index.length() - 1)));
        }
        rest.put(
                "/idle-*/_settings", "{\"remote_store.repository\": \"bucket\", \"remote_store.idle_after\": \"1ms\"}");
        rest.get("/_cluster/health/idle-*?wait_for_status=green");
    }

    @ParameterizedTest
    @ValueSource(strings = {"""
        {"derived": {"twice": {"type": "long", "script": "emit(2 * doc['n'].value)"}},
         "query": {"range": {"twice": {"gte": 2}}}}""", """
        {"query": {"range": {"n": {"gte": 2}}}, "aggs": {"tags": {"significant_terms": {"field": "tag.keyword"}}}}"""})
    void aSearchSkipsNoShardThatItNeeds(String search) {
        String endpoint = "/_search?filter_path=hits.total,aggregations";
        assertThat(rest.post("/idle-*" + endpoint, search)).isEqualTo(rest.post("/awake-*" + endpoint, search));
    }

    @Test
    void thePrimaryStandsInForTheReplicas() {
        assertThat(rest.get("/idle-*/_count?preference=_replica").get("count").asInt())
                .isEqualTo(2);
        assertThat(rest.get("/idle-1/_source/1?preference=_replica")).isEqualTo(rest.get("/awake-1/_source/1"));
    }

    /** The bound x fails on each shard that is searched, so such a shard is never skipped. */
    @ParameterizedTest
    @ValueSource(strings = {"\"fls\": [\"~born\"]", "\"dls\": \"{\\\"term\\\": {\\\"n\\\": 1}}\""})
    void skippedShardsRevealNoHiddenDate(String rule) {
        Client user = user("curious", """
            {"index_permissions": [{"index_patterns": ["idle-*"], "allowed_actions": ["read"], \
            %s}]}""".formatted(rule));
        for (String bound : List.of("0", "x")) {
            assertThat(searchSuspended(user, bound, 1982)).isEqualTo(searchSuspended(user, bound, 1983));
        }
    }

    private static String searchSuspended(Client user, String bound, int year) {
        rest.post("/idle-*/_cache/clear?file=true", "");
        return user.send("POST", "/idle-*/_search?filter_path=-took", """
            {"query": {"bool": {"filter": [
               {"range": {"n": {"gte": "%s"}}}, {"range": {"born": {"gte": "%d-01-01"}}}]}}}""".formatted(bound, year))
                .body();
    }

    @Test
    void aSearchWaitsForAShardBetweenTwoNodes() {
        rest.put("/idle-1/_settings", "{\"routing.allocation.enable\": \"none\"}");
        String node = rest.text("GET", "/_cat/shards/idle-1?h=node", "").strip();
        rest.post("/_cluster/reroute", """
            {"commands": [{"cancel": {"index": "idle-1", "shard": 0, "node": "%s", \
            "allow_primary": true}}]}""".formatted(node));

        CompletableFuture<JsonNode> count = CompletableFuture.supplyAsync(() -> rest.get("/idle-*/_count"));
        Poll.until(
                "the count has begun",
                () -> count.isDone() || rest.text("GET", "/_tasks", "").contains("indices:data/read/search"));
        rest.put("/idle-1/_settings", "{\"routing.allocation.enable\": null}");
        rest.get("/_cluster/health/idle-1?wait_for_status=green");

        assertThat(count.join().get("count").asInt()).isEqualTo(2);
    }

    @Test
    void eachPageOfAScrollReportsAShardThatItLacks() {
        rest.put("/absent?wait_for_active_shards=0", "{\"settings\": {\"routing.allocation.enable\": \"none\"}}");
        JsonNode first = rest.get("/absent,idle-*/_search?scroll=1m&size=1");
        JsonNode second = rest.post("/_search/scroll", "{\"scroll_id\": " + first.get("_scroll_id") + "}");
        rest.ok("DELETE", "/_search/scroll/_all", "");

        assertThat(List.of(first, second)).allSatisfy(page -> {
            assertThat(page.at("/_shards/failed").asInt()).isOne();
            assertThat(page.at("/hits/hits")).hasSize(1);
        });
    }
}
