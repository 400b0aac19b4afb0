package io.diagon.master.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.OldDefinitions;
import io.diagon.master.index.StateLimits;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.record.ClusterRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UserCommandsTest {
    private static final int HEAP = 3 << 20;
    private static final ClusterCommand SMALL = ClusterCommand.getDefaultInstance();

    private final Map<String, Long> old = new HashMap<>();
    private final UserCommands commands =
            new UserCommands(new StateLimits(Map::of, HEAP), () -> new HashMap<>(old), HEAP, Duration.ZERO);
    private ClusterState state = ClusterState.UNKNOWN;

    private static IndexMetadata index(String owner, int bytes) {
        IndexMetadata.Builder index =
                IndexMetadata.newBuilder().setName(owner).setUuid(owner).setOwner(owner);
        index.getMappingBuilder().setMeta(ByteString.copyFrom(new byte[bytes]));
        return index.build();
    }

    private void execute(String user, Decision decision) {
        state = commands.execute(
                user, SMALL, _ -> decision, decider -> decider.decide(state).applyTo(state));
    }

    @Test
    void oldDefinitionsStopOnlyTheChangesOfTheirOwner() {
        execute("ann", Decision.of(Decision.put(index("ann", 10))));
        old.put("ann", 830_000L);

        assertThatThrownBy(() -> execute("ann", Decision.of(Decision.put(index("ann", 20_000)))))
                .hasMessageContaining("earlier versions");
        execute("bob", Decision.of(Decision.put(index("bob", 20_000))));
        execute("ann", Decision.of(Decision.remove(index("ann", 10))));
        assertThat(state.indices()).containsOnlyKeys("bob");
    }

    private static Decision snapshotOf(int indices) {
        ClusterRecord.Builder record = ClusterRecord.newBuilder();
        var snapshot = record.getSnapshotsPutBuilder()
                .addOperationsBuilder()
                .getCreateBuilder()
                .getSnapshotBuilder();
        IntStream.range(0, indices).forEach(i -> snapshot.addIndicesBuilder().setName("index" + i));
        return Decision.of(record.build());
    }

    @Test
    void oldVersionsOfSnapshotsStopOnlyTheirLargeChanges() {
        execute("ann", snapshotOf(10_000));
        old.put(OldDefinitions.SNAPSHOTS, HEAP / 10L);

        assertThatThrownBy(() -> execute("bob", snapshotOf(1000))).hasMessageContaining("earlier versions");
        execute("bob", snapshotOf(10));
    }

    @Test
    void oneChangeTakesOnlyAPartOfTheHeap() {
        assertThatThrownBy(() -> execute("ann", Decision.of(Decision.put(index("ann", HEAP / 10)))))
                .hasMessageContaining("too large for the heap");
    }

    private static ClusterCommand withMapping(IndexMapping.Builder mapping) {
        ClusterCommand.Builder command = ClusterCommand.newBuilder();
        command.getCreateIndexBuilder().setMapping(mapping);
        return command.build();
    }

    @Test
    void aLongPathIsRefusedBeforeItsDecision() {
        ClusterCommand command = withMapping(IndexMapping.newBuilder()
                .addProperties(FieldMapping.newBuilder().setAliasPath("a.".repeat(35_000))));

        assertThatThrownBy(() -> commands.execute("ann", command, _ -> Decision.NOTHING, _ -> state))
                .hasMessageContaining("characters [alias_path]");
    }

    @Test
    void thePendingCommandsOfOneUserLeaveRoomForAnother() {
        ClusterCommand large = withMapping(IndexMapping.newBuilder().setMeta(ByteString.copyFrom(new byte[130_000])));
        var _ = commands.execute("ann", large, _ -> Decision.NOTHING, decider -> {
            assertThatThrownBy(() -> execute("ann", Decision.NOTHING)).hasMessageContaining("only a share");
            execute("bob", Decision.NOTHING);
            return decider.decide(state).applyTo(state);
        });
    }
}
