package io.diagon.coordinator.core.search.phase;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureGate;
import io.diagon.coordinator.core.cluster.CrashingRequests;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.cluster.RequestFingerprint;
import io.diagon.coordinator.core.cluster.TimedPhase;
import io.diagon.coordinator.core.cluster.TrackedRequest;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.fanout.Deadline;
import io.diagon.coordinator.core.search.fanout.Hedging;
import io.diagon.coordinator.core.search.fanout.SearchMetrics;
import io.diagon.coordinator.core.search.fanout.SearchMetrics.Phase;
import io.diagon.coordinator.core.search.fanout.ShardFailure;
import io.diagon.coordinator.core.search.model.PipelineTrace;
import io.diagon.coordinator.core.search.model.SearchHits;
import io.diagon.coordinator.core.search.model.SearchHits.SearchHit;
import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.SearchProgress;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.core.search.model.SearchSteps;
import io.diagon.coordinator.core.search.model.ShardProfile;
import io.diagon.coordinator.core.search.model.Suggested;
import io.diagon.error.ErrorCode;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.remote.RemoteResponse;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.TermStatistics;
import io.diagon.script.ScriptThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs a search through its phases. A phase that has nothing to do passes its input on, and a phase that blocks says
 * so. So a short search stays on its event loop. {@link Searches} is the way in.
 */
public final class SearchPhases {
    /** The fetch phase gets this much time even if the query phase has used up the timeout. */
    private static final Duration MIN_FETCH_TIME = Duration.ofMillis(50);

    /** How often a search runs at most, because each time a node may be lost before its documents are fetched. */
    private static final int MAX_ATTEMPTS = 3;

    private final Supplier<ClusterState> state;
    private final SearchPlanner planner;
    private final QueryPhase queryPhase;
    private final CanMatchPhase canMatchPhase;
    private final PhraseCollation phraseCollation;
    private final ReducePhase reducePhase;
    private final ReaderRenewal renewal;
    private final NodeClient client;
    private final SearchMetrics metrics;
    private final CrashingRequests crashes;
    private volatile Duration defaultTimeout;

    /** @param defaultTimeout for searches without a timeout of their own */
    public SearchPhases(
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
        this.reducePhase = new ReducePhase(planner, metrics, scriptThreads);
        this.renewal = new ReaderRenewal(client);
        this.client = client;
        this.metrics = metrics;
        this.crashes = crashes;
        this.defaultTimeout = defaultTimeout;
    }

    /** Keeps the readers of the running searches open. */
    public ReaderRenewal renewal() {
        return renewal;
    }

    /** Applies to later searches. */
    public void setDefaultTimeout(Duration next) {
        defaultTimeout = next;
    }

    /**
     * Starts a search and returns without waiting.
     *
     * @param planning selects the shards and their copies, also for the searches within this one
     */
    public PendingResult<SearchResponse> start(SearchRequest request, Function<SearchRequest, SearchPlan> planning) {
        return start(request, planning, null);
    }

    /** @param onProgress must not block; null: the search has no partial results */
    public PendingResult<SearchResponse> start(
            SearchRequest request,
            Function<SearchRequest, SearchPlan> planning,
            @Nullable Consumer<SearchProgress> onProgress) {
        return start(
                firstAttempt(planning.apply(request)),
                planning,
                new Scope(UnaryOperator.identity(), reducePhase::start, onProgress),
                UnaryOperator.identity());
    }

    /** Starts this cluster's part of a search over several clusters. */
    public PendingResult<SearchResponse> startPart(
            SearchRequest request, Function<SearchRequest, SearchPlan> planning, ClusterReduce reduce) {
        return start(
                firstAttempt(planning.apply(request)),
                planning,
                new Scope(reduce::withName, reduce::start, null),
                UnaryOperator.identity());
    }

