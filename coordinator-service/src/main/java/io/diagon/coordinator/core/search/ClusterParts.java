package io.diagon.coordinator.core.search;

import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.remote.RemoteClusters;
import io.diagon.coordinator.core.search.SearchContexts.Kind;
import io.diagon.coordinator.core.search.fanout.PlannedShard;
import io.diagon.coordinator.core.search.fanout.ShardFailure;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.ClientSearch;
import io.diagon.coordinator.core.search.model.PipelineChoice;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.core.search.model.SearchSource;
import io.diagon.coordinator.core.search.phase.ClusterReduce;
import io.diagon.coordinator.core.search.phase.SearchPhases;
import io.diagon.dsl.QueryContext;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.protocol.remote.RemoteRequest;
import io.diagon.protocol.remote.RemoteResponse;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.SearchContext;
import java.util.List;
import java.util.function.Function;

/**
 * Runs this cluster's part of a search over several clusters, for another cluster or for this one. It checks access
 * like any search, and trusts nothing in the request. Thread-safe.
 */
public final class ClusterParts {
    private static final int MAX_CLUSTERS = 1024;

    private final ClusterStateWatcher watcher;
    private final Searches searches;
    private final SearchPhases phases;
    private final PointsInTime pointsInTime;
    private final SearchContexts contexts;
    private final ClientSearch.Reader reader;

    ClusterParts(
            ClusterStateWatcher watcher,
            Searches searches,
            SearchPhases phases,
            PointsInTime pointsInTime,
            SearchContexts contexts,
            ClientSearch.Reader reader) {
        this.watcher = watcher;
        this.searches = searches;
        this.phases = phases;
        this.pointsInTime = pointsInTime;
        this.contexts = contexts;
        this.reader = reader;
    }

    /** Takes the step of the request. Blocks. */
    public RemoteResponse answer(Caller caller, RemoteRequest request) {
        SearchContext context = request.getContextId().isEmpty()
                ? SearchContext.getDefaultInstance()
                : contexts.decode(request.getContextId(), Kind.CLUSTER_PART);
        Function<SearchRequest, SearchPlan> planning =
                request.getContextId().isEmpty() ? phases::plan : search -> pointsInTime.plan(search, context);
        // The caller decides who may close a context. Only it knows the id.
        if (!request.getContextId().isEmpty() && request.getStep() != RemoteRequest.Step.CLOSE) {
            caller.access().checkOwner(context);
        }
        RemoteResponse.Builder empty = RemoteResponse.newBuilder();
        RemoteResponse.Builder response =
                switch (request.getStep()) {
                    case SEARCH -> search(request, prepare(caller, request), planning);
                    case STATISTICS ->
                        empty.setStatistics(
                                phases.statistics(planning.apply(searches.asTask(prepare(caller, request)))));
                    case MAPPINGS ->
                        empty.addAllIndices(Lists.transform(
                                prepare(caller, request).targets(),
                                target -> RemoteClusters.describe(request.getCluster(), target.index())));
                    case OPEN_POINT_IN_TIME -> openPointInTime(request, prepare(caller, request));
                    case OPEN_SCROLL -> openScroll(request, prepare(caller, request));
                    case NEXT_PAGE ->
                        page(
                                request,
                                new SearchRequest(caller, List.of(), context.getBody(), SearchOptions.DEFAULT),
                                context);
                    case GET_POSITION ->
                        empty.setPosition(pointsInTime.scrollPosition(context).finish());
                    case SET_POSITION ->
                        empty.setPosition(pointsInTime
                                .setScrollPosition(context, request.getPosition())
                                .finish());
                    case CLOSE -> empty.setReaders(pointsInTime.close(List.of(context)));
                    case UNRECOGNIZED -> throw SearchException.invalid("unknown step [" + request.getStepValue() + "]");
                };
        return response.build();
    }

    private SearchRequest prepare(Caller caller, RemoteRequest request) {
        caller.access().require(caller.access().action());
        ClientSearch client = reader.read(request, caller.memory());
        SearchRequest search = searches.prepare(
                caller,
                request.getIndices(),
                new SentSource(request, client),
                client.options().withPipeline(pipelineOf(request)));
        search.targets()
                .forEach(target ->
                        caller.access().targets().accept(target.index().getName()));
        if (!request.hasBody()) {
            client.check(search);
        }
        return search;
    }

    private static PipelineChoice pipelineOf(RemoteRequest request) {
        return (request.hasPipeline() ? PipelineChoice.of(request.getPipeline()) : PipelineChoice.DEFAULT).forRequest();
    }

    /** Writes the body with the time, the lookups and the statistics of the caller. */
    private record SentSource(RemoteRequest request, ClientSearch client) implements SearchSource {
        @Override
        public void writeTo(SearchBody.Builder body, QueryContext own) {
            long now = request.getNowMillis();
            body.getShardBuilder().setNowMillis(now);
            if (request.hasBody()) {
                long defaultTimeout = body.getTimeoutMillis();
                body.clear()
                        .setTimeoutMillis(defaultTimeout)
                        .mergeFrom(SentBodies.checked(request.getBody()))
                        .getShardBuilder()
                        .setNowMillis(now);
            } else {
                parse(
                        body,
                        new QueryContext(
                                own.fields(),
                                now,
                                own.lenientQueryStrings(),
                                own.state(),
                                own.vectors(),
                                SentLookups.of(request, own.documents())));
            }
            if (request.hasStatistics()) {
                body.getShardBuilder().setStatistics(request.getStatistics());
            }
        }

