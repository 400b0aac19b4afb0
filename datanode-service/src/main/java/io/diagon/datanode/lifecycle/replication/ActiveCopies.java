package io.diagon.datanode.lifecycle.replication;

import io.diagon.cluster.ShardKey;
import io.diagon.datanode.storage.shard.Monitors;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ShardId;
import java.time.Duration;

/** The number of started copies of a shard in the cluster state, including the primary. Thread-safe. */
final class ActiveCopies {
    private final ShardId shard;
    private int active = 1;
    private int total = 1;
    private int possible = 1;

    ActiveCopies(ShardId shard) {
        this.shard = shard;
    }

    /** @param nodes the data nodes that can take a copy */
    synchronized void set(int present, int wanted, int nodes) {
        possible = Math.min(wanted, nodes);
        active = present;
        total = wanted;
        notifyAll();
    }

    synchronized int started() {
        return active;
    }

    synchronized int total() {
        return total;
    }

    /**
     * Waits until enough copies are started.
     *
     * @param wanted -1: all copies
     */
    synchronized void await(int wanted, long timeoutMillis) {
        if (!Monitors.await(this, Duration.ofMillis(timeoutMillis), () -> active >= needed(wanted))) {
            throw new SearchException(
                    ErrorCode.UNAVAILABLE_SHARDS,
                    ShardKey.describe(shard) + " Not enough active copies to meet shard count of ["
                            + (wanted < 0 ? "ALL" : Integer.toString(wanted)) + "] (have " + active + ", needed "
                            + needed(wanted) + "). Timeout: [" + timeoutMillis + "ms]");
        }
    }

    /** Waits until the shard has all copies that the cluster has nodes for, or until the timeout. */
    synchronized void awaitPossible(Duration timeout) {
        Monitors.await(this, timeout, () -> active >= possible);
    }

    private int needed(int wanted) {
        return wanted < 0 ? total : wanted;
    }
}
