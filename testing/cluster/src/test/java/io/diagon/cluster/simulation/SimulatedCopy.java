package io.diagon.cluster.simulation;

import io.diagon.cluster.ShardKey;
import io.diagon.cluster.Uploads;
import io.diagon.datanode.replication.ReplicaPosition;
import io.diagon.datanode.repository.UploadName;
import io.diagon.datanode.shard.ShardAssignment;
import io.diagon.datanode.shard.ShardState;
import io.diagon.datanode.translog.TermHistory;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.shard.ShardRecord;
import io.diagon.protocol.upload.ShardUpload;
import java.util.ArrayList;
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

    /** The operations in the engine. A replica has those of its view. */
    List<Operation> indexed = new ArrayList<>();

    View view = new View(0, List.of(), null);

    /** Of the primary that has sent the view. */
    private long viewTerm;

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
        if (record() instanceof ShardRecord found && assignment.discards(found, createEmpty, recorded())) {
            disk.delete();
        }
        if (!broken(Rule.OPEN_ONLY_THE_ASSIGNED_COPY)) {
            assignment.requireUsable(record(), createEmpty);
        }
        if (!disk.present || assignment.primary()) {
            disk.allocationId = assignment.allocationId();
        }
        disk.present = true;
        disk.clusterUuid = assignment.clusterUuid();
        opened = true;
        show(new View(1, disk.commit, disk.remote));
        disk.primaryTerm = assignment.primaryTerm();
        startFromNewest(assignment);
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
                        .setPrimaryTerm(disk.primaryTerm)
                        .build()
                : null;
    }

    void assign(ShardAssignment wanted) {
        if (wanted.sameCopy(assignment)) {
            assignment = wanted;
        } else if (!locked) {
            if (opened && wanted.primary()) {
                try {
                    if (assignment.isPromotedBy(wanted)) {
                        startFromNewest(wanted);
                    }
                    becomePrimary(wanted);
                } catch (SearchException bucketIsDown) {
                    fail();
                }
            } else {
                assignment = wanted;
            }
        }
    }

    private void becomePrimary(ShardAssignment wanted) {
        if (!broken(Rule.REPLAY_BEFORE_A_PROMOTION)) {
            indexed.addAll(disk.log.subList(indexed.size(), disk.log.size()));
        }
        refresh();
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

    ShardUpload recorded() {
        return Uploads.of(process.state().indexByUuid(id.getIndexUuid()).orElseThrow(), id.getNumber());
    }

    private void startFromNewest(ShardAssignment as) {
        if (as.needsManifest(view.description(), disk.maxSeqNo(), recorded())
                && !(broken(Rule.START_FROM_THE_NEWER_VIEW) && view.remote() != null)) {
            SimulatedBucket.Manifest manifest = process.cluster.bucket.get(recorded());
            show(new View(view.generation() + 1, manifest.operations(), manifest.segment()));
            disk.commitManifest(view);
        }
    }

    void setRemote(@Nullable UploadName blob) {
        view = new View(view.generation() + 1, view.operations(), blob);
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
    long compare(String allocationId, long term, TermHistory primary, long primaryMaxSeqNo, boolean inSync) {
        if (!assignment.allocationId().equals(allocationId)) {
            throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "copy is not on this node");
        }
        requireReplica(term);
        long lastCommon = position(term).lastCommonSeqNo(term, primary, primaryMaxSeqNo);
        if (lastCommon < disk.maxSeqNo() && !broken(Rule.TRUNCATE_DIVERGED_LOG)) {
            truncate(lastCommon, inSync || assignment.inSync());
        }
        disk.allocationId = allocationId;
        disk.history = primary;
        disk.sync();
        process.cluster.touch();
        return lastCommon;
    }

    private void truncate(long lastCommon, boolean inSync) {
        if (globalCheckpoint <= lastCommon) {
            disk.cut(lastCommon);
            return;
        }
        Invariant.require(!inSync, "a truncation reaches the engine", process.id(), lastCommon);
        disk.wipe();
        disk.history = TermHistory.NONE;
        close();
        throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "copy starts again empty");
    }

    /** Returns the checkpoint to answer after a sync. */
    long append(long term, int first, List<Operation> operations, long checkpoint, boolean inSync) {
        requireReplica(term);
        position(term).requireCompared(term);
        position(term).requireNoGap(operations.isEmpty() ? 0 : first);
        int known = Math.clamp(disk.log.size() - first, 0, operations.size());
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

    void install(long term, View next) {
        requireReplica(term);
        position(term).requireCompared(term);
        position(term).requireSuccessor(viewTerm, view.description(), next.description());
        viewTerm = term;
        show(next);
        if (next.checkpoint() > disk.maxSeqNo()) {
            disk.skipTo(next);
            if (!broken(Rule.COMMIT_A_VIEW_AHEAD_OF_THE_LOG)) {
                commit();
            }
        }
        process.cluster.touch();
    }

    private void show(View acknowledged) {
        view = acknowledged;
        indexed = new ArrayList<>(view.operations());
        globalCheckpoint = Math.max(globalCheckpoint, view.checkpoint());
    }

    void refresh() {
        if (indexed.size() > view.operations().size()) {
            view = new View(view.generation() + 1, List.copyOf(indexed), view.remote());
            process.cluster.touch();
        }
    }

    boolean answersRealtimeGets() {
        return assignment.primary()
                || view.checkpoint() >= disk.maxSeqNo()
                || broken(Rule.GET_ONLY_IF_THE_VIEW_COVERS_THE_LOG);
    }

    /** Commits the view if all copies have its operations, and trims the log. */
    void commit() {
        refresh();
        if (view.checkpoint() <= globalCheckpoint || broken(Rule.COMMIT_ONLY_ACKNOWLEDGED_VIEWS)) {
            disk.commit = view.operations();
            disk.remote = view.remote();
            disk.trim(broken(Rule.TRIM_ONLY_TO_THE_COMMIT) ? disk.log.size() : disk.commit.size());
            process.cluster.touch();
        }
    }

    void commitIfOpen() {
        if (opened) {
            commit();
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
