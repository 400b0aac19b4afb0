package io.diagon.coordinator.core.search;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.cluster.Cancellation;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.remote.RemoteClusters;
import io.diagon.coordinator.core.search.SearchContexts.Kind;
import io.diagon.coordinator.core.search.fanout.ShardFailure;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.ClientSearch;
import io.diagon.coordinator.core.search.model.PipelineChoice;
import io.diagon.coordinator.core.search.model.SearchHits.SearchHit;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.core.search.model.SearchSteps;
import io.diagon.coordinator.core.search.phase.GroupSearches;
import io.diagon.coordinator.core.search.phase.QueryPhase;
import io.diagon.coordinator.core.search.phase.SearchPhases;
import io.diagon.coordinator.core.tasks.SearchTasks;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.protocol.remote.RemoteRequest;
import io.diagon.protocol.remote.RemoteRequest.Step;
import io.diagon.protocol.remote.RemoteResponse;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.SearchContext;
import io.diagon.protocol.search.SortKey;
import io.diagon.protocol.search.TermStatistics;
import io.diagon.settings.ClusterSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Searches several clusters as one. Each of them, also the local one, answers through its {@link ClusterParts}. The id
 * of a scroll or a point in time contains their ids. Thread-safe. All methods but the tests of names and ids block.
 */
public final class CrossClusterSearches {
    private static final String NO_INDICES = "*,-*";

    private final ClusterStateWatcher watcher;
    private final RemoteClusters remotes;
    private final ClusterParts local;
    private final Searches searches;
    private final SearchPhases phases;
    private final SearchContexts contexts;
    private final SearchTasks tasks;
    private final ClientSearch.Reader reader;

    /**
     * A response with the numbers of {@code _clusters}.
     *
     * @param scrollId empty: the search is no scroll
     */
    public record Result(SearchResponse response, int clusters, int successful, String scrollId) {}

    CrossClusterSearches(
            ClusterStateWatcher watcher,
            RemoteClusters remotes,
            ClusterParts local,
            Searches searches,
            SearchPhases phases,
            SearchContexts contexts,
            SearchTasks tasks,
            ClientSearch.Reader reader) {
        this.watcher = watcher;
        this.remotes = remotes;
        this.local = local;
        this.searches = searches;
        this.phases = phases;
        this.contexts = contexts;
        this.tasks = tasks;
        this.reader = reader;
    }

    /** Whether the index expression names a remote cluster. */
    public boolean isRemote(String indices) {
        return remotes.isRemote(indices);
    }

    /** Whether the id is one of this class. The local search reports an invalid one. */
    public boolean isRemote(String id, Kind kind) {
        try {
            return !id.isEmpty() && contexts.decode(id, kind).getClustersCount() > 0;
        } catch (SearchException invalid) {
            return false;
        }
    }

    /**
     * Runs a search, or opens a scroll. No cluster is skipped for a parsed body, because SQL could not report it.
     *
     * @param request has the whole index expression, and the client's id of a point in time
     */
    public Result search(Caller caller, RemoteRequest request) {
        ClientSearch client = reader.read(request, caller.memory());
        if (client.hasPointInTime() && !request.getIndices().isEmpty()) {
            throw SearchRequestBuilder.indicesWithPointInTime();
        }
        SearchOptions options = client.options().withIndices(IndexOptions.SEARCH);
        SearchRequest own = searches.prepare(caller, NO_INDICES, client.withScalarsOnly(), options);
        ClusterFanOut clusters = fanOut(caller, withLocalState(request, client, own), Kind.POINT_IN_TIME);
        own = searches.withTimeLimit(own.withCancellation(clusters.cancellation()));
        if (options.statistics()) {
            TermStatistics sum = QueryPhase.StatisticsSum.of(
                    Lists.transform(clusters.send(Step.STATISTICS), RemoteResponse::getStatistics));
            clusters = clusters.with(each -> each.setStatistics(sum));
        }
        List<RemoteResponse> responses = sendWithOnePipeline(clusters, request.getStep());
        try {
            SearchSteps steps = own.steps();
            ByteString pipeline =
                    leading(responses).map(RemoteResponse::getPipeline).orElse(ByteString.EMPTY);
            if (!options.pipeline().isNamed() && !pipeline.isEmpty() && !request.hasBody()) {
                steps = searches.prepare(
                                caller,
                                NO_INDICES,
                                client.withScalarsOnly(),
                                options.withPipeline(PipelineChoice.of(pipeline)))
                        .steps();
            }
            SearchResponse response = withGroups(merge(own, responses), clusters, responses);
            String scrollId = "";
            if (request.getStep() == Step.OPEN_SCROLL) {
                SearchContext.Builder scroll = contextOf(clusters, responses)
                        .setTotalHits(response.hits().total());
                leading(responses).ifPresent(first -> scroll.mergeFrom(first.getScroll()));
                if (scroll.getClustersCount() == 0) {
                    scroll.setSortFields(0).getBodyBuilder().setReturnTotalHits(true);
                }
                response = endPage(response, onReaders(clusters, scroll.build()), scroll.build());
                scrollId = contexts.encode(scroll.build(), Kind.SCROLL);
            }
            return new Result(steps.afterFetch(response), clusters.requests().size(), responses.size(), scrollId);
        } catch (RuntimeException failure) {
            clusters.closeOpened(responses);
            throw failure;
        }
    }

