package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Poll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * The options of {@code _reindex}, {@code _update_by_query} and {@code _delete_by_query} that limit what they write.
 */
class ByQueryTest extends SharedClusterTest {
    @BeforeAll
    static void fillSource() throws Exception {
        fill("source", 0, 20);
    }

    private static JsonNode reindex(String url, String top, String source, String destination) {
        return rest.post("/_reindex?refresh" + url, body(top, source, destination));
    }

    private static String body(String top, String source, String destination) {
        return "{%s \"source\": {%s \"index\": \"source\"}, \"dest\": {\"index\": \"%s\"}}"
                .formatted(top, source, destination);
    }

    @Test
    void onlyTheSelectedFieldsAreWrittenAndSeenByTheScript() {
        reindex("", "", "\"_source\": {\"excludes\": [\"text\"]},", "excluded");
        reindex(
                "",
                "\"script\": {\"source\": \"ctx._source.size = ctx._source.size()\"},",
                "\"_source\": [\"n\"],",
                "included");

        assertThat(rest.get("/excluded/_source/3")).hasToString("{\"n\":3}");
        assertThat(rest.get("/included/_source/3").propertyNames()).containsExactlyInAnyOrder("n", "size");
        assertThat(rest.get("/included/_source/3").get("size").asInt()).isEqualTo(1);
        rest.post("/included/_update_by_query", "{\"_source\": \"size\"}");
        assertThat(rest.get("/included/_source/3")).hasToString("{\"size\":1}");
        assertBadRequest("POST", "/_reindex", body("", "\"_source\": false,", "none"), "_source:false");
    }

    @Test
    void sizeIsTheOldNameOfMaxDocs() {
        assertThat(reindex("", "\"size\": 3,", "", "few").get("created").asInt())
                .isEqualTo(3);
        assertThat(rest.post("/few/_delete_by_query?size=2&q=*", "")
                        .get("deleted")
                        .asInt())
                .isEqualTo(2);
        assertBadRequest(
                "POST", "/few/_update_by_query?max_docs=2", "{\"max_docs\": 3}", "two different values [3] and [2]");
        assertBadRequest("POST", "/_reindex", body("", "\"max_docs\": 3,", "few"), "[max_docs] is not supported here");
    }

    @Test
    void aTextQueryOnTheIdSelectsThatDocument() throws Exception {
        fill("ids", 0, 3);

        assertBadRequest(
                "POST", "/ids/_delete_by_query?lenient=false&q=NOT%20_id:1*", "", "does not support prefix queries");
        rest.post("/ids/_delete_by_query?refresh&q=NOT%20_id:1", "");

        assertThat(scoredHits("/ids/_search", "{}")).isEqualTo("1=1.0");
    }

    @Test
    void aPageHasDocuments() {
        assertBadRequest("POST", "/source/_update_by_query?scroll_size=0", "", "[size] cannot be [0]");
        assertBadRequest("POST", "/_reindex", body("", "\"size\": 0,", "none"), "[size] cannot be [0]");
    }

    @Test
    void slicesAddUpToAllDocuments() {
        JsonNode automatic = reindex("&slices=2", "", "", "automatic");
        for (int id = 0; id < 2; id++) {
            JsonNode manual = reindex("", "", "\"slice\": {\"id\": " + id + ", \"max\": 2},", "manual");
            assertThat(manual.get("created")).isEqualTo(automatic.at("/slices/" + id + "/created"));
        }
        assertThat(rest.get("/manual/_count").get("count").asInt()).isEqualTo(20);
        assertBadRequest(
                "POST",
                "/source/_update_by_query?slices=2",
                "{\"slice\": {\"id\": 0, \"max\": 2}}",
                "both manual and automatic");
    }

    @Test
    void aThrottledRunReportsItsPause() {
        String task = "/_tasks/"
                + reindex("&requests_per_second=0.001&wait_for_completion=false", "", "\"size\": 1,", "slow")
                        .get("task")
                        .asString();

        Poll.until(
                "the run pauses",
                () -> rest.get(task).at("/task/status/throttled_until_millis").asLong() > 0);

        assertThat(rest.get(task + "?human").get("task").has("running_time")).isTrue();
        rest.post(task + "/_cancel", "");
        Poll.until("the run has ended", () -> rest.get(task).get("completed").asBoolean());
    }
}
