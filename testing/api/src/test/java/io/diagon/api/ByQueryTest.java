package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.testing.Poll;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
        assertBadRequest("POST", "/_reindex", body("", "\"max_docs\": 3,", "few"), "in [max_docs]");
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
        assertThat(rest.post(task + "/_cancel?actions=*byquery", "")
                        .at("/node_failures/0/caused_by/reason")
                        .asString())
                .endsWith("doesn't support this operation");
        rest.post(task + "/_cancel?actions=*reindex", "");
        Poll.until("the run has ended", () -> rest.get(task).get("completed").asBoolean());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sort=n:desc&max_docs=2&q=*                     | {}                                  | 0 1 2
            sort=n&max_docs=1&q=*&stats=g&version=false    | {"sort": {"n": "desc"}}             | 0 1 2 3
            terminate_after=3&scroll_size=2&q=*            | {}                                  | 3 4
            q=n:1^9+n:2&search_type=dfs_query_then_fetch   | {"min_score": 5}                    | 0 2 3 4
            q=*&_source=false&search_timeout=1m            | {"post_filter": {"term": {"n": 2}}} | 0 1 3 4
            """)
    void theOptionsOfASearchSelectTheDocuments(String url, String body, String kept) throws Exception {
        fill("options", 0, 5);
        rest.post("/options/_delete_by_query?refresh&" + url.replace("^", "%5E"), body);
        assertThat(rest.get("/options/_search?sort=n").findValuesAsString("_id"))
                .containsExactly(kept.split(" ", -1));
    }

    /** The shard reports its timeout (500), or answers too late (503). */
    @Test
    void aSearchThatTimesOutFailsWithoutPartialResults() throws Exception {
        fill("late", 0, 200);
        String slow = """
                {"query": {"script": {"script":
                  "double s = 1; for (int i = 0; i < 200000; i++) { s = Math.sin(s) } return s > 0"}}}""";
        assertThat(rest.post("/late/_search?timeout=20ms", slow)
                        .get("timed_out")
                        .asBoolean())
                .isTrue();
        for (String path : List.of("_search?allow_partial_search_results=false&", "_delete_by_query?search_")) {
            assertThat(rest.send("POST", "/late/" + path + "timeout=20ms", slow).status())
                    .isIn(500, 503);
        }
    }

    @Test
    void optionsThatARunCannotObeyAreRefused() {
        String update = "/source/_update_by_query";
        assertBadRequest("POST", update + "?from=1", "", "from is not supported");
        assertBadRequest("POST", update + "?stored_fields=n", "", "stored_fields is not supported");
        assertBadRequest("POST", update, "{\"collapse\": {\"field\": \"n\"}}", "in a scroll context");
        assertBadRequest("POST", update + "?slices=3&max_docs=2", "", "should be >= [slices]");
        assertBadRequest("POST", update + "?slices=1025", "", "index.max_slices_per_scroll");
    }

    @Test
    void aQueryInTheUrlKeepsTheSlice() throws Exception {
        fill("halved", 0, 20);
        assertThat(rest.post("/halved/_delete_by_query?q=*", "{\"slice\": {\"id\": 0, \"max\": 2}}")
                        .get("deleted")
                        .asInt())
                .isBetween(1, 19);
    }

    @Test
    void aReindexMayRequireAnAlias() {
        assertThatThrownBy(() -> reindex("&require_alias", "", "", "named")).hasMessageContaining("is not an alias");
        rest.put("/behind", "");
        rest.put("/_aliases/named", "{\"index\": \"behind\"}");
        assertThat(reindex("&require_alias", "", "", "named").get("created").asInt())
                .isEqualTo(20);
    }

    @Test
    void slicesThatWaitForAThreadDeleteNoLaterDocuments() throws Exception {
        fill("sliced", 0, 500);
        String id = rest.post(
                        "/sliced/_delete_by_query?q=*&slices=130"
                                + "&requests_per_second=0.001&refresh&wait_for_completion=false",
                        "")
                .get("task")
                .asString();
        await("/_tasks/" + id, "/task/status/batches", "32");
        assertThat(rest.get("/_tasks/" + id).at("/task/status").has("slices")).isFalse();
        fill("sliced", 500, 600);

        String rethrottle = "/_delete_by_query/" + id + "/_rethrottle?requests_per_second=-1&group_by=none";
        assertThat(rest.post(rethrottle, "")
                        .at("/tasks/0/status/requests_per_second")
                        .asInt())
                .isEqualTo(-1);
        await("/_tasks/" + id, "/response/deleted", "500");
        assertThat(rest.get("/_tasks/" + id).at("/response/slices")).hasSize(130);
        assertThat(rest.get("/sliced/_count").get("count").asInt()).isEqualTo(100);
        assertThat(rest.post(rethrottle, "")
                        .at("/node_failures/0/caused_by/reason")
                        .asString())
                .endsWith("is missing");
    }

    @Test
    void aMissingIndexIsTheResultOfATaskInTheBackground() {
        String id = rest.post("/absent/_update_by_query?wait_for_completion=false", "")
                .get("task")
                .asString();
        await("/_tasks/" + id, "/error/type", "index_not_found_exception");
    }

    @Test
    void oneSliceTakesAnotherRate() {
        String id = reindex(
                        "&slices=2&requests_per_second=0.001&wait_for_completion=false", "", "\"size\": 1,", "uneven")
                .get("task")
                .asString();
        await("/_tasks/" + id, "/task/status/batches", "2");
        String slices = "/_tasks?group_by=parents&parent_task_id=" + id;
        List<String> both = List.copyOf(rest.get(slices).get("tasks").propertyNames());

        assertThat(rest.post("/_reindex/" + both.getFirst() + "/_rethrottle?requests_per_second=-1", "")
                        .has("node_failures"))
                .isFalse();

        Poll.until(
                "only the other slice runs",
                () -> List.copyOf(rest.get(slices).get("tasks").propertyNames()).equals(List.of(both.getLast())));
        rest.post("/_tasks/" + id + "/_cancel?wait_for_completion", "");
    }

    /** A run with {@code terminate_after} cannot replace a lost reader. */
    @Test
    @Tag("full")
    void theReadersOfAWaitingSliceStayOpen() throws Exception {
        rest.put("/wide", "{\"settings\": {\"number_of_shards\": 130, \"number_of_replicas\": 0}}");
        fill("wide", 0, 2000);
        String id = rest.post(
                        "/wide/_delete_by_query?q=*&slices=130&scroll=10s&terminate_after=999"
                                + "&requests_per_second=0.001&wait_for_completion=false",
                        "")
                .get("task")
                .asString();
        await("/_tasks/" + id, "/task/status/batches", "32");
        rest.get("/source/_search?scroll=10s");
        await("/source/_stats", "/_all/total/search/scroll_current", "0");

        rest.post("/_delete_by_query/" + id + "/_rethrottle?requests_per_second=-1", "");

        await("/_tasks/" + id, "/response/deleted", "2000");
    }
}
