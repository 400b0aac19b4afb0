package io.diagon.master.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.ShardCopies;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.IndexRouting;
import io.diagon.protocol.cluster.ShardRouting;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An index with invalid metadata next to a valid one. */
class BadIndexTest {
    private final TestCluster cluster = new TestCluster().join("a", "b", "c");

    @BeforeEach
    void createIndices() {
        cluster.create("bad", 2, 1);
        cluster.create("good", 2, 1);
        cluster.allocateAll();
    }

    @Test
    void ignoresAnInvalidStoredValue() {
        cluster.apply(new Decision(List.of(Decision.put(cluster.state.indexByUuid("bad").orElseThrow().toBuilder()
                .putSettings("index.unassigned.node_left.delayed_timeout", "1.5m")
                .putSettings("index.allocation.max_retries", "some")
                .build()))));

        cluster.leave("a");
        cluster.allocate();
        cluster.now += Duration.ofMinutes(1).toMillis();
        cluster.allocateAll();

        assertThat(cluster.byState("good")).containsOnlyKeys(ShardRouting.State.STARTED);
        assertThat(cluster.byState("bad")).containsOnlyKeys(ShardRouting.State.STARTED);
    }

    @Test
    void aFailureForOneIndexDoesNotStopTheOthers() {
        IndexRouting.Builder routing = IndexRouting.newBuilder().setIndexUuid("bad");
        ShardRouting withoutPrimary = ShardRouting.newBuilder()
                .setState(ShardRouting.State.UNASSIGNED)
                .setUnassignedReason(ShardCopies.NODE_LEFT)
                .build();
        cluster.apply(new Decision(
                List.of(Decision.put(routing.addShards(withoutPrimary).build()))));

        cluster.leave("a");
        cluster.now += Duration.ofMinutes(1).toMillis();
        cluster.allocateAll();

        assertThat(cluster.byState("good")).containsOnlyKeys(ShardRouting.State.STARTED);
        assertThat(cluster.copies("bad")).containsExactly(withoutPrimary);
    }
}
