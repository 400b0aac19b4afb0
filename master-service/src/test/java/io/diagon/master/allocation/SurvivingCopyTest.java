package io.diagon.master.allocation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.master.discovery.ShutdownDecider;
import io.diagon.master.index.IndexChanges;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.NodeShutdownCommand;
import org.junit.jupiter.api.Test;

/** While a shard has no primary, the master gives up none of its copies. */
class SurvivingCopyTest {
    private final TestCluster cluster = new TestCluster().join("a", "b");

    @Test
    void aReplicaThatIsRemovedBeforeItsPromotionStillBecomesThePrimary() {
        cluster.create("books", 1, 1);
        cluster.setIndex("books", "index.auto_expand_replicas", "0-1");
        cluster.allocateAll();
        cluster.leave(cluster.primary("books", 0).getNodeId());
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
