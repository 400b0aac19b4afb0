package io.diagon.dsl.reduce;

import com.google.protobuf.ByteString;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Collects the encoded aggregations of some shards, and merges them into an unfinished result, for a later reduce with
 * the other shards. The response is that of one reduce, but for the rounding of sums, for t-digests of many shards
 * and for equal top hits. Not thread-safe.
 */
public final class PartialReduce {
    /** A merge takes about this many times the memory of its encoded input. */
    private static final int HEAP_FACTOR = 8;
    /** The columns of SQL stay bytes, which are copied once. */
    private static final int TABLE_FACTOR = 2;
    /** Results merge on their own once they have this size together, and are at least {@link #MIN_BATCH}. */
    private static final int BATCH_BYTES = 4 << 20;

    private static final int MIN_BATCH = 8;

    private record Result(int ordinal, List<ByteString> aggregations) {}

    private final List<Aggregation> aggregations;
    private final MemoryAccount memory;
    private final boolean hasTable;
    private final boolean paysEarly;
    private final List<Result> results = new ArrayList<>();
    private long heldBytes;
    private long paidBytes;
    /** The size of the last merged result. The next merge waits for twice as much, so the work stays linear. */
    private long mergedBytes;

    /** @param memory pays for the largest merge, which includes the last reduce */
    public PartialReduce(List<Aggregation> aggregations, MemoryAccount memory) {
        this.aggregations = aggregations;
        this.memory = memory.inSteps();
        this.hasTable = !aggregations.isEmpty() && aggregations.getFirst().hasTable();
        this.paysEarly = paysEarly(aggregations);
    }

    /** Whether a merge of some shards makes their results smaller, and leaves the response as it is. */
    public static boolean paysEarly(List<Aggregation> aggregations) {
        return !aggregations.isEmpty()
                && !aggregations.stream().allMatch(each -> each.hasTable() || each.hasAutoHistogram())
                && !dependsOnShardOrder(aggregations, false);
    }

    /**
     * Equal hits, and the states of scripts, are in the order of their shards. A merged result has lost it. As in
     * OpenSearch, that does not hold for the hits of terms and histograms, which are too many to wait for all shards.
     */
    private static boolean dependsOnShardOrder(List<Aggregation> aggregations, boolean inManyBuckets) {
        return aggregations.stream()
                .anyMatch(each -> (each.hasTopHits() && !inManyBuckets)
                        || each.hasScriptedMetric()
                        || dependsOnShardOrder(
                                each.getSubAggregationsList(),
                                inManyBuckets
                                        || each.hasTerms()
                                        || each.hasComposite()
                                        || each.hasHistogram()
                                        || each.hasDateHistogram()));
    }

    /**
     * Adds the results of a shard, or an unfinished result. Throws CIRCUIT_BREAKING.
     *
     * @param ordinal of the shard; it orders equal hits
     * @param partials in the order of the request
     */
    public void add(int ordinal, List<ByteString> partials) {
        if (paysEarly && results.size() >= MIN_BATCH && heldBytes >= Math.max(BATCH_BYTES, 2 * mergedBytes)) {
            merge();
        }
        results.add(new Result(ordinal, partials));
        for (ByteString partial : partials) {
            heldBytes += partial.size();
        }
        if (heldBytes > paidBytes) {
            memory.add((hasTable ? TABLE_FACTOR : HEAP_FACTOR) * (heldBytes - paidBytes), "<reduce_aggs>");
            paidBytes = heldBytes;
        }
    }

    /** Replaces all results by their unfinished result, and returns it. It is empty if there is none. */
    public List<ByteString> merge() {
        if (results.size() > 1) {
            List<ByteString> merged =
                    AggregationReducer.unfinished(memory).reduce(aggregations, partials(), (_, _) -> {}).stream()
                            .map(PartialAggregation::toByteString)
                            .toList();
            int first = results.getFirst().ordinal;
            results.clear();
            heldBytes = 0;
            add(first, merged);
            mergedBytes = heldBytes;
        }
        return results.isEmpty() ? List.of() : results.getFirst().aggregations;
    }

    /** The results for a reduce in another cluster, by ordinal. They are merged only if that {@link #paysEarly}. */
    public Map<Integer, List<ByteString>> unfinished() {
        if (paysEarly) {
            merge();
        }
        return results.stream().collect(Collectors.toMap(Result::ordinal, Result::aggregations));
    }

    /** The number of results that are held. */
    public int size() {
        return results.size();
    }

    /** The input of {@link AggregationReducer#reduce}, in the order of the shards. */
    public List<List<ByteString>> partials() {
        results.sort(Comparator.comparingInt(Result::ordinal));
        return results.stream().map(Result::aggregations).toList();
    }
}
