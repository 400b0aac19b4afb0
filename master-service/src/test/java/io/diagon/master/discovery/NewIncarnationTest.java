package io.diagon.master.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.Incarnations;
import io.diagon.master.state.Decision;
import io.diagon.master.state.Decision.Decider;
import io.diagon.protocol.cluster.AliasMetadata;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.InSyncCopies;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.Policy;
import io.diagon.protocol.lifecycle.Split;
import io.diagon.settings.ClusterSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NewIncarnationTest {
    private static IndexMetadata.Builder index(String name, String uuid, String... inSync) {
        return IndexMetadata.newBuilder()
                .setName(name)
                .setUuid(uuid)
                .addPrimaryTerms(1)
                .addInSync(InSyncCopies.newBuilder().addAllAllocationIds(List.of(inSync)));
    }

    private static ClusterStateMessage.Builder withPolicy(String definition) {
        return ClusterStateMessage.newBuilder()
                .addPolicies(Policy.newBuilder()
                        .setKind(Policy.Kind.SNAPSHOT)
                        .setName("daily")
                        .setDefinition(ByteString.copyFromUtf8(definition)));
    }

    /** Runs the steps twice, as after a change of the leader. */
    private static ClusterState adopt(ClusterStateMessage.Builder earlier, ClusterStateMessage.Builder rebuilt) {
        ClusterState state = ClusterState.of(rebuilt.setClusterUuid("new").build());
        var adoption =
                new NewIncarnation(ClusterState.of(earlier.setClusterUuid("old").build()), Map.of(), 1);
        for (int i = 0; i < 2; i++) {
            state = Decision.inSequence(state, adoption.steps()).applyTo(state);
        }
        return state;
    }

    @Test
    void onlyAnIndexThatHasNeverStartedGivesUpItsName() {
        ClusterState state = adopt(
                ClusterStateMessage.newBuilder()
                        .addIndices(
                                index("logs-1", "old-logs", "a").putAliases("logs", AliasMetadata.getDefaultInstance()))
                        .addIndices(index("books", "old-books"))
                        .addIndices(index("films", "old-films", "b")),
                ClusterStateMessage.newBuilder()
                        .addIndices(index("logs", "new-logs"))
                        .addIndices(
                                index("books-1", "new-books").putAliases("books", AliasMetadata.getDefaultInstance()))
                        .addIndices(index("films", "new-films", "c"))
                        .addIndices(index("other", "new-other")));

        assertThat(state.allIndices())
                .extracting(IndexMetadata::getUuid)
                .containsExactlyInAnyOrder("old-logs", "old-books", "new-films", "new-other");
    }

    @Test
    void anInterruptedAdoptionLeavesNoIndexOfItsState() {
        ClusterState state = ClusterState.of(
                ClusterStateMessage.newBuilder().setClusterUuid("new").build());
        var older =
                ClusterStateMessage.newBuilder().setClusterUuid("old").addIndices(index("books", "b", "a", "stale"));
        List<Decider> steps = new NewIncarnation(ClusterState.of(older.build()), Map.of(), 1).steps();

        state = Decision.inSequence(state, steps.subList(0, steps.size() - 1)).applyTo(state);

        assertThat(state.allIndices()).isEmpty();
    }

    @Test
    void aSecondAttemptWithANewerStateAdmitsNoMoreNodes() {
        ClusterState state = adopt(
                ClusterStateMessage.newBuilder().setVersion(10),
                ClusterStateMessage.newBuilder().setFeatureLevel(FeatureLevels.NEWEST));
        ClusterState newer = ClusterState.of(ClusterStateMessage.newBuilder()
                .setClusterUuid("old")
                .setVersion(11)
                .build());

        state = Decision.inSequence(state, new NewIncarnation(newer, Map.of(), 1).steps())
                .applyTo(state);

        assertThat(Incarnations.hasLost(state, Incarnations.position(newer))).isTrue();
    }

    @Test
    void aSnapshotPolicyStaysStoppedIfOneClusterHasStoppedIt() {
        String stopped = "{\"enabled\": false}";
        assertThat(List.of(adopt(withPolicy(stopped), withPolicy("{}")), adopt(withPolicy("{}"), withPolicy(stopped))))
                .extracting(state -> state.policy(Policy.Kind.SNAPSHOT, "daily")
                        .getDefinition()
                        .toStringUtf8())
                .containsOnly(stopped);
    }

    @Test
    void anUnfinishedRestoreKeepsTheClosedIndexThatItReplaces() {
        Split.Builder retired = Split.newBuilder().setPhase(Split.Phase.RETIRED).setPartnerUuid("restored");
        IndexMetadata.Builder restored = index("books", "restored");
        restored.getRecoverySourceBuilder().addShards(0).getSnapshotBuilder();

        ClusterState state = adopt(
                ClusterStateMessage.newBuilder().addIndices(index("books", "old", "a")),
                ClusterStateMessage.newBuilder()
                        .addIndices(restored)
                        .addIndices(index("books", "closed", "b")
                                .setState(IndexMetadata.State.CLOSED)
                                .setSplit(retired)));

        assertThat(state.allIndices()).extracting(IndexMetadata::getUuid).contains("restored", "closed");
    }

    @Test
    void theDefaultRepositoryIsThatOfTheEarlierCluster() {
        String setting = ClusterSettings.DEFAULT_REPOSITORY.name();
        ClusterState state = adopt(
                ClusterStateMessage.newBuilder().putPersistentSettings(setting, "chosen"),
                ClusterStateMessage.newBuilder().putPersistentSettings(setting, "configured"));

        assertThat(state.settings()).containsEntry(setting, "chosen");
    }
}
