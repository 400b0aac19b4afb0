package io.diagon.coordinator.api.reindex;

import static io.diagon.error.SearchException.invalid;

import io.diagon.cluster.DataStreams;
import io.diagon.cluster.ShardKey;
import io.diagon.coordinator.api.search.ScrollRules;
import io.diagon.coordinator.api.search.SearchParameters;
import io.diagon.coordinator.api.tasks.TaskRunner;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ShardBroadcast;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.index.WriteTarget;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.coordinator.core.write.BulkExecutor;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItem;
import io.diagon.coordinator.core.write.BulkExecutor.BulkOptions;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.QueryStringParameters;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.ScriptParser;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestBreaker;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.common.SourceFilter;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.script.Script;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.shard.ShardAdminServiceGrpc;
import io.diagon.protocol.shard.ShardStats;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult.Outcome;
import io.diagon.script.ScriptThreads;
import io.diagon.script.Scripts;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/**
 * {@code _delete_by_query}, {@code _update_by_query} and {@code _reindex}. They run until all documents are written, or
 * as tasks in the background.
 */
@Component
final class ByQueryEndpoint implements RestEndpoint {

    private static final Parameter<Boolean> REFRESH = Parameter.flag("refresh");
    private static final Parameter<Boolean> REQUIRE_ALIAS = Parameter.flag("require_alias");

    private static final long AUTOMATIC_SLICES = Long.MIN_VALUE;
    private static final Parameter<Long> SLICES = Parameter.number("slices").or("auto", AUTOMATIC_SLICES);
    private static final Parameter<String> PIPELINE = Parameter.text("pipeline");

    private static final ParameterSet RUN = ParameterSet.of(
            REFRESH,
            TaskRunner.REQUESTS_PER_SECOND,
            SearchParameters.SCROLL,
            SLICES,
            RunLimits.MAX_DOCS,
            TimeoutParameters.TIMEOUT,
            TimeoutParameters.ACTIVE_SHARDS,
            TaskRunner.WAIT_FOR_COMPLETION);
    private static final ParameterSet PARAMETERS = ParameterSet.of(RUN, RunLimits.CONFLICTS, ByQuerySearch.PARAMETERS);

    private static final int MAX_AUTOMATIC_SLICES = 20;

    /** Bounds the counts of a run. The indices have a lower limit by default. */
    private static final int MAX_SLICES = 10_000;

    private final ClusterStateWatcher watcher;
    private final ShardBroadcast broadcast;
    private final ByQueryRun.Services services;
    private final TaskRunner tasks;
    private final ScriptThreads scripts;
    private final Searches searches;
    private final StatsCollector stats;
    private final RemoteSettings remoteSettings;

    ByQueryEndpoint(
            ClusterStateWatcher watcher,
            ShardBroadcast broadcast,
            Searches searches,
            BulkExecutor writes,
            RequestBreaker breaker,
            TaskRunner tasks,
            TaskRegistry registry,
            ScriptThreads scripts,
            StatsCollector stats,
            Environment environment) {
        this.stats = stats;
        this.scripts = scripts;
        this.tasks = tasks;
        this.watcher = watcher;
        this.broadcast = broadcast;
        this.services = new ByQueryRun.Services(writes, breaker, registry);
        this.searches = searches;
        this.remoteSettings = RemoteSettings.of(environment);
    }

    @Override
    public void register(RestRoutes routes) {
        routes.post(
                "/{index}/_delete_by_query",
                Action.DELETE_BY_QUERY,
                request -> handle(request, Action.DELETE_BY_QUERY, this::delete),
                PARAMETERS);
        routes.post(
                "/{index}/_update_by_query",
                Action.UPDATE_BY_QUERY,
                request -> handle(request, Action.UPDATE_BY_QUERY, this::update),
                PARAMETERS,
                PIPELINE);
        routes.post(
                "/_reindex",
                Action.REINDEX,
                request -> handle(request, Action.REINDEX, this::reindex),
                RUN,
                REQUIRE_ALIAS);
    }

    /** As in OpenSearch, a missing index is the result of the task, also if the client does not wait for it. */
    private RestResponse handle(RestRequest request, Action action, Function<RestRequest, RestResponse> start) {
        try {
            return start.apply(request);
        } catch (SearchException failure) {
            if (failure.code() != ErrorCode.INDEX_NOT_FOUND) {
                throw failure;
            }
            return tasks.run(request, action.permission(), "", _ -> {}, _ -> {
                throw failure;
            });
        }
    }

