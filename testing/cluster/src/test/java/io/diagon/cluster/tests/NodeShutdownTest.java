package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.datanode.DataNode;
import io.diagon.datanode.base.settings.DataNodeSettings;
import io.diagon.datanode.lifecycle.shutdown.ShutdownReason;
import io.diagon.datanode.lifecycle.shutdown.ShutdownResult;
import io.diagon.datanode.storage.shard.NativeEngines;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.RestClient;
import io.diagon.testing.UsesCluster;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Data nodes that hand over or move their shards before they shut down. */
@UsesCluster(dataNodes = 2)
class NodeShutdownTest {
    private static LocalCluster cluster;
    private static RestClient rest;

    @TempDir
    Path data;

    @BeforeAll
    static void start(LocalCluster lent) {
        cluster = lent;
        rest = cluster.rest();
    }

    @Test
    @Tag("full")
    void aNodeThatLeavesForGoodMovesItsShardsFirst() throws IOException {
        try (DataNode leaving = node()) {
            leaving.start(NettyServerBuilder.forPort(0));
            cluster.awaitNodes(3);
            create("moving", 3, 1);
            create("single", 3, 0);
            assertThat(nodes("moving")).contains("leaving");
            assertThat(nodes("single")).contains("leaving");

            VerifiedLoad load = new VerifiedLoad(rest, "moving", "", 1);
            VerifiedLoad single = new VerifiedLoad(rest, "single", "", 2);
            try (load;
                    single) {
                load.awaitMore(10);
                single.awaitMore(10);
                assertThat(leaving.leaveCluster())
                        .isEqualTo(new ShutdownResult(ShutdownReason.REMOVAL, ShutdownResult.Outcome.DRAINED));
                load.awaitMore(10);
                single.awaitMore(10);
            }
            load.verify();
            single.verify();
            cluster.awaitNodes(2);
            assertThat(nodes("moving")).containsOnly("data-node-0", "data-node-1");
            assertThat(nodes("single")).containsOnly("data-node-0", "data-node-1");
            assertThat(rest.get("/_cluster/health").get("status").asString()).isEqualTo("green");
        }
    }

    @Test
    @Tag("full")
    void noRequestFailsWhileANodeLeavesInItsPreStopHookAndReturns() {
        create("hook", 2, 1);
        RestClient node = cluster.http("data-node-1");
        assertThat(node.send("GET", "/shutdown", "").status()).isEqualTo(400);
        assertThat(node.send("GET", "/shutdown", "", "X-Diagon-Shutdown", "yes").status())
                .isEqualTo(400);
        assertThat(node.get("/actuator/health/readiness").get("status").asString())
                .isEqualTo("UP");

        VerifiedLoad load = new VerifiedLoad(rest, "hook", "", 3);
        try (load) {
            load.awaitMore(10);
            RestClient.Response response = node.send("GET", "/shutdown", "", "X-Diagon-Shutdown", "pre-stop");

            assertThat(response.status()).as(response.text()).isEqualTo(200);
            assertThat(response.json().get("node").asString()).isEqualTo("data-node-1");
            assertThat(response.json().get("reason").asString()).isEqualTo("RESTART");
            assertThat(response.json().get("outcome").asString()).isEqualTo("LEFT");
            assertThat(node.send("GET", "/actuator/health/readiness", "").status())
                    .isEqualTo(503);
            cluster.awaitNodes(1);
            cluster.stopNode("data-node-1");
            cluster.startNodes("data-node-1");
            rest.get("/_cluster/health/hook?wait_for_status=green&timeout=120s");
            load.awaitMore(10);
        }
        load.verify();
        ReplicaComparison.expect(rest, "hook");
    }

    private static void create(String index, int shards, int replicas) {
        rest.put("/" + index, """
                {"settings": {"number_of_shards": %d, "number_of_replicas": %d, "refresh_interval": "500ms", \
                "max_result_window": 200000},
                 "mappings": {"properties": {"value": {"type": "long"}, "text": {"type": "text"}, \
                "parity": {"type": "keyword"}}}}""".formatted(shards, replicas));
        rest.get("/_cluster/health/" + index + "?wait_for_status=green&timeout=120s");
    }

    private static List<String> nodes(String index) {
        return rest.send("GET", "/_cat/shards/" + index + "?h=node", "")
                .text()
                .lines()
                .map(String::strip)
                .toList();
    }

    private DataNode node() throws IOException {
        DataNodeSettings settings = new DataNodeSettings(
                data,
                "leaving",
                "127.0.0.1",
                0,
                0,
                0,
                Map.of(),
                List.of("127.0.0.1:" + cluster.grpcPort("master-0")),
                Duration.ofSeconds(1),
                Duration.ofSeconds(3),
                new DataNodeSettings.SnapshotStorage(List.of(), List.of(), Map.of(), 0, false),
                DataNodeSettings.Limits.byMachine());
        return new DataNode(
                settings,
                new NativeEngines(),
                (_, address) ->
                        NettyChannelBuilder.forTarget(address).usePlaintext().build(),
                new SimpleMeterRegistry(),
                () -> ShutdownReason.REMOVAL);
    }
}
