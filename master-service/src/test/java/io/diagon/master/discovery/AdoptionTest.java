package io.diagon.master.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.cluster.ClusterState;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.RegisterRequest;
import java.time.Duration;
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
        new Adoption("third", Duration.ZERO, counted, () -> 1).admit(state, false, DATA_NODE);
    }

    @Test
    void mastersOfAnEarlierIncarnationChangeNothing() {
        assertThatThrownBy(() -> register(cluster("second"))).hasMessageContaining("[diagon.cluster.adopt=second]");
        assertThatThrownBy(() -> register(cluster("first").addIndices(books(1))))
                .hasMessageContaining("older than the last restore");
        assertThat(commands).isZero();
    }

    @Test
    void emptyMastersAdoptItAlsoAfterAnInterruption() {
        assertThatThrownBy(() -> register(cluster("empty"))).hasMessageContaining("new incarnation");
        assertThatThrownBy(() -> register(cluster("empty").addIndices(books(4))))
                .hasMessageContaining("new incarnation");
    }
}
