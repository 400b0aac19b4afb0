package io.diagon.coordinator.core.search.fanout;

/**
 * How a search treats many shards.
 *
 * @param preFilterShardSize with more shards than this, those without values in the ranges of the query are skipped.
 *     By default, fewer shards of several indices are skipped too, by ranges of dates
 * @param batchedReduceSize the aggregations of at most this many shards are kept in memory at once
 * @param shardsPerNode a node searches at most this many shards of the search at once
 */
public record FanOutOptions(int preFilterShardSize, int batchedReduceSize, int shardsPerNode) {
    /** By default, a node gets all of its shards in one call, and its thread pool limits them. */
    static final int ALL_SHARDS = Integer.MAX_VALUE;

    public static final FanOutOptions DEFAULT = new FanOutOptions(128, 512, ALL_SHARDS);
}
