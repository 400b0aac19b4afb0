package io.diagon.cluster.simulation;

import io.diagon.cluster.ShardKey;
import io.diagon.datanode.replication.ReplicaPosition;
import io.diagon.datanode.shard.ShardAssignment;
import io.diagon.datanode.shard.ShardState;
import io.diagon.datanode.translog.TermHistory;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.shard.ShardRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One opening of a copy by a process: the counterpart of {@code IndexShard}. */
final class SimulatedCopy {
    final SimulatedProcess process;
    final ShardId id;
    final CopyOnDisk disk;
    ShardState state = ShardState.CREATED;
    ShardAssignment assignment;
    boolean opened;
    long reopenedTerm;
    /** Whether a handoff is under way, for which writes wait. */
    boolean locked;

    long inSyncTerm;
    long globalCheckpoint = -1;

    /** The stream that compared the logs last. */
    @Nullable
    private SimulatedStream stream;

    @Nullable
    SimulatedPrimary asPrimary;

    SimulatedCopy(SimulatedProcess process, ShardId id, CopyOnDisk disk, ShardAssignment assignment) {
        this.process = process;
        this.id = id;
        this.disk = disk;
        this.assignment = assignment;
    }

    ShardKey key() {
        return ShardKey.of(id);
    }

    private boolean broken(Rule rule) {
        return process.cluster.broken == rule;
    }

    void open(boolean createEmpty) {
        if (state != ShardState.CREATED) {
            return;
        }
        state = ShardState.RECOVERING;
        if (!broken(Rule.OPEN_ONLY_THE_ASSIGNED_COPY)) {
            assignment.requireUsable(record(), createEmpty);
        }
        if (!disk.present || assignment.primary()) {
            disk.allocationId = assignment.allocationId();
        }
        disk.present = true;
        disk.clusterUuid = assignment.clusterUuid();
        opened = true;
        if (assignment.primary()) {
            becomePrimary(assignment);
        }
        process.cluster.touch();
    }

    private @Nullable ShardRecord record() {
        return disk.present
                ? ShardRecord.newBuilder()
                        .setShard(id)
                        .setAllocationId(disk.allocationId)
                        .build()
                : null;
    }

    void assign(ShardAssignment wanted) {
        if (wanted.sameCopy(assignment)) {
            assignment = wanted;
        } else if (!locked) {
            if (opened && wanted.primary()) {
                becomePrimary(wanted);
            } else {
                assignment = wanted;
            }
        }
    }

    private void becomePrimary(ShardAssignment wanted) {
        boolean reopened = disk.history.lastTerm() >= wanted.primaryTerm();
        if (!reopened) {
            disk.history = disk.history.begin(wanted.primaryTerm(), disk.maxSeqNo());
        }
        reopenedTerm = reopened ? wanted.primaryTerm() : 0;
        disk.allocationId = wanted.allocationId();
        assignment = wanted;
        if (state == ShardState.RECOVERING) {
            state = ShardState.STARTED;
        }
        process.cluster.touch();
    }

    void requireOpen() {
        if (!opened || state == ShardState.FAILED || state == ShardState.CLOSED) {
            throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "shard is not started");
        }
    }

    private void requireReplica(long term) {
        requireOpen();
        if (assignment.primary()) {
            throw new SearchException(
                    term <= assignment.primaryTerm() ? ErrorCode.STALE_PRIMARY : ErrorCode.SHARD_NOT_FOUND,
                    "copy is a primary itself");
        }
    }

    private ReplicaPosition position(long primaryTerm) {
        long adopted = disk.history.lastTerm();
        long term = Math.max(adopted, assignment.primaryTerm());
        if (broken(Rule.FENCE_BY_TERM)) {
            return new ReplicaPosition(Math.min(term, primaryTerm), primaryTerm, disk.history, disk.maxSeqNo());
        }
        return new ReplicaPosition(term, adopted, disk.history, disk.maxSeqNo());
    }

    /** Compares the logs. Returns the last sequence number that both have. */
    long compare(
            SimulatedStream asking,
            String allocationId,
            long term,
            TermHistory primary,
            long primaryMaxSeqNo,
            boolean inSync) {
        if (!assignment.allocationId().equals(allocationId)) {
            throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "copy is not on this node");
        }
        requireReplica(term);
        long lastCommon = position(term).lastCommonSeqNo(term, primary, primaryMaxSeqNo);
        if (lastCommon < disk.maxSeqNo() && !broken(Rule.TRUNCATE_DIVERGED_LOG)) {
            truncate(lastCommon, inSync || assignment.inSync());
            throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "copy goes back");
        }
        disk.allocationId = allocationId;
        disk.history = primary;
        stream = asking;
        disk.sync();
        process.cluster.touch();
        return lastCommon;
    }

    private void truncate(long lastCommon, boolean inSync) {
        if (disk.committedSeqNo() <= lastCommon) {
            replaced(disk.history, () -> disk.cut(lastCommon));
        } else if (inSync) {
            throw new SearchException(ErrorCode.ILLEGAL_STATE, "copy has committed more than it has in common");
        } else {
            replaced(TermHistory.NONE, disk::wipe);
        }
    }

    private void replaced(TermHistory after, Runnable work) {
        work.run();
        disk.allocationId = assignment.allocationId();
        disk.history = after;
        close();
        process.cluster.touch();
    }

    /** Returns the checkpoint to answer after a sync. */
    long append(long term, int first, List<Operation> operations, long checkpoint, boolean inSync) {
        requireReplica(term);
        int known = position(term).countKnown(term, operations.isEmpty() ? disk.log.size() : first, operations.size());
        disk.log.addAll(operations.subList(known, operations.size()));
        globalCheckpoint = Math.max(globalCheckpoint, Math.min(checkpoint, disk.maxSeqNo()));
        if (inSync) {
            inSyncTerm = term;
            if (state == ShardState.RECOVERING) {
                state = ShardState.STARTED;
            }
        }
        process.cluster.touch();
        return disk.maxSeqNo();
    }

    void sync() {
        requireOpen();
        if (!broken(Rule.SYNC_BEFORE_ANSWERING)) {
            disk.sync();
        }
    }

    void install(SimulatedStream asking, long term, List<Operation> files, boolean inSync) {
        requireReplica(term);
        if (!asking.equals(stream) && !broken(Rule.FILES_ONLY_FROM_THE_LAST_STREAM)) {
            throw new SearchException(ErrorCode.STALE_PRIMARY, "copy follows another stream by now");
        }
        if (inSync || assignment.inSync()) {
            throw new SearchException(ErrorCode.ILLEGAL_STATE, "copy in sync lacks what its primary has forgotten");
        }
        replaced(disk.history, () -> disk.install(files));
    }

    /** Commits, and drops the part of the log that no copy needs. */
    void commit() {
        disk.commit(asPrimary == null ? Long.MAX_VALUE : asPrimary.tracker.smallestCheckpoint());
    }

    void commitIfOpen() {
        if (opened) {
            commit();
            process.cluster.touch();
        }
    }

    /** The engine or the disk has failed. */
    void fail() {
        if (state != ShardState.FAILED && state != ShardState.CLOSED) {
            state = ShardState.FAILED;
            opened = false;
            process.failed(this);
        }
    }

    void close() {
        state = ShardState.CLOSED;
        opened = false;
        inSyncTerm = 0;
        if (asPrimary != null) {
            asPrimary.stop();
        }
    }
}
