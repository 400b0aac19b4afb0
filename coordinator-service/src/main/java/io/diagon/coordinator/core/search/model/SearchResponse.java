package io.diagon.coordinator.core.search.model;

import io.diagon.coordinator.core.search.fanout.ShardFailure;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.search.SearchBody;
import java.util.List;

/**
 * The response to a search.
 *
 * @param hits the page, with documents
 * @param aggregations merged, in the order of the request
 * @param profiles one for each shard that answered; empty if the search is not profiled
 * @param successfulShards includes shards that stopped early
 * @param reducePhases how often aggregations were merged
 */
public record SearchResponse(
        SearchPlan plan,
        SearchHits hits,
        List<PartialAggregation> aggregations,
        Suggested suggestions,
        List<ShardProfile> profiles,
        List<ShardFailure> failures,
        int successfulShards,
        boolean timedOut,
        boolean terminatedEarly,
        int reducePhases,
        long tookMillis,
        PipelineTrace pipelineTrace) {
    /** A copy with other hits. Everything else stays, including {@code tookMillis}. */
    public SearchResponse with(SearchHits others) {
        return with(others, pipelineTrace);
    }

    /** The same, with the trace of the pipeline that has changed the hits. */
    public SearchResponse with(SearchHits others, PipelineTrace trace) {
        return with(plan, others, trace);
    }

    /** A copy that is written as the response to another body. */
    public SearchResponse with(SearchBody body, SearchHits others) {
        return with(
                new SearchPlan(plan.request().withBody(body), plan.shards(), plan.requests(), plan.skipped()),
                others,
                pipelineTrace);
    }

    private SearchResponse with(SearchPlan otherPlan, SearchHits others, PipelineTrace trace) {
        return new SearchResponse(
                otherPlan,
                others,
                aggregations,
                suggestions,
                profiles,
                failures,
                successfulShards,
                timedOut,
                terminatedEarly,
                reducePhases,
                tookMillis,
                trace);
    }
}
