package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Poll;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Policies and patterns delete only the things that a user has asked for. */
class UnaskedDeletionTest extends SharedClusterTest {
    private static final String ISM = "/_plugins/_ism/";

    @BeforeAll
    static void prepare() {
        rest.put("/_cluster/settings", "{\"persistent\": {\"plugins.index_state_management.job_interval\": \"1s\"}}");
        rest.put("/_snapshot/unasked", "{\"type\": \"fs\", \"settings\": {\"location\": \"unasked\"}}");
    }

    private static void putDeletingPolicy(String name, String patterns) {
        rest.put(ISM + "policies/" + name, """
                {"policy": {"default_state": "gone", "ism_template": {"index_patterns": [%s], "priority": %d},
                 "states": [{"name": "gone", "actions": [{"delete": {}}]},
                            {"name": "hot", "actions": [{"rollover": {}}]},
                            {"name": "kept", "actions": [{"read_only": {}}]}]}}""".formatted(patterns, name.length()));
    }

    /** Templates take the indices in the order of their names. */
    private static void awaitDeletionOfNew(String index) {
        rest.put("/" + index + "?wait_for_active_shards=0", "");
        Poll.until(
                index + " is deleted", () -> rest.send("HEAD", "/" + index, "").status() == 404);
    }

    private static void assertUnmanaged(String indices) {
        assertThat(rest.get(ISM + "explain/" + indices)
                        .path("total_managed_indices")
                        .asInt())
                .isZero();
    }