    /**
     * A response without hits for the shards that have answered. It has no aggregations before the first one. Blocks.
     */
    public SearchResponse partial(SearchProgress progress, MemoryAccount memory) {
        SearchPlan plan = progress.plan();
        SearchBody.Builder body = plan.body().toBuilder().clearShard();
        if (progress.aggregations().isEmpty()) {
            body.clearAggregations();
        }
        body.getShardBuilder().setTrackTotalHitsUpTo(plan.body().getShard().getTrackTotalHitsUpTo());
        SearchHits hits = new SearchHits(List.of(), progress.totalHits(), true, Float.NaN);
        return new SearchResponse(
                        plan,
                        hits,
                        progress.aggregations().isEmpty()
                                ? List.of()
                                : reducePhase.reduceAggregations(plan.body(), progress::aggregations, true, memory),
                        Suggested.NONE,
                        List.of(),
                        List.of(),
                        plan.skipped() + progress.shards(),
                        false,
                        false,
                        1,
                        Duration.ofNanos(System.nanoTime() - plan.request().nanoTime())
                                .toMillis(),
                        PipelineTrace.EMPTY)
                .with(body.build(), hits);
    }

    /** Reduces the parts of all clusters to one response. Blocks. */
    public SearchResponse merge(SearchRequest request, List<RemoteResponse> parts) {
        ClusterResults results = new ClusterResults(request, parts);
        SearchRun.Reduced reduced = reducePhase
                .start(new SearchRun.Queried(firstAttempt(results.plan()), results.queried(), request.nanoTime()))
                .finish();
        return response(reduced, results.fetched(reduced.hits().hits()));
    }

    /** The steps in which a whole search differs from the part of one cluster. */
    private record Scope(
            UnaryOperator<SearchRun> beforeQuery,
            Function<SearchRun.Queried, PendingResult<SearchRun.Reduced>> reduce,
            @Nullable Consumer<SearchProgress> onProgress) {
        Scope ofGroups() {
            return new Scope(beforeQuery, reduce, null);
        }
    }

    private PendingResult<SearchResponse> start(
            SearchRun run,
            Function<SearchRequest, SearchPlan> planning,
            Scope scope,
            UnaryOperator<List<SearchHit>> selection) {
        ReaderRenewal.HeldReaders readers = renewal.hold();
        run.request().memory().onClose(readers::close); // also after a failure
        run.plan().shards().forEach(readers::add);
        return canMatchPhase
                .start(
                        run,
                        matching -> collectStatistics(matching)
                                .thenStart(scored -> query(scope.beforeQuery.apply(scored), readers, scope)))
                .thenStart(queried -> phraseCollation.start(queried, state))
                .thenStart(scope.reduce)
                .thenStart(
                        reduced -> fetch(reduced, selection.apply(reduced.hits().hits())))
                .thenStart(WatchedReads::report)
                .thenStart(response -> GroupSearches.start(
                        response,
                        (group, best) -> start(firstAttempt(planning.apply(group)), planning, scope.ofGroups(), best)))
                .thenStart(response -> {
                    readers.close();
                    return runResponseProcessors(response);
                })
                .recover(CopyLostException.class, _ -> startAgain(run, planning, scope, selection));
    }

    private PendingResult<SearchResponse> startAgain(
            SearchRun run,
            Function<SearchRequest, SearchPlan> planning,
            Scope scope,
            UnaryOperator<List<SearchHit>> selection) {
        return PendingResult.blocking(() -> run.nextAttempt(planning.apply(run.request())))
                .thenStart(next -> start(next, planning, scope, selection));
    }

    /** Returns the statistics of the query's terms in the shards of the plan, without searching them. */
    public TermStatistics statistics(SearchPlan plan) {
        return statistics(firstAttempt(plan));
    }

    /** Selects the current copies of the shards. */
    public SearchPlan plan(SearchRequest request) {
        return planner.plan(request, state.get());
    }

    private SearchRun firstAttempt(SearchPlan plan) {
        int level = state.get().featureLevel();
        FeatureGate.PROTOCOL.check(plan.body(), level);
        plan.requests().forEach(request -> FeatureGate.PROTOCOL.check(request, level));
        Deadline deadline = Deadline.of(plan.request().nanoTime(), plan.body().getTimeoutMillis(), defaultTimeout);
        return new SearchRun(plan, deadline, new TrackedRequest(crashes, () -> fingerprint(plan)), 1);
    }

    private static RequestFingerprint fingerprint(SearchPlan plan) {
        return RequestFingerprint.ofSearch(
                plan.shards().stream().map(shard -> shard.id().getIndexName()).collect(Collectors.toSet()),
                plan.body());
    }

