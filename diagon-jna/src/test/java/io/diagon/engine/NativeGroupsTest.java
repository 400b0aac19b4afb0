package io.diagon.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.Sender;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteOrigin;
import io.diagon.protocol.write.WriteResult;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NativeGroupsTest {
    private static final long LIMIT = 2 << 20;

    @AfterEach
    void removeLimit() {
        NativeShardEngine.limitMemory(0, 0);
    }

    @ParameterizedTest
    @CsvSource({"0.01, true, FAILED", "0.01, false, CREATED", "0.9, true, CREATED"})
    void theEngineKnowsTheShareOfItsThread(
            double share, boolean isEnforced, WriteResult.Outcome expected, @TempDir Path directory) {
        NativeShardEngine.limitMemory(500 << 20, 0);
        ShardConfig.Builder config = ShardConfig.newBuilder();
        config.getMappingBuilder().addPropertiesBuilder().setName("text").setType(FieldType.TEXT);
        WriteBatch.Builder batch = WriteBatch.newBuilder();
        batch.addOperationsBuilder()
                .setId("1")
                .setSource(ByteString.copyFromUtf8("{\"text\": \"" + "a ".repeat(1 << 20) + "\"}"));
        Sender sender = new Sender("user", "team", 1, share, isEnforced, true);

        try (ShardEngine engine = NativeShardEngine.open(directory, config.build())) {
            assertThat(CurrentUser.call(sender.key(), () -> engine.write(batch.build()))
                            .getResults(0)
                            .getOutcome())
                    .isEqualTo(expected);
        }
        assertThat(NativeGroups.memoryBytes("team")).isZero();
    }

    @Test
    void tombstonesStopOnlyTheWritesOfTheirOwner(@TempDir Path directory) {
        NativeShardEngine.limitMemory(LIMIT, 0);
        try (ShardEngine full = open(directory, "full");
                ShardEngine other = open(directory, "other")) {
            full.write(operations(WriteOperation.Type.DELETE, 0, 10_000).build());
            assertThat(NativeGroups.memoryBytes("full")).isGreaterThan(LIMIT);

            WriteBatch.Builder next = operations(WriteOperation.Type.INDEX, 10_000, 1);
            assertThatThrownBy(() -> full.write(next.build())).hasMessageContaining("Data too large");
            assertThat(other.write(next.build()).getResults(0).getOutcome()).isEqualTo(WriteResult.Outcome.CREATED);
            assertThat(full.write(next.setOrigin(WriteOrigin.HISTORY).build())
                            .getResults(0)
                            .getOutcome())
                    .isEqualTo(WriteResult.Outcome.CREATED);
            full.flush(); // it drops the tombstones, which are old
            full.write(operations(WriteOperation.Type.INDEX, 10_001, 1).build());
        }
        assertThat(NativeGroups.memoryBytes("full")).isZero();
    }

    @Test
    void expiredTombstonesStopNoWrites(@TempDir Path directory) {
        NativeShardEngine.limitMemory(LIMIT, 0);
        try (ShardEngine engine = open(directory, "team")) {
            engine.write(operations(WriteOperation.Type.DELETE, 0, 10_000).build());
            WriteBatch.Builder next = operations(WriteOperation.Type.INDEX, 10_000, 1);

            WriteResult result = engine.write(next.setNowMillis(61_000).build()).getResults(0);
            assertThat(result.getOutcome()).isEqualTo(WriteResult.Outcome.CREATED);
        }
    }

    @Test
    void aFullIndexLeavesRoomForTheOthersOfItsOwner(@TempDir Path directory) {
        NativeShardEngine.limitMemory(LIMIT, 0);
        try (ShardEngine full = open(directory.resolve("full"), "team");
                ShardEngine other = open(directory.resolve("other"), "team")) {
            assertThatThrownBy(() -> {
                        for (int first = 0; first < 10_000; first += 100) {
                            full.write(operations(WriteOperation.Type.DELETE, first, 100)
                                    .build());
                        }
                    })
                    .hasMessageContaining("Data too large");
            other.write(operations(WriteOperation.Type.INDEX, 0, 1).build());
        }
    }

    @Test
    void deletionsDropExpiredTombstonesWithoutACommit(@TempDir Path directory) {
        try (ShardEngine engine = open(directory, "team")) {
            engine.write(operations(WriteOperation.Type.DELETE, 0, 10_000).build());
            engine.write(operations(WriteOperation.Type.DELETE, 0, 1)
                    .setNowMillis(61_000)
                    .build());

            assertThat(NativeGroups.memoryBytes("team")).isLessThan(LIMIT / 10);
        }
    }

    @Test
    void fielddataStopsOnlyTheSearchesThatNeedMore(@TempDir Path directory) {
        try (ShardEngine engine = open(directory, "team")) {
            engine.write(operations(WriteOperation.Type.INDEX, 0, 10_000).build());
            engine.refresh();
            NativeShardEngine.limitMemory(NativeGroups.memoryBytes("team") * 2, 0);
            ShardSearchRequest.Builder request = ShardSearchRequest.newBuilder().setSize(1);
            request.getQueryBuilder().getMatchAllBuilder();

            try (EngineSearcher searcher = engine.acquireSearcher()) {
                var _ = searcher.search(request.build().toByteString(), 0, 0, new Cancellation());
                request.addSortBuilder().setField("_id");
                assertThatThrownBy(() -> searcher.search(request.build().toByteString(), 0, 0, new Cancellation()))
                        .hasMessageContaining("Data too large");
            }
            engine.write(operations(WriteOperation.Type.INDEX, 10_000, 1).build());
        }
    }

    private static ShardEngine open(Path directory, String owner) {
        return NativeShardEngine.open(
                directory.resolve(owner),
                ShardConfig.newBuilder()
                        .setIndexName(directory.getFileName().toString())
                        .setOwner(NativeGroups.keyOf(owner))
                        .build());
    }

    private static WriteBatch.Builder operations(WriteOperation.Type type, int first, int count) {
        WriteBatch.Builder batch = WriteBatch.newBuilder().setPrimaryTerm(1);
        for (int i = first; i < first + count; i++) {
            batch.addOperationsBuilder()
                    .setType(type)
                    .setId("id-" + i)
                    .setSeqNo(i)
                    .setSource(ByteString.copyFromUtf8("{}"));
        }
        return batch;
    }
}
