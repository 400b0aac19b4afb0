package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class TopQueriesTest extends SharedClusterTest {
    private static final String PATH = "/_insights/top_queries";

    private static void set(String name, String value) {
        rest.put(
                "/_cluster/settings",
                "{\"persistent\": {\"search.insights.top_queries.%s\": \"%s\"}}".formatted(name, value));
    }

    @Test
    void theSlowLogShowsTheJsonOfTheClient() {
        rest.put("/slow", "{\"settings\": {\"search.slowlog.threshold.query.warn\": \"0ms\"}}");
        String body = "{\"query\": {\"prefix\": {\"genre\": \"dra\"}}}";
        rest.search("slow", body);
        rest.get("/slow/_search?q=genre:western");

        assertThat(rest.get("/_console/slow_log").findValuesAsString("details"))
                .anyMatch(details -> details.startsWith("source[" + body + "]"))
                .anyMatch(details -> details.contains("western"));
    }

    @Test
    void searchesAreRankedByEachMetricAndGroupedByShape() throws Exception {
        fill("ranked", 0, 3000);
        fill("quiet", 0, 1);
        set("grouping.group_by", "similarity");
        set("excluded_indices", "qui*");
        for (String text : List.of("w1", "a much longer text")) {
            rest.search("ranked", "{\"size\": 0, \"query\": {\"match\": {\"text\": \"" + text + "\"}}}");
        }
        String large = "{\"aggs\": {\"all\": {\"terms\": {\"field\": \"text.keyword\", \"size\": 3000}}}}";
        rest.send("POST", "/ranked/_msearch", "{}\n" + large + "\n", "X-Opaque-Id", "report");
        rest.send("POST", "/ranked/_search", "{\"sort\": \"unmapped\"}");
        rest.send("POST", "/ranked/_search?scroll=1m", "{\"sort\": \"unmapped\"}");
        rest.search("quiet", "{}");

        JsonNode top = rest.get(PATH + "?type=memory").path("top_queries");
        assertThat(top.valueStream()
                        .mapToInt(query -> query.at("/measurements/cpu/count").asInt())
                        .sum())
                .isEqualTo(5);
        assertThat(top.findValuesAsString("query_group_hashcode").stream().distinct())
                .hasSize(3);
        assertThat(top.findValuesAsString("failed")).containsOnlyOnce("true");
        assertThat(top.at("/0/source").asString().strip()).isEqualTo(large);
        assertThat(top.at("/0/labels/X-Opaque-Id").asString()).isEqualTo("report");
        assertThat(top.at("/0/measurements/cpu/number").asLong()).isPositive();
        assertThat(rest.get(PATH + "?verbose=false&id=" + top.at("/0/id").asString())
                        .path("top_queries"))
                .singleElement()
                .matches(query -> !query.has("source"));
        assertThat(rest.get(PATH + "?from=2020-01-01T00:00:00Z&to=2020-01-02T00:00:00Z")
                        .path("top_queries"))
                .isEmpty();
    }

    @Test
    void wrongParametersAndSettingsAreRefused() {
        assertBadRequest("GET", PATH + "?type=disk", "", "latency, cpu, memory");
        assertBadRequest("GET", PATH + "?from=2020-01-01T00:00:00Z", "", "[to]");
        assertBadRequest("GET", "/_insights/live_queries", "", "not supported");
        assertThatThrownBy(() -> set("cpu.window_size", "7m")).hasMessageContaining("whole hours");
        set("cpu.enabled", "false");
        assertBadRequest("GET", PATH + "?type=cpu", "", "cpu.enabled");
    }
}
