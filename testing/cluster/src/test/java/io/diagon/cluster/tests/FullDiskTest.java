package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.diagon.testing.ClusterContents;
import io.diagon.testing.Corpus;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import tools.jackson.databind.JsonNode;

/** Fills the small disk of a data node and frees it again. Needs root, to mount the disk. */
@EnabledOnOs(OS.LINUX)
@UsesCluster(dataNodes = 0)
class FullDiskTest {
    private static final String SMALL = "data-node-0";
    private static final int MEGABYTES = 64;

    private static LocalCluster cluster;
    private static RestClient rest;
    private static SmallDisk disk;

    @BeforeAll
    static void start(LocalCluster lent) throws Exception {
        assumeTrue(SmallDisk.mayMount(), "a full disk can only be tried where file systems can be mounted");
        cluster = lent;
        rest = cluster.rest();
        disk = SmallDisk.mount(cluster.data(SMALL), MEGABYTES);
        cluster.startNodes(SMALL);
        cluster.awaitNodes(1);
        // Tests the data node itself, without the master's watermarks.
        rest.put(
                "/_cluster/settings",
                "{\"persistent\": {\"cluster.routing.allocation.disk.threshold_enabled\": false}}");
    }

    @AfterEach
    void free() throws Exception {
        disk.free();
    }

    @AfterAll
    static void stop() throws Exception {
        if (cluster != null) {
            ClusterContents.delete(rest);
            cluster.stopNode(SMALL);
            disk.close();
        }
    }

    @Test
    void writesFailWhileTheDiskIsFullAndWorkAfterwards() throws Exception {
        rest.put("/only", "{\"settings\": {\"number_of_shards\": 1, \"number_of_replicas\": 0}}");
        rest.get("/_cluster/health/only?wait_for_status=green&timeout=60s");
        rest.put("/only/_doc/1?refresh=true", "{\"a\": 1}");

        disk.fill(1 << 20);
        RestClient.Response refused = rest.send("PUT", "/only/_doc/2", "{\"a\": 2}");
        assertThat(refused.status()).as(refused.text()).isEqualTo(429);
        assertThat(refused.text()).contains("cluster_block_exception", "disk is full");
        assertThat(rest.get("/only/_doc/1").at("/_source/a").asInt()).isEqualTo(1);
        assertThat(rest.search("only", "{}").at("/hits/total/value").asInt()).isEqualTo(1);
        rest.post("/only/_flush", "");

        disk.free();
        rest.put("/only/_doc/2?refresh=true", "{\"a\": 2}");
        assertThat(rest.search("only", "{}").at("/hits/total/value").asInt()).isEqualTo(2);
    }

    @Test
    void coldSearchesWorkWhileTheDiskIsFull() throws Exception {
        rest.put("/_snapshot/bucket", "{\"type\": \"fs\", \"settings\": {\"location\": \"full-disk\"}}");
        rest.put("/cold", """
                {"settings": {"remote_store.repository": "bucket", "store.data_locality": "partial",
                 "number_of_replicas": 0, "routing.allocation.require._name": "%s"}, \
                "mappings": %s}""".formatted(SMALL, Corpus.MAPPING));
        rest.bulk("/cold/_bulk", new Corpus(1).bulk(0, 3000));
        rest.ok("DELETE", "/cold/_doc/0?refresh=true", "");
        String search = "{\"size\": 100, \"sort\": [\"sold\", \"serial\"]}";
        JsonNode expected = rest.search("cold", search).get("hits");
        rest.put("/cold/_settings", "{\"remote_store.idle_after\": \"200ms\"}");
        Poll.until("the shard is idle, and the cache is empty", () -> {
            boolean isIdle =
                    rest.text("GET", "/_cluster/state/routing_table/cold", "").contains("\"idle\"");
            rest.post("/cold/_cache/clear?file=true", "");
            return isIdle && cluster.data(SMALL).resolve("cache").toFile().list().length == 0;
        });
        disk.fill(0);
        assertThat(rest.search("cold", search).get("hits")).isEqualTo(expected);
        rest.ok("DELETE", "/cold", "");
    }

    @Test
    void aFullDiskLosesNoAcknowledgedWrite() throws Exception {
        rest.put("/busy", "{\"settings\": {\"number_of_shards\": 1, \"number_of_replicas\": 0}}");
        rest.get("/_cluster/health/busy?wait_for_status=green&timeout=60s");
        AcknowledgedWrites writes = new AcknowledgedWrites(rest, "busy", "w", 7);
        try (writes) {
            for (int round = 0; round < Suite.volume(1, 3); round++) {
                writes.awaitMore(500);
                disk.fill(0);
                Poll.until("writes are refused", () -> {
                    disk.fillQuietly();
                    return rest.send("PUT", "/busy/_doc/probe?timeout=1s", "{}").status() >= 429;
                });
                rest.send("POST", "/busy/_refresh", "");
                rest.send("POST", "/busy/_flush", "");
                disk.free();
            }
            writes.awaitMore(500);
        }
        writes.verify();
        System.out.println(writes.count() + " operations acknowledged, none lost");
        rest.get("/_cluster/health/busy?wait_for_status=green&timeout=60s");
        cluster.killNode(SMALL);
        cluster.startNodes(SMALL);
        cluster.awaitNodes(1);
        rest.get("/_cluster/health/busy?wait_for_status=green&timeout=60s");
        writes.verify();
    }

    @Test
    @Tag("full")
    void aNodeStartsAndSearchesWithAFullDisk() throws Exception {
        rest.put("/kept", "{\"settings\": {\"number_of_shards\": 1, \"number_of_replicas\": 0}}");
        rest.get("/_cluster/health/kept?wait_for_status=green&timeout=60s");
        rest.put("/kept/_doc/1?refresh=true", "{\"a\": 1}");
        cluster.killNode(SMALL);
        disk.fill(0);
        cluster.startNodes(SMALL);
        cluster.awaitNodes(1);
        disk.free();
        rest.put("/kept/_doc/2?refresh=true", "{\"a\": 2}");
        disk.fill(0);
        // Concurrent searches write to every page of the node's call journal.
        for (int search = 0; search < 600; search++) {
            assertThat(rest.search("kept", "{}").at("/hits/total/value").asInt())
                    .isEqualTo(2);
        }
        disk.free();
        rest.send("DELETE", "/kept", "");
    }

    @Test
    @Tag("full")
    void aReplicaOnAFullDiskDoesNotBlockItsPrimary() throws Exception {
        cluster.stopNode(SMALL);
        cluster.startNodes("data-node-1");
        cluster.awaitNodes(1);
        rest.put(
                "/both",
                "{\"settings\": {\"number_of_shards\": 1, \"number_of_replicas\": 1, \"refresh_interval\": \"-1\","
                        + " \"max_result_window\": 200000}}");
        rest.get("/_cluster/health/both?wait_for_status=yellow&timeout=60s");
        cluster.startNodes(SMALL);
        cluster.awaitNodes(2);
        rest.get("/_cluster/health/both?wait_for_status=green&timeout=60s");
        AcknowledgedWrites writes = new AcknowledgedWrites(rest, "both", "w", 8);
        try (writes) {
            writes.awaitMore(500);
            disk.fill(1 << 20);
            long start = System.nanoTime();
            writes.awaitMore(1000);
            System.out.printf("1000 more after %d ms%n", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
            disk.free();
            writes.awaitMore(500);
        }

        rest.get("/_cluster/health/both?wait_for_status=green&timeout=120s");
        writes.verify();
        ReplicaComparison.expect(rest, "both");
        rest.send("DELETE", "/both", "");
        cluster.stopNode("data-node-1");
    }
}
