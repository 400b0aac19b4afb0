package io.diagon.coordinator.api.sql;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.search.CrossClusterSearches;
import io.diagon.coordinator.core.search.PinnedReaders;
import io.diagon.coordinator.core.search.SearchContexts.Kind;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.PipelineChoice;
import io.diagon.coordinator.core.search.model.ScrollPage;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.core.search.model.SearchSource;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.query.QueryParser;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.aggregation.ShardTables;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.SearchBody;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.QuerySettings;
import io.diagon.settings.Setting;
import io.diagon.sql.run.Cluster;
import io.diagon.sql.spill.SpillDirectory;
import io.diagon.sql.spill.SpillFile;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Gives one query its searches, with the rights of its user. Each search is a part of the query's task. One thread uses
 * it.
 */
final class UserCluster implements Cluster, AutoCloseable {
    static final SearchOptions OPTIONS = SearchOptions.ALL_SHARDS.withPipeline(PipelineChoice.DEFAULT.forRequest());

    private static final int MAX_ATTEMPTS = 3;

    /** A reader is on one node, so only a new attempt of the query can use another copy. */
    private static final Set<ErrorCode> LOST_READER = Set.of(
            ErrorCode.SEARCH_CONTEXT_MISSING,
            ErrorCode.SHARD_NOT_FOUND,
            ErrorCode.NODE_NOT_CONNECTED,
            ErrorCode.CIRCUIT_OPEN);

    private final CrossClusterSearches clusters;
    private final Searches searches;
    private final ClusterState state;
    private final RestRequest request;
    private final Access access;
    private final Task task;
    private final SpillFile spillFile;
    private final RemoteTables remote;

    /** By index expression. A rollover does not change them. */
    private final Map<String, List<SearchRequest.Target>> pinned = new HashMap<>();

    private PinnedReaders readers;
    private RequestMemory attemptMemory;

    /** Of the last search. So a long scan holds only one page. */
    private RequestMemory pageMemory;

    UserCluster(
            Searches searches,
            ClusterState state,
            RestRequest request,
            Task task,
            CrossClusterSearches clusters,
            SpillDirectory spills) {
        this.clusters = clusters;
        this.searches = searches;
        this.state = state;
        this.request = request;
        this.access = request.access().to(Action.SEARCH);
        this.task = task;
        this.spillFile = new SpillFile(
                spills,
                request.memory().user(),
                setting(QuerySettings.SPILL_LIMIT).of(spills.limitBytes()));
        request.memory().onClose(spillFile::close);
        this.remote = new RemoteTables(
                searches,
                clusters,
                Caller.of(access, request.memory(), request.body()).withParent(task),
                this::nextCaller);
        this.readers = searches.newReaders(false, setting(ClusterSettings.DEFAULT_KEEP_ALIVE));
        this.attemptMemory = request.memory().part();
        this.pageMemory = request.memory().part();
    }

    /** Runs the query, and runs it again if it loses its point in time. */
    <T> T run(Supplier<T> query) {
        for (int attempt = 1; ; attempt++) {
            try {
                return query.get();
            } catch (SearchException failure) {
                if (pinned.isEmpty() || !LOST_READER.contains(failure.code()) || attempt == MAX_ATTEMPTS) {
                    throw failure;
                }
                pinned.clear();
                readers.close();
                readers = searches.newReaders(attempt + 1 == MAX_ATTEMPTS, setting(ClusterSettings.DEFAULT_KEEP_ALIVE));
                attemptMemory.close();
                attemptMemory = request.memory().part();
            }
        }
    }

    private Caller nextCaller() {
        pageMemory.close();
        pageMemory = request.memory().part();
        return Caller.of(access, pageMemory, request.body()).withParent(task);
    }

    @Override
    public ClusterState state() {
        return access.view(state);
    }

    @Override
    public <T> T setting(Setting<T> setting) {
        return setting.in(state.settings());
    }

    @Override
    public List<IndexMetadata> resolve(String indices) {
        if (clusters.isRemote(indices)) {
            return remote.resolve(indices);
        }
        return searches.prepare(nextCaller(), indices, SearchSource.DEFAULTS, OPTIONS).targets().stream()
                .map(SearchRequest.Target::index)
                .toList();
    }