    private RestResponse delete(RestRequest request) {
        Map<String, Json> body = new HashMap<>(request.optionalJson().members());
        if (!body.containsKey("query") && !request.has(QueryStringParameters.QUERY)) {
            throw SearchException.validation("query is missing");
        }
        return writeMatches(request, body, WriteOperation.Type.DELETE, null);
    }

    private RestResponse update(RestRequest request) {
        Map<String, Json> body = new HashMap<>(request.optionalJson().members());
        Script script = script(body.remove("script"));
        return writeMatches(request, body, WriteOperation.Type.INDEX, script);
    }

    /** A run keeps its script even if the stored one changes. */
    private @Nullable Script script(@Nullable Json json) {
        return json == null
                ? null
                : Scripts.inlined(watcher.current(), ScriptParser.script(json, Script.Context.UPDATE));
    }

    private RestResponse writeMatches(
            RestRequest request, Map<String, Json> body, WriteOperation.Type type, @Nullable Script script) {
        RunLimits limits = RunLimits.take(
                request, body, request.find(SearchParameters.SIZE).map(Long::valueOf));
        checkSlicing(request, body);
        SearchRequest search = search(request, request.variable("index"), body, type == WriteOperation.Type.INDEX);
        return run(
                type == WriteOperation.Type.DELETE ? Action.DELETE_BY_QUERY : Action.UPDATE_BY_QUERY,
                type == WriteOperation.Type.DELETE ? Set.of(Outcome.CREATED, Outcome.UPDATED) : Set.of(Outcome.CREATED),
                request,
                new LocalSource(searches, search, lastSeqNos(search)),
                limits,
                new ByQueryOperations(
                        hit -> item(hit, type, request.find(PIPELINE).orElse(null)),
                        search.body().getSource(),
                        script,
                        false,
                        scripts));
    }

    /** A replica answers for a primary that is moving: its view has the documents that a search finds there. */
    private Map<ShardKey, Long> lastSeqNos(SearchRequest search) {
        List<IndexMetadata> indices =
                search.targets().stream().map(SearchRequest.Target::index).toList();
        return stats.ofIndices(watcher.current(), indices).byIndex().values().stream()
                .flatMap(List::stream)
                .filter(ShardStats::hasEngine)
                .collect(Collectors.toMap(
                        copy -> ShardKey.of(copy.getShard()),
                        copy -> copy.getEngine().getMaxSeqNo(),
                        Math::max));
    }

    private static void checkSlicing(RestRequest request, Map<String, Json> members) {
        if (members.containsKey("slice") && request.get(SLICES, 1L) != 1) {
            throw SearchException.validation("can't specify both manual and automatic slicing at the same time");
        }
    }

    private SearchRequest search(RestRequest request, String index, Map<String, Json> members, boolean withSource) {
        ByQuerySearch source = new ByQuerySearch(request, members, withSource);
        SearchRequest search =
                searches.prepare(Caller.ofTask(request.access(), request.memory()), index, source, source.options());
        ScrollRules.check(search);
        search.targets()
                .forEach(target -> request.access()
                        .to(Action.SEARCH)
                        .checkName(watcher.current(), target.index().getName()));
        return search;
    }

    /** An operation that fails if the document has changed since the search. */
    private static BulkItem item(FoundDocument hit, WriteOperation.Type type, @Nullable String pipeline) {
        FetchedDocument document = hit.document();
        WriteOperation.Builder operation = WriteOperation.newBuilder()
                .setType(type)
                .setId(document.getId())
                .setRouting(document.getRouting())
                .setIfSeqNo(document.getSeqNo())
                .setIfPrimaryTerm(document.getPrimaryTerm());
        if (type == WriteOperation.Type.INDEX) {
            operation.setSource(hit.withSource().getSource());
        }
        return new BulkItem(hit.index(), operation.build(), false, null, pipeline);
    }

