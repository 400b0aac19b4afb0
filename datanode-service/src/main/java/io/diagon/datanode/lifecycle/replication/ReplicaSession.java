package io.diagon.datanode.lifecycle.replication;

import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.base.disk.DiskSpace;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.OpenedShard;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.datanode.storage.translog.LogRecords;
import io.diagon.datanode.storage.translog.RetainedLog;
import io.diagon.datanode.storage.translog.TermHistory;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.replication.AppendOperations;
import io.diagon.protocol.replication.CopyProgress;
import io.diagon.protocol.replication.FileChunk;
import io.diagon.protocol.replication.FileProgress;
import io.diagon.protocol.replication.LogRecord;
import io.diagon.protocol.replication.OfferView;
import io.diagon.protocol.replication.OpenCopy;
import io.diagon.protocol.replication.RetainedRange;
import io.diagon.protocol.shard.ShardRecovery;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies what one stream of a primary sends to one copy on this node, in order: records of the log, or files and
 * views. A method that returns a supplier leaves slow work to it, which may run beside the next requests.
 */
public final class ReplicaSession {
    /** The primary tells this refusal by its text, which version 1.0 sends too. */
    static final String PRIMARY_IS_BEHIND = "copy has acknowledged operations that its primary lacks";

    /** Less than the time for which the primary waits for an answer. */
    private static final Duration MAPPING_TIMEOUT = Duration.ofSeconds(8);

    private final ShardRegistry shards;
    private final WorkerPool pool;
    private final DiskSpace diskSpace;
    private final Runnable closed;
    private volatile @Nullable IndexShard shard;
    private @Nullable IncomingSegments incoming;
    private long term;

    /** The segments that the copy lacks for its first view. Only they count as its recovery. */
    private Set<String> recovering = Set.of();

    /** The retained log of the copy has all of this range of its primary. */
    private @Nullable RetainedRange filled;

    private long recoveredBytes;
    private int recoveredFiles;

    /**
     * @param pool verifies large files
     * @param closed called when the copy closes; the primary then connects again and tells the reopened copy that it is
     *     in sync
     */
    public ReplicaSession(ShardRegistry shards, WorkerPool pool, DiskSpace diskSpace, Runnable closed) {
        this.shards = shards;
        this.pool = pool;
        this.diskSpace = diskSpace;
        this.closed = closed;
    }

