package io.diagon.coordinator.core.search;

/**
 * How a search treats many shards.
 *
 * @param preFilterShardSize with more shards than this, those without values in the ranges of the query are skipped
 * @param batchedReduceSize the aggregations of at most this many shards are kept in memory at once
 */
public record FanOutOptions(int preFilterShardSize, int batchedReduceSize) {
    public static final FanOutOptions DEFAULT = new FanOutOptions(128, 512);
}
