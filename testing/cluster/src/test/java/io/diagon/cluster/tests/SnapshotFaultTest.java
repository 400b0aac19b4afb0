package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Corpus;
import io.diagon.testing.Directories;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.UsesCluster;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A node dies during a snapshot of an index that is written to. */
@UsesCluster(masters = 3, dataNodes = 2)
@Tag("full")
class SnapshotFaultTest {
    private static final int ROUNDS = 20;
    private static final String SNAPSHOT = "/_snapshot/backup/s";

    @Test
    void anEmptyClusterRestoresWhatWasAcknowledged(LocalCluster cluster) throws Exception {
        Path repository = cluster.repositories().resolve("backup");
        try (LocalCluster empty = LocalCluster.start(1, 1, "--diagon.path.repo=" + cluster.repositories())) {
            RestClient rest = cluster.rest();
            rest.put("/writes", "{\"settings\": {\"number_of_shards\": 4, \"number_of_replicas\": 1}}");
            rest.bulk("/writes/_bulk", new Corpus(1).bulk(0, 10_000));
            empty.rest()
                    .put(
                            "/_snapshot/backup",
                            "{\"type\": \"fs\", \"settings\": {\"location\": \"backup\", \"readonly\": true}}");
            for (int round = 0; round < ROUNDS; round++) {
                Consumer<RestClient> verifier = snapshotWhileANodeDies(cluster, round);

                assertThat(rest.post("/_snapshot/backup/_verify_integrity", "").get("anomalies"))
                        .isEmpty();
                JsonNode restored = empty.rest().post(SNAPSHOT + "/_restore?wait_for_completion=true", "");
                assertThat(restored.at("/snapshot/shards/successful").asInt())
                        .as("%s", restored)
                        .isEqualTo(4);
                verifier.accept(empty.rest());

                empty.rest().ok("DELETE", "/writes", "");
                rest.ok("DELETE", SNAPSHOT, "");
                assertThat(Directories.files(repository))
                        .allMatch(file -> file.getParent().endsWith("owners"));
            }
        }
    }

    private Consumer<RestClient> snapshotWhileANodeDies(LocalCluster cluster, int round) throws InterruptedException {
        RestClient rest = cluster.rest();
        rest.get("/_cluster/health?wait_for_status=green&timeout=100s");
        rest.post("/writes/_flush", "");
        // At this rate the snapshot takes some seconds.
        long rate = rest.get("/writes/_stats")
                        .at("/_all/primaries/store/size_in_bytes")
                        .asLong()
                / 8;
        rest.put(
                "/_snapshot/backup",
                "{\"type\": \"fs\", \"settings\": {\"location\": \"backup\", \"max_snapshot_bytes_per_sec\": \"" + rate
                        + "b\"}}");
        String victim =
                switch (round % 3) {
                    case 0 -> cluster.nodeOfPrimary("writes");
                    case 1 -> "coordinator-0";
                    default ->
                        rest.send("GET", "/_cat/master?h=node", "").text().strip();
                };
        Consumer<RestClient> verifier;
        try (AcknowledgedWrites writes = new AcknowledgedWrites(rest, "writes", round + "-", round)) {
            writes.awaitMore(500);
            verifier = writes.verifierOfWritesSoFar();
            rest.put(SNAPSHOT, "");
            writes.awaitMore(new Random(round).nextInt(500));
            System.out.printf("round %d kills %s, the snapshot is %s%n", round, victim, state(rest));
            cluster.killNode(victim);
        }
        cluster.startNodes(victim);
        Poll.until("the snapshot has ended", () -> !state(rest).equals("IN_PROGRESS"));
        assertThat(state(rest)).as("%s", rest.get(SNAPSHOT)).isEqualTo("SUCCESS");
        return verifier;
    }

    private static String state(RestClient rest) {
        return rest.get(SNAPSHOT).at("/snapshots/0/state").asString();
    }
}