    /** Adds the time, the lookups and the named pipeline, which are those of the calling cluster. */
    private RemoteRequest withLocalState(RemoteRequest request, ClientSearch client, SearchRequest own) {
        ClusterState state = own.access().view(watcher.current());
        RemoteRequest.Builder all = request.toBuilder()
                .setNowMillis(own.body().getShard().getNowMillis())
                .removeParameters("search_type");
        SentLookups.addTo(all, client, searches.lookups(own.access(), own.memory()), state);
        if (own.options().pipeline().isNamed()) {
            StoredCode pipeline = own.options().pipeline().find(state, List.of());
            all.setPipeline(pipeline == null ? ByteString.EMPTY : pipeline.getDefinition());
        }
        return all.build();
    }

    /** Searches again if the default pipelines differ. As in one cluster, a single one applies to all indices. */
    private static List<RemoteResponse> sendWithOnePipeline(ClusterFanOut clusters, Step step) {
        List<RemoteResponse> responses = clusters.send(step);
        Set<ByteString> pipelines = responses.stream()
                .filter(each -> each.getShardsCount() > 0)
                .map(RemoteResponse::getPipeline)
                .collect(Collectors.toCollection(HashSet::new));
        if (pipelines.size() < 2) {
            return responses;
        }
        clusters.closeOpened(responses);
        pipelines.remove(ByteString.EMPTY);
        return clusters.with(each -> each.setPipeline(
                        pipelines.size() == 1 ? pipelines.iterator().next() : ByteString.EMPTY))
                .send(step);
    }

    /** The first cluster that has parsed the body with mappings. */
    private static Optional<RemoteResponse> leading(List<RemoteResponse> responses) {
        return responses.stream().min(Comparator.comparing(each -> each.getShardsCount() == 0));
    }

    private SearchResponse merge(SearchRequest own, List<RemoteResponse> responses) {
        return phases.merge(
                own.part(leading(responses).map(RemoteResponse::getBody).orElse(own.body())), responses);
    }

    /** A group of {@code collapse} may have inner hits in any cluster, so these take further round trips. */
    private SearchResponse withGroups(SearchResponse response, ClusterFanOut clusters, List<RemoteResponse> responses) {
        SearchRequest own = response.plan().request();
        if (own.body().getGroupSearchesCount() == 0) {
            return response;
        }
        Function<SearchHit, SearchHit> expand =
                hit -> hit.withGroup(IntStream.range(0, own.body().getGroupSearchesCount())
                        .mapToObj(i -> clusters.after(
                                responses,
                                (request, first) -> request.setPipeline(ByteString.EMPTY)
                                        .setBody(GroupSearches.ofGroups(
                                                first.getBody().getGroupSearches(i),
                                                first.getBody(),
                                                List.of(GroupSearches.groupOf(hit))))))
                        .map(group -> merge(own, group.send(Step.SEARCH)))
                        .toList());
        List<SearchHit> hits = new ArrayList<>();
        Lists.partition(response.hits().hits(), GroupSearches.CONCURRENT_SEARCHES)
                .forEach(some -> hits.addAll(remotes.inParallel(some, expand, () -> {})));
        return response.with(response.hits().with(hits));
    }

    /** Fails if a cluster of the first page is unavailable. The client can then ask for the page again. */
    public SearchResponse nextPage(
            Caller caller, String scrollId, @Nullable Long keepAliveMillis, SearchOptions options) {
        RequestScope.current().beforeChange();
        long keepAlive = Objects.requireNonNullElse(
                keepAliveMillis,
                ClusterSettings.DEFAULT_KEEP_ALIVE
                        .in(watcher.current().settings())
                        .toMillis());
        SearchContext scroll = contexts.decode(scrollId, Kind.SCROLL);
        ClusterFanOut clusters = fanOut(
                caller,
                RemoteRequest.newBuilder()
                        .setContextId(scrollId)
                        .setKeepAliveMillis(keepAlive)
                        .build(),
                Kind.SCROLL);
        SortKey after =
                positionHolder(clusters).send(Step.GET_POSITION).getFirst().getPosition();
        SearchRequest own = new SearchRequest(caller, List.of(), SearchBody.getDefaultInstance(), options);
        return endPage(
                merge(own, clusters.with(each -> each.setPosition(after)).send(Step.NEXT_PAGE)), clusters, scroll);
    }

    private static SearchResponse endPage(SearchResponse page, ClusterFanOut clusters, SearchContext scroll) {
        List<SearchHit> hits = Scrolls.requireReaders(page).hits().hits();
        if (!hits.isEmpty()) {
            var _ = positionHolder(clusters)
                    .with(each -> each.setPosition(
                            Objects.requireNonNull(hits.getLast().sortKey())))
                    .send(Step.SET_POSITION);
        }
        return Scrolls.asRequested(page, scroll);
    }

