package io.diagon.dsl.reduce;

import static io.diagon.dsl.reduce.AggregationReducer.ofBucket;

import com.google.protobuf.ByteString;
import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.FiltersAggregation;
import io.diagon.protocol.aggregation.FiltersPartial;
import io.diagon.protocol.aggregation.RangeAggregation;
import io.diagon.protocol.aggregation.RangePartial;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Merges {@code range}, {@code date_range} and {@code filters}. Every shard returns all their buckets in the order of
 * the request.
 */
final class RangeMerger {
    private RangeMerger() {}

    private static List<MergedBucket> emptyBuckets(int count, AggregationReducer reducer) {
        reducer.addBuckets(count);
        return IntStream.range(0, count).mapToObj(_ -> new MergedBucket()).toList();
    }

    static RangePartial ranges(Aggregation aggregation, List<EncodedPartial> partials, AggregationReducer reducer) {
        RangeAggregation request = aggregation.getRange();
        List<MergedBucket> buckets = emptyBuckets(request.getRangesCount(), reducer);
        RangePartial first = null;
        for (EncodedPartial partial : partials) {
            RangePartial.Builder shard = RangePartial.newBuilder();
            List<ByteString> subAggregations = partial.split(RangePartial.SUB_AGGREGATIONS_FIELD_NUMBER, shard);
            for (int i = 0; i < shard.getDocCountsCount(); i++) {
                buckets.get(i).add(shard.getDocCounts(i), ofBucket(aggregation, subAggregations, i));
            }
            if (first == null && shard.getDocCountsCount() > 0) {
                first = shard.build();
            }
        }
        if (first == null && !reducer.finishes()) {
            return RangePartial.getDefaultInstance();
        }
        RangePartial resolvedBounds = reducer.bounds(aggregation, first);
        ToDoubleFunction<Integer> from = range -> resolvedBounds != null
                ? resolvedBounds.getFrom(range)
                : request.getRanges(range).hasFrom() ? request.getRanges(range).getFrom() : Double.NEGATIVE_INFINITY;
        ToDoubleFunction<Integer> to = range -> resolvedBounds != null
                ? resolvedBounds.getTo(range)
                : request.getRanges(range).hasTo() ? request.getRanges(range).getTo() : Double.POSITIVE_INFINITY;
        List<Integer> positions = IntStream.range(0, request.getRangesCount())
                .boxed()
                .sorted(
                        reducer.finishes()
                                ? Comparator.comparingDouble(from).thenComparingDouble(to)
                                : Comparator.<Integer>naturalOrder())
                .toList();
        RangePartial.Builder merged = RangePartial.newBuilder().addAllPositions(positions);
        for (int range : positions) {
            MergedBucket bucket = buckets.get(range);
            bucket.mergeSubAggregations(aggregation, reducer);
            merged.addDocCounts(bucket.docCount).addAllSubAggregations(bucket.subAggregations);
            merged.addFrom(from.applyAsDouble(range)).addTo(to.applyAsDouble(range));
        }
        return merged.build();
    }

    static FiltersPartial filters(Aggregation aggregation, List<EncodedPartial> partials, AggregationReducer reducer) {
        FiltersAggregation filters = aggregation.getFilters();
        int count = filters.getFiltersCount() == 0 ? 1 : filters.getFiltersCount() + (filters.getOtherBucket() ? 1 : 0);
        List<MergedBucket> buckets = emptyBuckets(count, reducer);
        int sent = 0;
        for (EncodedPartial partial : partials) {
            FiltersPartial.Builder shard = FiltersPartial.newBuilder();
            List<ByteString> subAggregations = partial.split(FiltersPartial.SUB_AGGREGATIONS_FIELD_NUMBER, shard);
            for (int i = 0; i < Math.min(count, shard.getDocCountsCount()); i++) {
                buckets.get(i).add(shard.getDocCounts(i), ofBucket(aggregation, subAggregations, i));
                sent = Math.max(sent, i + 1);
            }
        }
        FiltersPartial.Builder merged = FiltersPartial.newBuilder();
        for (int i = 0; i < (reducer.finishes() ? count : sent); i++) {
            MergedBucket bucket = buckets.get(i);
            bucket.mergeSubAggregations(aggregation, reducer);
            merged.addDocCounts(bucket.docCount).addPositions(i).addAllSubAggregations(bucket.subAggregations);
        }
        return merged.build();
    }
}