    @Test
    void aNullQueryAndTheNameAllDeleteNothing() {
        rest.put("/asked/_doc/1?refresh=true", "{}");
        rest.put("/_snapshot/unasked/asked?wait_for_completion=true", "{\"indices\": \"asked\"}");
        assertThat(List.of(
                        rest.send("POST", "/asked/_delete_by_query", "{\"query\": null}")
                                .status(),
                        rest.send("DELETE", "/_snapshot/unasked/_all", "").status()))
                .containsExactly(400, 404);
        rest.ok("DELETE", "/_snapshot/unasked/asked", "");
        rest.ok("DELETE", "/asked", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST | /_aliases | {"actions": [{"remove_index": {"index": "meant", "alias": "a"}}]}
            POST | /meant/_update_by_query | [{"query": {"match_none": {}}}]
            POST | /meant/_delete_by_query | {"query": {"terms": {"n": {"index": "meant", "path": "n", "query": null}}}}
            PUT  | /meant/_alias/tenant | [{"filter": {"match_none": {}}}]
            POST | /_reindex | {"source": {"index": []}, "dest": {"index": "everything"}}
            PUT  | /_plugins/_ism/policies/at-once | {"policy": {"default_state": "a", "states": [{"name": "a", \
                   "transitions": [{"state_name": "a", "conditions": [{"min_index_age": "30d"}]}]}]}}
            PUT  | /_plugins/_ism/policies/unset | {"policy": {"default_state": "a", "states": [{"name": "a", \
                   "transitions": [{"state_name": "a", "conditions": {}}]}]}}
            PUT  | /_plugins/_ism/policies/late | {"policy": {"default_state": "a", "states": [{"name": "a", \
                   "actions": [{"delete": {}}, {"snapshot": {"repository": "unasked", "snapshot": "s"}}]}]}}
            """)
    void aMalformedRequestIsNotWidened(String method, String path, String body) {
        rest.put("/meant/_doc/1?refresh=true", "{\"n\": 1}");
        assertThat(rest.send(method, path, body).status()).isEqualTo(400);
        rest.ok("DELETE", "/meant", "");
    }

    @Test
    void aDeletionThatLosesItsScrollSparesLaterDocuments() {
        rest.bulk("/again/_bulk?refresh=true", "{\"index\": {}}\n{}\n".repeat(3));
        deleteAndLoseScroll("again", "{\"match_all\": {}}");
        assertThat(rest.get("/again/_search").findValuesAsString("_id")).containsExactly("later");
    }

    @Test
    void aDeletionThatLosesItsScrollReportsAChangedDocument() {
        rest.put("/changed", "{\"settings\": {\"number_of_shards\": 1}}");
        List.of("1", "2", "3", "later").forEach(id -> rest.put("/changed/_doc/" + id + "?refresh=true", "{}"));
        assertThat(deleteAndLoseScroll("changed", "{\"match_all\": {}}").toString())
                .contains("version_conflict_engine_exception");
        rest.get("/changed/_doc/later");
    }

    @Test
    void aDeletionThatLosesItsScrollSparesFurtherNeighbours() {
        rest.put("/near", """
                {"settings": {"number_of_shards": 1, "knn": true},
                 "mappings": {"properties": {"v": {"type": "knn_vector", "dimension": 1}}}}""");
        IntStream.range(0, 4).forEach(n -> rest.put("/near/_doc/" + n + "?refresh=true", "{\"v\": [" + n + "]}"));
        deleteAndLoseScroll("near", "{\"knn\": {\"v\": {\"vector\": [0], \"k\": 3}}}");
        rest.get("/near/_doc/3");
    }

    private static JsonNode deleteAndLoseScroll(String index, String query) {
        String slowly = "?refresh=true&scroll_size=1&requests_per_second=1&wait_for_completion=false";
        String task = rest.post("/" + index + "/_delete_by_query" + slowly, "{\"query\": " + query + "}")
                .get("task")
                .asString();
        Poll.until(
                "the run has begun",
                () -> rest.get("/_tasks/" + task).at("/task/status/deleted").asInt() > 0);
        rest.put("/" + index + "/_doc/later?refresh=true", "{}");
        rest.send("DELETE", "/_search/scroll/_all", "");
        return rest.get("/_tasks/" + task + "?wait_for_completion=true");
    }

    @Test
    void aLookupFindsStoredTermsWithoutASource() {
        rest.put("/wanted", """
                {"mappings": {"_source": {"enabled": false}, "properties": {"n": {"type": "long", "store": true}}}}""");
        rest.put("/wanted/_doc/1?refresh=true", "{\"n\": 1}");
        assertThat(rest.post("/wanted/_delete_by_query", """
                {"query": {"bool": {"must_not": {"terms": {
                  "n": {"index": "wanted", "id": "1", "path": "n", "store": true}}}}}}""").get("deleted").asInt())
                .isZero();
    }

    @Test
    void aChangeOfThePolicyKeepsTheState() {
        rest.put(ISM + "policies/old", """
                {"policy": {"default_state": "kept", "states": [{"name": "kept"}, {"name": "own"}, \
                {"name": "hot"}]}}""");
        putDeletingPolicy("new", "");
        for (String state : List.of("kept", "own", "hot")) {
            rest.put("/" + state, "");
            rest.post(ISM + "add/" + state, "{\"policy_id\": \"old\", \"state\": \"" + state + "\"}");
        }
        JsonNode state = rest.get(ISM + "explain/kept").at("/kept/state");

        JsonNode changed = rest.post(ISM + "change_policy/kept,own,hot", "{\"policy_id\": \"new\"}");

        assertThat(changed.findValuesAsString("index_name")).containsExactly("own", "hot");
        await(ISM + "explain/kept", "/kept/policy_id", "new");
        assertThat(rest.get(ISM + "explain/kept").at("/kept/state")).isEqualTo(state);
        assertBadRequest("POST", ISM + "change_policy/kept", "{\"policy_id\": \"old\", \"include\": [{}]}", "state");
    }

    @Test
    void aTemplateForAllLeavesSystemHiddenAndExcludedIndices() {
        putDeletingPolicy("everything", "\"*\", \"-spared*\"");
        try {
            List.of("/.kibana_2", "/.own", "/spared-1").forEach(index -> rest.put(index, ""));
            rest.put("/hidden", "{\"settings\": {\"hidden\": true}}");
            awaitDeletionOfNew("z1");
            rest.put("/hidden/_settings", "{\"hidden\": false}");
            awaitDeletionOfNew("z2");

            assertThat(rest.text("POST", ISM + "add/.kib*", "{\"policy_id\": \"everything\"}"))
                    .contains("restricted");
            assertUnmanaged(".kibana_2,.own,spared-1,hidden");
        } finally {
            rest.ok("DELETE", ISM + "policies/everything", "");
        }
    }

    @Test
    void aRestoredPolicyLeavesExistingIndices() {
        putDeletingPolicy("restored", "\"young-*\"");
        rest.put("/_snapshot/unasked/policy?wait_for_completion=true", "{\"indices\": \"none*\"}");
        rest.ok("DELETE", ISM + "policies/restored", "");
        rest.put("/young-1", "");

        rest.post("/_snapshot/unasked/policy/_restore", "{\"include_global_state\": true}");
        awaitDeletionOfNew("young-2");

        assertUnmanaged("young-1");
    }

    @Test
    void anExcludedAliasProtectsItsIndex() {
        rest.put("/daily-1", "{\"aliases\": {\"needed\": {}}}");

        rest.ok("DELETE", "/daily-*,-need*", "");
        rest.ok("DELETE", "/daily-*,-needed?ignore_unavailable=true", "");

        rest.get("/daily-1");
    }

    @ParameterizedTest
    @CsvSource({"/_data_stream/, ''", "/_snapshot/unasked/, ?wait_for_completion=true", "/aliased/_alias/alias-, ''"})
    void aDeletionLeavesExcludedNames(String path, String parameters) {
        rest.put("/_index_template/streams", "{\"index_patterns\": \"s-*\", \"data_stream\": {}}");
        rest.send("PUT", "/aliased", "");
        rest.put(path + "s-gone" + parameters, "");
        rest.put(path + "s-left" + parameters, "");

        rest.ok("DELETE", path + "s-*,-*left", "");

        assertThat(rest.send("GET", path + "s-gone", "").status()).isEqualTo(404);
        rest.get(path + "s-left");
    }
}
