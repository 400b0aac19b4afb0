package io.diagon.datanode.lifecycle.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.InSyncCopies;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexRouting;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.lifecycle.Split;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A node has a copy of one shard on its disk. Another node has a copy, too. */
class StartupReadinessTest {
    private ShardState local = ShardState.CLOSED;
    private long now;
    private final IndexMetadata.Builder index = IndexMetadata.newBuilder()
            .setName("films")
            .setUuid("films")
            .addInSync(InSyncCopies.newBuilder().addAllocationIds("theirs"));
    private final StartupReadiness readiness =
            new StartupReadiness("self", "second", Map.of(new ShardKey("films", 0), "mine"), key -> local, () -> now);

    @Test
    void nodeIsReadyWhenTheCopyFromItsDiskServes() {
        assertThat(readiness.isReady(state("first", primary(), onSelf(ShardRouting.State.STARTED))))
                .as("a state from before the start")
                .isFalse();
        assertThat(readiness.isReady(state("second", primary(), left()))).isFalse();
        local = ShardState.RECOVERING;
        assertThat(readiness.isReady(state("second", primary(), onSelf(ShardRouting.State.INITIALIZING))))
                .isFalse();
        local = ShardState.STARTED;
        assertThat(readiness.isReady(state("second", primary(), onSelf(ShardRouting.State.INITIALIZING))))
                .as("its primary has not marked it as in sync")
                .isFalse();
        assertThat(readiness.isReady(state("second", primary(), onSelf(ShardRouting.State.STARTED))))
                .isTrue();
        assertThat(readiness.isReady(state("second", primary(), left())))
                .as("a ready node stays ready")
                .isTrue();
    }

    @Test
    void failedCopyDoesNotDelayReadiness() {
        local = ShardState.FAILED;
        assertThat(readiness.isReady(state("second", primary(), onSelf(ShardRouting.State.INITIALIZING))))
                .isTrue();
    }

    @Test
    void nodeDoesNotWaitForAPrimaryOnAnotherNode() {
        ShardRouting away = ShardRouting.newBuilder()
                .setPrimary(true)
                .setLastNodeId("other")
                .setUnassignedReason("NODE_LEFT")
                .build();
        assertThat(readiness.isReady(state("second", away, left()))).isTrue();
    }

    @Test
    void unassignedCopyDoesNotDelayReadiness() {
        assertThat(readiness.isReady(state("second", primary()))).isTrue();
    }

    @Test
    void copyOfAReplacedIndexDoesNotDelayReadiness() {
        index.getSplitBuilder().setPhase(Split.Phase.RETIRED);
        assertThat(readiness.isReady(state("second", primary(), left()))).isTrue();
    }

    @Test
    void waitingForCopiesEnds() {
        assertThat(readiness.isReady(state("second", primary(), left()))).isFalse();
        now += Duration.ofMinutes(1).toNanos();
        assertThat(readiness.isReady(state("second", primary(), onSelf(ShardRouting.State.INITIALIZING))))
                .isFalse();
        now += Duration.ofMinutes(9).toNanos();
        assertThat(readiness.isReady(state("second", primary(), onSelf(ShardRouting.State.INITIALIZING))))
                .isTrue();
    }

    private static ShardRouting primary() {
        return ShardRouting.newBuilder()
                .setPrimary(true)
                .setState(ShardRouting.State.STARTED)
                .setNodeId("other")
                .setAllocationId("theirs")
                .build();
    }

    private static ShardRouting onSelf(ShardRouting.State state) {
        return ShardRouting.newBuilder()
                .setState(state)
                .setNodeId("self")
                .setAllocationId("mine")
                .build();
    }

    private static ShardRouting left() {
        return ShardRouting.newBuilder()
                .setLastNodeId("self")
                .setUnassignedReason("NODE_LEFT")
                .build();
    }

    private ClusterState state(String ephemeralId, ShardRouting... copies) {
        return ClusterState.of(ClusterStateMessage.newBuilder()
                .setVersion(1)
                .addNodes(Node.newBuilder().setId("self").setEphemeralId(ephemeralId))
                .addIndices(index)
                .addRouting(IndexRouting.newBuilder().setIndexUuid("films").addAllShards(List.of(copies)))
                .build());
    }
}
