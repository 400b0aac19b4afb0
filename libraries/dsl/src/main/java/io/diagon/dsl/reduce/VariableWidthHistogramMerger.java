package io.diagon.dsl.reduce;

import static java.util.Objects.requireNonNull;

import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.HistogramPartial;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Merges {@code variable_width_histogram}: joins the two closest buckets until there are no more than requested. The
 * key of a bucket is its mean.
 */
final class VariableWidthHistogramMerger {
    private VariableWidthHistogramMerger() {}

    private static final class Bucket extends MergedBucket {
        private double mean;
        private double min;
        private double max;
        /** The neighbours; null at the ends. */
        private @Nullable Bucket previous;

        private @Nullable Bucket next;

        Bucket(double mean, double min, double max) {
            this.mean = mean;
            this.min = min;
            this.max = max;
        }

        double distanceToNext() {
            return next == null ? Double.POSITIVE_INFINITY : next.mean - mean;
        }

        void join(Bucket other) {
            mean = (mean * docCount + other.mean * other.docCount) / (docCount + other.docCount);
            min = Math.min(min, other.min);
            max = Math.max(max, other.max);
            add(other);
        }

        int compareKey(Bucket other) {
            return Double.compare(mean, other.mean);
        }
    }

    static HistogramPartial merge(Aggregation aggregation, List<EncodedPartial> partials, AggregationReducer reducer) {
        List<Bucket> buckets = new ArrayList<>();
        for (EncodedPartial partial : partials) {
            ShardHistogram histogram = ShardHistogram.of(partial);
            HistogramPartial shard = histogram.buckets();
            for (int i = 0; i < shard.getDocCountsCount(); i++) {
                Bucket bucket = new Bucket(shard.getKeys(i), shard.getMinimums(i), shard.getMaximums(i));
                bucket.add(aggregation, histogram, i);
                buckets.add(bucket);
            }
        }
        buckets.sort(Bucket::compareKey);
        joinEqual(buckets);
        joinClosest(buckets, aggregation.getAutoHistogram().getBuckets());
        reducer.addBuckets(buckets.size());
        HistogramPartial.Builder merged = HistogramPartial.newBuilder();
        for (int i = 0; i < buckets.size(); i++) {
            Bucket bucket = buckets.get(i);
            if (i + 1 < buckets.size() && buckets.get(i + 1).min < bucket.max) {
                // The values of two clusters of different shards overlap.
                bucket.max = (bucket.max + buckets.get(i + 1).min) / 2;
                buckets.get(i + 1).min = bucket.max;
            }
            bucket.mergeSubAggregations(aggregation, reducer);
            merged.addKeys(bucket.mean)
                    .addMinimums(bucket.min)
                    .addMaximums(bucket.max)
                    .addDocCounts(bucket.docCount)
                    .addAllSubAggregations(bucket.subAggregations);
        }
        return merged.build();
    }

    private static void joinEqual(List<Bucket> buckets) {
        List<Bucket> distinct = new ArrayList<>();
        for (Bucket bucket : buckets) {
            if (!distinct.isEmpty() && distinct.getLast().compareKey(bucket) == 0) {
                distinct.getLast().join(bucket);
            } else {
                distinct.add(bucket);
            }
        }
        buckets.clear();
        buckets.addAll(distinct);
    }

    private static void joinClosest(List<Bucket> buckets, int wanted) {
        for (int i = 0; i < buckets.size(); i++) {
            buckets.get(i).previous = i == 0 ? null : buckets.get(i - 1);
            buckets.get(i).next = i + 1 == buckets.size() ? null : buckets.get(i + 1);
        }
        TreeSet<Bucket> byDistance = new TreeSet<>(Comparator.comparing((Bucket bucket) -> bucket.next == null)
                .thenComparingDouble(Bucket::distanceToNext)
                .thenComparing(Bucket::compareKey));
        byDistance.addAll(buckets);
        while (byDistance.size() > wanted) {
            Bucket closest = byDistance.removeFirst();
            Bucket joined = requireNonNull(closest.next);
            byDistance.remove(joined);
            Bucket previous = closest.previous;
            if (previous != null) {
                byDistance.remove(previous);
            }
            closest.join(joined);
            closest.next = joined.next;
            if (joined.next != null) {
                joined.next.previous = closest;
            }
            byDistance.add(closest);
            if (previous != null) {
                byDistance.add(previous);
            }
        }
        buckets.clear();
        buckets.addAll(byDistance);
        buckets.sort(Bucket::compareKey);
    }
}
