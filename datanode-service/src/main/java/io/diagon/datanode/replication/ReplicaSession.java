package io.diagon.datanode.replication;

import io.diagon.datanode.admission.WorkerPool;
import io.diagon.datanode.disk.DiskSpace;
import io.diagon.datanode.recovery.IncomingFiles;
import io.diagon.datanode.shard.DynamicMappingWriter;
import io.diagon.datanode.shard.IndexShard;
import io.diagon.datanode.shard.OpenedShard;
import io.diagon.datanode.shard.ShardMaintenance;
import io.diagon.datanode.shard.ShardRegistry;
import io.diagon.datanode.translog.TermHistory;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.replication.AppendOperations;
import io.diagon.protocol.replication.CopyProgress;
import io.diagon.protocol.replication.FileChunk;
import io.diagon.protocol.replication.OfferFiles;
import io.diagon.protocol.replication.OpenCopy;
import io.diagon.protocol.write.WriteOperation;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies what one primary sends to one copy on this node, in order. If the log of the copy has diverged from the primary's, it is truncated to the
 * last common operation, and the engine is reopened from its last commit. If that commit is already too new, the copy starts empty. Engines can not
 * undo a write; truncation is simple, rare, and affects only the short unacknowledged end of a log.
 */
public final class ReplicaSession {
    private final ShardRegistry shards;
    private final DynamicMappingWriter writes;
    private final WorkerPool pool;
    private final DiskSpace diskSpace;
    private final Runnable closed;
    private volatile @Nullable IndexShard shard;
    private @Nullable OpenCopy opened;
    private @Nullable IncomingFiles incoming;

    /**
     * @param pool runs the calls into the engine
     * @param closed called when the copy closes; the primary then connects again and tells the reopened copy that it is in sync
     */
    public ReplicaSession(
            ShardRegistry shards, DynamicMappingWriter writes, WorkerPool pool, DiskSpace diskSpace, Runnable closed) {
        this.shards = shards;
        this.writes = writes;
        this.pool = pool;
        this.diskSpace = diskSpace;
        this.closed = closed;
    }

    /**
     * What {@link #finish} has to do before the answer is sent, and what the answer says.
     *
     * @param refreshRound 0: no refresh is requested
     */
    public record Appended(IndexShard shard, long position, long checkpoint, long refreshRound) {}

    /** Syncs the log if the index asks for it, and refreshes if the primary asks for it. */
    public CopyProgress finish(Appended appended) {
        IndexShard copy = appended.shard();
        try {
            OpenedShard open = copy.openedCopy();
            if (copy.settings().syncEveryRequest()) {
                open.translog().sync(appended.position());
            }
            if (appended.refreshRound() > 0) {
                pool.call(() -> {
                    open.maintenance().refresh();
                    return appended;
                });
            }
            return CopyProgress.newBuilder()
                    .setLocalCheckpoint(appended.checkpoint())
                    .setRefreshRound(appended.refreshRound())
                    .build();
        } catch (SearchException e) {
            ShardMaintenance.failIfFatal(copy, e);
            throw e;
        }
    }

    /** Compares the logs. Returns the last sequence number of the copy, which the log of the primary has too. */
    public long open(OpenCopy request) {
        IndexShard copy = shards.get(request.getShard());
        if (!copy.assignment().allocationId().equals(request.getAllocationId())) {
            throw new SearchException(
                    ErrorCode.SHARD_NOT_FOUND, "copy is not on this node [" + request.getAllocationId() + "]");
        }
        TermHistory primary = new TermHistory(request.getTermsList());
        copy.writeLock().lock();
        try {
            OpenedShard open = copy.openedCopy();
            requireReplica(copy, request.getPrimaryTerm());
            long lastCommon = position(copy).lastCommonSeqNo(request.getPrimaryTerm(), primary, request.getMaxSeqNo());
            if (lastCommon < copy.replicationState().maxSeqNo()) {
                truncate(
                        copy,
                        open,
                        lastCommon,
                        request.getInSync() || copy.assignment().inSync());
                throw new SearchException(
                        ErrorCode.SHARD_NOT_FOUND,
                        "copy truncates its log to the last operation that its primary has too");
            }
            copy.replicationState().adoptHistory(primary);
            copy.replicationState().setCurrentStream(this);
            open.translog().syncAll();
            shard = copy;
            opened = request;
            copy.onClose(closed);
            copy.recovery().from(request.getPrimaryNodeId(), request.getMaxSeqNo() - lastCommon);
            return lastCommon;
        } finally {
            copy.writeLock().unlock();
        }
    }

    private static void requireReplica(IndexShard copy, long term) {
        if (copy.assignment().primary()) {
            throw new SearchException(
                    term <= copy.assignment().primaryTerm() ? ErrorCode.STALE_PRIMARY : ErrorCode.SHARD_NOT_FOUND,
                    "copy is a primary itself, term [" + copy.assignment().primaryTerm() + "]");
        }
    }

    private static ReplicaPosition position(IndexShard copy) {
        long adopted = copy.replicationState().history().lastTerm();
        return new ReplicaPosition(
                Math.max(adopted, copy.assignment().primaryTerm()),
                adopted,
                copy.replicationState().history(),
                copy.replicationState().maxSeqNo());
    }

