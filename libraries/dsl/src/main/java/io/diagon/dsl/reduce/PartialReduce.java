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
 * the other shards. The response is that of one reduce, but for the rounding of sums and for t-digests of many shards.
 * Not thread-safe.
 */
public final class PartialReduce {
    /**
     * A merge holds its input, slices of it, and its result as messages and as bytes. The reducer pays for the objects
     * of the buckets, which do not grow with their bytes.
     */
    private static final int HEAP_FACTOR = 4;
    /** The columns of SQL stay bytes, which are copied once. */
    private static final int TABLE_FACTOR = 2;
    /** The characters of {@code string_stats} become entries of three maps. */
    private static final int STRING_STATS_FACTOR = 24;
    /** Results merge on their own once they have this size together, and are at least {@link #MIN_BATCH}. */
    private static final int BATCH_BYTES = 4 << 20;

    private static final int MIN_BATCH = 8;

    /** A larger merge compresses t-digests as a shard does. Otherwise those of many buckets grow with the shards. */
    private static final int MAX_PRECISE_BYTES = 2 * BATCH_BYTES;

    private record Result(int ordinal, List<ByteString> aggregations) {}

    private final List<Aggregation> aggregations;
    private final MemoryAccount memory;
    private final int heapFactor;
    private final boolean paysEarly;
    private final List<Result> results = new ArrayList<>();
    private long heldBytes;
    /** The heap of the next or the running merge. */
    private long neededBytes;

    private long paidBytes;
    /** The size of the last merged result. The next merge waits for twice as much, so the work stays linear. */
    private long mergedBytes;

    /** @param memory pays for the largest merge, and for the input of the last reduce */
    public PartialReduce(List<Aggregation> aggregations, MemoryAccount memory) {
        this.aggregations = aggregations;
        this.memory = memory.inSteps();
        this.heapFactor = heapFactor(aggregations);
        this.paysEarly = paysEarly(aggregations);
    }

    /** Whether a merge of some shards makes their results smaller, and leaves the response as it is. */
    public static boolean paysEarly(List<Aggregation> aggregations) {
        return !aggregations.isEmpty()
                && !aggregations.stream().allMatch(each -> each.hasTable() || each.hasAutoHistogram())
                && !hasScriptedMetric(aggregations);
    }

    /** Its reduce script sees the state of each shard, in the order of the shards. */
    public static boolean hasScriptedMetric(List<Aggregation> aggregations) {
        return AggregationTree.anyMatch(aggregations, Aggregation::hasScriptedMetric);
    }

    private static int heapFactor(List<Aggregation> aggregations) {
        if (AggregationTree.anyMatch(aggregations, Aggregation::hasTable)) {
            return TABLE_FACTOR;
        }
        return AggregationTree.anyMatch(aggregations, Aggregation::hasStringStats) ? STRING_STATS_FACTOR : HEAP_FACTOR;
    }

    /**
     * Adds the results of a shard, or an unfinished result. Throws CIRCUIT_BREAKING.
     *
     * @param ordinal of the shard; it orders the results
     * @param partials in the order of the request
     */
    public void add(int ordinal, List<ByteString> partials) {
        if (paysEarly && results.size() >= MIN_BATCH && heldBytes >= Math.max(BATCH_BYTES, 2 * mergedBytes)) {
            merge();
        }
        results.add(new Result(ordinal, partials));
        for (ByteString partial : partials) {
            heldBytes += partial.size();
            reserve(heapFactor * (long) partial.size(), "<reduce_aggs>");
        }
    }

    /** A merge uses the memory of the earlier ones again. */
    private void reserve(long bytes, String label) {
        neededBytes += bytes;
        if (neededBytes > paidBytes) {
            memory.add(neededBytes - paidBytes, label);
            paidBytes = neededBytes;
        }
    }

    /** Replaces all results by their unfinished result, and returns it. It is empty if there is none. */
    public List<ByteString> merge() {
        if (results.size() > 1) {
            AggregationReducer reducer = AggregationReducer.unfinished(this::reserve, heldBytes > MAX_PRECISE_BYTES);
            List<ByteString> merged = reducer.reduce(aggregations, partials(), (_, _) -> {}).stream()
                    .map(PartialAggregation::toByteString)
                    .toList();
            int first = results.getFirst().ordinal;
            results.clear();
            heldBytes = 0;
            neededBytes = 0;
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
