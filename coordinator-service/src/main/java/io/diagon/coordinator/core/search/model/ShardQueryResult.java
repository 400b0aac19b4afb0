package io.diagon.coordinator.core.search.model;

import io.diagon.coordinator.core.cluster.EventLoops;
import io.diagon.coordinator.core.search.fanout.PlannedShard;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.search.ShardSearchResponse;

/**
 * The response of one shard.
 *
 * @param encodedBytes size of the encoded response
 * @param readerGeneration the reader that the doc ids of the hits belong to
 */
public record ShardQueryResult(
        PlannedShard shard, Node node, ShardSearchResponse response, int encodedBytes, long readerGeneration) {
    public int documentBytes() {
        return response.getFetched().getSerializedSize();
    }

    /**
     * Such documents are charged when they arrive. The others are charged once for all shards, which spares the
     * breaker.
     */
    public boolean hasLargeDocuments() {
        return !EventLoops.isShortWork(documentBytes());
    }

    public ShardQueryResult withoutAggregations() {
        return with(response.toBuilder().clearAggregations().build());
    }

    public ShardQueryResult with(ShardSearchResponse other) {
        return new ShardQueryResult(shard, node, other, other.getSerializedSize(), readerGeneration);
    }
}
