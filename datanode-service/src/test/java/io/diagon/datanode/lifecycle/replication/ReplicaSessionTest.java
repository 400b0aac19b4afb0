package io.diagon.datanode.lifecycle.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.base.disk.DiskSpace;
import io.diagon.datanode.base.disk.RecordedDisk;
import io.diagon.datanode.base.disk.RememberingEngine;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.OpenShards;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.datanode.storage.shard.ShardStore;
import io.diagon.datanode.storage.translog.LogRecords;
import io.diagon.datanode.storage.translog.TermHistory;
import io.diagon.datanode.storage.translog.Translog;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.replication.AppendOperations;
import io.diagon.protocol.replication.FileChunk;
import io.diagon.protocol.replication.OfferView;
import io.diagon.protocol.replication.OpenCopy;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteOperation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a copy accepts from the streams of its primaries. */
class ReplicaSessionTest {

    @TempDir
    private Path temporary;

    private RecordedDisk disk;

    private final ShardRegistry shards = new ShardRegistry();
    private final WorkerPool pool = new WorkerPool("write", 1, 1);
    private IndexShard copy;

    @BeforeEach
    void open() throws IOException {
        disk = new RecordedDisk(Files.createDirectory(temporary.resolve("disk")));
        ShardStore store = new ShardStore(disk.root(), disk);
        copy = OpenShards.openReplica(
                store,
                OpenShards.id(0),
                new RememberingEngine.Provider(() -> RememberingEngine.Fault.NONE)
                        .open(store.engine(ShardKey.of(OpenShards.id(0))), ShardConfig.getDefaultInstance()));
        shards.put(copy);
    }

    @AfterEach
    void close() {
        copy.close(false);
        pool.close();
    }

    @Test
    void aReplicaLogsWithoutIndexing() {
        opened(1, 0).append(records(0, 5));
        assertThat(copy.replicationState().maxSeqNo()).isEqualTo(4);
        assertThat(copy.engine().stats().getMaxSeqNo()).isEqualTo(-1);
        assertThatThrownBy(() -> copy.replicaView().requireCoversLog(false)).hasMessageContaining("only its primary");

        install(offered(1), 5);
        copy.replicaView().requireCoversLog(false);
    }

    @Test
    void aViewAheadOfTheLogIsCommittedAndTheLogContinuesAfterIt() {
        ReplicaSession log = opened(1, 0);
        log.append(records(0, 2));
        install(offered(1), 5);

        assertThat(log.append(records(2, 8)).get().getLocalCheckpoint()).isEqualTo(7);
        assertThat(copy.engine().stats().getCommittedSeqNo()).isEqualTo(4);
        assertThat(copy.translog().stats().operations()).isEqualTo(3);
    }

    @Test
    void aDivergedLogIsTruncatedWhileTheCopyServes() {
        opened(1, 0).append(records(0, 8));
        install(offered(1), 3);
        opened(2, 5);

        assertThat(copy.state()).isEqualTo(ShardState.STARTED);
        assertThat(copy.translog().stats().maxSeqNo()).isEqualTo(4);
    }

    @Test
    void aCopyStartsAgainIfItsPrimaryHasLostOperationsOfItsView() {
        opened(1, 0).append(records(0, 8));
        install(offered(1), 6);

        assertThatThrownBy(() -> opened(2, 5)).hasMessageContaining("starts again empty");
    }

    @Test
    void aLateComparisonOfTheSameTermTruncatesNothing() {
        opened(1, 0).append(records(0, 20));
        assertThatThrownBy(() -> opened(1, 0)).hasMessageContaining("overtaken");
        assertThat(copy.translog().stats().maxSeqNo()).isEqualTo(19);
    }

    @Test
    void lateViewsAreRejected() {
        opened(1, 0);
        ReplicaSession late = offered(1);
        install(offered(1), 5);
        assertThatThrownBy(() -> install(late, 3)).hasMessageContaining("does not follow");

        opened(2, 5);
        assertThatThrownBy(() -> install(late, 7)).hasMessageContaining("term [1] is over");
    }

    @Test
    void aStaleCopyRefusesSearchesUntilItHasCaughtUp() {
        ReplicaSession log = opened(1, 0);
        log.append(AppendOperations.newBuilder().setStale(true).build());
        assertThatThrownBy(copy.replicaView()::requireSearchable).hasMessageContaining("too far behind");

        log.append(AppendOperations.getDefaultInstance());
        copy.replicaView().requireSearchable();
    }

    @Test
    void aCopyThatClosesWhileItCatchesUpCountsAsGone() {
        opened(1, 0).append(records(0, 5));
        copy.replicaView().setRefreshRequest(() -> copy.close(false));

        assertThatThrownBy(copy.replicaView()::catchUp).hasFieldOrPropertyWithValue("code", ErrorCode.SHARD_NOT_FOUND);
    }

    @Test
    void answerToAnEmptyMessageConfirmsOnlyDurableOperations() throws IOException {
        ReplicaSession stream = opened(1, 0);
        stream.append(records(0, 1));

        assertThat(stream.append(records(1, 1)).get().getLocalCheckpoint()).isZero();

        for (int seed = 0; seed < 10; seed++) {
            RecordedDisk left = new RecordedDisk(Files.createDirectory(temporary.resolve("cut-" + seed)));
            disk.cut(disk.events(), new Random(seed), left);
            Path log = left.root().resolve("indices/uuid/0/translog");
            try (Translog after = Translog.open(log, left, (operations, nanos) -> {})) {
                assertThat(after.stats().operations()).as("seed %d", seed).isEqualTo(1);
            }
        }
    }

    private static List<WriteOperation> operations(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(seqNo -> WriteOperation.newBuilder()
                        .setSeqNo(seqNo)
                        .setSource(ByteString.copyFrom(new byte[1000]))
                        .build())
                .toList();
    }

    private static AppendOperations records(int from, int to) {
        return AppendOperations.newBuilder()
                .setInSync(true)
                .addAllRecords(LogRecords.of(operations(from, to), 0))
                .build();
    }

    private static void install(ReplicaSession stream, int operations) {
        ByteString content = WriteBatch.newBuilder()
                .addAllOperations(operations(0, operations))
                .build()
                .toByteString();
        ViewFile segment = ViewFile.newBuilder()
                .setName(operations + ".seg")
                .setBytes(content.size())
                .build();
        assertThat(stream.write(FileChunk.newBuilder()
                                .setFile(segment)
                                .setContent(content)
                                .build())
                        .get()
                        .getVerified())
                .isEqualTo(segment.getName());
        stream.install(
                ShardView.newBuilder()
                        .setGeneration(operations)
                        .setCheckpoint(operations - 1)
                        .addSegments(segment)
                        .build(),
                () -> {});
    }

    private ReplicaSession offered(long term) {
        ReplicaSession session = new ReplicaSession(shards, pool, new DiskSpace(temporary), () -> {});
        session.offer(OfferView.newBuilder()
                .setShard(copy.id())
                .setAllocationId("allocation")
                .setPrimaryTerm(term)
                .build());
        return session;
    }

    private ReplicaSession opened(long term, long firstSeqNo) {
        ReplicaSession session = new ReplicaSession(shards, pool, new DiskSpace(temporary), () -> {});
        session.open(OpenCopy.newBuilder()
                .setShard(copy.id())
                .setAllocationId("allocation")
                .setPrimaryTerm(term)
                .setMaxSeqNo(10)
                .addAllTerms(TermHistory.NONE
                        .begin(1, -1)
                        .begin(term, firstSeqNo - 1)
                        .starts())
                .build());
        return session;
    }
}
