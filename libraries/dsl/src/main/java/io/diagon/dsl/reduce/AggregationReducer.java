package io.diagon.dsl.reduce;

import io.diagon.cluster.ClusterState;
import io.diagon.dsl.aggregation.metric.Metric;
import io.diagon.dsl.aggregation.metric.Metrics;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.RangePartial;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.script.Scripts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reduces the partial aggregation results of the shards of one search to one result, and limits the number of buckets
 * in the response. Without any partial result it returns the result of an empty index.
 */
public final class AggregationReducer {
    /**
     * The heap of a result for which no shard has sent anything. All others are about as large as their parts, which
     * are paid for.
     */
    private static final int EMPTY_RESULT_BYTES = 160;

    private static final Scripts INLINE_SCRIPTS = new Scripts(_ -> ClusterState.UNKNOWN);

    private final int maxBuckets;
    private final MemoryAccount memory;
    private final Scripts scripts;
    private final IdentityHashMap<Aggregation, RangePartial> ranges = new IdentityHashMap<>();
    /** The formats of aggregations, for empty buckets that no shard has returned. */
    private final IdentityHashMap<Aggregation, ValueFormat> formats = new IdentityHashMap<>();

    private long buckets;

    /**
     * @param maxBuckets how many buckets may be merged, with those that {@code min_doc_count} removes then
     *     ({@code search.max_buckets})
     */
    public AggregationReducer(int maxBuckets, MemoryAccount memory, Scripts scripts) {
        this.scripts = scripts;
        this.memory = memory.inSteps();
        this.maxBuckets = maxBuckets;
    }

    /** For aggregations without stored scripts. */
    public AggregationReducer(int maxBuckets, MemoryAccount memory) {
        this(maxBuckets, memory, INLINE_SCRIPTS);
    }

    /**
     * Returns one result for each aggregation, in the order of the request.
     *
     * @param shards for each shard, its partial results in the same order; none if it has timed out
     * @param mergeTimes gets the type of each aggregation and the nanoseconds of its merge
     */
    public List<PartialAggregation> reduce(
            List<Aggregation> aggregations, List<List<PartialAggregation>> shards, ObjLongConsumer<String> mergeTimes) {
        List<List<PartialAggregation>> complete =
                shards.stream().filter(shard -> !shard.isEmpty()).toList();
        List<PartialAggregation> reduced = new ArrayList<>(aggregations.size());
        for (int i = 0; i < aggregations.size(); i++) {
            long start = System.nanoTime();
            reduced.add(merge(aggregations.get(i), column(complete, i)));
            mergeTimes.accept(AggregationWriter.typeName(aggregations.get(i)), System.nanoTime() - start);
        }
        return reduced;
    }

    PartialAggregation merge(Aggregation aggregation, List<PartialAggregation> partials) {
        Metric metric = Metrics.find(aggregation);
        if (partials.size() == 1 && (metric != null || aggregation.hasTable())) {
            return partials.getFirst();
        }
        if (partials.isEmpty()) {
            addResults(1);
        }
        PartialAggregation.Builder merged = PartialAggregation.newBuilder();
        partials.stream()
                .filter(partial -> partial.getFormat().getKind() != ValueFormat.Kind.KIND_UNSPECIFIED)
                .max(Comparator.comparing(partial -> aggregation.hasTerms() && TermsMerger.hasDecimals(partial)))
                .ifPresent(partial -> {
                    formats.putIfAbsent(aggregation, partial.getFormat());
                    merged.setFormat(partial.getFormat());
                });
        if (partials.isEmpty() && formats.containsKey(aggregation)) {
            merged.setFormat(formats.get(aggregation));
        }
        switch (aggregation.getKindCase()) {
            case TERMS -> merged.setTerms(new TermsMerger(aggregation, this).merge(partials));
            case HISTOGRAM, DATE_HISTOGRAM ->
                merged.setHistogram(new HistogramMerger(aggregation, this).merge(partials));
            case RANGE -> merged.setRange(RangeMerger.ranges(aggregation, partials, this));
            case FILTERS, NESTED, SAMPLER, JOIN -> merged.setFilters(RangeMerger.filters(aggregation, partials, this));
            case TABLE ->
                partials.forEach(partial ->
                        merged.getTableBuilder().addAllShards(partial.getTable().getShardsList()));

            case COMPOSITE -> merged.setTerms(CompositeMerger.merge(aggregation, partials, this));
            case AUTO_HISTOGRAM ->
                merged.setHistogram(
                        aggregation.getAutoHistogram().getDate()
                                ? new AutoDateHistogramMerger(aggregation, this).merge(partials)
                                : VariableWidthHistogramMerger.merge(aggregation, partials, this));
            default -> Objects.requireNonNull(metric).merger().merge(aggregation, partials, merged);
        }
        return merged.build();
    }

    /**
     * Returns the sub-aggregations of one bucket.
     *
     * @param all the sub-aggregations of all buckets of {@code parent}, bucket by bucket
     */
    static List<PartialAggregation> ofBucket(Aggregation parent, List<PartialAggregation> all, int bucket) {
        int count = parent.getSubAggregationsCount();
        return all.subList(bucket * count, (bucket + 1) * count);
    }

    /**
     * Merges the sub-aggregations of one bucket.
     *
     * @param shards for each shard that has the bucket, its partial results in the order of the request
     */
    List<PartialAggregation> mergeSubAggregations(Aggregation parent, List<List<PartialAggregation>> shards) {
        int count = parent.getSubAggregationsCount();
        if (count == 0) {
            return List.of();
        }
        List<PartialAggregation> merged = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            merged.add(merge(parent.getSubAggregations(i), column(shards, i)));
        }
        return merged;
    }

    private static List<PartialAggregation> column(List<List<PartialAggregation>> shards, int aggregation) {
        List<PartialAggregation> partials = new ArrayList<>(shards.size());
        for (List<PartialAggregation> shard : shards) {
            partials.add(shard.get(aggregation));
        }
        return partials;
    }

    /**
     * Returns the bounds that a shard resolved for a range aggregation. They are the same in every bucket of its
     * parent.
     *
     * @param shards the partial results of one bucket
     * @return null if no shard has sent a partial result for this aggregation so far
     */
    @Nullable
    RangePartial bounds(Aggregation aggregation, List<RangePartial> shards) {
        if (!shards.isEmpty()) {
            ranges.putIfAbsent(aggregation, shards.getFirst());
        }
        return ranges.get(aggregation);
    }

    /** Compiles and runs the scripts of the reduce phase. */
    public Scripts scripts() {
        return scripts;
    }

    /** Pays for results that no shard has sent. Throws CIRCUIT_BREAKING. */
    public void addResults(long count) {
        memory.add(count * EMPTY_RESULT_BYTES, "<reduce_aggs>");
    }

    /** Throws TOO_MANY_BUCKETS if the response would have more than the maximum. */
    public void addBuckets(long count) {
        buckets += count;
        if (buckets > maxBuckets) {
            throw new SearchException(
                    ErrorCode.TOO_MANY_BUCKETS,
                    "Trying to create too many buckets. Must be less than or equal to: [" + maxBuckets + "] but was ["
                            + buckets
                            + "]. This limit can be set by changing the [search.max_buckets] cluster level setting.");
        }
    }
}
