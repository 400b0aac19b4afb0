package io.diagon.dsl.reduce;

import com.google.common.collect.Ordering;
import com.google.protobuf.ByteString;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.BucketOrder;
import io.diagon.protocol.aggregation.PartialAggregation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A bucket during the merge. */
class MergedBucket {
    /** The encoded sub-aggregations of the bucket, shard by shard. Most of many terms come from few shards. */
    private final List<ByteString> shards = new ArrayList<>(2);
    /** By order of the request: the value of its sub-aggregation. Null before the first comparison by one. */
    private double @Nullable [] orderValues;

    long docCount;
    List<PartialAggregation> subAggregations = List.of();

    void add(long docs, List<ByteString> partials) {
        docCount += docs;
        for (int i = 0; i < partials.size(); i++) {
            shards.add(partials.get(i));
        }
    }

    /** Adds the bucket at this position of a shard's histogram. */
    void add(Aggregation aggregation, ShardHistogram shard, int position) {
        add(
                shard.buckets().getDocCounts(position),
                AggregationReducer.ofBucket(aggregation, shard.subAggregations(), position));
    }

    /** @param other a bucket with the same key */
    void add(MergedBucket other) {
        docCount += other.docCount;
        shards.addAll(other.shards);
    }

    /** Returns whether no shard has sent sub-aggregations for the bucket. */
    boolean isEmpty() {
        return shards.isEmpty();
    }

    void mergeSubAggregations(Aggregation aggregation, AggregationReducer reducer) {
        subAggregations = reducer.mergeSubAggregations(aggregation, shards);
    }

    /** Compares buckets by the orders of the request, then by ascending key. */
    static <B extends MergedBucket> Comparator<B> comparator(
            Aggregation aggregation, List<BucketOrder> orders, Comparator<B> byKey) {
        List<Comparator<B>> criteria = new ArrayList<>();
        for (int i = 0; i < orders.size(); i++) {
            int position = i;
            BucketOrder order = orders.get(i);
            Comparator<B> next =
                    switch (order.getPath()) {
                        case "_count" -> (a, b) -> direction(order, Long.compareUnsigned(a.docCount, b.docCount));
                        case "_key" -> order.getAscending() ? byKey : byKey.reversed();
                        default ->
                            (a, b) -> metric(
                                    order,
                                    a.orderValues(aggregation, orders)[position],
                                    b.orderValues(aggregation, orders)[position]);
                    };
            criteria.add(next);
        }
        criteria.add(byKey);
        return Ordering.compound(criteria);
    }

    double[] orderValues(Aggregation aggregation, List<BucketOrder> orders) {
        if (orderValues == null) {
            orderValues = new double[orders.size()];
            Arrays.setAll(
                    orderValues,
                    i -> isByMetric(orders.get(i))
                            ? OrderPaths.value(aggregation, orders.get(i).getPath(), subAggregations)
                            : 0);
        }
        return orderValues;
    }

    static boolean isByMetric(BucketOrder order) {
        return !order.getPath().equals("_count") && !order.getPath().equals("_key");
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
