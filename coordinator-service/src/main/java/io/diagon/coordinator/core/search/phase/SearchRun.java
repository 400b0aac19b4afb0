package io.diagon.coordinator.core.search.phase;

import io.diagon.coordinator.core.cluster.RequestCost;
import io.diagon.coordinator.core.cluster.TrackedRequest;
import io.diagon.coordinator.core.search.fanout.Deadline;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.fanout.ShardFailure;
import io.diagon.coordinator.core.search.model.SearchHits;
import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.protocol.aggregation.PartialAggregation;
import java.util.List;

/**
 * One attempt of a search on its way through the phases.
 *
 * @param attempt starts at 1
 */
record SearchRun(SearchPlan plan, Deadline deadline, TrackedRequest tracked, int attempt) {
    /** @param startNanos when the query phase began, as {@link System#nanoTime} */
    record Queried(SearchRun run, QueryPhase.Results results, long startNanos) {}

    /** @param endNanos when the reduce phase ended, as {@link System#nanoTime} */
    record Reduced(
            SearchRun run,
            QueryPhase.Results results,
            SearchHits hits,
            List<PartialAggregation> aggregations,
            long endNanos) {}

    SearchRequest request() {
        return plan.request();
    }

    RequestCost cost() {
        return request().cancellation().cost();
    }

    SearchRun with(SearchPlan other) {
        return new SearchRun(other, deadline, tracked, attempt);
    }

    SearchRun nextAttempt(SearchPlan other) {
        return new SearchRun(other, deadline, tracked, attempt + 1);
    }

    /** @throws SearchPhaseException if a shard has failed and the search needs all of them */
    void requireAllShards(String phase, List<ShardFailure> failures) {
        if (request().options().needsAllShards() && !failures.isEmpty()) {
            throw new SearchPhaseException(phase, "Partial shards failure", failures);
        }
    }
}
