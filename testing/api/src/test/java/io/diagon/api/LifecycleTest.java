package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.testing.Poll;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Data streams, resizes and index policies. */
class LifecycleTest extends SharedClusterTest {
    private static final String ISM = "/_plugins/_ism/";

    @BeforeAll
    static void runPoliciesOften() throws Exception {
        send(
                "PUT",
                "/_cluster/settings",
                "{\"persistent\": {\"plugins.index_state_management.job_interval\": \"1s\"}}");
    }

    private static void createStreamTemplate(String name) throws Exception {
        send(
                "PUT",
                "/_index_template/" + name,
                "{\"index_patterns\": \"" + name
                        + "\", \"data_stream\": {}, \"template\": {\"settings\": {\"number_of_replicas\": 0}}}");
    }

    @Test
    @Tag("full")
    void aDeletionDoesNotWaitForTheSnapshotsOfManyIndices() throws Exception {
        rest.put("/_snapshot/slow", """
                {"type": "fs", "settings": {"location": "slow", "max_snapshot_bytes_per_sec": "1kb"}}""");
        fill("large", 0, 10_000);
        rest.put("/_snapshot/slow/first", "{\"indices\": \"large\"}");
        String policy = """
                {"policy": {"default_state": "s", "states": [{"name": "s", "actions": [%s]}],
                            "ism_template": {"index_patterns": ["%s*"]}}}""";
        String snapshot = "{\"snapshot\": {\"repository\": \"slow\", \"snapshot\": \"s\"}}";
        rest.put(ISM + "policies/saved", policy.formatted(snapshot, "saved"));
        rest.put(ISM + "policies/expired", policy.formatted("{\"delete\": {}}", "expired"));
        for (int number = 0; number < 32; number++) {
            rest.put("/saved" + number, "");
        }
        Poll.until(
                "all snapshots wait",
                () -> rest.get("/_snapshot/slow/_current").get("snapshots").size() == 33);

        rest.put("/expired", "");

        Poll.until(
                "the index is deleted", () -> rest.send("HEAD", "/expired", "").status() == 404);
        rest.post(ISM + "remove/saved*", "");
        for (String path :
                List.of("/_snapshot/slow/*", "/saved*,large", ISM + "policies/saved", ISM + "policies/expired")) {
            rest.ok("DELETE", path, "");
        }
    }

    @Test
    void backingIndicesGetTheAliasesOfTheirTemplate() {
        rest.put("/_index_template/signals", """
                {"index_patterns": ["signals"], "data_stream": {},
                 "template": {"aliases": {"newest": {"is_write_index": true},
                                          "warnings": {"filter": {"term": {"level": "warn"}}}}}}""");
        String event = "{\"@timestamp\": 1, \"level\": \"%s\"}";
        rest.post("/signals/_doc?refresh", event.formatted("warn"));
        assertBadRequest("POST", "/warnings/_rollover", "", "roll over its data stream");
        rest.post("/signals/_rollover", "");
        rest.post("/signals/_doc?refresh", event.formatted("warn"));
        rest.post("/newest/_doc?refresh", event.formatted("info"));
        assertThat(rest.get("/warn*/_count").get("count").asInt()).isEqualTo(2);

        rest.put("/_snapshot/signals", "{\"type\": \"fs\", \"settings\": {\"location\": \"signals\"}}");
        rest.put("/_snapshot/signals/old?wait_for_completion", "{\"indices\": \".ds-signals-000001\"}");
        rest.post("/.ds-signals-000001/_close", "");
        rest.post(
                "/_snapshot/signals/old/_restore?wait_for_completion",
                "{\"indices\": \".ds-signals-000001\", \"include_aliases\": false}");
        assertThat(rest.get("/warnings/_count").get("count").asInt()).isEqualTo(2);

        rest.ok("DELETE", "/.ds-signals-000001/_alias/warnings", "");
        rest.put("/.ds-signals-000001/_alias/warnings", "");
        assertBadRequest("PUT", "/.ds-signals-000001/_alias/other", "", "don't support aliases");
        rest.ok("DELETE", "/_data_stream/signals", "");
    }

