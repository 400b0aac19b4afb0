package io.diagon.master.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ClusterStateBuilder;
import io.diagon.cluster.FeatureLevels;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.state.Decision;
import io.diagon.membership.FeatureLevelFile;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.protocol.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UpgradeTest {
    private static final ClusterState STATE = ClusterState.of(ClusterStateMessage.newBuilder()
            .setFeatureLevel(1)
            .addNodes(node("data", 1, 2))
            .build());

    private static Node node(String name, int oldest, int newest) {
        return Node.newBuilder()
                .setId(name)
                .setName(name)
                .setVersion("v" + newest)
                .setOldestFeatureLevel(oldest)
                .setNewestFeatureLevel(newest)
                .build();
    }

    @Test
    void theLevelRisesOnlyWhenEveryNodeIsKnownToSupportIt() {
        List<Node> upgraded = List.of(node("m0", 1, 3));
        assertThat(Upgrade.decide(STATE, upgraded, 1).records()).isEmpty();
        assertThat(Upgrade.decide(STATE, upgraded, 2).records())
                .extracting(ClusterRecord::getFeatureLevelRaised)
                .containsExactly(2);
        assertThatThrownBy(() -> Upgrade.decide(STATE, upgraded, 3)).hasMessageEndingWith("[data has version v2]");
        assertThatThrownBy(() -> Upgrade.decide(STATE, upgraded, 0)).hasMessageContaining("cannot be lowered");
        assertThatThrownBy(() -> Upgrade.decide(
                        STATE,
                        List.of(
                                node("m0", 1, 1),
                                Node.newBuilder().setName("m1").build()),
                        2))
                .hasMessageEndingWith("[m0 has version v1, m1 does not answer]");
    }

    @Test
    void aNodeOutsideTheRangeIsToldWhatToDo() {
        assertThatThrownBy(() -> Membership.joined(STATE, node("old", 0, 0), 0))
                .hasMessageContaining("start this node with the newer version");
        assertThatThrownBy(() -> Membership.joined(STATE, node("new", 2, 3), 0))
                .hasMessageContaining("the version in between");
    }

    @Test
    void recordsSnapshotsAndDirectoriesOfANewerLevelAreRefused(@TempDir Path directory) throws IOException {
        int next = FeatureLevels.NEWEST + 1;
        new FeatureLevelFile(directory).raise(next);
        for (Runnable read : List.<Runnable>of(
                () -> new FeatureLevelFile(directory),
                () -> ClusterState.of(
                        ClusterStateMessage.newBuilder().setFeatureLevel(next).build()),
                () -> ClusterStateBuilder.apply(
                        STATE, RecordBatch.newBuilder().setFeatureLevel(next).build(), 1),
                () -> Decision.of(ClusterRecord.getDefaultInstance()).applyTo(STATE))) {
            assertThatThrownBy(read::run)
                    .isInstanceOfSatisfying(
                            SearchException.class,
                            refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.UNSUPPORTED_FORMAT));
        }
    }
}
