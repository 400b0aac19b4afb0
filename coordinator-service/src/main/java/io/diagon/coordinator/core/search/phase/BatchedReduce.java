package io.diagon.coordinator.core.search.phase;

import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.ShardQueryResult;
import io.diagon.dsl.reduce.PartialReduce;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges the aggregations of shards while others still search, so that those of at most {@code batched_reduce_size}
 * shards are in memory at once. Not thread-safe: the thread that reads the responses uses it.
 */
final class BatchedReduce {
    private final int batchSize;
    private final MemoryAccount memory;
    /** Null: the aggregations are merged once, when all shards have answered. */
    private final @Nullable PartialReduce reduce;

    private final List<List<PartialAggregation>> partials = new ArrayList<>();
    private int phases = 1;

    BatchedReduce(SearchPlan plan) {
        List<Aggregation> aggregations = plan.body().getShard().getAggregationsList();
        memory = plan.request().memory();
        batchSize = plan.request().options().fanOut().batchedReduceSize();
        reduce = plan.shards().size() > batchSize && aggregations.stream().allMatch(PartialReduce::isPossible)
                ? new PartialReduce(aggregations)
                : null;
    }

    /** Takes the aggregations of a shard and returns the rest of its result. */
    ShardQueryResult take(ShardQueryResult result) {
        List<PartialAggregation> shard = result.response().getAggregationsList();
        if (shard.isEmpty()) {
            return result;
        }
        if (reduce != null && partials.size() == batchSize) {
            List<PartialAggregation> merged = reduce.merge(partials, memory);
            partials.clear();
            partials.add(merged);
            phases++;
        }
        partials.add(shard);
        return reduce == null ? result : result.withoutAggregations();
    }

    /** The aggregations that the last reduce merges: for each shard or batch, those of the request in its order. */
    List<List<PartialAggregation>> partials() {
        return partials;
    }

    /** How often aggregations are merged, including the last time. */
    int phases() {
        return phases;
    }

    /**
     * The encoded size of the aggregations that {@link #take} has removed from results and that are still in memory.
     */
    long heldBytes() {
        return reduce == null
                ? 0
                : partials.stream()
                        .flatMap(List::stream)
                        .mapToLong(PartialAggregation::getSerializedSize)
                        .sum();
    }
}
