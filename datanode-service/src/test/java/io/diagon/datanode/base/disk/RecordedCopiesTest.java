package io.diagon.datanode.base.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.datanode.base.disk.RememberingEngine.Fault;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.error.ErrorCode;
import io.diagon.files.DurableFiles;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.node.ShardBulkResult;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteOperation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A primary and its replica during failures. */
class RecordedCopiesTest {
    @TempDir
    Path temporary;

    private final Deque<Fault> faults = new ArrayDeque<>();
    private RecordedDisk disk;

    @BeforeEach
    void begin() {
        disk = new RecordedDisk(temporary);
    }

    private Fault fault() {
        return faults.isEmpty() ? Fault.NONE : faults.remove();
    }

    @Test
    void operationsBeforeAFailedEngineCallAreAcknowledgedAndLogged() throws IOException {
        try (RecordedCopies copies = new RecordedCopies(disk, this::fault)) {
            faults.add(Fault.FULL);
            ShardBulkResult half = write(copies, "a", "b", "c", "d");
            assertThat(half.getResultsList())
                    .extracting(result -> ErrorCode.of(result.getFailure().getCode()))
                    .endsWith(ErrorCode.DISK_FULL, ErrorCode.DISK_FULL);
            assertThat(half.getResultsList())
                    .extracting(result -> result.hasFailure())
                    .containsExactly(false, false, true, true);
            assertThat(write(copies, "e").hasFailure()).isFalse();
        }
        for (String copy : List.of(RecordedCopies.PRIMARY, RecordedCopies.REPLICA)) {
            assertThat(RecordedCopies.promote(disk, copy))
                    .extracting(WriteOperation::getId)
                    .containsExactly("a", "b", "e");
        }
    }

    @Test
    void primaryWhoseEngineIsAheadOfItsLogFailsAndReopens() throws IOException {
        try (RecordedCopies copies = new RecordedCopies(disk, this::fault)) {
            assertThat(write(copies, "a").hasFailure()).isFalse();
            faults.add(Fault.BROKEN);
            assertThat(write(copies, "b", "c", "d").getMaybeApplied()).isTrue();
            assertThat(copies.primary().state()).isEqualTo(ShardState.FAILED);
        }
        assertThat(RecordedCopies.promote(disk, RecordedCopies.PRIMARY))
                .extracting(WriteOperation::getId)
                .containsExactly("a");
    }

    @Test
    void unreachableReplicaThatLacksAViewIsRemovedWithoutAWrite() throws Exception {
        try (RecordedCopies copies = new RecordedCopies(disk, this::fault)) {
            write(copies, "a");
            copies.replica().close(false);

            copies.primary().maintenance().refresh();

            assertThat(copies.awaitReplicaLost()).isTrue();
        }
    }

    @Test
    void replicaThatCannotStoreSegmentsIsRemoved() throws Exception {
        try (RecordedCopies copies = new RecordedCopies(disk, this::fault)) {
            Path incoming = copies.replica().store().incoming(copies.replica().key());
            write(copies, "a");
            Files.delete(incoming);
            Files.createFile(incoming);

            copies.primary().maintenance().refresh();

            assertThat(copies.awaitReplicaLost()).isTrue();
        }
    }

    @Test
    void reopenedReplicaIsMarkedAsInSyncWithoutWrites() throws IOException {
        try (RecordedCopies copies = new RecordedCopies(disk, this::fault)) {
            assertThat(write(copies, "a").getSuccessfulCopies()).isEqualTo(2);
            copies.reopenReplica();
            assertThat(copies.replica().state()).isEqualTo(ShardState.STARTED);
        }
    }

    @Test
    void operationsOfAFailedRequestAreAcknowledgedWithoutAnotherWrite() throws IOException {
        try (RecordedCopies copies = new RecordedCopies(disk, this::fault)) {
            WriteOperation index = WriteOperation.newBuilder().setId("a").build();
            WriteOperation update =
                    index.toBuilder().setType(WriteOperation.Type.UPDATE).build();
            ShardBulkResult result = copies.write(List.of(index, update), RefreshPolicy.NONE);
            assertThat(result.getFailure().getReason()).contains("no document can be read");
            assertThat(copies.awaitAcknowledged(0)).isEqualTo(2);
        }
    }

    /** The power failed after a commit, before its last operations were in the log. */
    @Test
    void logThatEndsBeforeTheCommitLeavesNoGap() throws IOException {
        try (RecordedCopies copies = new RecordedCopies(disk, this::fault)) {
            assertThat(write(copies, "a").hasFailure()).isFalse();
        }
        WriteBatch.Builder committed = WriteBatch.newBuilder();
        for (int seqNo = 0; seqNo < 3; seqNo++) {
            committed.addOperations(WriteOperation.newBuilder().setSeqNo(seqNo));
        }
        DurableFiles.replace(
                disk.root().resolve("primary/indices/uuid/0/engine/commit"),
                committed.build().toByteArray());
        IndexShard shard =
                RecordedCopies.promote(disk, RecordedCopies.PRIMARY, new RememberingEngine.Provider(this::fault));
        shard.translog().append(List.of(WriteOperation.newBuilder().setSeqNo(3).build()));
        assertThat(shard.translog().contains(1)).isFalse();
        assertThat(shard.translog().contains(3)).isTrue();
        shard.close(false);
    }

    private static ShardBulkResult write(RecordedCopies copies, String... ids) {
        return copies.write(
                Stream.of(ids)
                        .map(id -> WriteOperation.newBuilder().setId(id).build())
                        .toList(),
                RefreshPolicy.NONE);
    }
}
