package io.diagon.master.allocation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.master.discovery.ShutdownDecider;
import io.diagon.master.index.IndexChanges;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.NodeShutdownCommand;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.record.ClusterRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/** While a shard has no primary, the master gives up none of its copies. */
class SurvivingCopyTest {
    private final TestCluster cluster = new TestCluster().join("a", "b");

    /** A master of version 1.0 removes the node first, and promotes the replica in a later entry. */
    @Test
    void aReplicaThatIsRemovedBeforeItsPromotionStillBecomesThePrimary() {
        cluster.create("books", 1, 1);
        cluster.setIndex("books", "index.auto_expand_replicas", "0-1");
        cluster.allocateAll();
        ShardRouting lost = cluster.primary("books", 0);
        List<ShardRouting> copies = RoutingChanges.removeCopy(
                cluster.copies("books"), lost, copy -> RoutingChanges.unassign(copy, "NODE_LEFT", "", cluster.now));
        cluster.apply(Decision.of(
                Decision.put(RoutingChanges.routing(cluster.state.indices().get("books"), copies)),
                ClusterRecord.newBuilder().setNodeRemoved(lost.getNodeId()).build()));
        ClusterReports disks = cluster.reports();
        cluster.apply(IndexChanges.autoExpandReplicas(cluster.state, cluster.now));
        cluster.allocator
                .allocate(cluster.state, disks, cluster.now)
                .forEach(change -> cluster.apply(new Decision(change.records())));

        assertThat(cluster.primary("books", 0).getNodeId()).isNotEmpty();
        assertThat(cluster.primary("books", 0).getCreateEmpty()).isFalse();
    }

    @Test
    void aNodeWithTheFilesOfAnUnassignedPrimaryIsNotDrained() {
        cluster.create("books", 1, 0);
        cluster.allocateAll();
        String node = cluster.primary("books", 0).getNodeId();
        cluster.leave(node);
        cluster.join(node);
        NodeShutdownCommand drained = NodeShutdownCommand.newBuilder()
                .setNodeId(node)
                .setEphemeralId("first")
                .setDrain(true)
                .setGone(true)
                .build();

        assertThatThrownBy(() -> ShutdownDecider.decide(cluster.state, drained, cluster.now))
                .hasMessageContaining("still has a copy");
    }
}
