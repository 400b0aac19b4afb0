package io.diagon.dsl.reduce;

import static io.diagon.dsl.reduce.AggregationReducer.ofBucket;

import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.FiltersAggregation;
import io.diagon.protocol.aggregation.FiltersPartial;
import io.diagon.protocol.aggregation.PartialAggregation;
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

    static RangePartial ranges(Aggregation aggregation, List<PartialAggregation> partials, AggregationReducer reducer) {
        List<RangePartial> shards = partials.stream()
                .map(PartialAggregation::getRange)
                .filter(shard -> shard.getDocCountsCount() > 0)
                .toList();
        RangeAggregation request = aggregation.getRange();
        reducer.addBuckets(request.getRangesCount());
        RangePartial resolvedBounds = reducer.bounds(aggregation, shards);
        ToDoubleFunction<Integer> from = range -> resolvedBounds != null
                ? resolvedBounds.getFrom(range)
                : request.getRanges(range).hasFrom() ? request.getRanges(range).getFrom() : Double.NEGATIVE_INFINITY;
        ToDoubleFunction<Integer> to = range -> resolvedBounds != null
                ? resolvedBounds.getTo(range)
                : request.getRanges(range).hasTo() ? request.getRanges(range).getTo() : Double.POSITIVE_INFINITY;
        List<Integer> byBounds = IntStream.range(0, request.getRangesCount())
                .boxed()
                .sorted(Comparator.comparingDouble(from).thenComparingDouble(to))
                .toList();
        RangePartial.Builder merged = RangePartial.newBuilder().addAllPositions(byBounds);
        for (int range : byBounds) {
            MergedBucket bucket = new MergedBucket();
            for (RangePartial shard : shards) {
                bucket.add(shard.getDocCounts(range), ofBucket(aggregation, shard.getSubAggregationsList(), range));
            }
            bucket.mergeSubAggregations(aggregation, reducer);
            merged.addDocCounts(bucket.docCount).addAllSubAggregations(bucket.subAggregations);
            merged.addFrom(from.applyAsDouble(range)).addTo(to.applyAsDouble(range));
        }
        return merged.build();
    }

    static FiltersPartial filters(
            Aggregation aggregation, List<PartialAggregation> partials, AggregationReducer reducer) {
        FiltersAggregation filters = aggregation.getFilters();
        int buckets =
                filters.getFiltersCount() == 0 ? 1 : filters.getFiltersCount() + (filters.getOtherBucket() ? 1 : 0);
        reducer.addBuckets(buckets);
        FiltersPartial.Builder merged = FiltersPartial.newBuilder();
        for (int i = 0; i < buckets; i++) {
            MergedBucket bucket = new MergedBucket();
            for (PartialAggregation partial : partials) {
                FiltersPartial shard = partial.getFilters();
                if (i < shard.getDocCountsCount()) {
                    bucket.add(shard.getDocCounts(i), ofBucket(aggregation, shard.getSubAggregationsList(), i));
                }
            }
            bucket.mergeSubAggregations(aggregation, reducer);
            merged.addDocCounts(bucket.docCount).addPositions(i).addAllSubAggregations(bucket.subAggregations);
        }
        return merged.build();
    }
}
