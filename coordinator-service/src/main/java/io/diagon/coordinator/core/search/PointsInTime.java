package io.diagon.coordinator.core.search;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.search.fanout.Deadline;
import io.diagon.coordinator.core.search.fanout.PlannedShard;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.fanout.ShardFailure;
import io.diagon.coordinator.core.search.fanout.ShardFanOut;
import io.diagon.coordinator.core.search.model.SearchLimits;
import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchSlice;
import io.diagon.coordinator.core.search.phase.SearchPlanner;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.node.CloseReadersRequest;
import io.diagon.protocol.node.CloseReadersResponse;
import io.diagon.protocol.node.ListReadersRequest;
import io.diagon.protocol.node.ListReadersResponse;
import io.diagon.protocol.node.OpenReadersRequest;
import io.diagon.protocol.node.ScrollPositionRequest;
import io.diagon.protocol.node.ShardSearchServiceGrpc;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.SearchContext;
import io.diagon.protocol.search.SortKey;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.Setting;
import io.diagon.text.HumanReadable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Opens, searches and closes points in time. The coordinator keeps no state about them: the id that the user holds
 * contains the readers.
 */
public final class PointsInTime {
    /** Of the calls that only list, position or close readers. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Supplier<ClusterState> state;
    private final SearchPlanner planner;
    private final NodeClient client;
    private volatile Duration maxKeepAlive;

    public PointsInTime(Supplier<ClusterState> state, SearchPlanner planner, NodeClient client, Duration maxKeepAlive) {
        this.state = state;
        this.planner = planner;
        this.client = client;
        this.maxKeepAlive = maxKeepAlive;
    }

    /** Applies to later requests. */
    public void setMaxKeepAlive(Duration next) {
        maxKeepAlive = next;
    }

    /** @param shards how many shards the indices have, including those that failed */
    public record Opened(SearchContext context, int shards, List<ShardFailure> failures) {}

    /** @param salt of the id of a point in time; empty for a scroll, which is not listed */
    Opened open(SearchRequest request, long keepAliveMillis, ByteString salt) {
        return open(planner.plan(request, state.get()), keepAliveMillis, salt, false);
    }

    /** For an export or a query that closes them. The limits of scrolls and points in time do not count them. */
    Opened openForRequest(SearchRequest request) {
        return open(planner.plan(request, state.get()), defaultKeepAliveMillis(), ByteString.EMPTY, true);
    }

    Opened open(SearchPlan plan, long keepAliveMillis, ByteString salt, boolean endsWithRequest) {
        checkKeepAlive(keepAliveMillis, salt.isEmpty());
        ClusterState now = state.get();
        SearchRequest request = plan.request();
        SearchContext.Builder context = SearchContext.newBuilder()
                .setClusterUuid(now.clusterUuid())
                .setCreatedMillis(System.currentTimeMillis())
                .setSalt(salt)
                .setOwner(request.access().user().principal());
        for (SearchRequest.Target target : request.targets()) {
            for (Query filter : target.filters()) {
                context.addFilters(SearchContext.IndexFilter.newBuilder()
                        .setIndexUuid(target.index().getUuid())
                        .setFilter(filter));
            }
        }
        ByteString listed = salt.isEmpty() ? ByteString.EMPTY : context.build().toByteString();
        RequestScope.current().spend((long) listed.size() * plan.shards().size()); // each call has it
        ShardFanOut<SearchContext.Reader> fanOut = new ShardFanOut<>(
                group -> request.cancellation()
                        .add(client.openReaders(
                                group.node(),
                                OpenReadersRequest.newBuilder()
                                        .setKeepAliveMillis(keepAliveMillis)
                                        .setPointInTime(listed)
                                        .setEndsWithRequest(endsWithRequest)
                                        .setUser(request.caller().memory().user())
                                        .addAllTargets(group.targets())
                                        .build(),
                                group.hasOtherCopies())),
                (shard, node, result) -> SearchContext.Reader.newBuilder()
                        .setShard(shard.id())
                        .setNodeId(node.getId())
                        .setReaderIdBytes(result.getResponse())
                        .setStableOperations(result.getStableOperations())
                        .build(),
                shard -> planner.refreshCopies(shard, request),
                null,
                null,
                null);
        fanOut.run(plan.shards(), Deadline.of(request.nanoTime(), 0, Deadline.UNLIMITED));
        List<SearchContext.Reader> readers = fanOut.results();
        List<ShardFailure> failures = fanOut.failures();
        if (!failures.isEmpty() && (readers.isEmpty() || request.options().needsAllShards())) {
            close(List.of(SearchContext.newBuilder().addAllReaders(readers).build()));
            throw new SearchPhaseException("create_pit", "all shards failed", failures);
        }
        context.addAllReaders(salt.isEmpty() ? ofAllShards(plan, readers) : readers);
        return new Opened(context.build(), plan.shards().size(), failures);
    }

