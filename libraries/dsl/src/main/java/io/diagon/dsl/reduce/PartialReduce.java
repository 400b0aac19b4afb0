package io.diagon.dsl.reduce;

import io.diagon.dsl.aggregation.metric.Metric;
import io.diagon.dsl.aggregation.metric.Metrics;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import java.util.List;

/**
 * Merges the aggregations of some shards into what one shard with all their documents could have returned, for a later
 * reduce with the other shards.
 */
public final class PartialReduce {
    private final Aggregation aggregations;

    /** @param aggregations for which {@link #isPossible} is true */
    public PartialReduce(List<Aggregation> aggregations) {
        this.aggregations = withAllBuckets(
                Aggregation.newBuilder().addAllSubAggregations(aggregations).build());
    }

    /** Whether a merged result can be merged again. */
    public static boolean isPossible(Aggregation aggregation) {
        Metric metric = Metrics.find(aggregation);
        boolean own =
                switch (aggregation.getKindCase()) {
                    case TERMS -> TermsKind.of(aggregation.getTerms()).mergesEarly();
                    case HISTOGRAM, DATE_HISTOGRAM, RANGE, FILTERS, NESTED -> true;
                    default -> metric != null && metric.mergesAgain();
                };
        return own && aggregation.getSubAggregationsList().stream().allMatch(PartialReduce::isPossible);
    }

    /** @param shards for each shard, its partial results in the order of the request */
    public List<PartialAggregation> merge(List<List<PartialAggregation>> shards, MemoryAccount memory) {
        return new AggregationReducer(Integer.MAX_VALUE, memory).mergeSubAggregations(aggregations, shards);
    }

    /** Lets the aggregation keep the buckets that have too few documents so far, and add no empty ones. */
    private static Aggregation withAllBuckets(Aggregation aggregation) {
        Aggregation.Builder all = aggregation.toBuilder();
        switch (aggregation.getKindCase()) {
            case TERMS -> all.getTermsBuilder().setSize(Integer.MAX_VALUE).setMinDocCount(0);
            case HISTOGRAM -> all.getHistogramBuilder().setMinDocCount(1);
            case DATE_HISTOGRAM -> all.getDateHistogramBuilder().setMinDocCount(1);
            default -> {}
        }
        for (int i = 0; i < aggregation.getSubAggregationsCount(); i++) {
            all.setSubAggregations(i, withAllBuckets(aggregation.getSubAggregations(i)));
        }
        return all.build();
    }
}