    private RestResponse reindex(RestRequest request) {
        Map<String, Json> body = new HashMap<>(request.json().members());
        body.forEach((name, value) -> {
            if (!Set.of("source", "dest", "conflicts", "max_docs", "size", "script")
                    .contains(name)) {
                throw value.malformed("[reindex] unknown or unsupported field [" + name + "]");
            }
        });
        if (!body.containsKey("source") || !body.containsKey("dest")) {
            throw SearchException.validation("[source] and [dest] are required");
        }
        Map<String, Json> source = new HashMap<>(body.get("source").members());
        Json indices = source.remove("index");
        if (indices == null || indices.asTexts().isEmpty() || indices.asTexts().contains("")) {
            throw SearchException.validation("use _all if you really want to copy from all existing indexes");
        }
        RunLimits limits = RunLimits.take(
                request, body, Optional.ofNullable(body.get("size")).map(Json::asLong));
        ReindexDestination destination = ReindexDestination.parse(body.get("dest"), request.get(REQUIRE_ALIAS, false));
        if (destination.requiresAlias()) {
            // Fails unless the name is an alias.
            var _ = WriteTarget.find(
                    request.access().to(Action.INDEX).view(watcher.current()),
                    request.access().inTenant(destination.index()),
                    true);
        }
        Script script = script(body.get("script"));
        checkSlicing(request, source);
        Json remote = source.remove("remote");
        if (remote != null) {
            RemoteSource documents = RemoteSource.parse(remote, indices.asTexts(), source, remoteSettings);
            // The other cluster filters the fields.
            ByQueryOperations operations =
                    new ByQueryOperations(destination::item, SourceFilter.getDefaultInstance(), script, true, scripts);
            return run(Action.REINDEX, Set.of(), request, documents, limits, operations);
        }
        SearchRequest search = search(request, String.join(",", indices.asTexts()), source, true);
        if (search.targets().stream()
                .anyMatch(target -> target.index().getName().equals(destination.index())
                        || target.index().containsAliases(destination.index())
                        || (target.index().getBacking().getDataStream().equals(destination.index())
                                && DataStreams.isWriteIndex(watcher.current(), target.index())))) {
            throw SearchException.validation(
                    "reindex cannot write into an index its reading from [" + destination.index() + "]");
        }
        return run(
                Action.REINDEX,
                Set.of(),
                request,
                new LocalSource(searches, search, null),
                limits,
                new ByQueryOperations(destination::item, search.body().getSource(), script, true, scripts));
    }

    private RestResponse run(
            Action action,
            Set<Outcome> impossible,
            RestRequest request,
            DocumentSource source,
            RunLimits limits,
            ByQueryOperations operations) {
        boolean refresh = request.get(REFRESH, false);
        BulkOptions writes = new BulkOptions(
                request.access(),
                RefreshPolicy.NONE,
                request.get(TimeoutParameters.TIMEOUT, BulkOptions.DEFAULT_TIMEOUT),
                request.get(TimeoutParameters.ACTIVE_SHARDS, BulkOptions.FROM_INDEX));
        ByQueryRun run = new ByQueryRun(
                services,
                new ByQueryRun.Options(
                        limits,
                        request.get(TaskRunner.REQUESTS_PER_SECOND, Double.POSITIVE_INFINITY),
                        slices(request, source, limits),
                        ByQuerySearch.keepAlive(request),
                        writes),
                operations);
        String name = action.permission();
        String description = name.substring(name.lastIndexOf('/') + 1) + " from " + source.describe();
        Task.Status status =
                new Task.Throttled(new ByQueryWriter(run, Set.of())::writeStatus, run::setDocumentsPerSecond);
        return tasks.run(request, name, description, status, task -> run(run, source, task, refresh, impossible));
    }

    private RestResponse.JsonResponse run(
            ByQueryRun run, DocumentSource source, Task task, boolean refresh, Set<Outcome> impossible) {
        long start = System.nanoTime();
        try {
            run.run(source, task);
        } catch (SearchPhaseException failure) {
            throw failure.ofFirstShard();
        }
        if (refresh) {
            refresh(run.writtenIndices());
        }
        long took = Duration.ofNanos(System.nanoTime() - start).toMillis();
        int status =
                run.failures().stream().mapToInt(ByQueryWriter::status).max().orElse(200);
        return RestResponse.object(status, json -> new ByQueryWriter(run, impossible).write(took, json));
    }

    private static int slices(RestRequest request, DocumentSource source, RunLimits limits) {
        long slices = request.get(SLICES, 1L);
        if (slices == AUTOMATIC_SLICES) {
            return Math.clamp(source.shards(), 1, MAX_AUTOMATIC_SLICES);
        }
        if (slices < 1 || slices > MAX_SLICES) {
            throw invalid("If slices is a number, it must be at least [1] and at most [" + MAX_SLICES + "], got ["
                    + slices + "]");
        }
        if (limits.maxDocs() < slices) {
            throw invalid("[max_docs] should be >= [slices]");
        }
        return (int) slices;
    }

    private void refresh(Set<String> names) {
        List<IndexMetadata> indices = watcher.current().indices().values().stream()
                .filter(index -> names.contains(index.getName()))
                .toList();
        var _ = broadcast.run(
                watcher.current(),
                indices,
                ShardBroadcast.Copies.ACTIVE,
                ShardBroadcast::request,
                ShardAdminServiceGrpc.getRefreshMethod(),
                Duration.ofMinutes(5));
    }
}