    /** A scroll keeps a shard that it could not open as a reader without a node, so each page reports it as failed. */
    private static List<SearchContext.Reader> ofAllShards(SearchPlan plan, List<SearchContext.Reader> opened) {
        Map<ShardId, SearchContext.Reader> byShard = new LinkedHashMap<>();
        plan.shards()
                .forEach(shard -> byShard.put(
                        shard.id(),
                        SearchContext.Reader.newBuilder().setShard(shard.id()).build()));
        opened.forEach(reader -> byShard.put(reader.getShard(), reader));
        return List.copyOf(byShard.values());
    }

    /** Plans a search on the readers of the context. */
    SearchPlan plan(SearchRequest request, SearchContext context) {
        request.access().checkOwner(context);
        if (context.getClustersCount() > 0) {
            throw SearchException.invalid("this API does not support a point in time with remote indices");
        }
        checkKeepAlive(request.body().getPitKeepAliveMillis(), context.getSalt().isEmpty());
        ClusterState now = state.get();
        Map<String, List<Query>> filters = new HashMap<>();
        for (SearchContext.IndexFilter filter : context.getFiltersList()) {
            filters.computeIfAbsent(filter.getIndexUuid(), uuid -> new ArrayList<>())
                    .add(filter.getFilter());
        }
        SearchLimits limits = new SearchLimits(request.body());
        context.getReadersList().stream()
                .map(reader -> reader.getShard().getIndexUuid())
                .distinct()
                .flatMap(uuid -> now.indexByUuid(uuid).stream())
                .forEach(limits::check);
        Map<SearchPlanner.Variant, Integer> variants = new LinkedHashMap<>();
        List<PlannedShard> shards = new ArrayList<>();
        Optional<SearchSlice> slice = SearchSlice.of(request.body().getShard().getQuery());
        Map<String, Integer> positions = new HashMap<>();
        for (SearchContext.Reader reader : context.getReadersList()) {
            String index = reader.getShard().getIndexUuid();
            Optional<SearchSlice> part = slice.flatMap(
                    each -> each.inShard(positions.merge(index, 1, Integer::sum) - 1, readers(context, index)));
            if (slice.isPresent() && part.isEmpty()) {
                continue;
            }
            int variant = variants.computeIfAbsent(
                    SearchPlanner.Variant.of(
                            request, now, reader.getShard(), filters.getOrDefault(index, List.of()), part.orElse(null)),
                    key -> variants.size());
            Node node = now.node(reader.getNodeId());
            shards.add(new PlannedShard(
                    shards.size(),
                    reader.getShard(),
                    node == null ? List.of() : List.of(node),
                    false,
                    reader.getReaderId(),
                    variant));
        }
        return planner.plan(request, shards, variants.keySet());
    }

    private static int readers(SearchContext context, String indexUuid) {
        return (int) context.getReadersList().stream()
                .filter(reader -> reader.getShard().getIndexUuid().equals(indexUuid))
                .count();
    }

    /** The keep-alive of scroll requests that have none. */
    long defaultKeepAliveMillis() {
        return ClusterSettings.DEFAULT_KEEP_ALIVE.in(state.get().settings()).toMillis();
    }

    /** The cluster setting is the limit, or the coordinator's own setting if it is not set. */
    private void checkKeepAlive(long millis, boolean isScroll) {
        Setting<Duration> setting =
                isScroll ? ClusterSettings.MAX_KEEP_ALIVE : ClusterSettings.POINT_IN_TIME_MAX_KEEP_ALIVE;
        Map<String, String> settings = state.get().settings();
        long limit = (settings.containsKey(setting.name()) ? setting.in(settings) : maxKeepAlive).toMillis();
        if (millis > limit) {
            throw SearchException.invalid("Keep alive for request (" + HumanReadable.duration(millis)
                    + ") is too large. It must be less than (" + HumanReadable.duration(limit)
                    + "). This limit can be set by changing the [" + setting.name()
                    + "] cluster level setting.");
        }
    }

    /**
     * Closes the readers and returns how many of them were open. Readers on nodes that can not be reached close when
     * their keep-alive expires.
     */
    public int close(List<SearchContext> contexts) {
        Map<Node, List<String>> readers = readerIds(contexts);
        return send(readers.keySet(), node -> CloseReadersRequest.newBuilder().addAllReaderIds(readers.get(node)));
    }

    /** Lists readers by their nodes. Only those of these points in time have their segments. */
    public Map<Node, ListReadersResponse> segments(List<SearchContext> contexts) {
        Map<Node, ListReadersRequest> requests = Maps.transformValues(
                readerIds(contexts),
                ids -> listRequest().addAllWithSegments(ids).build());
        return client.collectResponses(requests, ShardSearchServiceGrpc.getListReadersMethod(), TIMEOUT);
    }

    private static ListReadersRequest.Builder listRequest() {
        return ListReadersRequest.newBuilder().setUser(CurrentUser.name());
    }

