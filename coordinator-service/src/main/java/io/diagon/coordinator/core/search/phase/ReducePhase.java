package io.diagon.coordinator.core.search.phase;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.cluster.TimedPhase;
import io.diagon.coordinator.core.search.fanout.SearchMetrics;
import io.diagon.coordinator.core.search.fanout.SearchMetrics.Phase;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.fanout.ShardFailure;
import io.diagon.coordinator.core.search.model.SearchHits;
import io.diagon.coordinator.core.search.model.ShardQueryResult;
import io.diagon.dsl.reduce.AggregationReducer;
import io.diagon.dsl.reduce.pipeline.PipelineReducer;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.search.SearchBody;
import io.diagon.script.ScriptThreads;
import io.diagon.script.Scripts;
import io.diagon.tracing.Trace;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Merges the hits and the aggregations of the shards. */
final class ReducePhase {
    private final SearchPlanner planner;
    private final SearchMetrics metrics;
    private final ScriptThreads scriptThreads;

    ReducePhase(SearchPlanner planner, SearchMetrics metrics, ScriptThreads scriptThreads) {
        this.planner = planner;
        this.metrics = metrics;
        this.scriptThreads = scriptThreads;
    }

    /** Blocks only for aggregations with scripts, which run on the script threads. */
    PendingResult<SearchRun.Reduced> start(SearchRun.Queried queried) {
        return PipelineReducer.hasScripts(queried.run().plan().body().getAggregationsList())
                ? PendingResult.blocking(() -> reduce(queried, true))
                : PendingResult.done(reduce(queried, false));
    }

    private SearchRun.Reduced reduce(SearchRun.Queried queried, boolean hasScripts) {
        SearchRun run = queried.run();
        QueryPhase.Results results = queried.results();
        SearchBody body = run.plan().body();
        run.tracked().requireAllowed();
        long start = metrics.phase(Phase.QUERY, queried.startNanos());
        if (results.shardResults().isEmpty() && !results.failures().isEmpty() && !results.timedOut()) {
            throw new SearchPhaseException("query", "all shards failed", results.failures());
        }
        run.requireAllShards("query", results.failures());
        if (results.timedOut() && run.request().options().needsAllShards()) {
            throw timeExceeded(results.shardResults());
        }
        SearchHits hits = TopHitsReducer.reduce(run.plan(), HybridReducer.reduce(body, results.shardResults()));
        List<PartialAggregation> aggregations = reduceAggregations(
                body,
                () -> results.aggregations().finish().partials(),
                hasScripts,
                run.request().memory());
        TimedPhase query = run.request().options().statistics() ? TimedPhase.DFS_QUERY : TimedPhase.QUERY;
        run.cost().add(query, start - queried.startNanos());
        Trace.current().child("reduce", start).end();
        return new SearchRun.Reduced(run, results, hits, aggregations, metrics.phase(Phase.REDUCE, start));
    }

    private static SearchPhaseException timeExceeded(List<ShardQueryResult> results) {
        Failure failure = new SearchException(ErrorCode.QUERY_PHASE_EXECUTION, "Time exceeded").toFailure();
        List<ShardFailure> late = results.stream()
                .filter(result -> result.response().getTimedOut())
                .map(result ->
                        new ShardFailure(result.shard().id(), result.node().getId(), failure))
                .toList();
        return new SearchPhaseException(
                "query", late.size() == results.size() ? "all shards failed" : "Partial shards failure", late);
    }

    List<PartialAggregation> reduceAggregations(
            SearchBody body, Supplier<List<List<ByteString>>> partials, boolean hasScripts, MemoryAccount memory) {
        if (body.getAggregationsCount() == 0 && body.getShard().getAggregationsCount() == 0) {
            return List.of();
        }
        Function<Scripts, List<PartialAggregation>> reduce = scripts -> {
            AggregationReducer reducer = new AggregationReducer(planner.maxBuckets(), memory, scripts);
            List<PartialAggregation> merged =
                    reducer.reduce(body.getShard().getAggregationsList(), partials.get(), metrics::merged);
            return new PipelineReducer(reducer).reduce(body.getAggregationsList(), merged);
        };
        return hasScripts ? scriptThreads.call(reduce) : reduce.apply(scriptThreads.scripts());
    }
}
