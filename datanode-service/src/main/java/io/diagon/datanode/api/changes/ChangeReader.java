package io.diagon.datanode.api.changes;

import com.google.common.util.concurrent.Uninterruptibles;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.base.admission.ResponseMemory;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.lifecycle.replication.PrimaryGroup;
import io.diagon.datanode.lifecycle.replication.PrimaryGroups;
import io.diagon.datanode.storage.shard.GlobalCheckpoint;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.translog.LogRecords;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.DocumentRouter;
import io.diagon.protocol.changes.AwaitChangesRequest;
import io.diagon.protocol.changes.AwaitChangesResponse;
import io.diagon.protocol.changes.ReadChangesRequest;
import io.diagon.protocol.changes.ReadChangesResponse;
import io.diagon.protocol.changes.ShardChanges;
import io.diagon.protocol.changes.ShardPosition;
import io.diagon.protocol.changes.ShardRead;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.replication.LogRecord;
import io.diagon.protocol.write.WriteOperation;
import io.grpc.Context;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/**
 * Reads the changes of primaries for coordinators. A reader gets only operations that all in-sync copies have, and that
 * this copy has synced. It keeps nothing for a reader. Runs on threads that may block. Thread-safe.
 */
public final class ChangeReader {
    /** The coordinator asks again after this time, so a late shard holds up no other for long. */
    private static final long WAIT_MILLIS = 1000;

    private final ShardRegistry shards;
    private final PrimaryGroups groups;
    private final WorkerPool pool;

    /** @param pool reads files and calls the engine */
    public ChangeReader(ShardRegistry shards, PrimaryGroups groups, WorkerPool pool) {
        this.shards = shards;
        this.groups = groups;
        this.pool = pool;
    }

    /** The failure of a shard is a part of the response. */
    public ReadChangesResponse read(ReadChangesRequest request, ResponseMemory memory) {
        ReadChangesResponse.Builder response = ReadChangesResponse.newBuilder();
        int changes = request.getMaxChanges();
        long bytes = request.getMaxBytes();
        for (ShardRead read : request.getShardsList()) {
            ShardChanges result;
            try {
                result = read(read, new ChangeBatch(changes, bytes, memory));
            } catch (SearchException failure) {
                result = ShardChanges.newBuilder()
                        .setFailure(memory.failure(failure))
                        .build();
            }
            changes -= result.getChangesCount();
            bytes -= result.getSerializedSize();
            response.addShards(result);
        }
        return response.build();
    }

    private ShardChanges read(ShardRead read, ChangeBatch batch) {
        IndexShard shard = shards.get(read.getShard());
        PrimaryGroup group = groups.of(shard, WAIT_MILLIS);
        shard.retainedLog().follow(shard.settings().history());
        if (!shard.retainedLog().isOn()) {
            throw new SearchException(ErrorCode.UNAVAILABLE_SHARDS, "the shard does not retain its log yet");
        }
        if (!group.coversEarlierTerms(acknowledged(shard) - 1)) { // an earlier primary may have acknowledged more
            group.awaitAcknowledged(shard.replicationState().maxSeqNo(), WAIT_MILLIS);
        }
        ShardPosition start =
                locate(read, shard, group).setPrimaryTerm(group.term()).build();
        long end = acknowledged(shard);
        long next = start.getNextSeqNo();
        if (read.hasTombstones()) {
            next = batch.hasRoom() ? pool.call(() -> LiveDocuments.readTombstones(shard, start, batch)) : next;
        } else if (batch.hasRoom() && next < start.getDocumentsEnd()) {
            next = pool.orRemote(shard.remote().mayWait()).call(() -> LiveDocuments.read(shard, start, batch));
            // The view may lack a document that an operation has replaced. No failover must undo that operation.
            shard.awaitRunningWrite();
            group.awaitAcknowledged(shard.replicationState().maxSeqNo(), WAIT_MILLIS);
        } else if (batch.hasRoom() && next < end) {
            next = pool.call(() -> readLog(shard, start.getNextSeqNo(), end, batch));
        }
        if (!shard.settings().syncEveryRequest() && (next > start.getNextSeqNo() || !read.hasPosition())) {
            shard.maintenance().syncLog();
        }
        return ShardChanges.newBuilder()
                .setStart(start)
                .addAllChanges(batch.changes())
                .setNextSeqNo(next)
                .setEndSeqNo(end)
                .build();
    }

    private static long acknowledged(IndexShard shard) {
        return shard.replicationState().globalCheckpoint().get() + 1;
    }

