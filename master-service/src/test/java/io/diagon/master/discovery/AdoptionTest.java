package io.diagon.master.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.Incarnations;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.RegisterRequest;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** An operator tells the masters to adopt the cluster {@code third}, which has followed two restores. */
class AdoptionTest {
    private static final RegisterRequest DATA_NODE = RegisterRequest.newBuilder()
            .setNode(Node.newBuilder().setId("data").addRoles(NodeRole.DATA))
            .setClusterUuid("third")
            .setVersion(1)
            .setState(cluster("third").setAdoptedUuid("second").addIndices(books(3)))
            .build();

    private int commands;

    private static ClusterStateMessage.Builder cluster(String uuid) {
        return ClusterStateMessage.newBuilder().setClusterUuid(uuid).setVersion(1);
    }

    private static IndexMetadata.Builder books(long version) {
        return IndexMetadata.newBuilder().setName("books").setUuid("b").setSettingsVersion(version);
    }

    private void register(ClusterStateMessage.Builder masters) {
        ClusterState state = ClusterState.of(masters.build());
        Adoption.Commands counted = (_, _, _) -> {
            commands++;
            return state;
        };
        new Adoption("third", Duration.ZERO, counted, () -> 1).admit(() -> state, _ -> false, DATA_NODE);
    }

    @Test
    void mastersOfAnEarlierIncarnationChangeNothing() {
        assertThatThrownBy(() -> register(cluster("second"))).hasMessageContaining("[diagon.cluster.adopt=second]");
        assertThatThrownBy(() -> register(cluster("first").addIndices(books(1))))
                .hasMessageContaining("older than the last restore");
        assertThat(commands).isZero();
    }

    private static RegisterRequest withLargeState(String node, long version) {
        ClusterStateMessage.Builder state =
                cluster("third").setVersion(version).addIndices(books(3).putSettings("large", "x".repeat(30 << 20)));
        return RegisterRequest.newBuilder()
                .setNode(Node.newBuilder().setId(node).addRoles(NodeRole.DATA))
                .setClusterUuid("third")
                .setVersion(version)
                .setPosition(Incarnations.position(ClusterState.of(state.build())))
                .setState(state)
                .build();
    }

    @Test
    void aNodeWithANewerStateIsLateAfterTheFirstOfSeveralSteps() {
        ClusterState empty = ClusterState.of(
                cluster("empty").setFeatureLevel(FeatureLevels.NEWEST).build());
        AtomicReference<ClusterState> log = new AtomicReference<>(empty);
        Adoption.Commands failingOnce = (_, step, _) -> {
            if (++commands == 4) {
                throw new SearchException(ErrorCode.MASTER_NOT_DISCOVERED, "no majority");
            }
            return log.updateAndGet(state -> step.decide(state).applyTo(state));
        };
        Adoption leader = new Adoption("third", Duration.ZERO, failingOnce, () -> 1);
        Adoption successor = new Adoption("third", Duration.ZERO, failingOnce, () -> 1);
        RegisterRequest older = withLargeState("a", 10);
        RegisterRequest newer = withLargeState("b", 11);
        assertThatThrownBy(() -> leader.admit(log::get, _ -> false, older)).hasMessage("no majority");
        assertThat(log.get().allIndices()).hasSize(1);

        RegisterRequest searchNode = newer.toBuilder().clearPosition().build();
        assertThatThrownBy(() -> leader.admit(log::get, _ -> false, searchNode)).hasMessageContaining("too late");
        assertThatThrownBy(() -> leader.admit(log::get, _ -> false, newer)).hasMessageContaining("too late");
        assertThatThrownBy(() -> successor.admit(log::get, _ -> false, newer)).hasMessageContaining("too late");
        assertThatThrownBy(() -> successor.admit(log::get, _ -> false, older)).hasMessageContaining("new incarnation");
        assertThat(successor.admit(log::get, _ -> false, older)).isTrue();
        assertThatThrownBy(() -> successor.admit(log::get, _ -> false, newer)).hasMessageContaining("too late");
    }

    @Test
    void emptyMastersAdoptItAlsoAfterAnInterruption() {
        assertThatThrownBy(() -> register(cluster("empty"))).hasMessageContaining("new incarnation");
        assertThatThrownBy(() -> register(cluster("empty").addIndices(books(4))))
                .hasMessageContaining("new incarnation");
    }
}
