package io.diagon.master.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.ClusterState;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.HeartbeatRequest;
import io.diagon.protocol.cluster.NodeRole;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class NodeRegistryTest {
    private static final NodeRegistry.Timeouts LIMIT =
            new NodeRegistry.Timeouts(Duration.ofSeconds(3), Duration.ofSeconds(30));

    private final AtomicLong now = new AtomicLong();
    private final NodeRegistry registry = new NodeRegistry(now::get);

    @Test
    void aNodeWithoutAHeartbeatGetsTheFullTimeout() {
        assertThat(registry.unresponsive(List.of("n1"), LIMIT)).isEmpty();

        now.addAndGet(LIMIT.connected().toNanos());
        assertThat(registry.unresponsive(List.of("n1"), LIMIT)).isEmpty();

        now.incrementAndGet();
        assertThat(registry.unresponsive(List.of("n1"), LIMIT)).containsExactly("n1");
    }

    @Test
    void returnsOnlyUnresponsiveNodes() {
        registry.reset(List.of("n1", "n2"));
        now.addAndGet(LIMIT.connected().toNanos() + 1);
        registry.heartbeat(beat("n2"), () -> true);

        assertThat(registry.unresponsive(List.of("n1", "n2"), LIMIT)).containsExactly("n1");
    }

    @Test
    void theTimeoutIsShorterAfterTheConnectionHasClosed() {
        AtomicBoolean open = new AtomicBoolean(true);
        registry.heartbeat(beat("ended"), open::get);
        registry.heartbeat(beat("busy"), () -> true);
        now.addAndGet(LIMIT.disconnected().toNanos() + 1);
        assertThat(registry.unresponsive(List.of("ended", "busy"), LIMIT)).isEmpty();

        open.set(false);
        assertThat(registry.unresponsive(List.of("ended", "busy"), LIMIT)).containsExactly("ended");
        now.addAndGet(LIMIT.connected().toNanos());
        assertThat(registry.unresponsive(List.of("ended", "busy"), LIMIT)).containsExactly("ended", "busy");
    }

    @Test
    void aFrozenPrimaryLeavesEarlyOnlyIfItHasASuccessor() {
        beatFor(1, "primary", "replica");
        beatFor(6, "replica");
        assertThat(registry.frozen(withInSync("primary", "replica"), LIMIT)).isEmpty();

        beatFor(2, "replica");
        assertThat(registry.frozen(withInSync("primary", "replica"), LIMIT)).containsExactly("primary");
        assertThat(registry.frozen(withInSync("primary"), LIMIT)).isEmpty();
    }

    @Test
    void aPauseOfTheLeaderRemovesNoPrimary() {
        beatFor(20, "primary", "replica");
        beatFor(20);
        assertThat(registry.frozen(withInSync("primary", "replica"), LIMIT)).isEmpty();

        beatFor(1, "replica");
        assertThat(registry.frozen(withInSync("primary", "replica"), LIMIT)).isEmpty();
    }

    private void beatFor(int seconds, String... nodes) {
        for (int second = 0; second < seconds; second++) {
            now.addAndGet(Duration.ofSeconds(1).toNanos());
            List.of(nodes).forEach(node -> registry.heartbeat(beat(node), () -> true));
        }
    }

    private static ClusterState withInSync(String... copies) {
        ClusterStateMessage.Builder state = ClusterStateMessage.newBuilder();
        state.addIndicesBuilder().addInSyncBuilder().addAllAllocationIds(List.of(copies));
        state.addRoutingBuilder();
        for (String node : List.of("primary", "replica")) {
            state.addNodesBuilder().setId(node).addRoles(NodeRole.DATA).setDraining(true);
            state.getRoutingBuilder(0)
                    .addShardsBuilder()
                    .setNodeId(node)
                    .setAllocationId(node)
                    .setPrimary(node.equals("primary"));
        }
        return ClusterState.of(state.build());
    }

    private static HeartbeatRequest beat(String node) {
        return HeartbeatRequest.newBuilder().setNodeId(node).build();
    }
}
