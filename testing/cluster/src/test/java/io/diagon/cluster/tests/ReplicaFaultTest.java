package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kills data nodes while clients write to an index with replicas. */
@UsesCluster(dataNodes = 3)
class ReplicaFaultTest {
    private static final int ROUNDS = Suite.volume(1, 10);

    private static LocalCluster cluster;
    private static RestClient rest;

    @BeforeAll
    static void start(LocalCluster lent) {
        cluster = lent;
        rest = cluster.rest();
    }

    @Test
    void killingNodesLosesNoAcknowledgedWriteOnAnyCopy() throws InterruptedException {
        long seed = Suite.seed();
        Random random = new Random(seed);
        rest.put("/copies", """
                {"settings": {"number_of_shards": 3, "number_of_replicas": 1, "refresh_interval": "-1", \
                "max_result_window": 200000}}""");
        green();
        long operations = 0;
        for (int round = 0; round < ROUNDS; round++) {
            String victim = "data-node-" + random.nextInt(3);
            AcknowledgedWrites writes = new AcknowledgedWrites(rest, "copies", round + "w", random.nextLong());
            try (writes) {
                writes.awaitMore(200 + random.nextInt(400));
                cluster.killNode(victim);
                long start = System.nanoTime();
                cluster.awaitNodes(2);
                rest.get("/_cluster/health/copies?wait_for_status=yellow&timeout=60s");
                System.out.printf(
                        "round %d: without %s every shard has a primary again after %d ms%n",
                        round, victim, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
                writes.awaitMore(200);
                cluster.startNodes(victim);
                writes.awaitMore(200);
                green();
            }
            writes.verify();
            operations += writes.count();
            ReplicaComparison.expect(rest, "copies");
        }
        System.out.println(ROUNDS + " kills, " + operations + " operations acknowledged, none lost");
    }

    @Test
    @Tag("full")
    void aGetFromAReplicaFindsAnUnrefreshedWriteAlsoDuringAFailover() {
        rest.put("/fresh", """
                {"settings": {"number_of_shards": 1, "number_of_replicas": 1, "refresh_interval": "-1"}}""");
        rest.get("/_cluster/health/fresh?wait_for_status=green&wait_for_no_relocating_shards=true");
        rest.put("/fresh/_doc/1", "{}");
        assertThat(rest.get("/fresh/_doc/1?preference=_replica").get("found").asBoolean())
                .isTrue();

        String primary = cluster.nodeOfPrimary("fresh");
        cluster.killNode(primary);

        assertThat(rest.get("/fresh/_doc/1?preference=_replica").get("found").asBoolean())
                .isTrue();
        cluster.startNodes(primary);
    }

    @Test
    void aWriteOutlastsAFrozenPrimary() {
        rest.put("/frozen", """
                {"settings": {"number_of_shards": 1, "routing.rebalance.enable": "none",
                              "max_result_window": 200000}}""");
        rest.get("/_cluster/health/frozen?wait_for_status=green&wait_for_no_relocating_shards=true");
        String primary = cluster.nodeOfPrimary("frozen");

        cluster.freezeNode(primary);
        try {
            long start = System.nanoTime();
            assertThat(rest.put("/frozen/_doc/1?timeout=20s", "{}")
                            .get("_primary_term")
                            .asInt())
                    .isGreaterThan(1);
            Duration took = Duration.ofNanos(System.nanoTime() - start);
            System.out.println("the write to a frozen primary took " + took);

        } finally {
            cluster.thawNode(primary);
        }
        cluster.awaitNodes(3);
        ReplicaComparison.expect(rest, "frozen");
    }

    private static void green() {
        rest.get("/_cluster/health/copies?wait_for_status=green&timeout=120s");
    }
}
