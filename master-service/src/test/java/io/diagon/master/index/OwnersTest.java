package io.diagon.master.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.ClusterState;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.RestoreCommand;
import java.util.List;
import org.junit.jupiter.api.Test;

class OwnersTest {
    private static final IndexMetadata OLD = IndexMetadata.newBuilder()
            .setName("old")
            .setUuid("old")
            .setOwner("creator")
            .build();
    private final ClusterState state = Decision.of(Decision.put(OLD)).applyTo(ClusterState.UNKNOWN);
    private final ClusterCommand.Builder command = ClusterCommand.newBuilder();
    private final IndexMetadata.Builder next = IndexMetadata.newBuilder().setUuid("next");

    private String ownerOf(IndexMetadata index) {
        return Owners.assign(state, command.build(), Decision.of(Decision.put(index)))
                .records()
                .getFirst()
                .getIndexPut()
                .getOwner();
    }

    @Test
    void theRolloverOfAPolicyKeepsTheOwner() {
        command.getRolloverBuilder().setOldIndexUuid("old");
        assertThat(ownerOf(next.build())).isEqualTo("creator");
    }

    @Test
    void aChangeAndASplitInPlaceKeepTheOwner() {
        command.setOwner("other");
        next.getSplitBuilder().setPartnerUuid("old");
        assertThat(List.of(ownerOf(OLD), ownerOf(next.build()))).containsOnly("creator");
    }

    @Test
    void aRestoreWithoutSecurityDropsTheOwner() {
        command.setRestore(RestoreCommand.getDefaultInstance());
        assertThat(ownerOf(next.setOwner("creator").build())).isEmpty();
    }
}
