package io.diagon.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.diagon.error.SearchException;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteOrigin;
import io.diagon.protocol.write.WriteResult;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The mappings that the native engine returns for the translog. */
class LoggedDefinitionTest {
    private static final String SOURCE = "{\"hint\": \"h\", \"text\": \"" + "word ".repeat(7000) + "\"}";

    @TempDir
    Path directory;

    private ShardEngine open(String name, boolean hasContext) {
        IndexMapping.Builder mapping = IndexMapping.newBuilder().setVersion(hasContext ? 2 : 1);
        mapping.addPropertiesBuilder().setName("text").setType(FieldType.TEXT);
        mapping.addPropertiesBuilder().setName("hint").setType(FieldType.KEYWORD);
        if (hasContext) {
            mapping.getPropertiesBuilder(1)
                    .addFieldsBuilder()
                    .setName("suggested")
                    .setType(FieldType.COMPLETION)
                    .addContextsBuilder()
                    .setName("c")
                    .setPath("text");
        }
        return NativeShardEngine.open(
                directory.resolve(name),
                ShardConfig.newBuilder().setMapping(mapping).build());
    }

    private static WriteResult write(ShardEngine engine, WriteOrigin origin, int seqNo, ByteString definition) {
        WriteOperation.Builder operation = WriteOperation.newBuilder()
                .setId("id")
                .setSeqNo(seqNo)
                .setVersion(1)
                .setPrimaryTerm(1)
                .setSource(ByteString.copyFromUtf8(SOURCE))
                .setDefinition(definition);
        return engine.write(WriteBatch.newBuilder()
                        .addOperations(operation)
                        .setOrigin(origin)
                        .setPrimaryTerm(1)
                        .setReturnsDefinitions(true)
                        .build())
                .getResults(0);
    }

    @Test
    void theNewShardOfASplitLogsTheOldMappingOnceAfterEachOfItsViews() {
        try (ShardEngine source = open("source", false);
                ShardEngine target = open("target", true)) {
            ByteString old =
                    write(source, WriteOrigin.PRIMARY, 0, ByteString.EMPTY).getDefinition();
            write(target, WriteOrigin.HISTORY, 0, old);

            assertThat(write(target, WriteOrigin.HISTORY, 1, ByteString.EMPTY).getDefinition())
                    .isEmpty();
            target.refresh();
            assertThat(write(target, WriteOrigin.HISTORY, 2, ByteString.EMPTY).getDefinition())
                    .isNotEmpty()
                    .isEqualTo(old);
            assertThat(write(target, WriteOrigin.PRIMARY, 3, ByteString.EMPTY)
                            .getFailure()
                            .getReason())
                    .contains("immense");
        }
    }

    @Test
    void aReplayReturnsAfterALargeDefinition() {
        IndexMapping.Builder mapping = IndexMapping.newBuilder();
        for (int i = 0; i < 100; i++) {
            byte[] name = new byte[20_000];
            new Random(i).nextBytes(name); // the log compresses a definition
            mapping.addPropertiesBuilder()
                    .setName(HexFormat.of().formatHex(name))
                    .setType(FieldType.KEYWORD);
        }
        WriteBatch.Builder batch =
                WriteBatch.newBuilder().setOrigin(WriteOrigin.HISTORY).setReturnsDefinitions(true);
        for (int i = 0; i < 2; i++) {
            batch.addOperationsBuilder()
                    .setId("" + i)
                    .setSeqNo(i)
                    .setVersion(1)
                    .setSource(ByteString.copyFromUtf8("{}"));
        }
        try (ShardEngine engine = NativeShardEngine.open(
                directory, ShardConfig.newBuilder().setMapping(mapping).build())) {
            assertThat(engine.write(batch.build()).getResultsCount()).isOne();
        }
    }

    @Test
    void aReplayEndsAtTheFirstOperationThatFails() {
        WriteBatch.Builder batch = WriteBatch.newBuilder().setOrigin(WriteOrigin.HISTORY);
        for (String id : List.of("first", "", "third")) {
            batch.addOperations(WriteOperation.newBuilder()
                    .setId(id)
                    .setSeqNo(batch.getOperationsCount())
                    .setVersion(1)
                    .setSource(ByteString.copyFromUtf8("{}")));
        }
        try (ShardEngine engine = open("promoted", false)) {
            assertThatThrownBy(() -> engine.write(batch.build())).isInstanceOf(SearchException.class);
            assertThat(engine.stats().getMaxSeqNo()).isZero();
        }
    }

    @Test
    void aReplayDropsNoPercolatorQueryThatTheLibraryRefuses() {
        IndexMapping.Builder mapping = IndexMapping.newBuilder();
        mapping.addPropertiesBuilder().setName("query").setType(FieldType.PERCOLATOR);
        mapping.addPropertiesBuilder().setName("text").setType(FieldType.TEXT).setAnalyzer("german");
        Query.Builder query = Query.newBuilder();
        query.getMatchBuilder().setField("text").getQueryBuilder().setStringValue("a".repeat((int)
                        NativeTexts.MAX_REQUEST_BYTES));
        WriteBatch.Builder batch = WriteBatch.newBuilder().setOrigin(WriteOrigin.HISTORY);
        batch.addOperationsBuilder()
                .setId("id")
                .setVersion(1)
                .setSource(ByteString.copyFromUtf8("{\"query\": {}}"))
                .addPercolatorQueriesBuilder()
                .setField("query")
                .setQuery(query.build().toByteString());
        try (ShardEngine engine = NativeShardEngine.open(
                directory, ShardConfig.newBuilder().setMapping(mapping).build())) {
            assertThatThrownBy(() -> engine.write(batch.build())).hasMessageContaining("the heap is too small");
        }
    }

    @Test
    void aLogWithoutMappingsReplaysADocumentThatNoLongerFits() {
        try (ShardEngine engine = open("upgraded", true)) {
            assertThat(write(engine, WriteOrigin.HISTORY, 0, ByteString.EMPTY).getOutcome())
                    .isEqualTo(WriteResult.Outcome.CREATED);
        }
    }
}
