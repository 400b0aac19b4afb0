package io.diagon.dsl.reduce;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.dsl.aggregation.metric.Metric;
import io.diagon.dsl.aggregation.metric.Metrics;
import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.MessageHeap;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.RangePartial;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.search.FetchedHits;
import io.diagon.script.Scripts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reduces the partial aggregation results of the shards of one search to one result, and limits the number of buckets
 * in the response. Without any partial result it returns the result of an empty index.
 */
public final class AggregationReducer {
    /** The messages of one result, without the lists that grow with its bytes. {@link PartialReduce} pays for those. */
    private static final int RESULT_BYTES = 160;

    /** The objects of a bucket and its key during a merge. */
    private static final int BUCKET_BYTES = 256;

    private static final int STEPS_PER_DEFINED_BYTE = 8;

    private static final Scripts INLINE_SCRIPTS = new Scripts(_ -> ClusterState.UNKNOWN);

    private final RequestScope scope = RequestScope.current();
    private final int maxBuckets;
    private final MemoryAccount memory;
    private final Scripts scripts;
    private final IdentityHashMap<Aggregation, RangePartial> ranges = new IdentityHashMap<>();
    /** The formats of aggregations, for empty buckets that no shard has returned. */
    private final IdentityHashMap<Aggregation, ValueFormat> formats = new IdentityHashMap<>();

    private final Map<ByteString, ValueFormat> decodedFormats = new HashMap<>();
    private final IdentityHashMap<Aggregation, HistogramMerger> histograms = new IdentityHashMap<>();
    private final boolean finishes;
    private final boolean finishesMetrics;
    private long buckets;
    private int heldBuckets;
    private long heldHitBytes;

    /**
     * @param maxBuckets how many buckets may be merged, with those that {@code min_doc_count} removes then
     *     ({@code search.max_buckets})
     */
    public AggregationReducer(int maxBuckets, MemoryAccount memory, Scripts scripts) {
        this(maxBuckets, memory, scripts, true, true);
    }

    private AggregationReducer(
            int maxBuckets, MemoryAccount memory, Scripts scripts, boolean finishes, boolean finishesMetrics) {
        this.finishesMetrics = finishesMetrics;
        this.finishes = finishes;
        this.scripts = scripts;
        this.memory = memory.inSteps();
        this.maxBuckets = maxBuckets;
    }

    /** For aggregations without stored scripts. */
    public AggregationReducer(int maxBuckets, MemoryAccount memory) {
        this(maxBuckets, memory, INLINE_SCRIPTS);
    }

    /**
     * For results that are merged again. It runs no scripts, and neither sorts, adds nor drops buckets.
     *
     * @param finishesMetrics whether metrics become as small as those of one shard, at a cost in precision
     */
    static AggregationReducer unfinished(MemoryAccount memory, boolean finishesMetrics) {
        return new AggregationReducer(Integer.MAX_VALUE, memory, INLINE_SCRIPTS, false, finishesMetrics);
    }

    /** Whether this is the last reduce. */
    boolean finishes() {
        return finishes;
    }

    /**
     * Returns one result for each aggregation, in the order of the request.
     *
     * @param shards for each shard, its encoded partial results in the same order; none if it has timed out
     * @param mergeTimes gets the type of each aggregation and the nanoseconds of its merge
     */
    public List<PartialAggregation> reduce(
            List<Aggregation> aggregations, List<List<ByteString>> shards, ObjLongConsumer<String> mergeTimes) {
        List<ByteString> all = new ArrayList<>();
        shards.forEach(all::addAll);
        List<PartialAggregation> reduced = new ArrayList<>(aggregations.size());
        for (int i = 0; i < aggregations.size(); i++) {
            long start = System.nanoTime();
            reduced.add(merge(aggregations.get(i), column(all, i, aggregations.size())));
            mergeTimes.accept(AggregationWriter.typeName(aggregations.get(i)), System.nanoTime() - start);
        }
        return reduced;
    }

    private PartialAggregation merge(Aggregation aggregation, List<EncodedPartial> partials) {
        addResults(1);
        scope.spend((long) STEPS_PER_DEFINED_BYTE * definedBytes(aggregation));
        // An automatic histogram chooses its buckets by those of all shards.
        if (!finishes && (partials.size() == 1 || aggregation.hasAutoHistogram())) {
            PartialAggregation.Builder unchanged = PartialAggregation.newBuilder();
            partials.forEach(partial -> unchanged.addParts(partial.bytes()));
            return unchanged.build();
        }
        Metric metric = Metrics.find(aggregation);
        if (partials.size() == 1 && !partials.getFirst().isUnfinished() && (metric != null || aggregation.hasTable())) {
            return partials.getFirst().decode();
        }
        boolean isFinished = metric == null ? finishes : finishesMetrics;
        PartialAggregation.Builder merged = PartialAggregation.newBuilder().setIsUnfinished(!isFinished);
        ValueFormat format = partials.isEmpty() ? formats.get(aggregation) : format(aggregation, partials);
        if (format != null) {
            formats.putIfAbsent(aggregation, format);
            merged.setFormat(format);
        }
        switch (aggregation.getKindCase()) {
            case TERMS -> merged.setTerms(new TermsMerger(aggregation, this).merge(partials, merged.getFormat()));
            case HISTOGRAM, DATE_HISTOGRAM ->
                merged.setHistogram(histograms
                        .computeIfAbsent(aggregation, _ -> new HistogramMerger(aggregation, this))
                        .merge(partials));
            case RANGE -> merged.setRange(RangeMerger.ranges(aggregation, partials, this));
            case FILTERS, NESTED, SAMPLER, JOIN -> merged.setFilters(RangeMerger.filters(aggregation, partials, this));
            case TABLE ->
                partials.forEach(partial -> merged.getTableBuilder()
                        .addAllShards(partial.decode().getTable().getShardsList()));

            case COMPOSITE -> merged.setTerms(CompositeMerger.merge(aggregation, partials, this));
            case AUTO_HISTOGRAM ->
                merged.setHistogram(
                        aggregation.getAutoHistogram().getDate()
                                ? new AutoDateHistogramMerger(aggregation, this).merge(partials)
                                : VariableWidthHistogramMerger.merge(aggregation, partials, this));
            default -> {
                if (aggregation.hasTopHits()) {
                    holdHits(partials);
                }
                Objects.requireNonNull(metric).merger().merge(aggregation, partials, merged);
            }
        }
        return merged.build();
    }

