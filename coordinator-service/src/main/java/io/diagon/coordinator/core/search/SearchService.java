package io.diagon.coordinator.core.search;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.cluster.CrashingRequests;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.cluster.RequestFingerprint;
import io.diagon.coordinator.core.cluster.TrackedRequest;
import io.diagon.coordinator.core.search.QueryPhase.ShardQueryResult;
import io.diagon.coordinator.core.search.SearchMetrics.Phase;
import io.diagon.dsl.reduce.AggregationReducer;
import io.diagon.dsl.reduce.pipeline.PipelineReducer;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.TermStatistics;
import io.diagon.script.ScriptThreads;
import io.diagon.script.Scripts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Runs a search through its phases: query, reduce and fetch, after a statistics phase for {@code dfs_query_then_fetch}. Repeats the search if a node
 * leaves between query and fetch.
 */
public final class SearchService {
    /** The fetch phase gets this much time even if the query phase has used up the timeout. */
    private static final Duration MIN_FETCH_TIME = Duration.ofMillis(50);

    /** How often a search runs at most, because each time a node may be lost before its documents are fetched. */
    private static final int MAX_ATTEMPTS = 3;

    /** Decoded sort values and buckets take about this many times the memory of their encoding. */
    private static final int HEAP_FACTOR = 8;

    private final Supplier<ClusterState> state;
    private final SearchPlanner planner;
    private final QueryPhase queryPhase;
    private final CanMatchPhase canMatchPhase;
    private final PhraseCollation phraseCollation;
    private final FetchPhase fetchPhase;
    private final SearchMetrics metrics;
    private final CrashingRequests crashes;
    private final ScriptThreads scriptThreads;
    private volatile Duration defaultTimeout;

    /** @param defaultTimeout for searches without a timeout of their own */
    public SearchService(
            Supplier<ClusterState> state,
            SearchPlanner planner,
            NodeClient client,
            Hedging hedging,
            SearchMetrics metrics,
            CrashingRequests crashes,
            ScriptThreads scriptThreads,
            Duration defaultTimeout) {
        this.state = state;
        this.planner = planner;
        this.queryPhase = new QueryPhase(client, planner, hedging);
        this.canMatchPhase = new CanMatchPhase(queryPhase);
        this.phraseCollation = new PhraseCollation(queryPhase);
        this.fetchPhase = new FetchPhase(client);
        this.metrics = metrics;
        this.crashes = crashes;
        this.scriptThreads = scriptThreads;
        this.defaultTimeout = defaultTimeout;
    }

    /** Applies to later searches. */
    public void setDefaultTimeout(Duration next) {
        defaultTimeout = next;
    }

    /**
     * Plans the search, sends the query phase's requests and returns without waiting. The outer result is that of the query phase. To finish it starts
     * the fetch phase, whose result is the inner one.
     */
    public PendingResult<PendingResult<SearchResponse>> start(SearchRequest request) {
        return start(planner.plan(request, state.get()));
    }

    /** Starts a search that is planned already. */
    public PendingResult<PendingResult<SearchResponse>> start(SearchPlan plan) {
        SearchRequest request = plan.request();
        Deadline deadline = Deadline.of(request.nanoTime(), request.body().getTimeoutMillis(), defaultTimeout);
        TrackedRequest tracked = new TrackedRequest(crashes, () -> fingerprint(plan));
        if (request.statistics()
                || PhraseCollation.isNeeded(plan)
                || PipelineReducer.hasScripts(request.body().getAggregationsList())) {
            return PendingResult.of(
                    () -> PendingResult.done(finish(runPhases(plan, deadline, tracked), deadline, tracked)));
        }
        if (CanMatchPhase.isUseful(plan)) {
            return PendingResult.of(() -> {
                SearchPlan matching = canMatchPhase.run(plan, deadline, tracked);
                return PendingResult.done(finish(runPhases(matching, deadline, tracked), deadline, tracked));
            });
        }
        long clock = System.nanoTime();
        return queryPhase
                .start(plan, deadline, tracked)
                .then(results -> reduceAndFetch(plan, results, clock, deadline, tracked)
                        .then(phases -> finish(phases, deadline, tracked)));
    }

    /** Runs the search and waits for the response. */
    public SearchResponse search(SearchRequest request) {
        return start(request).finish().finish();
    }

    /** Returns the statistics of the query's terms in the shards that the request searches, without searching them. */
    public TermStatistics statistics(SearchRequest request) {
        SearchPlan plan = planner.plan(request, state.get());
        Deadline deadline = Deadline.of(request.nanoTime(), request.body().getTimeoutMillis(), defaultTimeout);
        TrackedRequest tracked = new TrackedRequest(crashes, () -> fingerprint(plan));
        TermStatistics statistics = queryPhase.statistics(plan, deadline, tracked);
        tracked.requireAllowed();
        return statistics;
    }

    /** The results of all phases. */
    private record PhaseResults(
            SearchPlan plan,
            QueryPhase.Results results,
            SearchHits merged,
            List<PartialAggregation> aggregations,
            FetchPhase.Results fetched) {
        /**
         * Whether hits could not be fetched because their node was lost. Other copies may answer a new search. A point in time has no other copies.
         */
        boolean shouldRetry() {
            boolean readsCurrentState =
                    plan.shards().stream().allMatch(shard -> shard.readerId().isEmpty());
            return readsCurrentState
                    && fetched.failures().stream()
                            .map(ShardFailure::code)
                            .anyMatch(code -> code.status() != 400 && code != ErrorCode.CIRCUIT_BREAKING);
        }
    }

