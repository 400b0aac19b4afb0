package io.diagon.datanode.storage.shard;

import io.diagon.datanode.storage.translog.Translog;
import io.diagon.protocol.node.SlowLogEntries;
import io.diagon.protocol.shard.ShardRecovery;

/**
 * Observes the work on the shards of this node, for metrics. Called on the threads that do the work, so it must not
 * block.
 */
public interface ShardObserver extends Translog.SyncListener {
    /** Ignores everything. */
    ShardObserver NONE = (operations, nanos) -> {};

    /**
     * A request to one primary has ended.
     *
     * @param failed whether the request failed as a whole
     */
    default void indexed(int operations, long nanos, boolean failed) {}

    /** Every in-sync copy has the operations. */
    default void acknowledged(int operations) {}

    /**
     * A shard has answered a query.
     *
     * @param queueNanos wait for a thread
     * @param engineNanos query phase in the engine
     */
    default void queried(long queueNanos, long engineNanos) {}

    /** A query has timed out. */
    default void queryTimedOut() {}

    /** A cacheable query was looked up in the request cache. */
    default void requestCacheUsed(boolean hit) {}

    /** A shard has returned the documents of hits. */
    default void fetched(long nanos) {}

    default void refreshed(long nanos) {}

    default void flushed(long nanos) {}

    default void merged(long nanos) {}

    /** A replica has become the primary. */
    default void promoted() {}

    /** The recovery of a copy has succeeded. */
    default void recovered(ShardRecovery recovery) {}

    default void recoveryFailed() {}

    /** A replica has received a part of a file after its first view. */
    default void copied(long bytes) {}

    /** A replica has received a part of a file of its first view. */
    default void received(long bytes, int completedFiles) {}

    /** A copy has failed. */
    default void failed() {}

    /** A slow log has a new line. */
    default void slow(SlowLogEntries.Entry entry) {}
}
