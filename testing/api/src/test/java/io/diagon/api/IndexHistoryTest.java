package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Poll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The requests with which a migration keeps ages, data streams and versions. */
class IndexHistoryTest extends SharedClusterTest {
    private static String backing(String stream, int generation) {
        return """
            {"mappings": {"_data_stream_timestamp": {"enabled": true}, "properties": {"@timestamp": {"type": "date"}}},
             "history": {"data_stream": {"name": "%s", "generation": %d}}}""".formatted(stream, generation);
    }

    @Test
    void anIndexKeepsItsAgeItsRolloverAndTheStateOfItsPolicy() throws Exception {
        send("PUT", "/old-000001", """
            {"aliases": {"old": {}}, "history": {"creation_date": 1000, "provided_name": "<new-{now/y{yyyy}}-000004>", \
            "rollover_info": {"other": {"time": 2000}}}}""");
        JsonNode rollover = json("POST", "/old/_rollover?dry_run", "{\"conditions\": {\"max_age\": \"3650d\"}}");
        assertThat(rollover.path("conditions").valueStream()).singleElement().matches(JsonNode::asBoolean);
        assertThat(rollover.path("new_index").asString()).matches("new-\\d{4}-000005");
        send(
                "PUT",
                "/_plugins/_ism/policies/p",
                "{\"policy\": {\"default_state\": \"hot\", \"states\": [{\"name\": \"hot\"}, {\"name\": \"warm\"}]}}");
        assertBadRequest(
                "POST", "/_plugins/_ism/add/old-000001", "{\"policy_id\": \"p\", \"state\": \"cold\"}", "no state");
        send(
                "POST",
                "/_plugins/_ism/add/old-000001",
                "{\"policy_id\": \"p\", \"state\": \"warm\", \"start_time\": 3000}");
        assertThat(send("GET", "/_plugins/_ism/explain/old-000001", ""))
                .contains("\"rolled_over\":true", "{\"name\":\"warm\",\"start_time\":3000}");
    }

    @Test
    void backingIndicesFormADataStreamAndTakeExternalVersions() throws Exception {
        send("PUT", "/.ds-events-000007", backing("events", 7));
        send("PUT", "/.ds-events-000003", backing("events", 3));
        assertBadRequest("PUT", "/twin", backing("events", 7), "its own name and generation");
        assertBadRequest("PUT", "/taken", backing(".ds-events-000003", 1), "already exists");
        assertBadRequest(
                "PUT",
                "/timeless",
                "{\"history\": {\"data_stream\": {\"name\": \"events\", \"generation\": 9}}}",
                "timestamp field");
        String document = "{\"@timestamp\": \"2026-01-01\"}";
        assertBadRequest("PUT", "/.ds-events-000003/_doc/1", document, "targeting backing indices is not allowed");
        send("PUT", "/.ds-events-000003/_doc/1?version=5&version_type=external_gte", document);
        assertThat(json("POST", "/events/_doc", document).path("_index").asString())
                .isEqualTo(".ds-events-000007");
    }

    @Test
    void theVersionOfADeletionCountsUntilGcDeletes() throws Exception {
        send("PUT", "/versions/_doc/1?version=9&version_type=external", "{}");
        send("DELETE", "/versions/_doc/1", "");
        assertThat(rest.send("PUT", "/versions/_doc/1?version=2&version_type=external", "{}")
                        .status())
                .isEqualTo(409);
        send("PUT", "/versions/_settings", "{\"index.gc_deletes\": \"0s\"}");
        Poll.until(
                "the shard has the setting",
                () -> rest.send("PUT", "/versions/_doc/1?version=2&version_type=external", "{}")
                                .status()
                        == 201);
    }
}