    private PendingResult<SearchRun> collectStatistics(SearchRun run) {
        if (!run.request().options().statistics()) {
            return PendingResult.done(run);
        }
        return PendingResult.blocking(() -> {
            long start = System.nanoTime();
            SearchPlan scored = run.plan().withStatistics(statistics(run));
            run.cost().add(TimedPhase.DFS_PRE_QUERY, metrics.phase(Phase.STATISTICS, start) - start);
            return run.with(scored);
        });
    }

    private TermStatistics statistics(SearchRun run) {
        TermStatistics statistics = queryPhase.statistics(run.plan(), run.deadline(), run.tracked());
        run.tracked().requireAllowed();
        return statistics;
    }

    private PendingResult<SearchRun.Queried> query(SearchRun run, ReaderRenewal.HeldReaders readers, Scope scope) {
        long start = System.nanoTime();
        boolean fetches = run.plan().body().getShard().getSize() > 0;
        return queryPhase
                .start(
                        run.plan(),
                        run.deadline(),
                        run.tracked(),
                        fetches ? readers::add : (_, _) -> {},
                        scope.onProgress)
                .then(results -> new SearchRun.Queried(run, results, start));
    }

    private PendingResult<SearchResponse> fetch(SearchRun.Reduced reduced, List<SearchHit> hits) {
        SearchRun run = reduced.run();
        Deadline deadline = run.deadline().extended(MIN_FETCH_TIME);
        return new FetchPhase(client, run.plan(), hits, deadline, run.tracked())
                .start()
                .then(fetched -> {
                    run.tracked().requireAllowed();
                    long end = metrics.phase(Phase.FETCH, reduced.endNanos());
                    run.cost().add(TimedPhase.FETCH, end - reduced.endNanos());
                    if (shouldRetry(run, fetched.failures())) {
                        throw new CopyLostException();
                    }
                    return response(reduced, fetched);
                });
    }

    /**
     * Whether hits could not be fetched because their node was lost. Other copies may answer a new search. A point in
     * time has no other copies.
     */
    private static boolean shouldRetry(SearchRun run, List<ShardFailure> failures) {
        return !failures.isEmpty()
                && run.attempt() < MAX_ATTEMPTS
                && System.nanoTime() - run.deadline().nanoTime() < 0
                && run.plan().shards().stream()
                        .allMatch(shard -> shard.readerId().isEmpty())
                && failures.stream()
                        .map(ShardFailure::code)
                        .anyMatch(code -> code.status() != 400 && code != ErrorCode.CIRCUIT_BREAKING);
    }

    private SearchResponse response(SearchRun.Reduced reduced, FetchPhase.Results fetched) {
        SearchRun run = reduced.run();
        QueryPhase.Results results = reduced.results();
        List<ShardFailure> failures = new ArrayList<>(results.failures());
        failures.addAll(fetched.failures());
        if (failures.isEmpty() && !results.timedOut()) {
            run.tracked().onAnswered();
        }
        run.requireAllShards("fetch", failures);
        metrics.phase(Phase.TOTAL, run.request().nanoTime());
        metrics.recordSearch(results.timedOut(), failures.size());
        return new SearchResponse(
                run.plan(),
                reduced.hits().with(fetched.hits()),
                reduced.aggregations(),
                SuggestionReducer.reduce(run.plan().body().getShard(), results.shardResults()),
                run.plan().body().getShard().getProfile()
                        ? ShardProfile.of(results.shardResults(), fetched.profiles())
                        : List.of(),
                failures,
                run.plan().totalShards() - failures.size(),
                results.timedOut(),
                results.terminatedEarly(),
                results.aggregations().phases(),
                Duration.ofNanos(System.nanoTime() - run.request().nanoTime()).toMillis(),
                PipelineTrace.EMPTY);
    }

    private static PendingResult<SearchResponse> runResponseProcessors(SearchResponse response) {
        SearchSteps steps = response.plan().request().steps();
        return steps.equals(SearchSteps.NONE)
                ? PendingResult.done(response)
                : PendingResult.blocking(() -> steps.afterFetch(response));
    }

    /** Ends an attempt that has lost a copy between query and fetch. */
    private static final class CopyLostException extends RuntimeException {
        private static final long serialVersionUID = 1;

        CopyLostException() {
            super("a copy was lost before its hits were fetched", null, false, false);
        }
    }
}
