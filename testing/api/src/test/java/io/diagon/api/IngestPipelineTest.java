package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Ingest pipelines, as clients store and use them. */
class IngestPipelineTest extends SharedClusterTest {
    @BeforeAll
    static void storePipelines() throws Exception {
        store("upper", "{\"uppercase\": {\"field\": \"a\"}}");
        store("drop", "{\"drop\": {}}");
        store("fail", "{\"fail\": {\"message\": \"no {{a}}\"}}");
        store("named", "{\"set\": {\"field\": \"index\", \"value\": \"{{_index}}\"}}");
    }

    private static void store(String id, String processors) throws Exception {
        send("PUT", "/_ingest/pipeline/" + id, "{\"processors\": [" + processors + "]}");
    }

    private static String get(String path) throws Exception {
        return send("GET", path, "");
    }

    @Test
    void aPipelineIsStoredUntilItIsDeleted() throws Exception {
        send("PUT", "/_ingest/pipeline/old-1", "{\"description\": \"d\", \"version\": 3, \"processors\": []}");
        assertThat(get("/_ingest/pipeline/old-*"))
                .isEqualTo("{\"old-1\":{\"description\": \"d\", \"version\": 3, \"processors\": []}}");

        send("DELETE", "/_ingest/pipeline/old-*", "");

        assertThatThrownBy(() -> get("/_ingest/pipeline/old-1")).hasMessageContaining("404");
        assertThatThrownBy(() -> send("DELETE", "/_ingest/pipeline/old-1", ""))
                .hasMessageContaining("pipeline [old-1] is missing");
        assertThatThrownBy(() -> store("old-1", "{\"set\": {\"field\": \"a\"}}"))
                .hasMessageContaining("\"processor_type\":\"set\",\"property_name\":\"value\"");
    }

    @Test
    void aClusterSettingLimitsTheProcessorsOfAPipeline() throws Exception {
        String setting = "{\"transient\": {\"cluster.ingest.max_number_processors\": %s}}";
        send("PUT", "/_cluster/settings", setting.formatted(1));
        try {
            assertThatThrownBy(() -> store("long", "{\"drop\": {}}, {\"drop\": {}}"))
                    .hasMessageContaining("exceeds the maximum allowed configuration of [1] processors");
        } finally {
            send("PUT", "/_cluster/settings", setting.formatted("null"));
        }
    }

    @Test
    void eachItemOfABulkHasItsPipeline() throws Exception {
        String response = send("POST", "/items/_bulk?refresh=true&pipeline=upper", """
                {"index": {"_id": "1"}}
                {"a": "x"}
                {"index": {"_id": "2", "pipeline": "drop"}}
                {"a": "x"}
                {"create": {"_id": "3", "pipeline": "fail"}}
                {"a": "x"}
                {"index": {"_id": "4", "pipeline": "_none"}}
                {"a": "x"}
                {"update": {"_id": "5"}}
                {"doc": {"b": 1}, "upsert": {"a": "x"}}
                {"index": {"_id": "6", "pipeline": "missing"}}
                {"a": "x"}
                """);

        assertThat(response)
                .contains("\"ingest_took\":", "\"_id\":\"2\",\"_version\":-3,\"result\":\"noop\"")
                .contains("\"type\":\"fail_processor_exception\",\"reason\":\"no x\"")
                .contains("pipeline with id [missing] does not exist");
        assertThat(get("/items/_search?sort=_id&filter_path=hits.hits._source"))
                .isEqualTo("{\"hits\":{\"hits\":[{\"_source\":{\"a\":\"X\"}},{\"_source\":{\"a\":\"x\"}},"
                        + "{\"_source\":{\"a\":\"X\"}}]}}");
    }

