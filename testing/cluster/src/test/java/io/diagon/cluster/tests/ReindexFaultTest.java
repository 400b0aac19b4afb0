package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A data node dies while an index is copied. {@code make test-full} copies a million documents. */
@UsesCluster(dataNodes = 3)
@Tag("full")
class ReindexFaultTest {
    private static final int DOCUMENTS = Suite.volume(20_000, 1_000_000);
    private static final int BULK = 10_000;

    @Test
    void reindexSurvivesTheLossOfANode(LocalCluster cluster) {
        RestClient rest = cluster.rest();
        for (String index : new String[] {"source", "copy"}) {
            rest.put("/" + index, "{\"settings\": {\"number_of_shards\": 3, \"number_of_replicas\": 1}}");
        }
        for (int first = 0; first < DOCUMENTS; first += BULK) {
            StringBuilder bulk = new StringBuilder();
            for (int id = first; id < first + BULK; id++) {
                bulk.append("{\"index\": {\"_id\": \"")
                        .append(id)
                        .append("\"}}\n{\"n\": ")
                        .append(id)
                        .append("}\n");
            }
            rest.bulk("/source/_bulk", bulk.toString());
        }
        rest.post("/source/_refresh", "");
        rest.get("/_cluster/health?wait_for_status=green&timeout=60s");

        String task = rest.post(
                        "/_reindex?wait_for_completion=false",
                        "{\"source\": {\"index\": \"source\"}, \"dest\": {\"index\": \"copy\"}}")
                .get("task")
                .asString();
        Poll.until("a tenth is copied", () -> created(rest.get("/_tasks/" + task)) > DOCUMENTS / 10);
        cluster.killNode("data-node-1");
        Poll.until(
                "the copy is complete",
                () -> rest.get("/_tasks/" + task).get("completed").asBoolean());

        JsonNode response = rest.get("/_tasks/" + task).get("response");
        assertThat(response.get("failures")).as(response.toString()).isEmpty();
        // A write whose response was lost with the node is repeated, and then counts as an update.
        assertThat(response.get("created").asInt() + response.get("updated").asInt())
                .isEqualTo(DOCUMENTS);
        cluster.startNodes("data-node-1");
        rest.get("/_cluster/health?wait_for_status=green&timeout=120s");
        rest.post("/copy/_refresh", "");
        JsonNode copied = rest.search(
                "copy",
                "{\"size\": 0, \"track_total_hits\": true, \"aggs\": {\"sum\": {\"sum\": {\"field\": \"n\"}}}}");
        assertThat(copied.at("/hits/total/value").asInt()).isEqualTo(DOCUMENTS);
        assertThat(copied.at("/aggregations/sum/value").asLong()).isEqualTo((DOCUMENTS - 1L) * DOCUMENTS / 2);
    }

    private static int created(JsonNode task) {
        return task.at("/task/status/created")
                .asInt(task.at("/response/created").asInt(0));
    }
}
