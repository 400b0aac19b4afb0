package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.FeedReader;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RandomWrites;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Kills nodes while an index is rebuilt under writes. Neither the index nor a reader of its feed loses one. */
@UsesCluster(dataNodes = 3)
class RebuildFaultsTest {
    private static final int DOCUMENTS = 3000;

    private static LocalCluster cluster;
    private static RestClient rest;

    @BeforeAll
    static void start(LocalCluster lent) {
        cluster = lent;
        rest = cluster.rest();
    }

    private static JsonNode status() {
        return rest.get("/busy/_rebuild").at("/rebuilds/0");
    }

    @Test
    void aKillInAnyPhaseLosesNothing() throws Exception {
        Random random = new Random(Suite.seed());
        for (int round = 0; round < Suite.volume(1, 100); round++) {
            rest.put("/busy", "{\"settings\": {\"number_of_shards\": 2, \"history.retention\": \"1h\"}}");
            rest.get("/_cluster/health?wait_for_status=green&timeout=100s");
            FeedReader reader = new FeedReader(rest::get, "busy", "now", 1000).catchUp();
            RandomWrites writes = new RandomWrites(random.nextLong(), DOCUMENTS);
            rest.bulk("/busy/_bulk", writes.bulk(2 * DOCUMENTS));
            rest.post("/busy/_rebuild?wait_for_completion=false&requests_per_second=1000", """
                    {"settings": {"number_of_shards": 3}, "mappings": {"properties": {"n": {"type": "keyword"}}}}""");
            // The writes of a rebuild's few seconds. So the kill comes before, in or after its switch.
            int untilKill = round == 0 ? 10 : random.nextInt(200);
            for (int i = 0; i < untilKill; i++) {
                rest.bulk("/busy/_bulk", writes.bulk(3));
                reader.catchUp();
            }
            String victim = round % 3 == 0
                    ? cluster.nodeOfPrimary("busy")
                    : cluster.nodes().get(random.nextInt(cluster.nodes().size()));
            cluster.killNode(victim);
            cluster.startNodes(victim);
            cluster.awaitNodes(3);
            Poll.until("the rebuild is done", () -> {
                rest.send("POST", "/busy/_bulk", writes.bulk(3));
                reader.catchUp();
                assertThat(status().has("failure")).as("%s", status()).isFalse();
                return status().path("phase").asString().equals("done");
            });
            // The reader has the writes of the old index, and then those of the new one.
            reader.assertEqualTo(rest, "busy");
            rest.ok("DELETE", "/busy", "");
        }
    }
}