    @Override
    public boolean mayMaskTexts(String expression, List<IndexMetadata> indices) {
        return clusters.isRemote(expression) || indices.stream().anyMatch(access::masksFields);
    }

    @Override
    public Query parseQuery(String indices, Json query) {
        if (clusters.isRemote(indices)) {
            return remote.parseQuery(indices, query);
        }
        SearchSource source = (body, context) -> body.getShardBuilder().setQuery(QueryParser.parse(query, context));
        return searches.prepare(nextCaller(), indices, source, OPTIONS.withPipeline(PipelineChoice.NONE))
                .body()
                .getShard()
                .getQuery();
    }

    @Override
    public Page search(String indices, SearchBody body, boolean isScroll) {
        if (clusters.isRemote(indices)) {
            CrossClusterSearches.Result result =
                    remote.search(indices, body, isScroll ? setting(QuerySettings.CURSOR_KEEP_ALIVE) : null);
            return page(result.response(), result.scrollId());
        }
        SearchRequest search = searches.prepare(nextCaller(), indices, new WholeBody(body), OPTIONS);
        try {
            if (!isScroll) {
                List<SearchRequest.Target> targets = pinned.get(indices);
                return page(
                        targets == null
                                ? searches.start(search).finish()
                                : searches.searchOn(readers, search.withTargets(targets)),
                        "");
            }
            ScrollPage first = searches.scroll(
                    search, setting(QuerySettings.CURSOR_KEEP_ALIVE).toMillis());
            return page(first.response(), first.scrollId());
        } catch (SearchPhaseException failure) {
            throw failure.ofFirstShard();
        }
    }

    /** Replaces the defaults of a search, such as its size and the timeout for partial results. */
    private record WholeBody(SearchBody body) implements SearchSource {
        @Override
        public void writeTo(SearchBody.Builder own, QueryContext context) {
            own.clear().mergeFrom(body).getShardBuilder().setNowMillis(context.nowMillis());
        }
    }

    @Override
    public Page nextPage(String scrollId) {
        long keepAlive = setting(QuerySettings.CURSOR_KEEP_ALIVE).toMillis();
        return page(
                clusters.isRemote(scrollId, Kind.SCROLL)
                        ? clusters.nextPage(nextCaller(), scrollId, keepAlive, OPTIONS)
                        : searches.nextPage(nextCaller(), scrollId, keepAlive, OPTIONS)
                                .finish(),
                scrollId);
    }

    private Page page(SearchResponse response, String scrollId) {
        return page(response, scrollId, pageMemory);
    }

    static Page page(SearchResponse response, String scrollId, RequestMemory pageMemory) {
        List<Hit> hits = response.hits().hits().stream()
                .map(hit -> new Hit(
                        hit.shardResult().shard().id().getIndexName(), hit.score(), hit.document(), hit.sortKey()))
                .toList();
        List<ShardTables> shards = response.aggregations().isEmpty()
                ? List.of()
                : response.aggregations().getFirst().getTable().getShardsList();
        return new Page(hits, response.hits().total(), shards, scrollId, pageMemory.inSteps());
    }

    @Override
    public void pin(String indices) {
        if (clusters.isRemote(indices)) {
            remote.pin(indices);
        } else if (!pinned.containsKey(indices)) {
            SearchRequest search = searches.prepare(
                    nextCaller(),
                    indices,
                    new WholeBody(SearchBody.getDefaultInstance()),
                    OPTIONS.withPipeline(PipelineChoice.NONE));
            readers.open(search);
            pinned.put(indices, search.targets());
        }
    }

    @Override
    public void closeScroll(String scrollId) {
        searches.closeScroll(access, scrollId);
        clusters.close(Caller.ofTask(access, request.memory()), scrollId, Kind.SCROLL);
    }

    @Override
    public boolean isCancelled() {
        return task.isCancelled();
    }

    @Override
    public RequestMemory memory() {
        return attemptMemory;
    }

    @Override
    public SpillFile spillFile() {
        return spillFile;
    }

    @Override
    public void close() {
        remote.close();
        pageMemory.close();
        readers.close();
    }
}