    @Test
    void aDataStreamAppendsToItsNewestIndex() throws Exception {
        createStreamTemplate("logs");
        JsonNode items = json("POST", "/logs/_bulk?refresh=true", """
                {"create": {}}
                {"@timestamp": 1700000000000}
                {"index": {"_id": "1"}}
                {"@timestamp": 1700000000000}
                {"create": {}}
                {"message": "no time"}
                """).get("items");
        assertThat(items.findValuesAsString("status")).containsExactly("201", "400", "400");
        assertThat(json("POST", "/logs/_rollover", "{\"conditions\": {\"max_docs\": 2}}")
                        .get("rolled_over")
                        .asBoolean())
                .isFalse();
        assertThat(json("POST", "/logs/_rollover", "{\"conditions\": {\"max_docs\": 1}}")
                        .get("rolled_over")
                        .asBoolean())
                .isTrue();
        assertThat(json("POST", "/logs/_doc?refresh=true", "{\"@timestamp\": 1800000000000}")
                        .get("_index")
                        .asString())
                .isEqualTo(".ds-logs-000002");

        assertThat(json("GET", "/logs/_count", "").get("count").asInt()).isEqualTo(2);
        assertThat(send("GET", "/_data_stream/logs/_stats", ""))
                .contains("\"backing_indices\":2", "\"maximum_timestamp\":1800000000000");
        assertThatThrownBy(() -> send("DELETE", "/.ds-logs-000002", "")).hasMessageContaining("write index");
        assertBadRequest("PUT", "/.ds-logs-*/_block/write", "", "write indices [.ds-logs-000002]");
        send("POST", "/.ds-logs-000001/_close", "");
        send("POST", "/logs/_open?wait_for_active_shards=1", "");
        assertThat(json("GET", "/logs/_count", "").get("count").asInt()).isEqualTo(2);
        send("DELETE", "/.ds-logs-000001", "");
        send("DELETE", "/_data_stream/logs", "");
        assertThat(rest.send("GET", "/_cluster/health/logs?timeout=1ms&ignore_unavailable=false", "")
                        .text())
                .contains("\"status\":\"red\",\"timed_out\":true");
        assertThatThrownBy(() -> send("GET", "/.ds-logs-000002", "")).hasMessageContaining("404");
    }

    @Test
    void aResizedIndexFindsEveryDocumentByItsIdAndRouting() throws Exception {
        send("PUT", "/source", """
                {"settings": {"number_of_shards": 2, "number_of_replicas": 0}, \
                "mappings": {"properties": {"parts": {"type": "nested"}}}}""");
        fill("source", 0, 1000);
        List<String> paths = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            paths.add("/_doc/%C3%A4%F0%9F%98%80" + i);
            paths.add("/_doc/routed" + i + "?routing=%E2%82%AC" + i);
        }
        for (String path : paths) {
            send("PUT", "/source" + path, "{\"parts\": [{\"a\": 1}, {\"a\": 2}]}");
        }
        send("DELETE", "/source/_doc/993?refresh=true", "");
        send("PUT", "/source/_block/write", "");

        send("POST", "/source/_split/split", "{\"settings\": {\"number_of_shards\": 8}}");
        send("POST", "/source/_shrink/shrunk", "{}");
        send("POST", "/source/_clone/cloned", "{}");
        send("POST", "/cloned/_split", "{\"settings\": {\"number_of_shards\": 4}}");