    /**
     * Compares the logs, and removes the operations that the primary does not have. Returns the last sequence number of
     * the copy.
     */
    public long open(OpenCopy request) {
        IndexShard copy = attach(request.getShard(), request.getAllocationId(), request.getPrimaryTerm());
        TermHistory primary = new TermHistory(request.getTermsList());
        return locked((open, position) -> {
            long lastCommon = position.lastCommonSeqNo(term, primary, request.getMaxSeqNo());
            if (lastCommon < position.maxSeqNo() && !copy.assignment().searchOnly()) {
                if (primary.equals(position.history())) {
                    // A later stream of this primary has appended the operations, and they may be acknowledged.
                    throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "another stream has overtaken this one");
                }
                truncate(
                        copy,
                        open,
                        lastCommon,
                        request.getInSync() || copy.assignment().inSync());
            }
            copy.replicationState().adoptHistory(primary);
            open.maintenance().syncLog();
            copy.recovery().from(request.getPrimaryNodeId());
            return lastCommon;
        });
    }

    /**
     * Views end at the global checkpoint or before it. So the engine is affected only if the primary has lost
     * acknowledged writes.
     */
    private static void truncate(IndexShard copy, OpenedShard open, long lastCommon, boolean inSync) {
        if (copy.replicationState().globalCheckpoint().get() <= lastCommon) {
            try {
                open.translog().truncate(lastCommon);
            } catch (SearchException e) {
                copy.fail(e);
                throw e;
            }
            copy.replicationState().resetMaxSeqNo(lastCommon);
        } else if (inSync) {
            throw new SearchException(ErrorCode.ILLEGAL_STATE, PRIMARY_IS_BEHIND + ", after [" + lastCommon + "]");
        } else {
            copy.closeAndWipe();
            throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "copy has another history, and starts again empty");
        }
    }

    /** Logs the records. The result syncs the log if the index asks for it, and returns the answer. */
    public Supplier<CopyProgress> append(AppendOperations request) {
        IndexShard copy = required(shard);
        if (request.getRecordsCount() + request.getMissingRecordsCount() > 0) {
            // Fails before anything is written: the primary continues without this copy, which recovers later.
            diskSpace.requireFree(request.getSerializedSize());
        }
        return locked((open, position) -> {
            position.requireCompared(term);
            List<LogRecord> records = request.getRecordsList().stream()
                    .flatMap(record -> LogRecords.slice(record, position.maxSeqNo() + 1, Long.MAX_VALUE).stream())
                    .toList();
            if (!records.isEmpty()) {
                position.requireNoGap(records.getFirst().getFirstSeqNo());
                var _ = open.maintenance().guarded(() -> open.translog().appendRecords(records));
                copy.replicationState().logged(LogRecords.lastSeqNo(records.getLast()));
                open.maintenance().written();
                open.maintenance().rollLogIfLarge();
            }
            long checkpoint = copy.replicationState().maxSeqNo();
            copy.recovery().replayed(checkpoint - position.maxSeqNo());
            copy.replicationState().globalCheckpoint().advance(Math.min(request.getGlobalCheckpoint(), checkpoint));
            copy.replicaView().setStale(request.getStale());
            CopyProgress.Builder progress = CopyProgress.newBuilder().setLocalCheckpoint(checkpoint);
            fillRetainedLog(copy, request).ifPresent(progress::setMissingSeqNo);
            // The masters may promote a started copy, so it first needs the retained log.
            if (request.getInSync() && (!progress.hasMissingSeqNo() || copy.state() == ShardState.STARTED)) {
                copy.markInSync(term);
            }
            long end = open.translog().position(); // an answer also confirms the records of earlier requests
            return () -> open.maintenance().guarded(() -> {
                if (copy.settings().syncEveryRequest()) {
                    open.translog().sync(end);
                }
                return progress.build();
            });
        });
    }

    /** Returns the next operation that the retained log lacks. Until the copy starts, each view may add a gap. */
    private OptionalLong fillRetainedLog(IndexShard copy, AppendOperations request) {
        if (!request.hasRetained() || (request.getRetained().equals(filled) && copy.state() == ShardState.STARTED)) {
            return OptionalLong.empty();
        }
        RetainedLog log = copy.retainedLog();
        log.follow(copy.settings().history());
        OptionalLong missing = log.fill(request.getRetained(), request.getMissingRecordsList());
        filled = missing.isEmpty() && log.isOn() ? request.getRetained() : null;
        return missing;
    }

    /** Returns the names of the segments that the copy lacks. */
    public Set<String> offer(OfferView request) {
        IndexShard copy = attach(request.getShard(), request.getAllocationId(), request.getPrimaryTerm());
        locked((_, position) -> position).requireCompared(term);
        incoming = new IncomingSegments(copy, pool);
        List<ViewFile> lacking = incoming.offer(request.getView());
        if (!lacking.isEmpty()) {
            diskSpace.requireFree(lacking.stream().mapToLong(ViewFile::getBytes).sum());
        }
        recovering = lacking.stream().map(ViewFile::getName).collect(Collectors.toSet());
        copy.recovery().offered(request.getView().getSegmentsList(), recovering);
        return recovering;
    }

    /** Writes the chunk. The result verifies the file after its last chunk. */
    public Supplier<FileProgress> write(FileChunk chunk) {
        IndexShard copy = required(shard);
        IncomingSegments files = required(incoming);
        if (chunk.getOffset() == 0) {
            diskSpace.requireFree(chunk.getFile().getBytes());
        }
        boolean isLast = files.write(chunk);
        int bytes = chunk.getContent().size();
        if (recovering.contains(chunk.getFile().getName())) {
            recoveredBytes += bytes;
            recoveredFiles += isLast ? 1 : 0;
            copy.recovery().received(recoveredBytes, recoveredFiles, chunk.getSourceThrottleNanos());
            copy.observer().received(bytes, isLast ? 1 : 0);
        } else {
            copy.observer().copied(bytes);
        }
        if (!isLast) {
            return FileProgress::getDefaultInstance;
        }
        return () -> {
            files.complete(chunk.getFile());
            return FileProgress.newBuilder()
                    .setVerified(chunk.getFile().getName())
                    .build();
        };
    }

    /**
     * Makes the view searchable, and returns its generation.
     *
     * @param refreshRequest asks the primary for a refresh
     */
    public long install(ShardView view, Runnable refreshRequest) {
        IndexShard copy = required(shard);
        copy.awaitMapping(view.getMappingVersion(), 0, MAPPING_TIMEOUT);
        return locked((_, position) -> {
            position.requireCompared(term);
            position.requireSuccessor(
                    copy.replicaView().term(), copy.replicaView().installed(), view);
            required(incoming).install(term, view);
            copy.replicaView().setRefreshRequest(refreshRequest);
            copy.recovery().stage(ShardRecovery.Stage.TRANSLOG);
            return view.getGeneration();
        });
    }

    /** Called when the stream has ended. */
    public void end() {
        IndexShard copy = shard;
        if (copy != null) {
            copy.removeCloseListener(closed);
        }
    }

    private IndexShard attach(ShardId id, String allocationId, long primaryTerm) {
        IndexShard copy = shards.get(id);
        if (!copy.assignment().allocationId().equals(allocationId)) {
            throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "copy is not on this node [" + allocationId + "]");
        }
        shard = copy;
        term = primaryTerm;
        copy.onClose(closed);
        return copy;
    }

    /** Runs the work under the write lock, while the copy is an open replica. */
    private <T> T locked(BiFunction<OpenedShard, ReplicaPosition, T> work) {
        IndexShard copy = required(shard);
        copy.writeLock().lock();
        try {
            OpenedShard open = copy.openedCopy();
            long assigned = copy.assignment().primaryTerm();
            if (copy.assignment().primary()) {
                throw new SearchException(
                        term <= assigned ? ErrorCode.STALE_PRIMARY : ErrorCode.SHARD_NOT_FOUND,
                        "copy is a primary itself, term [" + assigned + "]");
            }
            TermHistory history = copy.replicationState().history();
            return work.apply(
                    open,
                    new ReplicaPosition(
                            Math.max(history.lastTerm(), assigned),
                            history.lastTerm(),
                            history,
                            copy.replicationState().maxSeqNo()));
        } finally {
            copy.writeLock().unlock();
        }
    }

    private static <T> T required(@Nullable T fromFirstRequest) {
        if (fromFirstRequest == null) {
            throw new SearchException(ErrorCode.ILLEGAL_STATE, "stream began with another request");
        }
        return fromFirstRequest;
    }
}