    private ShardPosition.Builder locate(ShardRead read, IndexShard shard, PrimaryGroup group) {
        ShardPosition.Builder position = ShardPosition.newBuilder();
        return switch (read.getStartCase()) {
            case POSITION -> requireSameLog(read.getPosition(), shard, group.term()).toBuilder();
            case TOMBSTONES -> read.getTombstones().toBuilder();
            case FROM_NOW, START_NOT_SET -> position.setNextSeqNo(acknowledged(shard));
            case FROM_MILLIS ->
                position.setNextSeqNo(pool.call(
                                () -> shard.retainedLog().seqNoAt(read.getFromMillis(), acknowledged(shard) - 1))
                        .orElseThrow(() -> expired(shard, "its log does not reach back to that time")));
            case FROM_DOCUMENTS -> position.setDocumentsEnd(acknowledged(shard));
        };
    }

    /**
     * A primary that has lost operations uses their sequence numbers again, in a later term. The idea is that of
     * Kafka's detection of truncated logs (KIP-320).
     */
    private ShardPosition requireSameLog(ShardPosition position, IndexShard shard, long term) {
        if (position.getPrimaryTerm() > term) {
            throw new SearchException(ErrorCode.STALE_PRIMARY, "the reader has met a newer primary");
        }
        long last = Math.max(position.getNextSeqNo(), position.getDocumentsEnd()) - 1;
        if (last > shard.replicationState().maxSeqNo()
                || (last >= 0
                        && position.getPrimaryTerm() < term
                        && pool.call(() -> termOf(shard, last)) > position.getPrimaryTerm())) {
            throw expired(shard, "it has lost changes that the reader has got");
        }
        return position;
    }

    /** The record also knows the term of an operation from before a split. */
    private static long termOf(IndexShard shard, long seqNo) {
        return shard.retainedLog().read(seqNo, seqNo, 1, _ -> {}).stream()
                .map(record -> LogRecords.operations(record).get((int) (seqNo - record.getFirstSeqNo())))
                .mapToLong(WriteOperation::getPrimaryTerm)
                .findFirst()
                .orElseGet(() -> shard.replicationState().history().termOf(seqNo));
    }

    /**
     * Returns the next sequence number. The log of a split shard has the operations of its siblings too, the later ones
     * as deletions. Their routing tells them apart.
     */
    private static long readLog(IndexShard shard, long first, long end, ChangeBatch batch) {
        IndexMetadata index = shard.index();
        long next = first;
        long last = Math.min(end, first + batch.remainingChanges()) - 1;
        List<LogRecord> records = shard.retainedLog().read(first, last, batch.freeBytes(), batch::reserve);
        if (records.isEmpty()) {
            throw expired(shard, "its log no longer has the next change");
        }
        boolean isSplit = index.getReplacementsCount() > 0;
        for (LogRecord record : records) {
            batch.reserve(record.getCompressed() ? record.getOperationBytes() : 0);
            for (WriteOperation operation : LogRecords.operations(record)) {
                if (operation.getSeqNo() == next && next <= last) {
                    next++;
                    if (!isSplit
                            || DocumentRouter.shard(operation.getId(), operation.getRouting(), index)
                                    == shard.id().getNumber()) {
                        batch.add(operation, record.getMillis());
                    }
                }
            }
        }
        return next;
    }

    private static SearchException expired(IndexShard shard, String reason) {
        return new SearchException(
                ErrorCode.CURSOR_EXPIRED,
                "start again with [since=all], because " + reason + ", shard " + ShardKey.describe(shard.id()));
    }

    /** Fails if a shard is missing. One that closes counts as changed, so the coordinator looks for it. */
    public AwaitChangesResponse await(AwaitChangesRequest request) {
        CountDownLatch changed = new CountDownLatch(1);
        Runnable listener = changed::countDown;
        List<GlobalCheckpoint> watched = new ArrayList<>();
        try {
            for (ShardRead read : request.getShardsList()) {
                watched.add(shards.get(read.getShard()).replicationState().globalCheckpoint());
                watched.getLast().addListener(read.getPosition().getNextSeqNo(), listener);
            }
            Context.current().addListener(_ -> listener.run(), Runnable::run);
            return AwaitChangesResponse.newBuilder()
                    .setHasChanges(
                            Uninterruptibles.awaitUninterruptibly(changed, Duration.ofMillis(request.getWaitMillis())))
                    .build();
        } finally {
            watched.forEach(checkpoint -> checkpoint.removeListener(listener));
        }
    }
}
