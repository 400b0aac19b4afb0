package io.diagon.dsl.reduce;

import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.BucketOrder;
import io.diagon.protocol.aggregation.HistogramPartial;
import io.diagon.protocol.aggregation.PartialAggregation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** A bucket during the merge. */
class MergedBucket {
    /** The sub-aggregations of the bucket from each shard that has it. */
    private final List<List<PartialAggregation>> shards = new ArrayList<>(4);

    long docCount;
    List<PartialAggregation> subAggregations = List.of();

    void add(long docs, List<PartialAggregation> partials) {
        docCount += docs;
        shards.add(partials);
    }

    /** Adds the bucket at this position of a shard's histogram. */
    void add(Aggregation aggregation, HistogramPartial shard, int position) {
        add(
                shard.getDocCounts(position),
                AggregationReducer.ofBucket(aggregation, shard.getSubAggregationsList(), position));
    }

    /** @param other a bucket with the same key */
    void add(MergedBucket other) {
        docCount += other.docCount;
        shards.addAll(other.shards);
    }

    /** Returns whether no shard has the bucket, so that the merger added it. */
    boolean isEmpty() {
        return shards.isEmpty();
    }

    void mergeSubAggregations(Aggregation aggregation, AggregationReducer reducer) {
        subAggregations = reducer.mergeSubAggregations(aggregation, shards);
    }

    /** Compares buckets by the orders of the request, then by ascending key. */
    static <B extends MergedBucket> Comparator<B> comparator(
            Aggregation aggregation, List<BucketOrder> orders, Comparator<B> byKey) {
        return (a, b) -> {
            for (BucketOrder order : orders) {
                int result =
                        switch (order.getPath()) {
                            case "_count" -> direction(order, Long.compareUnsigned(a.docCount, b.docCount));
                            case "_key" -> direction(order, byKey.compare(a, b));
                            default ->
                                metric(
                                        order,
                                        OrderPaths.value(aggregation, order.getPath(), a.subAggregations),
                                        OrderPaths.value(aggregation, order.getPath(), b.subAggregations));
                        };
                if (result != 0) {
                    return result;
                }
            }
            return byKey.compare(a, b);
        };
    }

    private static int direction(BucketOrder order, int natural) {
        return order.getAscending() ? natural : -natural;
    }

    /** Buckets without a value (NaN) come last in both directions. */
    private static int metric(BucketOrder order, double a, double b) {
        if (Double.isNaN(a) || Double.isNaN(b)) {
            return Boolean.compare(Double.isNaN(a), Double.isNaN(b));
        }
        return direction(order, Double.compare(a, b));
    }
}
