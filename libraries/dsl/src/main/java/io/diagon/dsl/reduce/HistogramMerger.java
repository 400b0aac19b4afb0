package io.diagon.dsl.reduce;

import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.BucketOrder;
import io.diagon.protocol.aggregation.DateHistogramAggregation;
import io.diagon.protocol.aggregation.HistogramAggregation;
import io.diagon.protocol.aggregation.HistogramPartial;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;

/**
 * Merges {@code histogram} and {@code date_histogram}, and adds empty buckets. Keys are doubles, which represent
 * milliseconds exactly.
 */
final class HistogramMerger {
    private final Aggregation aggregation;
    private final AggregationReducer reducer;
    private final boolean dates;
    private final long minDocCount;
    private final List<BucketOrder> orders;
    /** Returns the key of the next bucket. */
    private final DoubleUnaryOperator next;
    /** The first and the last key that {@code extended_bounds} requires; NaN if there is no bound. */
    private final double min;

    private final double max;

    HistogramMerger(Aggregation aggregation, AggregationReducer reducer) {
        this.aggregation = aggregation;
        this.reducer = reducer;
        this.dates = aggregation.hasDateHistogram();
        this.next = next(aggregation);
        if (dates) {
            DateHistogramAggregation request = aggregation.getDateHistogram();
            DateRounding rounding = new DateRounding(request);
            minDocCount = request.getMinDocCount();
            orders = request.getOrderList();
            min = request.hasExtendedMinMillis() ? rounding.bound(request.getExtendedMinMillis()) : Double.NaN;
            max = request.hasExtendedMaxMillis() ? rounding.bound(request.getExtendedMaxMillis()) : Double.NaN;
        } else {
            HistogramAggregation request = aggregation.getHistogram();
            minDocCount = request.getMinDocCount();
            orders = request.getOrderList();
            min = request.hasExtendedMin() ? floor(request, request.getExtendedMin()) : Double.NaN;
            max = request.hasExtendedMax() ? floor(request, request.getExtendedMax()) : Double.NaN;
        }
    }

    /** Returns the function from the key of a bucket to the next key. */
    static DoubleUnaryOperator next(Aggregation aggregation) {
        if (aggregation.hasDateHistogram()) {
            DateRounding rounding = new DateRounding(aggregation.getDateHistogram());
            return key -> rounding.next((long) key);
        }
        HistogramAggregation request = aggregation.getHistogram();
        // Keys are rounded to multiples of the interval, so that rounding errors do not add up over many buckets.
        return key -> key(request, Math.rint(multiple(request, key + request.getInterval())));
    }

    private static double floor(HistogramAggregation request, double value) {
        return key(request, Math.floor(multiple(request, value)));
    }

    private static double multiple(HistogramAggregation request, double value) {
        return (value - request.getOffset()) / request.getInterval();
    }

    private static double key(HistogramAggregation request, double multiple) {
        return multiple * request.getInterval() + request.getOffset();
    }

    private static final class Bucket extends MergedBucket {
        private final double key;

        Bucket(double key) {
            this.key = key;
        }

        int compareKey(Bucket other) {
            return Double.compare(key, other.key);
        }
    }

    HistogramPartial merge(List<EncodedPartial> partials) {
        List<Bucket> buckets = byKey(partials);
        reducer.addBuckets(buckets.size());
        if (reducer.finishes() && minDocCount == 0) {
            buckets = withEmptyBuckets(buckets);
        } else if (reducer.finishes()) {
            buckets.removeIf(bucket -> bucket.docCount < minDocCount);
        }
        // Range aggregations take the bounds of their ranges from the shards' results, and empty buckets have none.
        // So the buckets with documents come first, and the reducer remembers their bounds.
        buckets.stream().filter(bucket -> !bucket.isEmpty()).forEach(this::mergeSubAggregations);
        buckets.stream().filter(MergedBucket::isEmpty).forEach(this::mergeSubAggregations);
        if (reducer.finishes()) {
            buckets.sort(MergedBucket.comparator(aggregation, orders, Bucket::compareKey));
        }
        HistogramPartial.Builder merged = HistogramPartial.newBuilder();
        for (Bucket bucket : buckets) {
            if (dates) {
                merged.addLongKeys((long) bucket.key);
            } else {
                merged.addKeys(bucket.key);
            }
            merged.addDocCounts(bucket.docCount).addAllSubAggregations(bucket.subAggregations);
        }
        return merged.build();
    }

    private void mergeSubAggregations(MergedBucket bucket) {
        bucket.mergeSubAggregations(aggregation, reducer);
    }

    private List<Bucket> byKey(List<EncodedPartial> partials) {
        Map<Double, Bucket> byKey = new LinkedHashMap<>(); // keeps the ascending runs, which sort fast
        for (EncodedPartial partial : partials) {
            ShardHistogram shard = ShardHistogram.of(partial);
            for (int i = 0; i < shard.buckets().getDocCountsCount(); i++) {
                double key =
                        dates ? shard.buckets().getLongKeys(i) : shard.buckets().getKeys(i);
                byKey.computeIfAbsent(key, Bucket::new).add(aggregation, shard, i);
                reducer.holdBuckets(byKey.size());
            }
        }
        List<Bucket> buckets = new ArrayList<>(byKey.values());
        buckets.sort(Bucket::compareKey);
        return buckets;
    }

    /** Adds empty buckets between the given buckets and out to the extended bounds. */
    private List<Bucket> withEmptyBuckets(List<Bucket> buckets) {
        List<Bucket> filled = new ArrayList<>();
        if (buckets.isEmpty()) {
            if (!Double.isNaN(min) && !Double.isNaN(max)) {
                addEmptyBuckets(filled, min, Math.nextUp(max));
            }
            return filled;
        }
        if (!Double.isNaN(min)) {
            addEmptyBuckets(filled, min, buckets.getFirst().key);
        }
        for (Bucket bucket : buckets) {
            if (bucket != buckets.getFirst()) {
                addEmptyBuckets(filled, next.applyAsDouble(filled.getLast().key), bucket.key);
            }
            filled.add(bucket);
        }
        if (!Double.isNaN(max)) {
            addEmptyBuckets(filled, next.applyAsDouble(filled.getLast().key), Math.nextUp(max));
        }
        return filled;
    }

    private void addEmptyBuckets(List<Bucket> filled, double from, double end) {
        double key = from;
        while (key < end) {
            reducer.addBuckets(1);
            filled.add(new Bucket(key));
            double nextKey = next.applyAsDouble(key);
            if (!(nextKey > key)) {
                // The interval is too small to change a double of this size, so the loop would never end.
                // This number of buckets is above every limit: the call throws.
                reducer.addBuckets(1L << Integer.SIZE);
            }
            key = nextKey;
        }
    }
}
