package io.diagon.dsl.reduce.pipeline;

import io.diagon.dsl.reduce.pipeline.Buckets.Bucket;
import io.diagon.protocol.aggregation.BucketOrder;
import io.diagon.protocol.aggregation.PipelineAggregation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code bucket_sort}: sorts the buckets of its parent, and keeps a part of them. */
final class BucketSort {
    private final Buckets buckets;
    private final PipelineAggregation pipeline;
    private final List<BucketOrder> orders;

    BucketSort(Buckets buckets, PipelineAggregation pipeline) {
        this.buckets = buckets;
        this.pipeline = pipeline;
        this.orders = pipeline.getOrderList();
    }

    /** @param values for each order; null if the bucket has none */
    private record SortedBucket(Bucket bucket, List<@Nullable Comparable<?>> values) {}

    List<Bucket> sorted() {
        List<Bucket> sorted = buckets.all;
        if (!orders.isEmpty()) {
            List<BucketValues> sources = orders.stream()
                    .map(order -> new BucketValues(buckets, order.getPath(), pipeline))
                    .toList();
            sorted = buckets.all.stream()
                    .map(bucket -> new SortedBucket(bucket, values(bucket, sources)))
                    .filter(bucket -> pipeline.getInsertZeros()
                            || bucket.values().stream().anyMatch(value -> value != null))
                    .sorted(this::compare)
                    .map(SortedBucket::bucket)
                    .toList();
        }
        int from = Math.min(pipeline.getFrom(), sorted.size());
        int size = pipeline.getSize() == 0 ? sorted.size() : pipeline.getSize();
        return new ArrayList<>(sorted.subList(from, (int) Math.min((long) from + size, sorted.size())));
    }

    private List<@Nullable Comparable<?>> values(Bucket bucket, List<BucketValues> sources) {
        List<@Nullable Comparable<?>> values = new ArrayList<>(sources.size());
        for (int i = 0; i < sources.size(); i++) {
            if (orders.get(i).getPath().equals("_key")) {
                values.add(bucket.key());
            } else {
                Double value = sources.get(i).of(bucket);
                values.add(value == null || value.isNaN() ? null : value);
            }
        }
        return values;
    }

    /** Buckets without a value come last in both directions. */
    private int compare(SortedBucket a, SortedBucket b) {
        for (int i = 0; i < orders.size(); i++) {
            Comparable<?> left = a.values().get(i);
            Comparable<?> right = b.values().get(i);
            int result = left == null || right == null
                    ? Boolean.compare(left == null, right == null)
                    : compareValues(left, right) * (orders.get(i).getAscending() ? 1 : -1);
            if (result != 0) {
                return result;
            }
        }
        return 0;
    }

    /** Values of one order have the same type, but keys of indices with different mappings do not. */
    @SuppressWarnings("unchecked")
    private static int compareValues(Comparable<?> left, Comparable<?> right) {
        return left.getClass() == right.getClass()
                ? ((Comparable<Object>) left).compareTo(right)
                : left.toString().compareTo(right.toString());
    }
}