        /** A cluster without a matching index has no mappings, so the other clusters judge the body. */
        private void parse(SearchBody.Builder body, QueryContext context) {
            SearchBody defaults = body.build();
            try {
                client.writeTo(body, context);
            } catch (SearchException failure) {
                if (request.getClusters() == 1
                        || hasPointInTime()
                        || !context.documents().searchedIndices().isEmpty()) {
                    throw failure;
                }
                client.withScalarsOnly().writeTo(body.clear().mergeFrom(defaults), context);
            }
        }

        @Override
        public boolean hasPointInTime() {
            return client.hasPointInTime();
        }
    }

    /** The caller skips the hits before the page, searches the groups, and decides whether failed shards matter. */
    private RemoteResponse.Builder search(
            RemoteRequest request, SearchRequest search, Function<SearchRequest, SearchPlan> planning) {
        SearchBody body = search.body();
        int size = body.getShard().getSize();
        SearchBody.Builder window = body.toBuilder().clearGroupSearches();
        if (size > 0) {
            window.setFrom(0).getShardBuilder().setSize(Ints.saturatedCast((long) body.getFrom() + size));
        }
        ClusterReduce reduce = new ClusterReduce(request.getCluster());
        SearchResponse response = searches.observe(
                        new SearchRequest(
                                search.caller(),
                                search.targets(),
                                window.build(),
                                search.options().withPartialResults(true)),
                        task -> phases.startPart(task, planning.andThen(plan -> amongClusters(plan, request)), reduce))
                .finish();
        RemoteResponse.Builder message =
                reduce.toMessage(response, request.getFeatureLevel()).setBody(body);
        message.getBodyBuilder()
                .getShardBuilder()
                .clearQuery()
                .clearPostFilter()
                .clearStatistics();
        StoredCode pipeline = pipelineOf(request)
                .find(watcher.current(), Lists.transform(search.targets(), SearchRequest.Target::index));
        return pipeline == null ? message : message.setPipeline(pipeline.getDefinition());
    }

    private static SearchPlan amongClusters(SearchPlan plan, RemoteRequest request) {
        int clusters = request.getClusters();
        if (clusters > MAX_CLUSTERS || request.getClusterOrdinal() < 0 || request.getClusterOrdinal() >= clusters) {
            throw SearchException.invalid("a search has from 1 to [" + MAX_CLUSTERS + "] clusters");
        }
        List<PlannedShard> shards = Lists.transform(
                plan.shards(), shard -> shard.withOrdinal(shard.ordinal() * clusters + request.getClusterOrdinal()));
        return new SearchPlan(plan.request(), shards, plan.requests(), plan.skipped());
    }

    private RemoteResponse.Builder openPointInTime(RemoteRequest request, SearchRequest search) {
        PointsInTime.Opened opened = request.hasBody()
                ? pointsInTime.openForRequest(search)
                : pointsInTime.open(search, request.getKeepAliveMillis(), contexts.newSalt());
        RemoteResponse.Builder response = withContext(RemoteResponse.newBuilder(), opened.context());
        for (ShardFailure failure : opened.failures()) {
            response.addShardsBuilder()
                    .setNodeId(failure.nodeId())
                    .setFailure(failure.failure())
                    .setId(failure.shard().toBuilder()
                            .setIndexName(RemoteClusters.qualified(
                                    request.getCluster(), failure.shard().getIndexName())));
        }
        return response;
    }

    private RemoteResponse.Builder openScroll(RemoteRequest request, SearchRequest search) {
        SearchContext.Builder scroll = Scrolls.contextOf(search.body());
        SearchContext context =
                pointsInTime.open(search, request.getKeepAliveMillis(), ByteString.EMPTY).context().toBuilder()
                        .mergeFrom(scroll.build())
                        .build();
        try {
            // The caller keeps the total, so later pages need not count.
            return withContext(
                            page(request, search, context),
                            Scrolls.forLaterPages(context).setTotalHits(0).build())
                    .setScroll(scroll.clearBody());
        } catch (RuntimeException failure) {
            pointsInTime.close(List.of(context));
            throw failure;
        }
    }

    private RemoteResponse.Builder page(RemoteRequest request, SearchRequest search, SearchContext context) {
        SearchBody body = Scrolls.bodyOfPage(context, request.getKeepAliveMillis(), request.getPosition());
        return search(request, search.withBody(body), page -> pointsInTime.plan(page, context));
    }

    private RemoteResponse.Builder withContext(RemoteResponse.Builder response, SearchContext context) {
        return response.setContextId(contexts.encode(context, Kind.CLUSTER_PART))
                .setReaders(context.getReadersCount());
    }
}
