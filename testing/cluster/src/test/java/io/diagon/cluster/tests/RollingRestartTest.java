package io.diagon.cluster.tests;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restarts data nodes and masters one by one. No request fails. */
@UsesCluster(masters = 3, dataNodes = 2)
@Tag("full")
class RollingRestartTest {
    private static final int ROUNDS = 5;

    private static LocalCluster cluster;
    private static RestClient rest;

    @BeforeAll
    static void start(LocalCluster lent) {
        cluster = lent;
        rest = cluster.rest();
    }

    @Test
    void noRequestFailsWhileDataNodesAreRestartedOneByOne() {
        cluster.startNodes("data-node-2");
        cluster.awaitNodes(3);
        restart("data", List.of("data-node-0", "data-node-1", "data-node-2"));
    }

    @Test
    void noRequestFailsWhileMastersAreRestartedOneByOne() {
        restart("masters", List.of("master-0", "master-1", "master-2"));
    }

    private static void restart(String index, List<String> nodes) {
        long seed = Suite.seed();
        rest.put("/" + index, """
                {"settings": {"number_of_shards": 3, "number_of_replicas": 1, "refresh_interval": "500ms", \
                "max_result_window": 200000},
                 "mappings": {"properties": {"value": {"type": "long"}, "text": {"type": "text"}, \
                "parity": {"type": "keyword"}}}}""");
        green(index);
        VerifiedLoad load = new VerifiedLoad(rest, index, "", seed);
        try (load) {
            load.awaitMore(20);
            for (int round = 0; round < ROUNDS; round++) {
                for (String node : nodes) {
                    long start = System.nanoTime();
                    cluster.stopNode(node);
                    long stopped = System.nanoTime();
                    load.awaitMore(20);
                    cluster.startNodes(node);
                    green(index);
                    System.out.printf(
                            "%s stopped within %d ms, all green again %d ms later%n",
                            node,
                            TimeUnit.NANOSECONDS.toMillis(stopped - start),
                            TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - stopped));
                    load.awaitMore(20);
                }
            }
        }
        System.out.println(load.verify());
        ReplicaComparison.expect(rest, index);
    }

    private static void green(String index) {
        rest.get(
                "/_cluster/health/" + index + "?wait_for_status=green&wait_for_no_relocating_shards=true&timeout=120s");
    }
}
