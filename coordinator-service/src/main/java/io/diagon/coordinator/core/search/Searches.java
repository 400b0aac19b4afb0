package io.diagon.coordinator.core.search;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.embedding.Embeddings;
import io.diagon.coordinator.core.search.SearchContexts.Kind;
import io.diagon.coordinator.core.search.fanout.DocumentReader;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.PipelineChoice;
import io.diagon.coordinator.core.search.model.ScrollPage;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.core.search.model.SearchProgress;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.core.search.model.SearchSource;
import io.diagon.coordinator.core.search.phase.SearchPhases;
import io.diagon.coordinator.core.tasks.SearchTasks;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.dsl.IndexedDocuments;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.jobs.IndexPosition;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.SearchContext;
import io.diagon.protocol.search.SortKey;
import io.diagon.protocol.search.TermStatistics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The one way into a search. It checks access, resolves index names, runs the search pipeline and lists the search as a
 * task, so no feature can forget one of them. Thread-safe.
 *
 * <p>{@link #prepare} and {@link #start} may run on an event loop. All other methods block.
 */
public final class Searches {
    private static final int MAX_HITS_IN_FRONT = 500;

    private final Supplier<ClusterState> state;
    private final SearchRequestBuilder requests;
    private final SearchPhases phases;
    private final PointsInTime pointsInTime;
    private final SearchContexts contexts;
    private final Scrolls scrolls;
    private final SearchTasks tasks;
    private final Listener listener;

    /** Learns of each search that has ended. It may run on an event loop. */
    @FunctionalInterface
    public interface Listener {
        /** @param response null: the search has failed */
        void onEnd(SearchRequest search, @Nullable SearchResponse response);
    }

    /** @param reader reads the documents that queries name */
    public Searches(
            Supplier<ClusterState> state,
            DocumentReader reader,
            PipelineRunner pipelines,
            Embeddings embeddings,
            SearchPhases phases,
            PointsInTime pointsInTime,
            SearchContexts contexts,
            SearchTasks tasks,
            Listener listener) {
        this.state = state;
        this.listener = listener;
        this.requests = new SearchRequestBuilder(state, this, reader, pipelines, embeddings);
        this.phases = phases;
        this.pointsInTime = pointsInTime;
        this.contexts = contexts;
        this.scrolls = new Scrolls(pointsInTime, phases, contexts);
        this.tasks = tasks;
    }

    /** Runs a search and waits for the response. */
    public SearchResponse search(Caller caller, String indices, SearchSource source, SearchOptions options) {
        return start(prepare(caller, indices, source, options)).finish();
    }

    /**
     * Returns a search that has not started, for callers that check its indices or adjust its body first.
     *
     * @param indices an index expression; empty: all indices
     * @throws Attempt.Abandoned on an event loop, if the search has a pipeline or its query needs a document or
     *     an embedding
     */
    public SearchRequest prepare(Caller caller, String indices, SearchSource source, SearchOptions options) {
        SearchRequest search = requests.build(caller, indices, source, options);
        SearchBody body = search.body();
        // Such a search would mostly move to the worker after its shards have answered.
        if (body.getShard().getSize() > MAX_HITS_IN_FRONT) {
            RequestScope.current().preferWorker();
        }
        return search;
    }

    /** Starts a search, on a point in time if its body names one, and returns without waiting. */
    public PendingResult<SearchResponse> start(SearchRequest search) {
        return start(search, null);
    }

    /** @param onProgress must not block. See {@link #partial} */
    public PendingResult<SearchResponse> start(SearchRequest search, @Nullable Consumer<SearchProgress> onProgress) {
        String pit = search.body().getPitId();
        if (pit.isEmpty()) {
            return observe(search, task -> phases.start(task, phases::plan, onProgress));
        }
        SearchContext context = contexts.decode(pit, Kind.POINT_IN_TIME);
        return observe(search, task -> phases.start(task, each -> pointsInTime.plan(each, context), onProgress));
    }

    /** Reduces the results that a running search has so far. No search pipeline sees this response. */
    public SearchResponse partial(SearchProgress progress, MemoryAccount memory) {
        return phases.partial(progress, memory);
    }

    /**
     * Returns an empty set of readers, which the caller closes.
     *
     * @param opensIdleShards false: an idle shard gets no reader, so a search may skip it without a request to its
     *     repository. A write to it then fails the next search with SEARCH_CONTEXT_MISSING
     */
    public PinnedReaders newReaders(boolean opensIdleShards, Duration keepAlive) {
        return new PinnedReaders(state, pointsInTime, phases, opensIdleShards, keepAlive.toMillis());
    }

    /**
     * Opens readers on all shards of a search with {@link NewDocuments#OPTIONS}, or fails. The caller closes them.
     *
     * @param known of a reader that wants to finish the old index of a rebuild
     */
    public NewDocuments newDocuments(SearchRequest search, List<IndexPosition> known) {
        NewDocuments.Positions read = NewDocuments.Positions.of(known);
        return new NewDocuments(
                this,
                phases,
                newReaders(false, Duration.ofMillis(pointsInTime.defaultKeepAliveMillis())),
                search.withTargets(search.targets().stream()
                        .map(each -> new SearchRequest.Target(
                                read.unfinished(each.index(), state.get()), each.filters(), each.routing()))
                        .toList()));
    }

    /** Holds the point in time of the search, or opens one, until its request is answered. */
    public ShardReaders openReaders(SearchRequest search) {
        return new ShardReaders(pointsInTime, phases, contexts, search);
    }

    /** Runs a search on the readers that were opened for its targets. */
    public SearchResponse searchOn(PinnedReaders readers, SearchRequest search) {
        SearchResponse response =
                observe(search, task -> phases.start(task, readers::plan)).finish();
        readers.requireUnchanged();
        return response;
    }

    PendingResult<SearchResponse> observe(
            SearchRequest search, Function<SearchRequest, PendingResult<SearchResponse>> start) {
        SearchRequest task = asTask(search);
        return start.apply(task)
                .recover(RuntimeException.class, failure -> {
                    listener.onEnd(task, null);
                    throw failure;
                })
                .then(response -> {
                    listener.onEnd(task, response);
                    return response;
                });
    }

    /** Opens a scroll and returns its first page. */
    public ScrollPage scroll(SearchRequest search, long keepAliveMillis) {
        SearchRequest task = asTask(search);
        ScrollPage first;
        try {
            first = scrolls.start(task, keepAliveMillis);
        } catch (RuntimeException failure) {
            listener.onEnd(task, null);
            throw failure;
        }
        listener.onEnd(task, first.response());
        return first;
    }

    /**
     * Reads a page of a scroll that has no id. Any number of slices may share the readers.
     *
     * @param after the sort key of the last hit of the page before; empty for the first page
     */
    public SearchResponse pageAfter(SearchRequest search, PinnedReaders readers, long keepAliveMillis, SortKey after) {
        Function<SearchRequest, PendingResult<SearchResponse>> page =
                task -> PendingResult.blocking(() -> scrolls.pageAfter(task, readers.only(), keepAliveMillis, after));
        return (after.getValuesCount() == 0 ? observe(search, page) : page.apply(search)).finish();
    }

    /** @param keepAliveMillis null: the default of the cluster */
    public PendingResult<SearchResponse> nextPage(
            Caller caller, String scrollId, @Nullable Long keepAliveMillis, SearchOptions options) {
        SearchContext context = contexts.decode(scrollId, Kind.SCROLL);
        RequestScope.current().beforeChange();
        SearchRequest page = new SearchRequest(caller, List.of(), context.getBody(), options);
        return scrolls.next(
                page.withCancellation(tasks.registerScroll(scrollId, caller.memory(), caller.parent())
                        .cancellation()),
                context,
                keepAliveMillis == null ? pointsInTime.defaultKeepAliveMillis() : keepAliveMillis);
    }

    /** Fails unless this user has opened the scroll. */
    public void closeScroll(Access access, String scrollId) {
        SearchContext context = contexts.decode(scrollId, Kind.SCROLL);
        access.checkOwner(context);
        pointsInTime.close(List.of(context));
    }

    /** The encrypted id for the client. Every coordinator of the cluster can read it. */
    public String idOf(PointsInTime.Opened pointInTime) {
        return contexts.encode(pointInTime.context(), Kind.POINT_IN_TIME);
    }

    /** Opens readers on the shards of the indices. */
    public PointsInTime.Opened openPointInTime(
            Caller caller, String indices, SearchOptions options, long keepAliveMillis) {
        SearchRequest search =
                prepare(caller, indices, SearchSource.DEFAULTS, options.withPipeline(PipelineChoice.NONE));
        return pointsInTime.open(withoutTask(search), keepAliveMillis, contexts.newSalt());
    }

    /**
     * Returns the statistics of the query's terms, without searching.
     *
     * @param routing selects one shard; empty: all shards of the index
     */
    public TermStatistics statistics(Caller caller, IndexMetadata index, String routing, Query query) {
        SearchBody.Builder body = SearchBodyParser.defaults(System.currentTimeMillis());
        body.getShardBuilder().setQuery(query);
        var target = new SearchRequest.Target(index, List.of(), routing.isEmpty() ? Set.of() : Set.of(routing));
        return phases.statistics(phases.plan(
                withoutTask(new SearchRequest(caller, List.of(target), body.build(), SearchOptions.DEFAULT))));
    }

    /** How many aggregations of each type the valid searches since the start have had. */
    public Map<String, Long> aggregationUsage() {
        return requests.aggregationUsage();
    }

    /** For queries that are stored in documents. */
    public IndexedDocuments lookups(Access access, RequestMemory memory) {
        return requests.lookups(access, memory, List.of());
    }

    /** Lists the search as a task, by which users can see and cancel it. */
    SearchRequest asTask(SearchRequest search) {
        Caller caller = search.caller();
        if (caller.isTask()) {
            return withoutTask(search);
        }
        Task task = tasks.register(() -> describe(search), caller.memory(), caller.parent());
        return withTimeLimit(search.withCancellation(task.cancellation()));
    }

    /** A search that is no task still ends when its client disconnects. */
    private SearchRequest withoutTask(SearchRequest search) {
        search.memory().onAbandon(search.cancellation()::cancel);
        return withTimeLimit(search);
    }

    SearchRequest withTimeLimit(SearchRequest search) {
        Duration limit = search.options().cancelAfter();
        if (limit != null && !limit.isNegative()) {
            tasks.cancelAfter(limit, search.cancellation(), search.memory());
        }
        return search;
    }

    private static String describe(SearchRequest search) {
        ByteString source = search.caller().source();
        String type = search.options().statistics() ? "DFS_QUERY_THEN_FETCH" : "QUERY_THEN_FETCH";
        return search.targets().stream()
                .map(target -> target.index().getName())
                .collect(Collectors.joining(
                        ",",
                        "indices[",
                        "], search_type[" + type + "], source["
                                + source.substring(0, Math.min(source.size(), Task.MAX_DESCRIPTION))
                                        .toStringUtf8() + "]"));
    }
}