    @Test
    void theSettingsOfAnIndexNamePipelines() throws Exception {
        send("PUT", "/_index_template/piped", """
                {"index_patterns": ["piped-*"], "template": {"settings": {"index.default_pipeline": "upper", \
                "index.final_pipeline": "named"}}}""");

        send("PUT", "/piped-1/_doc/1", "{\"a\": \"x\"}");
        send("PUT", "/piped-1/_doc/2?pipeline=_none", "{\"a\": \"x\"}");
        send("POST", "/piped-1/_update/3", "{\"doc\": {\"a\": \"x\"}, \"doc_as_upsert\": true}");

        assertThat(get("/piped-1/_source/1")).isEqualTo("{\"a\":\"X\",\"index\":\"piped-1\"}");
        assertThat(get("/piped-1/_source/2")).isEqualTo("{\"a\":\"x\",\"index\":\"piped-1\"}");
        assertThat(get("/piped-1/_source/3")).isEqualTo("{\"a\":\"X\",\"index\":\"piped-1\"}");
        assertThat(get("/_nodes/stats/ingest")).contains("\"pipelines\":{", "\"uppercase\":{\"type\":\"uppercase\"");
    }

    @Test
    void anUpdateRunsThePipelineOnTheMergedDocument() throws Exception {
        store("status", """
                {"set": {"field": "status", "value": "new", "override": false}},
                {"append": {"field": "runs", "value": 1}}""");
        send("PUT", "/orders", "{\"settings\": {\"default_pipeline\": \"status\"}}");
        send("PUT", "/orders/_doc/1", "{\"status\": \"paid\"}");

        send("POST", "/orders/_update/1", "{\"doc\": {\"a\": 1}, \"doc_as_upsert\": true}");
        send("POST", "/orders/_update/1", "{\"doc\": {\"b\": 1}}");

        assertThat(get("/orders/_source/1")).contains("\"status\":\"paid\"", "\"runs\":[1,1,1]");
    }

    @Test
    void aPipelineChoosesTheIndexAndTheId() throws Exception {
        store("move", """
                {"date_index_name": {"field": "day", "index_name_prefix": "moved-", "date_rounding": "M", \
                "date_formats": ["yyyy-MM-dd"]}},
                {"set": {"field": "_id", "value": "{{a}}"}}, {"set": {"field": "_routing", "value": "r"}}""");

        send("POST", "/elsewhere/_doc?pipeline=move", "{\"a\": \"x\", \"day\": \"2020-05-17\"}");

        assertThat(get("/moved-2020-05-01/_doc/x?routing=r")).contains("\"_routing\":\"r\"", "\"day\":\"2020-05-17\"");
        assertThat(get("/_cat/indices")).doesNotContain("elsewhere");
    }

    @Test
    void copiesOfDocumentsGoThroughPipelines() throws Exception {
        send("PUT", "/originals/_doc/1?refresh=true", "{\"a\": \"x\"}");

        send("POST", "/_reindex?refresh=true", """
                {"source": {"index": "originals"}, "dest": {"index": "copies", "pipeline": "named"}}""");
        send("POST", "/copies/_update_by_query?pipeline=upper", "");

        assertThat(get("/copies/_source/1")).isEqualTo("{\"a\":\"X\",\"index\":\"copies\"}");
    }

    @Test
    void aVerboseSimulationShowsEachProcessor() throws Exception {
        String response = send("POST", "/_ingest/pipeline/_simulate?verbose", """
                {"pipeline": {"processors": [{"pipeline": {"name": "upper"}}, \
                {"trim": {"field": "b", "ignore_failure": true}}, {"drop": {}}]},
                 "docs": [{"_source": {"a": "x"}}]}""");

        assertThat(response)
                .containsSubsequence(
                        "\"processor_type\":\"pipeline\",\"status\":\"success\"",
                        "\"processor_type\":\"uppercase\",\"status\":\"success\"",
                        "\"_source\":{\"a\":\"X\"}",
                        "\"processor_type\":\"trim\",\"status\":\"error_ignored\"",
                        "\"processor_type\":\"drop\",\"status\":\"dropped\"");
    }
}
