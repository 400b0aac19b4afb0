package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Partitions, pauses and kills masters and data nodes in network namespaces, while clients compete for a few documents.
 */
@Tag("full")
@TestMethodOrder(OrderAnnotation.class)
class PartitionTest {
    private static final int ROUNDS = Integer.getInteger("partition.rounds", 100);
    private static final int DOCUMENTS = 8;
    private static final String INDEX = "registers";
    private static final List<String> NODES =
            List.of("master-0", "master-1", "master-2", "data-node-0", "data-node-1", "data-node-2", "coordinator-0");

    private static Namespaces network;
    private static LocalCluster cluster;
    private static RestClient rest;

    @BeforeAll
    static void start() throws IOException {
        assumeTrue(Namespaces.areAvailable(), "network namespaces need root, iproute2 and iptables");
        network = new Namespaces(NODES);
        cluster = LocalCluster.startInNamespaces(
                network.hosts(), Map.of(), List.of(), "--diagon.failure-detector.timeout=3s");
        rest = cluster.rest();
        rest.put("/" + INDEX, """
            {"settings": {"number_of_shards": 2, "number_of_replicas": 1, "max_result_window": 200000, \
            "unassigned.node_left.delayed_timeout": "1s"},
             "mappings": {"properties": {"value": {"type": "long"}}}}""");
        rest.bulk("/" + INDEX + "/_bulk", "{\"index\": {}}\n{}\n".repeat(50)); // no shard is ever empty
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
        if (network != null) {
            network.close();
        }
    }

    @Test
    @Order(1)
    void historiesAreLinearizableAndCopiesEqual() throws InterruptedException {
        Random random = new Random(Suite.seed());
        NetworkNemesis nemesis = new NetworkNemesis(cluster, network, Set.of(), random);
        long acknowledged = 0;
        long unknown = 0;
        for (int round = 0; round < ROUNDS; round++) {
            DocumentClients clients = new DocumentClients(rest, INDEX, "r" + round + "-", DOCUMENTS, random.nextLong());
            try (clients) {
                Thread.sleep(300);
                nemesis.injectFault(Duration.ofSeconds(7));
            }
            ReplicaComparison.expect(rest, INDEX);
            clients.readAll();
            Histories.check(rest, INDEX, clients.histories());
            assertThat(cluster.crashedNodes()).isEmpty();
            acknowledged += clients.acknowledged();
            unknown += clients.failed();
        }
        System.out.printf(
                "%d rounds: %d operations answered, %d with an unknown outcome%n", ROUNDS, acknowledged, unknown);
    }

    @Test
    @Order(1)
    void aRefreshReportsAReplicaWhoseRemovalTheCoordinatorHasMissed() {
        rest.put("/cut", "{\"settings\": {\"number_of_shards\": 1, \"number_of_replicas\": 1}}");
        rest.get("/_cluster/health?wait_for_status=green&wait_for_no_relocating_shards=true");
        rest.put("/cut/_doc/first", "{}");
        String replica =
                rest.get("/_cat/shards/cut?format=json&s=prirep").at("/1/node").asString();
        try {
            for (String master : NODES.subList(0, 3)) {
                network.drop("coordinator-0", master);
                network.drop(master, "coordinator-0");
                network.drop(replica, master);
                network.drop(master, replica);
            }
            Poll.until("the refresh admits a failure", () -> {
                rest.post("/cut/_doc", "{}");
                return rest.text("POST", "/cut/_refresh", "").contains("no longer in sync");
            });
        } finally {
            network.heal();
        }
        Poll.until("the masters answer", () -> rest.send("DELETE", "/cut", "").status() < 500);
    }

    /** Only an in-sync copy may become the primary. An operator can break this rule. */
    @Test
    @Order(2)
    void theCheckerNoticesAStalePrimary() throws InterruptedException {
        rest.put("/stale", """
            {"settings": {"number_of_shards": 1, "number_of_replicas": 1, "unassigned.node_left.delayed_timeout": "1h"},
             "mappings": {"properties": {"value": {"type": "long"}}}}""");
        rest.get("/_cluster/health/stale?wait_for_status=green&timeout=60s");
        rest.put("/stale/_settings", "{\"routing.allocation.enable\": \"primaries\"}"); // no third copy
        List<String> copies =
                rest.get("/_cat/shards/stale?format=json&s=prirep").findValuesAsString("node");
        DocumentClients clients = new DocumentClients(rest, "stale", "", DOCUMENTS, Suite.seed());
        try (clients) {
            cluster.killNode(copies.getLast());
            long before = clients.acknowledged();
            Poll.until("writes go on without the replica", () -> clients.acknowledged() > before + 500);
        }
        cluster.killNode(copies.getFirst());
        cluster.awaitNodes(1);
        cluster.startNodes(copies.getLast());
        rest.post("/_cluster/reroute", """
            {"commands": [{"allocate_stale_primary": {"index": "stale", "shard": 0, "node": "%s", \
            "accept_data_loss": true}}]}""".formatted(copies.getLast()));
        rest.get("/_cluster/health/stale?wait_for_status=yellow&timeout=60s");
        clients.readAll();

        assertThat(clients.histories().values()).anyMatch(history -> !Linearizability.holds(history));
    }
}