    private static void truncate(IndexShard copy, OpenedShard open, long lastCommon, boolean inSync) {
        if (open.engine().stats().getCommittedSeqNo() <= lastCommon) {
            copy.closeAndReplace(
                    copy.replicationState().history(), () -> copy.store().truncateLog(copy.key(), lastCommon));
        } else if (inSync) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_STATE,
                    "copy has committed more than it has in common with its primary [" + lastCommon + "]");
        } else {
            copy.closeAndReplace(TermHistory.NONE, () -> copy.store().wipe(copy.key()));
        }
    }

    /** Indexes and logs the operations. */
    public Appended append(AppendOperations request) {
        IndexShard copy = requireOpened();
        if (request.getOperationsCount() > 0) {
            // Fails before anything is written: the primary continues without this copy, which recovers later.
            diskSpace.requireFree(request.getSerializedSize());
        }
        copy.writeLock().lock();
        try {
            OpenedShard open = copy.openedCopy();
            requireReplica(copy, request.getPrimaryTerm());
            List<WriteOperation> operations = request.getOperationsList();
            long first = operations.isEmpty()
                    ? copy.replicationState().maxSeqNo() + 1
                    : operations.get(0).getSeqNo();
            int known = position(copy).countKnown(request.getPrimaryTerm(), first, operations.size());
            long position = write(copy, open, operations.subList(known, operations.size()));
            copy.recovery().replayed(operations.size() - known);
            copy.replicationState()
                    .globalCheckpoint(Math.min(
                            request.getGlobalCheckpoint(),
                            copy.replicationState().maxSeqNo()));
            if (request.getInSync()) {
                copy.markInSync(request.getPrimaryTerm());
            }
            return new Appended(copy, position, copy.replicationState().maxSeqNo(), request.getRefreshRound());
        } finally {
            copy.writeLock().unlock();
        }
    }

    private long write(IndexShard copy, OpenedShard open, List<WriteOperation> operations) {
        if (operations.isEmpty()) {
            return open.translog()
                    .position(); // the answer also confirms earlier operations, so it waits for their sync
        }
        try {
            writes.replay(
                    copy.id(),
                    open.engine(),
                    operations,
                    copy.replicationState().history().lastTerm(),
                    part -> pool.call(() -> open.engine().write(part)));
            long position = open.translog().append(operations);
            open.maintenance().written();
            copy.replicationState().logged(operations.get(operations.size() - 1).getSeqNo());
            open.maintenance().rollLogIfLarge();
            return position;
        } catch (SearchException e) {
            // The engine may have applied some of the operations, and the log does not have them.
            copy.fail(e);
            throw e;
        }
    }

    /** Returns the names of the files that this copy lacks. */
    public List<String> offer(OfferFiles request) {
        return ifCurrentStream(copy -> {
            IncomingFiles files = new IncomingFiles(
                    copy.store().incoming(copy.key()),
                    copy.store().engine(copy.key()),
                    copy.openedCopy().engine()::verifyReceived);
            incoming = files;
            List<String> lacking = files.offer(request.getFilesList());
            copy.recovery().offered(request.getFilesList(), lacking);
            diskSpace.requireFree(files.lackingBytes());
            return lacking;
        });
    }

    /** Returns the bytes received since the offer. */
    public long write(FileChunk chunk) {
        return ifCurrentStream(copy -> {
            IncomingFiles files = requireIncoming();
            int whole = files.complete();
            long received = files.write(chunk);
            copy.observer().received(chunk.getContent().size(), files.complete() - whole);
            copy.recovery().received(received, files.complete(), chunk.getSourceThrottleNanos());
            return received;
        });
    }

    /** Replaces the files of the copy by the received ones. The copy is reopened with them. */
    public void install() {
        var _ = ifCurrentStream(copy -> {
            requireIncoming().requireComplete();
            end(); // closing the copy must not fail this stream, which still has to answer
            copy.closeAndReplace(
                    copy.replicationState().history(), () -> copy.store().install(copy.key()));
            return copy;
        });
    }

    /**
     * Runs the work only for the stream that compared the logs last. Files replace the whole copy, and have no sequence numbers by which late ones
     * could be recognized, so files of other streams are rejected.
     */
    private <T> T ifCurrentStream(Function<IndexShard, T> work) {
        IndexShard copy = requireOpened();
        copy.writeLock().lock();
        try {
            var _ = copy.openedCopy();
            OpenCopy request = Objects.requireNonNull(opened);
            requireReplica(copy, request.getPrimaryTerm());
            if (!copy.replicationState().isCurrentStream(this)) {
                throw new SearchException(ErrorCode.STALE_PRIMARY, "copy follows another stream by now");
            }
            if (request.getInSync() || copy.assignment().inSync()) {
                throw new SearchException(
                        ErrorCode.ILLEGAL_STATE,
                        "copy in sync lacks operations that the log of its primary no longer has");
            }
            return work.apply(copy);
        } finally {
            copy.writeLock().unlock();
        }
    }

    /** Called when the stream has ended. */
    public void end() {
        IndexShard copy = shard;
        if (copy != null) {
            copy.removeCloseListener(closed);
        }
    }

    private IndexShard requireOpened() {
        if (shard == null) {
            throw new SearchException(ErrorCode.ILLEGAL_STATE, "stream does not begin with an open");
        }
        return shard;
    }

    private IncomingFiles requireIncoming() {
        if (incoming == null) {
            throw new SearchException(ErrorCode.ILLEGAL_STATE, "no files were offered");
        }
        return incoming;
    }
}