        for (String index : List.of("split", "shrunk", "cloned")) {
            send("GET", "/_cluster/health/" + index + "?wait_for_status=green", "");
            assertThat(contents(index)).isEqualTo(contents("source"));
            assertThat(json(
                                    "POST",
                                    "/" + index + "/_count",
                                    "{\"query\": {\"nested\": {\"path\": \"parts\", "
                                            + "\"query\": {\"term\": {\"parts.a\": 2}}}}}")
                            .get("count")
                            .asInt())
                    .isEqualTo(paths.size());
            for (String path : paths) {
                send("GET", "/" + index + path, "");
            }
        }
    }

    @Test
    void aPolicyRollsOverMergesSavesAndDeletes() throws Exception {
        send("PUT", "/_snapshot/archive", "{\"type\": \"fs\", \"settings\": {\"location\": \"archive\"}}");
        send("PUT", ISM + "policies/events", """
                {"policy": {"default_state": "hot", "ism_template": {"index_patterns": ["events"]}, "states": [
                  {"name": "hot", "actions": [{"rollover": {"min_doc_count": 1}}], \
                "transitions": [{"state_name": "cold"}]},
                  {"name": "cold", "actions": [{"force_merge": {"max_num_segments": 1}}, \
                {"snapshot": {"repository": "archive", "snapshot": "old"}}],
                   "transitions": [{"state_name": "gone", "conditions": {"min_rollover_age": "1s"}}]},
                  {"name": "gone", "actions": [{"delete": {}}]}]}}""");
        createStreamTemplate("events");
        send("POST", "/events/_doc?refresh=true", "{\"@timestamp\": 1700000000000}");

        await("/_data_stream/events", "/data_streams/0/indices/0/index_name", ".ds-events-000002");

        await(ISM + "explain/events", "/.ds-events-000002/state/name", "hot");
        assertThat(json("GET", "/_snapshot/archive/old*", "").at("/snapshots/0/indices"))
                .hasToString("[\".ds-events-000001\"]");
    }

    @Test
    void anIndexRollsOverWithDocumentsAndGoesWithoutAliases() throws Exception {
        rest.put(ISM + "policies/lean", """
                {"policy": {"default_state": "hot", "ism_template": {"index_patterns": ["lean-*"]}, "states": [
                  {"name": "hot", "actions": [{"rollover": {"prevent_empty_rollover": true,
                     "any_of": [{"min_index_age": "1ms"}, {"min_index_age": "1d", "min_doc_count": 5}]}}],
                   "transitions": [{"state_name": "named", "conditions": {"no_alias": false}},
                                   {"state_name": "gone", "conditions": {"no_alias": true}}]},
                  {"name": "named"}, {"name": "gone"}]}}""");
        rest.put("/lean-0", "{\"settings\": {\"opendistro.index_state_management.auto_manage\": false}}");
        rest.put("/lean-1", """
                {"aliases": {"lean": {}},
                 "settings": {"opendistro.index_state_management": {"rollover_alias": "lean", "policy_id": "x"}}}""");
        await(ISM + "explain/lean-1", "/lean-1/info/message", "Pending rollover [index=lean-1]");
        send("POST", "/lean/_doc?refresh=true", "{}");
        await(ISM + "explain/lean-1", "/lean-1/state/name", "gone");
        assertThat(rest.get(ISM + "explain/lean-0")
                        .path("total_managed_indices")
                        .asInt())
                .isZero();
    }

    private static void setForPolicies(String members) {
        rest.put("/_cluster/settings", "{\"transient\": {\"plugins.index_state_management\": {" + members + "}}}");
    }

    @Test
    @Tag("full")
    void theHistoryRecordsAForbiddenActionAndADeletionAndExpires() throws Exception {
        String policy = """
                {"policy": {"default_state": "s",
                            "states": [{"name": "s", "actions": [{"retry": {"count": 0}, "delete": {}}]}]}}""";
        rest.put(ISM + "policies/brief", policy);
        String steps = "/.opendistro-ism-managed-index-history*/_count?q=managed_index_meta_data.index.raw:brief";
        try {
            setForPolicies("\"history.enabled\": true, \"allow_list\": [\"open\", \"close\"]");
            assertThat(rest.send("PUT", ISM + "policies/other", policy).status())
                    .isEqualTo(400);
            rest.put("/brief", "");
            send("POST", ISM + "add/brief", "{\"policy_id\": \"brief\"}");
            awaitCount(steps, 1);
            assertThat(send("GET", ISM + "explain/brief", "")).contains("allow_list");

            setForPolicies("\"allow_list\": null");
            send("POST", ISM + "retry/brief", "");
            awaitCount(steps, 2);
            assertThat(rest.send("HEAD", "/brief", "").status()).isEqualTo(404);

            setForPolicies("""
                    "history": {"max_docs": 1, "rollover_check_period": "1s", "rollover_retention_period": "1s"}""");
            awaitCount(steps, 0);
        } finally {
            setForPolicies("\"*\": null");
        }
    }

    private static void awaitCount(String path, int count) {
        Poll.until(
                path + " is " + count,
                () -> rest.send("GET", path, "").json().path("count").asInt(-1) == count);
    }

    @Test
    void aFailedActionIsExplainedAndRetriedAndThePolicyIsChanged() throws Exception {
        send("PUT", ISM + "policies/first", """
                {"policy": {"default_state": "a", "states": [{"name": "a", "actions": [{"retry": {"count": 0}, \
                "rollover": {}}, {"read_only": {}}]}]}}""");
        send("PUT", ISM + "policies/second", """
                {"policy": {"default_state": "b", "states": [{"name": "b", "actions": [{"read_write": {}}, \
                {"replica_count": {"number_of_replicas": 0}},
                  {"allocation": {"exclude": {"zone": "far"}}}, \
                {"alias": {"actions": [{"add": {"alias": "done"}}]}}]}]}}""");
        send("PUT", "/managed-1", "{\"aliases\": {\"managed\": {}}}");
        String explain = ISM + "explain/managed-1";
        send("POST", ISM + "add/managed-1", "{\"policy_id\": \"first\"}");
        await(explain, "/managed-1/action/failed", "true");
        assertThat(send("GET", explain, "")).contains("Missing rollover_alias");

        send("PUT", "/managed-1/_settings", "{\"plugins.index_state_management.rollover_alias\": \"managed\"}");
        send("POST", ISM + "retry/managed-1", "");
        await(explain, "/managed-1/policy_completed", "true");
        assertThat(json("GET", "/_alias/managed", "").propertyNames()).containsExactly("managed-000002");
        assertThatThrownBy(() -> send("POST", "/managed-1/_doc", "{}")).hasMessageContaining("403");

        send("POST", ISM + "change_policy/managed-1", "{\"policy_id\": \"second\"}");
        await(explain, "/managed-1/policy_completed", "true");
        send("POST", "/done/_doc", "{}");
        assertThat(send("GET", "/managed-1/_settings?flat_settings", ""))
                .contains("\"index.number_of_replicas\":\"0\"", "\"index.routing.allocation.exclude.zone\":\"far\"");
    }

    @Test
    void aSettingRestrictsTheIndicesOfPolicies() {
        String policy = """
    {"policy": {"default_state": "s", "states": [{"name": "s",
     "actions": [{"allocation": {"exclude": {"zone": "a"}, "wait_for": true}}]}]}}""";
        rest.put(ISM + "policies/moved", policy);
        assertThat(rest.send("PUT", ISM + "policies/moved?if_seq_no=0&if_primary_term=2", policy)
                        .status())
                .isEqualTo(409);
        String setting = "{\"transient\": {\"opendistro.index_state_management.restricted_index_pattern\": %s}}";
        assertBadRequest("PUT", "/_cluster/settings", setting.formatted("\"(\""), "no regular expression");
        rest.put("/vault", "");
        String add = "{\"policy_id\": \"moved\"}";

        rest.put("/_cluster/settings", setting.formatted("\"va.+\""));
        JsonNode refused = rest.post(ISM + "add/vault", add);
        rest.put("/_cluster/settings", setting.formatted("null"));

        assertThat(refused.toString()).contains("restricted index pattern");
        assertThat(rest.post(ISM + "add/vault", add).get("updated_indices").asInt())
                .isOne();
        rest.ok("DELETE", "/vault", "");
        rest.ok("DELETE", ISM + "policies/moved", "");
    }
}