    /** Decoded hits may take twenty times their bytes. Those of one bucket use the memory of earlier ones again. */
    private void holdHits(List<EncodedPartial> partials) {
        long bytes = partials.stream()
                .mapToLong(partial -> MessageHeap.objectsIfLarge(FetchedHits.getDescriptor(), partial.content()))
                .sum();
        if (bytes > heldHitBytes) {
            memory.add(bytes - heldHitBytes, "<reduce_aggs>");
            heldHitBytes = bytes;
        }
    }

    /** A merge or a writer may read so much of the definition for each bucket. Only shards read filters. */
    private static int definedBytes(Aggregation aggregation) {
        int bytes = aggregation.getSerializedSize() - aggregation.getFilters().getSerializedSize();
        for (int i = 0; i < aggregation.getSubAggregationsCount(); i++) {
            bytes -= aggregation.getSubAggregations(i).getSerializedSize();
        }
        return bytes;
    }

    /** Returns the format of the first shard that has the field. For terms, decimals win over other types. */
    private @Nullable ValueFormat format(Aggregation aggregation, List<EncodedPartial> partials) {
        ValueFormat first = null;
        for (EncodedPartial partial : partials) {
            ValueFormat format = decodedFormats.computeIfAbsent(partial.encodedFormat(), _ -> partial.format());
            if (format.getKind() == ValueFormat.Kind.KIND_UNSPECIFIED) {
                continue;
            }
            if (!aggregation.hasTerms() || format.getKind() == ValueFormat.Kind.DOUBLE) {
                return format;
            }
            first = first == null ? format : first;
        }
        return first;
    }

    /**
     * Returns the sub-aggregations of one bucket.
     *
     * @param all the sub-aggregations of all buckets of {@code parent}, bucket by bucket
     */
    static <T> List<T> ofBucket(Aggregation parent, List<T> all, int bucket) {
        int count = parent.getSubAggregationsCount();
        return all.subList(bucket * count, (bucket + 1) * count);
    }

    /**
     * Merges the sub-aggregations of one bucket.
     *
     * @param shards the partial results of the shards that have the bucket, shard by shard
     */
    List<PartialAggregation> mergeSubAggregations(Aggregation parent, List<ByteString> shards) {
        int count = parent.getSubAggregationsCount();
        if (count == 0) {
            return List.of();
        }
        List<PartialAggregation> merged = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            merged.add(merge(parent.getSubAggregations(i), column(shards, i, count)));
        }
        return merged;
    }

    private static List<EncodedPartial> column(List<ByteString> shards, int aggregation, int aggregations) {
        List<EncodedPartial> partials = new ArrayList<>(shards.size() / aggregations);
        for (int i = aggregation; i < shards.size(); i += aggregations) {
            EncodedPartial.addTo(partials, shards.get(i));
        }
        return partials;
    }

    /**
     * Returns the bounds that a shard resolved for a range aggregation. They are the same in every bucket of its
     * parent.
     *
     * @param shard a partial result of one bucket; null if there is none
     * @return null if no shard has sent a partial result for this aggregation so far
     */
    @Nullable
    RangePartial bounds(Aggregation aggregation, @Nullable RangePartial shard) {
        if (shard != null) {
            ranges.putIfAbsent(aggregation, shard);
        }
        return ranges.get(aggregation);
    }

    /** Compiles and runs the scripts of the reduce phase. */
    public Scripts scripts() {
        return scripts;
    }

    /** Pays for the buckets of the largest merge, with those that it drops. Throws CIRCUIT_BREAKING. */
    void holdBuckets(int count) {
        if (count > heldBuckets) {
            memory.add((long) (count - heldBuckets) * BUCKET_BYTES, "<reduce_aggs>");
            heldBuckets = count;
        }
    }

    /** Pays for the messages of results. Throws CIRCUIT_BREAKING. */
    public void addResults(long count) {
        memory.add(count * RESULT_BYTES, "<reduce_aggs>");
    }

    /** Pays for buckets. Throws TOO_MANY_BUCKETS if the response would have more than the maximum. */
    public void addBuckets(long count) {
        buckets += count;
        if (buckets > maxBuckets) {
            throw new SearchException(
                    ErrorCode.TOO_MANY_BUCKETS,
                    "Trying to create too many buckets. Must be less than or equal to: [" + maxBuckets + "] but was ["
                            + buckets
                            + "]. This limit can be set by changing the [search.max_buckets] cluster level setting.");
        }
        addResults(count); // no shard has sent the empty ones
    }
}