    private Map<Node, List<String>> readerIds(List<SearchContext> contexts) {
        ClusterState now = state.get();
        Map<Node, List<String>> readers = new HashMap<>();
        for (SearchContext context : contexts) {
            for (SearchContext.Reader reader : context.getReadersList()) {
                Node node = now.node(reader.getNodeId());
                if (node != null) {
                    readers.computeIfAbsent(node, key -> new ArrayList<>()).add(reader.getReaderId());
                }
            }
        }
        return readers;
    }

    /** Whether the only shard of the scroll can add the position to its search, which saves a call. */
    boolean continuesOnShard(SearchContext scroll) {
        ClusterState now = state.get();
        return scroll.getReadersCount() == 1
                && now.featureLevel() >= FeatureLevels.VERSION_1_1
                && now.node(scroll.getReaders(0).getNodeId()) != null;
    }

    /** The sort values after which the next page of a scroll starts. */
    PendingResult<SortKey> scrollPosition(SearchContext scroll) {
        return scrollPosition(scroll, ScrollPositionRequest.newBuilder());
    }

    PendingResult<SortKey> setScrollPosition(SearchContext scroll, SortKey last) {
        return scrollPosition(scroll, ScrollPositionRequest.newBuilder().setPosition(last.toByteString()));
    }

    private PendingResult<SortKey> scrollPosition(SearchContext scroll, ScrollPositionRequest.Builder request) {
        if (scroll.getReadersCount() == 0) {
            return PendingResult.done(SortKey.getDefaultInstance()); // the scroll has no shards
        }
        SearchContext.Reader first = scroll.getReadersList().stream()
                .filter(reader -> !reader.getNodeId().isEmpty())
                .findFirst()
                .orElseThrow();
        Node node = state.get().node(first.getNodeId());
        if (node == null) {
            throw SearchException.noSearchContext(first.getReaderId());
        }
        return client.send(
                        node,
                        ShardSearchServiceGrpc.getScrollPositionMethod(),
                        request.setReaderId(first.getReaderId())
                                .setUser(CurrentUser.name())
                                .build(),
                        TIMEOUT)
                .then(response -> {
                    try {
                        return SortKey.parseFrom(response.getPosition());
                    } catch (InvalidProtocolBufferException malformed) {
                        throw new SearchException(
                                ErrorCode.INTERNAL, "a data node has a malformed scroll position", malformed);
                    }
                });
    }

    /** Closes the readers of all scrolls in the cluster. */
    public int closeScrolls() {
        return send(dataNodes(), node -> CloseReadersRequest.newBuilder().setAllScrolls(true));
    }

    private List<Node> dataNodes() {
        return state.get().nodesWith(NodeRole.DATA);
    }

    /** A point in time that is open. */
    public record Listed(SearchContext context, long keepAliveMillis) {}

    /** Lists the points in time, the oldest first. Those of which no data node answers are missing. */
    public List<Listed> list() {
        Map<Node, ListReadersRequest> requests =
                Maps.toMap(dataNodes(), _ -> listRequest().build());
        record NodeReader(String nodeId, ListReadersResponse.Reader reader) {}
        Map<ByteString, List<NodeReader>> byPointInTime = new HashMap<>();
        client.collectResponses(requests, ShardSearchServiceGrpc.getListReadersMethod(), TIMEOUT)
                .forEach((node, response) -> response.getReadersList()
                        .forEach(reader -> byPointInTime
                                .computeIfAbsent(reader.getPointInTime(), key -> new ArrayList<>())
                                .add(new NodeReader(node.getId(), reader))));
        List<Listed> listed = new ArrayList<>();
        byPointInTime.forEach((encoded, readers) -> {
            readers.sort(Comparator.comparingInt(reader -> reader.reader.getOrdinal()));
            SearchContext.Builder context;
            try {
                context = SearchContext.parseFrom(encoded).toBuilder();
            } catch (InvalidProtocolBufferException malformed) {
                throw new SearchException(ErrorCode.INTERNAL, "a data node lists a malformed point in time", malformed);
            }
            readers.forEach(each -> context.addReaders(SearchContext.Reader.newBuilder()
                    .setShard(each.reader.getShard())
                    .setNodeId(each.nodeId)
                    .setReaderId(each.reader.getReaderId())));
            listed.add(new Listed(context.build(), readers.getFirst().reader.getKeepAliveMillis()));
        });
        listed.sort(Comparator.comparingLong(each -> each.context.getCreatedMillis()));
        return listed;
    }

    private int send(Collection<Node> nodes, Function<Node, CloseReadersRequest.Builder> request) {
        Map<Node, CloseReadersRequest> requests =
                Maps.toMap(nodes, node -> request.apply(node).build());
        Map<Node, CloseReadersResponse> responses =
                client.collectResponses(requests, ShardSearchServiceGrpc.getCloseReadersMethod(), TIMEOUT);
        return responses.values().stream()
                .mapToInt(CloseReadersResponse::getClosedReaderIdsCount)
                .sum();
    }
}
