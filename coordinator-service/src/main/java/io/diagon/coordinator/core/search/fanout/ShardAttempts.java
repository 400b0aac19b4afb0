package io.diagon.coordinator.core.search.fanout;

import io.diagon.error.ErrorCode;
import io.diagon.protocol.cluster.Node;
import io.github.resilience4j.core.IntervalFunction;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tracks which copies of one shard have been asked, and decides what to do after a failure. */
final class ShardAttempts {
    /** What to do after a failure. */
    enum NextStep {
        /** Another copy has been asked too and has not responded yet. */
        WAIT_FOR_OTHER_COPY,
        TRY_NEXT_COPY,
        /** Look up the copies in a newer cluster state. */
        REFRESH_COPIES,
        FAIL
    }

    private static final int MAX_REFRESHES = 6;
    /** So many refreshes take 10 seconds, which is enough for a promotion, or for the start of a shard. */
    private static final int FAILOVER_REFRESHES = 17;

    /** The back-off before the second refresh. It doubles with each further one. */
    private static final IntervalFunction BACKOFF =
            IntervalFunction.ofExponentialBackoff(Duration.ofMillis(50), 2, Duration.ofMillis(800));

    private PlannedShard shard;
    /** How many of the shard's copies have been asked, in their order. */
    private int asked;

    private int inFlight;
    private int refreshes;
    private boolean hasReplicaBehind;
    private String lastNodeId = "";

    ShardAttempts(PlannedShard shard) {
        this.shard = shard;
    }

    PlannedShard shard() {
        return shard;
    }

    String lastNodeId() {
        return lastNodeId;
    }

    /** The node of the next copy to ask; null if all copies have been asked. */
    @Nullable
    Node nextCopy() {
        return asked < shard.copies().size() ? shard.copies().get(asked) : null;
    }

    void onSent() {
        lastNodeId = shard.copies().get(asked).getId();
        asked++;
        inFlight++;
    }

    boolean canHedge() {
        return inFlight == 1 && nextCopy() != null;
    }

    NextStep onFailure(ErrorCode code) {
        inFlight--;
        hasReplicaBehind |= code == ErrorCode.REPLICA_BEHIND;
        if (inFlight > 0) {
            return NextStep.WAIT_FOR_OTHER_COPY;
        }
        // The reader of a scroll or point in time exists on one node only.
        boolean canMove = shard.readerId().isEmpty();
        if (code == ErrorCode.SHARD_NOT_FOUND && canMove && refreshes == 0) {
            return NextStep.REFRESH_COPIES;
        }
        if (!isRetryable(code)) {
            return NextStep.FAIL;
        }
        if (nextCopy() != null) {
            return NextStep.TRY_NEXT_COPY;
        }
        // A shard that no node has is most likely relocating. A node that can not be reached has most likely left.
        int limit =
                switch (code) {
                    case SHARD_NOT_FOUND -> shard.awaitsStart() ? FAILOVER_REFRESHES : MAX_REFRESHES;
                    case NODE_NOT_CONNECTED -> shard.awaitsStart() ? FAILOVER_REFRESHES : 1;
                    case CIRCUIT_OPEN -> shard.awaitsStart() ? FAILOVER_REFRESHES : 0;
                    case STALE_PRIMARY -> FAILOVER_REFRESHES;
                    default -> 0;
                };
        return canMove && refreshes < (hasReplicaBehind ? FAILOVER_REFRESHES : limit)
                ? NextStep.REFRESH_COPIES
                : NextStep.FAIL;
    }

    /** Whether to look the copies up again, although the shard has none. */
    boolean expectsCopy() {
        return shard.awaitsStart() && refreshes < FAILOVER_REFRESHES;
    }

    /** How long to wait before the next refresh. */
    long backoffNanos() {
        return refreshes == 0 ? 0 : TimeUnit.MILLISECONDS.toNanos(BACKOFF.apply(refreshes));
    }

    void onRefreshed(PlannedShard refreshed) {
        shard = refreshed;
        asked = 0;
        refreshes++;
    }

    /** Whether another copy may succeed. It does not if the request itself causes the failure. */
    private static boolean isRetryable(ErrorCode code) {
        return code == ErrorCode.SHARD_NOT_FOUND || (code.status() >= 429 && code != ErrorCode.TOO_MANY_BUCKETS);
    }
}
