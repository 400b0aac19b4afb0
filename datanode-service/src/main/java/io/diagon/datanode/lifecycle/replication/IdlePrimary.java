package io.diagon.datanode.lifecycle.replication;

import io.diagon.cluster.Snapshots;
import io.diagon.datanode.lifecycle.cluster.MasterGateway;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.upload.IdleMark;
import io.diagon.protocol.upload.UploadReports;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Has the masters mark the shard of a primary as idle, and wakes it for the next write. Thread-safe. */
public final class IdlePrimary {
    /**
     * Writes wait so long for the new replicas. Without the wait the first writes would be faster, but on one disk
     * only.
     */
    private static final Duration REPLICA_WAIT = Duration.ofSeconds(3);

    private final IndexShard shard;
    private final MasterGateway master;
    private final ActiveCopies active;
    private final BooleanSupplier followState;
    private final IdleTracker tracker;
    private volatile long replicasDueNanos = System.nanoTime();

    /** @param followState gives the group the newest cluster state, and returns whether its shard is idle then */
    IdlePrimary(IndexShard shard, long term, MasterGateway master, ActiveCopies active, BooleanSupplier followState) {
        this.followState = followState;
        this.shard = shard;
        this.master = master;
        this.active = active;
        this.tracker = new IdleTracker(term, shard.remote().isIdle());
    }

    /**
     * Sets the mark, unless the shard has operations after the recorded checkpoint, or a write has come within
     * {@code quiet}.
     */
    public void markIdle(long recordedCheckpoint, Duration quiet) {
        IdleMark mark;
        if (!shard.writeLock().tryLock()) {
            return;
        }
        try {
            if (shard.replicationState().maxSeqNo() != recordedCheckpoint
                    || shard.maintenance().nanosSinceLastWrite() < TimeUnit.NANOSECONDS.convert(quiet)
                    || System.nanoTime() - replicasDueNanos < 0) {
                return;
            }
            mark = tracker.request(true);
        } finally {
            shard.writeLock().unlock();
        }
        send(mark);
    }

    /**
     * Clears the mark if it may be set, and waits briefly for the replicas. Fails with a retryable error if the masters
     * do not confirm it.
     */
    public void wake() {
        clearMark();
        long left = replicasDueNanos - System.nanoTime();
        if (left > 0) {
            active.awaitPossible(Duration.ofNanos(left));
        }
    }

    /** Under the write lock, the mark stays clear afterwards. */
    void clearMark() {
        if (!tracker.mayBeIdle()) {
            return;
        }
        if (Snapshots.isRemote(shard.index())) {
            throw new SearchException(
                    ErrorCode.CLUSTER_BLOCK,
                    "index [" + shard.id().getIndexName() + "] is a remote snapshot, which is read-only");
        }
        shard.remote().resume(); // if the repository is down, the shard stays idle
        shard.maintenance().written();
        replicasDueNanos = System.nanoTime() + REPLICA_WAIT.toNanos();
        if (!send(tracker.request(false))) {
            throw new SearchException(ErrorCode.STALE_PRIMARY, "idle shard has another primary");
        }
    }

    private boolean send(IdleMark mark) {
        IdleMark recorded = master.report(UploadReports.Report.newBuilder()
                        .setShard(shard.id())
                        .setMark(mark)
                        .build())
                .getMark();
        // The group of an idle shard has no search replicas. It needs them before the first write, whose refresh waits
        // for them. It stays idle if the state has a later term.
        boolean groupIsIdle = followState.getAsBoolean();
        return (mark.getIdle() || !groupIsIdle) && tracker.onRecorded(recorded);
    }
}
