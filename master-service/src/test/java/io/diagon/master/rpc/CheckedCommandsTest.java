package io.diagon.master.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ClusterStateBuilder;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.index.IndexChanges;
import io.diagon.master.index.IndexCreation;
import io.diagon.master.index.IndexDefinitions;
import io.diagon.master.state.Decision.Decider;
import io.diagon.protocol.cluster.CreateIndexCommand;
import io.diagon.protocol.cluster.PutMappingCommand;
import io.diagon.protocol.cluster.UpdateIndexSettingsCommand;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.record.RecordBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckedCommandsTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private ClusterState state = ClusterState.UNKNOWN;
    private final List<List<String>> checked = new ArrayList<>();
    private Runnable meanwhile = () -> {};
    private final CheckedCommands commands = new CheckedCommands(
            (seen, changed) -> {
                List<String> fields = fields(changed);
                checked.add(fields);
                meanwhile.run();
                if (fields.contains("bad")) {
                    throw new SearchException(ErrorCode.MAPPER_PARSING, "no such analyzer");
                }
            },
            new UserDecisions(LIMIT));

    private void execute(String user, Decider decider) {
        commands.execute(user, (wrapped, _) -> carryOut(wrapped), decider, LIMIT);
    }

    private ClusterState carryOut(Decider decider) {
        state = ClusterStateBuilder.apply(
                state,
                RecordBatch.newBuilder()
                        .addAllRecords(decider.decide(state).records())
                        .build(),
                1);
        return state;
    }

    private static List<String> fields(IndexDefinitions.Changed changed) {
        return changed.definition().getMapping().getPropertiesList().stream()
                .map(FieldMapping::getName)
                .toList();
    }

    private static Decider create(String name) {
        CreateIndexCommand command =
                CreateIndexCommand.newBuilder().setName(name).build();
        return state -> IndexCreation.create(state, command, name, 1);
    }

    private static Decider map(String index, String field) {
        return map(
                index,
                IndexMapping.newBuilder()
                        .addProperties(FieldMapping.newBuilder().setName(field).setType(FieldType.TEXT)));
    }

    private static Decider map(String index, IndexMapping.Builder mapping) {
        PutMappingCommand command = PutMappingCommand.newBuilder()
                .addIndexUuids(index)
                .setMapping(mapping)
                .build();
        return state -> IndexChanges.putMapping(state, command);
    }

    private List<String> stored(String index) {
        return state.indexByUuid(index).orElseThrow().getMapping().getPropertiesList().stream()
                .map(FieldMapping::getName)
                .toList();
    }

    @Test
    void doesNotStoreAnInvalidDefinition() {
        execute("", create("a"));
        assertThatThrownBy(() -> execute("", map("a", "bad"))).hasMessage("no such analyzer");
        assertThat(stored("a")).isEmpty();
        execute("", map("a", "good"));
        assertThat(stored("a")).containsExactly("good");
    }

    @Test
    void checksADefinitionAgainIfItChangedDuringTheCheck() {
        execute("", create("a"));
        checked.clear();
        meanwhile = () -> {
            meanwhile = () -> {};
            carryOut(map("a", "other"));
        };
        execute("", map("a", "mine"));
        assertThat(checked).containsExactly(List.of("mine"), List.of("other", "mine"));
        assertThat(stored("a")).containsExactly("other", "mine");
    }

    @Test
    void aLargeDefinitionDelaysOnlyItsSenderWhoWaitsWithoutADecision() throws InterruptedException {
        List.of("large", "same").forEach(name -> execute("", create(name)));
        checked.clear();
        ByteString large = ByteString.copyFromUtf8("{\"a\":\"" + "x".repeat(1 << 20) + "\"}");
        Thread same = new Thread(() -> execute("owner", map("same", "mine")));
        meanwhile = () -> {
            meanwhile = () -> {};
            same.start();
            while (same.isAlive() && same.getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
            }
            execute("another owner", map("same", "theirs"));
        };
        execute("owner", map("large", IndexMapping.newBuilder().setMeta(large)));
        same.join();

        assertThat(checked.subList(1, checked.size())).containsExactly(List.of("theirs"), List.of("theirs", "mine"));
    }

    @Test
    void skipsTheCheckIfNoDefinitionChanges() {
        execute("", create("a"));
        execute("", map("a", "field"));
        checked.clear();
        execute("", map("a", "field"));
        execute("", before -> IndexChanges.updateSettings(before, UpdateIndexSettingsCommand.getDefaultInstance(), 1));
        assertThat(checked).isEmpty();
    }
}
