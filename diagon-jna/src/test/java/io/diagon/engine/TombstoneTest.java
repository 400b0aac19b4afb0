package io.diagon.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.VersionType;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteOrigin;
import io.diagon.protocol.write.WriteResult;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How long the native engine keeps the versions of deleted documents. */
class TombstoneTest {
    private static final long LONG_AGO = 1;

    @TempDir
    Path directory;

    private ShardEngine engine;

    @BeforeEach
    void open() {
        engine = NativeShardEngine.open(
                directory,
                ShardConfig.newBuilder()
                        .setMapping(IndexMapping.newBuilder().setVersion(1))
                        .setIndexName("index")
                        .build());
    }

    @AfterEach
    void close() {
        engine.close();
    }

    private void reopen() {
        engine.close();
        open();
    }

    @Test
    void operationsBelowTheCheckpointAreNotRepeated() {
        replay(index("x"), 0);
        replay(delete("x"), 1);
        engine.flush();
        replay(index("other"), 2);
        engine.flush();
        reopen();

        assertThat(replay(index("x"), 0).getOutcome()).isEqualTo(WriteResult.Outcome.NOOP);
        assertThat(replay(delete("x"), 1).getOutcome()).isEqualTo(WriteResult.Outcome.NOOP);
        assertThat(found("x")).isFalse();
    }

    @Test
    void theVersionOfATombstoneSurvivesCommitsUntilItExpires() {
        primary(delete("fresh").setVersion(10).setVersionType(VersionType.EXTERNAL), System.currentTimeMillis());
        primary(delete("old").setVersion(10).setVersionType(VersionType.EXTERNAL), LONG_AGO);
        engine.flush();
        reopen();

        long now = System.currentTimeMillis();
        WriteResult refused = primary(index("fresh").setVersion(5).setVersionType(VersionType.EXTERNAL), now);
        WriteResult taken = primary(index("old").setVersion(5).setVersionType(VersionType.EXTERNAL), now);

        assertThat(ErrorCode.of(refused.getFailure().getCode())).isEqualTo(ErrorCode.VERSION_CONFLICT);
        assertThat(taken.getOutcome()).isEqualTo(WriteResult.Outcome.CREATED);
    }

    @Test
    void aForcedVersionReplacesAHigherOne() {
        long now = System.currentTimeMillis();
        primary(delete("x").setVersion(10).setVersionType(VersionType.EXTERNAL), now);
        assertThat(Stream.of(
                                index("x").setVersion(5),
                                index("x").setVersion(5),
                                delete("x").setVersion(2))
                        .map(operation -> primary(operation.setVersionType(VersionType.FORCED), now)))
                .extracting(WriteResult::getOutcome, WriteResult::getVersion)
                .containsExactly(
                        tuple(WriteResult.Outcome.CREATED, 5L),
                        tuple(WriteResult.Outcome.UPDATED, 5L),
                        tuple(WriteResult.Outcome.DELETED, 2L));
    }

    @Test
    void theListOfTombstonesHasThoseWhoseVersionsCount() {
        long now = System.currentTimeMillis();
        Stream.of("first", "second", "a", "twice").forEach(id -> primary(delete(id), now));
        primary(delete("expired"), LONG_AGO);
        primary(index("live"), now);
        Stream.of("b", "twice", "late").forEach(id -> primary(delete(id), now));
        GetRequest.Tombstones.Builder wanted = GetRequest.Tombstones.newBuilder()
                .setFirstSeqNo(2)
                .setLastSeqNo(7)
                .setNowMillis(now)
                .setGcDeletesMillis(60_000);

        assertThat(tombstones(wanted.setSize(10))).containsExactly("a 1", "twice 1", "b 1", "twice 2");
        assertThat(tombstones(wanted.setSize(2))).containsExactly("a 1", "twice 1");
    }

    private List<String> tombstones(GetRequest.Tombstones.Builder wanted) {
        return engine.get(GetRequest.newBuilder().setTombstones(wanted).build()).getDocumentsList().stream()
                .map(each -> each.getId() + " " + each.getVersion())
                .toList();
    }

    private static WriteOperation.Builder index(String id) {
        return WriteOperation.newBuilder().setId(id).setSource(ByteString.copyFromUtf8("{}"));
    }

    private static WriteOperation.Builder delete(String id) {
        return WriteOperation.newBuilder().setId(id).setType(WriteOperation.Type.DELETE);
    }

    private WriteResult replay(WriteOperation.Builder operation, long seqNo) {
        return write(operation.setSeqNo(seqNo).setPrimaryTerm(1).setVersion(seqNo + 1), WriteOrigin.HISTORY, LONG_AGO);
    }

    private WriteResult primary(WriteOperation.Builder operation, long nowMillis) {
        return write(operation, WriteOrigin.PRIMARY, nowMillis);
    }

    private WriteResult write(WriteOperation.Builder operation, WriteOrigin origin, long nowMillis) {
        return engine.write(WriteBatch.newBuilder()
                        .addOperations(operation)
                        .setOrigin(origin)
                        .setPrimaryTerm(1)
                        .setNowMillis(nowMillis)
                        .build())
                .getResults(0);
    }

    private boolean found(String id) {
        return engine.get(GetRequest.newBuilder()
                        .setRealtime(true)
                        .addDocuments(GetRequest.Document.newBuilder().setId(id))
                        .build())
                .getDocuments(0)
                .getFound();
    }
}
