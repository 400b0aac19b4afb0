package io.diagon.datanode.storage.shard;

import io.diagon.cluster.ShardKey;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.view.ShardView;
import java.time.Duration;

/**
 * The view that a replica has installed, and the reads that it can answer with it. A primary can answer all reads.
 * Thread-safe.
 */
public final class ReplicaView {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** A request for a refresh may be lost with its stream, so it is repeated. */
    private static final Duration REPEAT = Duration.ofMillis(500);

    private final IndexShard shard;
    private volatile ShardView installed =
            ShardView.newBuilder().setCheckpoint(-1).build();
    private volatile long term;
    private volatile boolean isStale;
    /** The term in which this copy has handed off its role; -1: none. */
    private volatile long handoffTerm = -1;

    private volatile Runnable refreshRequest = () -> {};

    ReplicaView(IndexShard shard) {
        this.shard = shard;
    }

    /** A view without segments and operations until the first one is installed. */
    public ShardView installed() {
        return installed;
    }

    /** The term of the primary that has sent the view; 0: the view is from the disk. */
    public long term() {
        return term;
    }

    synchronized void set(long primaryTerm, ShardView view) {
        term = primaryTerm;
        installed = view;
        notifyAll();
    }

    /** @param request asks the primary for a refresh */
    public void setRefreshRequest(Runnable request) {
        refreshRequest = request;
    }

    /** Whether the primary has reported that the view is too old for searches. */
    public boolean isStale() {
        return isStale;
    }

    /** While a replica is stale, {@link #requireSearchable} fails with {@code REPLICA_BEHIND}. */
    public void setStale(boolean stale) {
        isStale = stale;
    }

    /** Fails with {@code REPLICA_BEHIND} if the primary has reported that the view is too old for searches. */
    public void requireSearchable() {
        if (isStale && !shard.assignment().primary()) {
            throw behind("is too far behind its primary");
        }
    }

    /**
     * From the request for a handoff on, another copy may acknowledge writes. So this primary answers no real-time get,
     * unless the handoff fails.
     */
    public void setHandingOff(boolean handingOff) {
        handoffTerm = handingOff ? shard.assignment().primaryTerm() : -1;
    }

    /**
     * Fails with {@code REPLICA_BEHIND} if the view may lack acknowledged operations.
     *
     * @param hasNodeLeft primaries acknowledge writes without the replicas of such a node
     */
    public void requireCoversLog(boolean hasNodeLeft) {
        if (shard.assignment().searchOnly()
                || handoffTerm == shard.assignment().primaryTerm()
                || (hasNodeLeft && !shard.assignment().primary())
                || !covers(Long.MAX_VALUE)) {
            throw behind("has writes that only its primary can read");
        }
    }

    /**
     * Has the primary refresh until the view has the operations that the log has now. Fails with {@code REPLICA_BEHIND}
     * after 30 seconds, and with {@code SHARD_NOT_FOUND} if the copy closes, as after a move.
     */
    public void catchUp() {
        long seqNo = shard.replicationState().maxSeqNo();
        for (long left = TIMEOUT.dividedBy(REPEAT); !covers(seqNo); left--) {
            shard.requireStarted();
            if (left == 0) {
                throw behind("did not get the segments of its primary in time");
            }
            refreshRequest.run();
            synchronized (this) {
                Monitors.await(this, REPEAT, () -> covers(seqNo));
            }
        }
    }

    private boolean covers(long seqNo) {
        return shard.assignment().primary()
                || shard.assignment().searchOnly()
                || installed.getCheckpoint()
                        >= Math.min(seqNo, shard.replicationState().maxSeqNo());
    }

    private SearchException behind(String reason) {
        return new SearchException(ErrorCode.REPLICA_BEHIND, "replica " + reason + " " + ShardKey.describe(shard.id()));
    }
}