    /** The id of a scroll is the same for all pages, so its first cluster keeps the position. */
    private static ClusterFanOut positionHolder(ClusterFanOut clusters) {
        return clusters.with(clusters.requests().subList(0, 1), false);
    }

    /** Opens readers in all clusters. None is skipped, because no later search could report that. */
    public PointsInTime.Opened openPointInTime(Caller caller, RemoteRequest request) {
        ClusterFanOut clusters =
                fanOut(caller, request.toBuilder().setPipeline(ByteString.EMPTY).build(), Kind.POINT_IN_TIME);
        List<RemoteResponse> responses =
                clusters.with(clusters.requests(), false).send(Step.OPEN_POINT_IN_TIME);
        List<ShardFailure> failures = responses.stream()
                .flatMap(response -> response.getShardsList().stream())
                .map(shard -> new ShardFailure(shard.getId(), shard.getNodeId(), shard.getFailure()))
                .toList();
        int readers = responses.stream().mapToInt(RemoteResponse::getReaders).sum();
        return new PointsInTime.Opened(contextOf(clusters, responses).build(), readers + failures.size(), failures);
    }

    /** Closes the readers in the clusters of a context that the user may manage. Returns how many were open. */
    public int close(Caller caller, SearchContext context) {
        return onReaders(new ClusterFanOut(remotes, local, caller, new Cancellation(), List.of(), false), context)
                .close();
    }

    /** Fails unless this user has opened the scroll or the point in time. */
    public void close(Caller caller, String id, Kind kind) {
        SearchContext context = contexts.decode(id, kind);
        caller.access().checkOwner(context);
        var _ = close(caller, context);
    }

    /** The indices of all clusters, with their qualified names and the fields that the user may see. */
    public List<IndexMetadata> mappings(Caller caller, String indices) {
        RemoteRequest request = RemoteRequest.newBuilder()
                .setIndices(indices)
                .setBody(SearchBody.getDefaultInstance())
                .setPipeline(ByteString.EMPTY)
                .build();
        return fanOut(caller, request, Kind.POINT_IN_TIME).send(Step.MAPPINGS).stream()
                .flatMap(response -> response.getIndicesList().stream())
                .toList();
    }

    /** Lists the search as a task, and finds its clusters by its context or else by its indices. */
    private ClusterFanOut fanOut(Caller caller, RemoteRequest request, Kind kind) {
        List<RemoteRequest> named = remotes.split(request);
        List<RemoteRequest> requests = new ArrayList<>();
        if (request.getContextId().isEmpty()) {
            named.forEach(each -> requests.add(each.toBuilder()
                    .setClusters(named.size())
                    .setClusterOrdinal(requests.size())
                    .build()));
        } else {
            SearchContext context = contexts.decode(request.getContextId(), kind);
            caller.access().checkOwner(context);
            Map<String, RemoteRequest> byCluster = Maps.uniqueIndex(named, RemoteRequest::getCluster);
            context.getClustersList()
                    .forEach(cluster ->
                            requests.add(onReaders(byCluster.getOrDefault(cluster.getName(), request), cluster)));
        }
        Task task = tasks.register(
                () -> "indices[" + request.getIndices() + "], source["
                        + caller.source().toStringUtf8() + "]",
                caller.memory(),
                caller.parent());
        return new ClusterFanOut(
                remotes,
                local,
                caller.withParent(task),
                task.cancellation(),
                requests,
                kind != Kind.SCROLL && !request.hasBody());
    }

    private static ClusterFanOut onReaders(ClusterFanOut clusters, SearchContext context) {
        return clusters.with(
                Lists.transform(
                        context.getClustersList(), cluster -> onReaders(RemoteRequest.getDefaultInstance(), cluster)),
                false);
    }

    private static RemoteRequest onReaders(RemoteRequest request, SearchContext.Cluster cluster) {
        return request.toBuilder()
                .setCluster(cluster.getName())
                .setContextId(cluster.getContextId())
                .setClusters(cluster.getClusters())
                .setClusterOrdinal(cluster.getOrdinal())
                .build();
    }

    /** Leaves out the clusters without readers. Without any, it is a local context that has no shards. */
    private static SearchContext.Builder contextOf(ClusterFanOut clusters, List<RemoteResponse> responses) {
        SearchContext.Builder context = SearchContext.newBuilder()
                .setOwner(clusters.caller().access().user().principal())
                .setCreatedMillis(System.currentTimeMillis());
        List<String> names = Lists.transform(clusters.requests(), RemoteRequest::getCluster);
        responses.stream()
                .filter(response -> response.getReaders() > 0)
                .forEach(response -> context.addClustersBuilder()
                        .setName(response.getCluster())
                        .setContextId(response.getContextId())
                        .setClusters(names.size())
                        .setOrdinal(names.indexOf(response.getCluster())));
        return context;
    }
}
