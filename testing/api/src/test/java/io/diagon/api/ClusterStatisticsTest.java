package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The statistics of the cluster and the usage of nodes follow what users do. */
class ClusterStatisticsTest extends SharedClusterTest {
    @BeforeAll
    static void createIndex() throws Exception {
        send("PUT", "/counted", """
                {"settings": {"number_of_shards": 2, "number_of_replicas": 0, "analysis": {
                  "filter": {"short": {"type": "length", "max": 3}},
                  "analyzer": {"own": {"tokenizer": "whitespace", "filter": ["short", "lowercase"]}}}},
                 "mappings": {"properties": {
                  "a": {"type": "text", "analyzer": "own"}, "b": {"type": "text", "analyzer": "simple"}}}}""");
    }

    @Test
    void definitionsAreCountedByType() {
        JsonNode indices =
                rest.get("/_cluster/stats/indices/mappings,analysis/nodes/_all").get("indices");
        assertThat(indices.propertyNames()).containsExactly("count", "mappings", "analysis");
        assertThat(indices.at("/mappings/field_types"))
                .hasToString("[{\"name\":\"text\",\"count\":2,\"index_count\":1}]");
        assertThat(indices.get("analysis").findValuesAsString("name"))
                .containsExactlyInAnyOrder("length", "custom", "whitespace", "lowercase", "simple");
        assertBadRequest("GET", "/_cluster/stats/jvm/docs/nodes/_all", "", "indices stats are not requested");
    }

    @Test
    void theNamesInAnUnusedParameterDoNotAllReachTheResponse() throws Exception {
        String names = IntStream.range(0, 20_000).mapToObj(n -> "\"f" + n + '"').collect(Collectors.joining(","));
        send("PUT", "/cluttered", """
                {"settings": {"analysis": {"analyzer": {"a": {
                  "type": "standard", "filter": [%s]}}}}}""".formatted(names));
        JsonNode filters = rest.get("/_cluster/stats").at("/indices/analysis/built_in_filters");
        send("DELETE", "/cluttered", "");

        assertThat(filters.size()).isBetween(1, 2000);
    }

    @Test
    void onlyTheSelectedNodesCount() throws Exception {
        send("PUT", "/_ingest/pipeline/counted", "{\"processors\": [{\"trim\": {\"field\": \"a\"}}]}");
        send("PUT", "/counted/_doc/1?pipeline=counted", "{\"a\": \"b\"}");
        JsonNode data = rest.get("/_cluster/stats/nodes/data:true");
        JsonNode coordinator = rest.get("/_cluster/stats/nodes/_local");
        assertThat(data.at("/indices/shards/index/primaries/max")).hasToString("2");
        assertThat(data.at("/nodes/ingest/processor_stats")).isEmpty();
        assertThat(coordinator.at("/indices/count")).hasToString("0");
        assertThat(coordinator.at("/nodes/ingest/processor_stats/trim/count")).hasToString("1");
    }

    @Test
    void usageCountsRequestsAndAggregations() throws Exception {
        long searches = usage("/rest_actions/search_action");
        long aggregations = usage("/aggregations/missing/other");
        send("POST", "/counted/_search", """
                {"aggs": {"x": {"missing": {"field": "x"}, "aggs": {"y": {"missing": {"field": "y"}}}}}}""");
        assertThat(usage("/rest_actions/search_action")).isEqualTo(searches + 1);
        assertThat(usage("/aggregations/missing/other")).isEqualTo(aggregations + 2);
    }

    private static long usage(String pointer) {
        return rest.get("/_nodes/usage")
                .get("nodes")
                .valueStream()
                .mapToLong(node -> node.at(pointer).asLong(0))
                .sum();
    }

    @Test
    void theTableOfNodesHasTheSumsOfTheirShards() {
        rest.get("/counted/_search");
        JsonNode queries = rest.get("/_stats").at("/_all/total/search/query_total");
        JsonNode busiest =
                rest.get("/_cat/nodes?format=json&h=pid,sqto&s=sqto:desc").get(0);
        assertThat(busiest.get("sqto").asString()).isEqualTo(queries.toString());
        assertThat(busiest.get("pid").asLong())
                .isEqualTo(ProcessHandle.current().pid());
    }

    @Test
    void searchPipelinesCountTheirRunsUntilTheyChange() throws Exception {
        String stats = "/_nodes/_local/stats/search_pipeline";
        send("PUT", "/_search/pipeline/counted", """
                {"request_processors": [{"filter_query": {"tag": "all", "query": {"match_all": {}}}}],
                 "response_processors": [{"truncate_hits": {"ignore_failure": true}}]}""");
        long before = rest.get(stats).findPath("total_request").get("count").asLong();
        rest.get("/counted/_search?search_pipeline=counted");
        rest.get("/counted/_search?search_pipeline=counted");

        JsonNode after = rest.get(stats);
        assertThat(after.findPath("total_request").get("count").asLong()).isEqualTo(before + 2);
        assertThat(after.findPath("filter_query:all").at("/stats/count")).hasToString("2");
        assertThat(after.findPath("truncate_hits").at("/stats/failed")).hasToString("2");
        assertThat(after.findPath("counted").at("/response/failed")).hasToString("0");
        send("PUT", "/_search/pipeline/counted", "{\"version\": 2}");
        assertThat(rest.get(stats).findValue("counted")).isNull();
    }

    @Test
    void nodesReportTheirLoadAndTheirFileCache() {
        rest.get("/counted/_search");
        JsonNode nodes = rest.get("/_nodes/stats/adaptive_selection,file_cache");

        assertThat(nodes.findPath("avg_response_time_ns").asLong()).isPositive();
        assertThat(nodes.findPath("aggregate_file_cache").get("total_in_bytes").asLong())
                .isPositive();
    }

    @Test
    void nodesDescribeTheirPoolsAndProcessors() {
        JsonNode nodes = rest.get("/_nodes/thread_pool,search_pipelines");

        assertThat(nodes.findPath("write").get("queue_size").asInt()).isPositive();
        assertThat(nodes.findPath("request_processors").findValuesAsString("type"))
                .contains("oversample");
    }

    @Test
    void hotThreadsCanBeThoseThatWait() throws Exception {
        String path = "/_cluster/nodes/data:true/hot_threads?interval=1ms&snapshots=1&ignore_idle_threads=false&type=";
        assertThat(send("GET", path + "wait", "")).contains("wait usage by thread");
        assertBadRequest("GET", path + "sleep", "", "type not supported");
    }
}
