package io.diagon.coordinator.core.search.model;

import io.diagon.coordinator.core.cluster.EventLoops;
import io.diagon.coordinator.core.search.fanout.PlannedShard;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.search.ShardSearchResponse;
import java.util.List;

/**
 * The response of one shard.
 *
 * @param encodedBytes size of the encoded response
 * @param readerGeneration the reader that the doc ids of the hits belong to
 * @param documents that the shard has sent with its hits; {@code response} does not have them
 * @param documentBytes their part of {@code encodedBytes}
 */
public record ShardQueryResult(
        PlannedShard shard,
        Node node,
        ShardSearchResponse response,
        int encodedBytes,
        long readerGeneration,
        List<EncodedDocument> documents,
        int documentBytes) {

    /**
     * Such documents are charged when they arrive. The others are charged once for all shards, which spares the
     * breaker.
     */
    public boolean hasLargeDocuments() {
        return !EventLoops.isShortWork(documentBytes());
    }

    /** A copy whose response and {@code encodedBytes} no longer include the aggregations. */
    public ShardQueryResult withoutAggregations() {
        return with(response.toBuilder().clearAggregations().build());
    }

    /** A copy for the same shard and reader. Computes {@code encodedBytes} from the new response. */
    public ShardQueryResult with(ShardSearchResponse other) {
        return new ShardQueryResult(
                shard,
                node,
                other,
                other.getSerializedSize() + documentBytes,
                readerGeneration,
                documents,
                documentBytes);
    }
}
