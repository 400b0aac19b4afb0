package io.diagon.coordinator.core.search.phase;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.search.fanout.FanOutOptions;
import io.diagon.coordinator.core.search.fanout.PlannedShard;
import io.diagon.coordinator.core.search.fanout.PlannedShard.NodeGroup;
import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.SearchProgress;
import io.diagon.coordinator.core.search.model.ShardQueryResult;
import io.diagon.dsl.reduce.PartialReduce;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.aggregation.Aggregation;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Merges the aggregations of shards while others still search, so that at most {@code batched_reduce_size} results
 * are in memory at once. Not thread-safe: the thread that sends the requests and reads the responses uses it.
 */
final class BatchedReduce {
    private final int batchSize;
    private final MemoryAccount memory;
    private final List<Aggregation> aggregations;
    private final PartialReduce reduce;
    /** By ordinal. */
    private final BitSet asked = new BitSet();

    private final BitSet askedAgain = new BitSet();
    /** The results of hedged and retried shards wait until the end, because a combined response may replace them. */
    private final Map<Integer, List<ByteString>> replaceable = new HashMap<>();

    private int phases = 1;

    private final SearchPlan plan;
    private final @Nullable Consumer<SearchProgress> onProgress;
    private int answeredShards;
    private long totalHits;

    /** @param onProgress null: the search has no partial results */
    BatchedReduce(SearchPlan plan, @Nullable Consumer<SearchProgress> onProgress) {
        this.plan = plan;
        this.onProgress = onProgress;
        memory = plan.request().memory().inSteps();
        batchSize = plan.request().options().fanOut().batchedReduceSize();
        aggregations = plan.body().getShard().getAggregationsList();
        reduce = new PartialReduce(aggregations, plan.request().memory());
        report();
    }

    private void report() {
        if (onProgress != null) {
            onProgress.accept(new SearchProgress(plan, answeredShards, totalHits, reduce.partials()));
        }
    }

    /**
     * Must be told of each call. Returns whether the node may combine the results. Only the first call of a shard may,
     * so no shard is in two combined responses. A search that asks for small batches gets them from the coordinator.
     */
    boolean onCall(NodeGroup group) {
        boolean isFirst = true;
        for (PlannedShard shard : group.shards()) {
            if (asked.get(shard.ordinal())) {
                askedAgain.set(shard.ordinal());
                isFirst = false;
            }
            asked.set(shard.ordinal());
        }
        return isFirst && group.shards().size() > 1 && batchSize >= FanOutOptions.DEFAULT.batchedReduceSize();
    }

    /** Takes the aggregations of a shard and returns the rest of its result. */
    ShardQueryResult take(ShardQueryResult result) {
        int ordinal = result.shard().ordinal();
        if (askedAgain.get(ordinal)) {
            result.aggregations().forEach(partial -> memory.add(partial.size(), "<reduce_aggs>"));
            replaceable.put(ordinal, result.aggregations());
        } else {
            add(ordinal, result.aggregations());
            answeredShards++;
            totalHits += result.response().getTopHits().getTotalHits();
            report();
        }
        return result.aggregations().isEmpty() ? result : result.withoutAggregations();
    }

    /** Takes the aggregations of other shards. */
    void addAll(BatchedReduce other) {
        other.finish().unfinished().forEach(this::add);
    }

    private void add(int ordinal, List<ByteString> partials) {
        if (partials.isEmpty()) {
            return;
        }
        if (reduce.size() == batchSize && PartialReduce.paysEarly(aggregations)) {
            reduce.merge();
            phases++;
        }
        reduce.add(ordinal, partials);
    }

    /** Returns the aggregations of all shards. Must be called after the last response. */
    PartialReduce finish() {
        replaceable.forEach(this::add);
        replaceable.clear();
        return reduce;
    }

    /** The number of batches, including the last one. */
    int phases() {
        return phases;
    }
}
