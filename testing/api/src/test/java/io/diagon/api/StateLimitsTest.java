package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.ClusterContents;
import java.util.Collections;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** No user can make the cluster state too large for the nodes. */
class StateLimitsTest extends SharedClusterTest {
    @AfterEach
    void empty() {
        ClusterContents.delete(rest);
    }

    private static String document(int fields, int nameLength) {
        return IntStream.range(0, fields)
                .mapToObj(i -> "\"" + i + "n".repeat(nameLength) + "\": 1")
                .collect(Collectors.joining(",", "{", "}"));
    }

    @Test
    void unassignedCopiesCountTowardsTheLimitOfShards() {
        String index = "{\"settings\": {\"number_of_shards\": %d, \"number_of_replicas\": %d}}";
        assertBadRequest("PUT", "/huge", index.formatted(1024, 100), "[0]/[1000] maximum shards open");
        rest.put("/_cluster/settings", "{\"persistent\": {\"cluster.max_shards_per_node\": 3}}");
        rest.put("/first", index.formatted(1, 1));

        assertBadRequest("PUT", "/second/_doc/1", "{}", "would add [2] total shards");
        assertBadRequest("PUT", "/first/_settings", "{\"number_of_replicas\": 3}", "validation_exception");
        rest.post("/first/_close", "");
        rest.put("/second/_doc/1", "{}");
        assertBadRequest("POST", "/first/_open", "", "[2]/[3]");
    }

    @Test
    void anAutomaticExpansionCountsBeforeItHappens() {
        rest.put("/_cluster/settings", "{\"persistent\": {\"cluster.max_shards_per_node\": 3}}");
        rest.put("/_snapshot/bucket", "{\"type\": \"fs\", \"settings\": {\"location\": \"expanded\"}}");
        rest.put("/first", "{\"settings\": {\"remote_store.repository\": \"bucket\"}}");

        assertBadRequest("PUT", "/first/_settings", "{\"auto_expand_replicas\": \"9-9\"}", "total shards");
        assertBadRequest("PUT", "/first/_settings", "{\"auto_expand_search_replicas\": \"9-9\"}", "total shards");
    }

    @Test
    void newFieldsFailWhileTheStateIsFull() {
        rest.put("/_cluster/settings", "{\"persistent\": {\"cluster.max_state_size\": \"200kb\"}}");
        rest.put("/first/_doc/1", document(60, 1000));

        assertBadRequest("PUT", "/second/_doc/1", document(60, 1000), "cluster.max_state_size");
        rest.put("/first/_doc/2", document(60, 1000));
        rest.ok("DELETE", "/first", "");
        rest.put("/second/_doc/1", document(60, 1000));
    }

    @Test
    void manySmallValuesCountWithTheirHeap() {
        rest.put("/_cluster/settings", "{\"persistent\": {\"cluster.max_state_size\": \"200kb\"}}");
        String mapping = "{\"mappings\": {\"_source\": {\"excludes\": [" + "\"a\",".repeat(5000) + "\"a\"]}}}";
        assertBadRequest("PUT", "/first", mapping, "cluster.max_state_size");
    }

    @Test
    void anAllocationFilterDoesNotStopTheMaster() {
        String filter = "{\"routing.allocation.exclude._id\": \"%s!\"}";
        rest.put("/first", "{\"settings\": " + filter.formatted("*".repeat(100)) + "}");
        rest.put("/first/_doc/1", "{}");
        assertBadRequest("PUT", "/first/_settings", filter.formatted("a,".repeat(5000)), "characters together");
    }

    @Test
    void nodesKeepNoHugeNames() {
        String name = "x".repeat(30_000);
        rest.put("/first", "");
        rest.post("/first/_search", "{\"stats\": [\"" + name + "\", \"kept\"]}");
        assertThat(rest.send("GET", "/first/_stats?groups=*", "").text())
                .contains("kept")
                .doesNotContain(name);

        String date = "{\"properties\": {\"d\": {\"type\": \"date\", \"format\": \"MMM\", \"locale\": \"de_DE_%s\"}}}";
        assertBadRequest("PUT", "/first/_mapping", date.formatted(name), "a locale has more than");
    }

    @Test
    void aRepositoryWithHugeSettingsIsRejected() {
        String body = "{\"type\": \"fs\", \"settings\": {\"location\": \"" + "a/".repeat(5000) + "\"}}";
        assertThat(rest.send("PUT", "/_snapshot/huge", body).text()).contains("its settings have more than");
    }

    @Test
    void manyPatternsOrAliasesAreRejected() {
        rest.put("/first", "");
        String names = IntStream.rangeClosed(0, 50_000)
                .mapToObj("\"a%d\""::formatted)
                .collect(Collectors.joining(",", "[", "]"));
        assertBadRequest("PUT", "/_index_template/t", "{\"index_patterns\": " + names + "}", "at most [1000]");
        assertBadRequest(
                "POST",
                "/_aliases",
                "{\"actions\": [{\"add\": {\"index\": \"first\", \"aliases\": " + names + "}}]}",
                "at most [50000]");
    }

    @Test
    void aDocumentWithVeryLongFieldNamesIsRejected() {
        assertBadRequest("PUT", "/names/_doc/1", document(60, 40_000), "total length of field names");
        rest.put("/names/_doc/1", document(1, 40_000));
    }

    @Test
    void aSplitCountsTheReplicasThatItsTargetInherits() {
        rest.put("/_cluster/settings", "{\"persistent\": {\"cluster.max_shards_per_node\": 20}}");
        rest.put("/first", "{\"settings\": {\"number_of_shards\": 1, \"number_of_replicas\": 0}}");
        rest.put("/_cluster/settings", "{\"persistent\": {\"cluster.routing.allocation.enable\": \"none\"}}");
        rest.post("/first/_split?wait_for_completion=false", "{\"settings\": {\"number_of_shards\": 4}}");

        assertBadRequest("PUT", "/first/_settings", "{\"number_of_replicas\": 9}", "total shards");
        rest.put("/first/_settings", "{\"number_of_replicas\": 1}");
    }

    @Test
    void partsOfAnIndexThatNodesReadAgainAndAgainAreSmall() {
        assertBadRequest(
                "PUT", "/first", "{\"settings\": {\"sort.field\": \"" + "z,".repeat(32) + "z\"}}", "[32] fields");
        assertBadRequest(
                "PUT", "/first", "{\"history\": {\"provided_name\": \"" + "z".repeat(2000) + "\"}}", "characters");
    }

    @Test
    void aHugeIntervalIsRejected() {
        assertBadRequest("POST", "/none*/_search", """
            {"aggs": {"h": {"date_histogram": {"field": "d", "fixed_interval": 5999999999999999999,
              "extended_bounds": {"min": -1, "max": 0}}}}}""", "does not support");
    }

    @Test
    void rescorersCountAsLevelsOfAnExplanation() {
        rest.put("/first/_doc/1?refresh", "{}");
        String rescorers =
                String.join(",", Collections.nCopies(300, "{\"query\": {\"rescore_query\": {\"match_all\": {}}}}"));

        assertBadRequest("POST", "/first/_search?explain", "{\"rescore\": [" + rescorers + "]}", "too deeply");
    }

    @Test
    void fieldsCountWithTheirFullNames() {
        rest.put("/_cluster/settings", "{\"persistent\": {\"cluster.max_state_size\": \"200kb\"}}");

        assertBadRequest(
                "PUT",
                "/first/_doc/1",
                "{\"" + "o".repeat(5000) + "\": " + document(50, 1) + "}",
                "cluster.max_state_size");
    }
}