    private SearchResponse finish(PhaseResults first, Deadline deadline, TrackedRequest tracked) {
        SearchRequest request = first.plan().request();
        PhaseResults phases = first;
        for (int attempt = 1;
                attempt < MAX_ATTEMPTS && phases.shouldRetry() && System.nanoTime() - deadline.nanoTime() < 0;
                attempt++) {
            phases = runPhases(planner.plan(request, state.get()), deadline, tracked);
        }
        List<ShardFailure> failures = new ArrayList<>(phases.results().failures());
        failures.addAll(phases.fetched().failures());
        if (failures.isEmpty() && !phases.results().timedOut()) {
            tracked.onAnswered();
        }
        requireAllShards(request, "fetch", failures);
        metrics.phase(Phase.TOTAL, request.nanoTime());
        metrics.recordSearch(phases.results().timedOut(), failures.size());
        return new SearchResponse(
                phases.plan(),
                phases.merged().with(phases.fetched().hits()),
                phases.aggregations(),
                SuggestionReducer.reduce(
                        request.body().getShard(), phases.results().shardResults()),
                ShardProfile.of(
                        phases.results().shardResults(), phases.fetched().profiles()),
                failures,
                phases.plan().totalShards() - failures.size(),
                phases.results().timedOut(),
                phases.results().terminatedEarly(),
                phases.results().aggregations().phases(),
                Duration.ofNanos(System.nanoTime() - request.nanoTime()).toMillis());
    }

    private static RequestFingerprint fingerprint(SearchPlan plan) {
        return RequestFingerprint.ofSearch(
                plan.shards().stream().map(shard -> shard.id().getIndexName()).collect(Collectors.toSet()),
                plan.body());
    }

    private PhaseResults runPhases(SearchPlan plan, Deadline deadline, TrackedRequest tracked) {
        SearchRequest request = plan.request();
        long clock = System.nanoTime();
        SearchPlan scored = plan;
        if (request.statistics()) {
            scored = plan.withStatistics(queryPhase.statistics(plan, deadline, tracked));
            tracked.requireAllowed();
            clock = metrics.phase(Phase.STATISTICS, clock);
        }
        QueryPhase.Results results = queryPhase.start(scored, deadline, tracked).finish();
        if (PhraseCollation.isNeeded(plan)) {
            results = phraseCollation.run(plan, results, state.get(), deadline, tracked);
        }
        return reduceAndFetch(scored, results, clock, deadline, tracked).finish();
    }

    /** @param start when the query phase began, as {@link System#nanoTime} */
    private PendingResult<PhaseResults> reduceAndFetch(
            SearchPlan plan, QueryPhase.Results results, long start, Deadline deadline, TrackedRequest tracked) {
        SearchRequest request = plan.request();
        tracked.requireAllowed();
        long clock = metrics.phase(Phase.QUERY, start);
        requireResults(request, results);
        request.memory().add(heapBytes(results), "<reduce_aggs>");
        SearchHits merged = TopHitsReducer.reduce(plan, HybridReducer.reduce(request.body(), results.shardResults()));
        List<PartialAggregation> aggregations = reduceAggregations(request.body(), results);
        long reduced = metrics.phase(Phase.REDUCE, clock);
        return fetchPhase
                .start(plan, merged.hits(), deadline.extended(MIN_FETCH_TIME), tracked)
                .then(fetched -> {
                    tracked.requireAllowed();
                    metrics.phase(Phase.FETCH, reduced);
                    return new PhaseResults(plan, results, merged, aggregations, fetched);
                });
    }

    private List<PartialAggregation> reduceAggregations(SearchBody body, QueryPhase.Results results) {
        AggregationReducer reducer = new AggregationReducer(planner.maxBuckets());
        List<PartialAggregation> merged = reducer.reduce(
                body.getShard().getAggregationsList(), results.aggregations().partials(), metrics::merged);
        Function<Scripts, List<PartialAggregation>> pipelines =
                scripts -> new PipelineReducer(reducer, scripts).reduce(body.getAggregationsList(), merged);
        return PipelineReducer.hasScripts(body.getAggregationsList())
                ? scriptThreads.call(pipelines)
                : pipelines.apply(scriptThreads.scripts());
    }

    private static long heapBytes(QueryPhase.Results results) {
        long documents = 0;
        long others = 0;
        for (ShardQueryResult result : results.shardResults()) {
            int fetched = result.response().getFetched().getSerializedSize();
            documents += fetched;
            others += result.encodedBytes() - fetched;
        }
        return documents + HEAP_FACTOR * (others + results.aggregations().heldBytes());
    }

    private static void requireResults(SearchRequest request, QueryPhase.Results results) {
        if (results.shardResults().isEmpty() && !results.failures().isEmpty() && !results.timedOut()) {
            throw new SearchPhaseException("query", "all shards failed", results.failures());
        }
        requireAllShards(request, "query", results.failures());
    }

    private static void requireAllShards(SearchRequest request, String phase, List<ShardFailure> failures) {
        if (!request.allowPartialResults() && !failures.isEmpty()) {
            throw new SearchPhaseException(phase, "Partial shards failure", failures);
        }
    }
}
