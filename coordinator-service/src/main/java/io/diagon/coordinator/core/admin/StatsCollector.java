package io.diagon.coordinator.core.admin;

import com.google.common.collect.Maps;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.dsl.FieldCatalog;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.node.SearchStatsRequest;
import io.diagon.protocol.node.ShardSearchServiceGrpc;
import io.diagon.protocol.node.SlowLogEntries;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.shard.FieldBytes;
import io.diagon.protocol.shard.HotThreadsRequest;
import io.diagon.protocol.shard.NodeSamples;
import io.diagon.protocol.shard.NodeSamplesRequest;
import io.diagon.protocol.shard.NodeStats;
import io.diagon.protocol.shard.NodeStatsRequest;
import io.diagon.protocol.shard.ReplicaProgress;
import io.diagon.protocol.shard.ShardAdminServiceGrpc;
import io.diagon.protocol.shard.ShardRecovery;
import io.diagon.protocol.shard.ShardStats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects the statistics of shards and nodes from the data nodes. */
public final class StatsCollector {
    /** How long a node may take, unless the request says otherwise. */
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);

    private final NodeClient client;
    private final String ownId;
    private final Function<NodeStatsRequest, NodeStats> own;
    private final Duration waitForNodes;

    /** @param ownId the id of this node, whose own statistics need no request */
    public StatsCollector(NodeClient client, String ownId, Function<NodeStatsRequest, NodeStats> own) {
        this(client, ownId, own, TIMEOUT);
    }

    private StatsCollector(
            NodeClient client, String ownId, Function<NodeStatsRequest, NodeStats> own, Duration waitForNodes) {
        this.waitForNodes = waitForNodes;
        this.own = own;
        this.client = client;
        this.ownId = ownId;
    }

    /** A collector that waits this long for the statistics of nodes and indices. */
    public StatsCollector within(Duration wait) {
        return new StatsCollector(client, ownId, own, wait);
    }

    /** The id of this node. */
    public String ownId() {
        return ownId;
    }

    /** @param failures by the name of the node */
    public record Collected(Map<Node, NodeStats> nodes, Map<String, SearchException> failures) {
        /** Groups the shards by the uuid of their index. */
        public Map<String, List<ShardStats>> byIndex() {
            return nodes.values().stream()
                    .flatMap(node -> node.getShardsList().stream())
                    .collect(Collectors.groupingBy(shard -> shard.getShard().getIndexUuid()));
        }
    }

    /**
     * The recovery of one shard copy.
     *
     * @param source the node that sent the documents; null if the copy recovered from its own disk, or if the node has
     *     left
     */
    public record Recovery(
            IndexMetadata index,
            ShardRecovery progress,
            @Nullable Node source,
            Node target) {
        /** Whether the recovery has neither finished nor failed. */
        public boolean isActive() {
            return progress.getStage() != ShardRecovery.Stage.DONE && !progress.hasFailure();
        }

        /** The duration of the recovery; until now if it still runs. */
        public long millis() {
            long end = progress.getStopMillis() > 0 ? progress.getStopMillis() : System.currentTimeMillis();
            return Math.max(0, end - progress.getStartMillis());
        }
    }

    /** The statistics of all copies of one index that have answered. */
    public List<ShardStats> ofIndex(ClusterState state, IndexMetadata index) {
        return ofIndices(state, List.of(index)).byIndex().getOrDefault(index.getUuid(), List.of());
    }

    /** Requests the statistics of all active copies, with one call for each node, and waits for the responses. */
    public Collected ofIndices(ClusterState state, List<IndexMetadata> indices) {
        Map<Node, NodeStatsRequest> requests = new LinkedHashMap<>();
        ShardBroadcast.shardsByNode(state, indices, ShardBroadcast.Copies.ACTIVE)
                .forEach((node, shards) -> requests.put(
                        node, NodeStatsRequest.newBuilder().addAllShards(shards).build()));
        Collected collected = collect(requests, waitForNodes);
        collected.nodes().replaceAll((_, stats) -> withVisibleNames(stats, state));
        return collected;
    }

    /** The state of a user lacks hidden fields and indices. Statistics name neither those nor their search groups. */
    public static NodeStats withVisibleNames(NodeStats stats, ClusterState state) {
        NodeStats.Builder visible = stats.toBuilder();
        for (ShardStats.Builder shard : visible.getShardsBuilderList()) {
            if (state.indexByUuid(shard.getShard().getIndexUuid()).isEmpty()) {
                shard.clearSearchGroups();
            }
            EngineStats engine = shard.getEngine();
            if (engine.getCompletionCount() + engine.getFielddataCount() > 0) {
                Set<String> mapped = new HashSet<>();
                state.indexByUuid(shard.getShard().getIndexUuid())
                        .ifPresent(
                                index -> FieldCatalog.forEachField(index.getMapping(), (name, _) -> mapped.add(name)));
                shard.getEngineBuilder()
                        .clearCompletion()
                        .addAllCompletion(only(mapped, engine.getCompletionList()))
                        .clearFielddata()
                        .addAllFielddata(only(mapped, engine.getFielddataList()));
            }
        }
        return visible.build();
    }

    private static List<FieldBytes> only(Set<String> names, List<FieldBytes> fields) {
        return fields.stream().filter(field -> names.contains(field.getField())).toList();
    }

    /** Collects the statistics of the nodes and their shards. Other coordinators are left out. */
    public Collected ofNodes(Collection<Node> nodes) {
        return ofNodes(nodes, NodeStatsRequest.newBuilder().setWithNode(true).build());
    }

    /** Does not wait for writes. Other coordinators are left out. */
    public Collected ofProcesses(Collection<Node> nodes) {
        return ofNodes(
                nodes,
                NodeStatsRequest.newBuilder().setWithNode(true).setRecent(true).build());
    }

    /** The entries of the ledgers of these data nodes. */
    Collected workloads(Collection<Node> nodes) {
        return collect(
                Maps.toMap(
                        nodes,
                        _ -> NodeStatsRequest.newBuilder()
                                .setOnlyWorkloads(true)
                                .build()),
                waitForNodes);
    }

    /** Other coordinators are left out. */
    public Collected hotThreads(Collection<Node> nodes, HotThreadsRequest request) {
        return ofNodes(
                nodes, NodeStatsRequest.newBuilder().setHotThreads(request).build());
    }

    private Collected ofNodes(Collection<Node> nodes, NodeStatsRequest request) {
        Map<Node, NodeStatsRequest> requests = new LinkedHashMap<>();
        nodes.stream()
                .filter(node -> node.getRolesList().contains(NodeRole.DATA)
                        || node.getRolesList().contains(NodeRole.MASTER))
                .forEach(node -> requests.put(node, request));
        Collected collected = collect(requests, waitForNodes);
        nodes.stream()
                .filter(node -> node.getId().equals(ownId))
                .forEach(node -> collected.nodes().put(node, own.apply(request)));
        return collected;
    }

    /**
     * Collects the statistics of all shards for metrics. They may be a second old, so that they never wait for writes.
     * Nodes that do not answer within two seconds are left out.
     */
    public Collected recent(ClusterState state) {
        return collect(
                toDataNodes(state, NodeStatsRequest.newBuilder().setRecent(true).build()), SHORT_TIMEOUT);
    }

    /** Asks all data nodes for their load samples after this epoch time, and waits for the responses. */
    public Map<Node, NodeClient.Outcome<NodeSamples>> samples(ClusterState state, long afterMillis) {
        NodeSamplesRequest request =
                NodeSamplesRequest.newBuilder().setAfterMillis(afterMillis).build();
        return client.callAll(toDataNodes(state, request), ShardAdminServiceGrpc.getSamplesMethod(), SHORT_TIMEOUT);
    }

    /** The last entries of the slow logs of each data node. */
    public Map<Node, NodeClient.Outcome<SlowLogEntries>> slowLogs(ClusterState state) {
        return client.callAll(
                toDataNodes(state, SearchStatsRequest.getDefaultInstance()),
                ShardSearchServiceGrpc.getListSlowLogMethod(),
                SHORT_TIMEOUT);
    }

    /** Returns the recoveries of shard copies, in the order of the indices, then by shard, with primaries first. */
    public List<Recovery> recoveries(ClusterState state, List<IndexMetadata> indices, boolean activeOnly) {
        List<Recovery> recoveries = new ArrayList<>();
        Collected collected = collect(
                toDataNodes(
                        state,
                        NodeStatsRequest.newBuilder().setWithRecoveries(true).build()),
                TIMEOUT);
        collected.nodes().forEach((node, stats) -> {
            for (ShardRecovery recovery : stats.getRecoveriesList()) {
                indices.stream()
                        .filter(index ->
                                index.getUuid().equals(recovery.getShard().getIndexUuid()))
                        .map(index -> new Recovery(index, recovery, state.node(recovery.getSourceNodeId()), node))
                        .filter(candidate -> !activeOnly || candidate.isActive())
                        .forEach(recoveries::add);
            }
        });
        recoveries.sort(Comparator.<Recovery>comparingInt(recovery -> indices.indexOf(recovery.index))
                .thenComparingInt(recovery -> recovery.progress.getShard().getNumber())
                .thenComparing(recovery -> !recovery.progress.getPrimary()));
        return recoveries;
    }

    /** Asks the primaries how far their copies are behind. The result is ordered by index and shard. */
    public List<ReplicaProgress> replicas(ClusterState state, List<IndexMetadata> indices) {
        Map<Node, NodeStatsRequest> requests = Maps.transformValues(
                ShardBroadcast.shardsByNode(state, indices, ShardBroadcast.Copies.PRIMARIES),
                shards -> NodeStatsRequest.newBuilder()
                        .addAllShards(shards)
                        .setRecent(true)
                        .setWithReplicas(true)
                        .build());
        return collect(requests, TIMEOUT).nodes().values().stream()
                .flatMap(node -> node.getReplicasList().stream())
                .sorted(Comparator.comparing(
                        ReplicaProgress::getShard,
                        Comparator.comparing(ShardId::getIndexName).thenComparingInt(ShardId::getNumber)))
                .toList();
    }

    private static <R> Map<Node, R> toDataNodes(ClusterState state, R request) {
        return Maps.toMap(state.nodesWith(NodeRole.DATA), _ -> request);
    }

    private Collected collect(Map<Node, NodeStatsRequest> requests, Duration timeout) {
        Map<Node, NodeStats> nodes = new LinkedHashMap<>();
        Map<String, SearchException> failures = new TreeMap<>();
        String user = CurrentUser.name();
        client.callAll(
                        Maps.transformValues(
                                requests,
                                request -> request.toBuilder().setUser(user).build()),
                        ShardAdminServiceGrpc.getStatsMethod(),
                        timeout)
                .forEach((node, outcome) -> {
                    switch (outcome) {
                        case NodeClient.Answered<NodeStats> answered -> nodes.put(node, answered.response());
                        case NodeClient.Failed<NodeStats> failed -> failures.put(node.getName(), failed.failure());
                    }
                });
        return new Collected(nodes, failures);
    }

    /** Counts the documents of the primaries. Documents count after a refresh. */
    public static long docs(List<ShardStats> shards) {
        return shards.stream()
                .filter(ShardStats::getPrimary)
                .mapToLong(shard -> shard.getEngine().getDocs())
                .sum();
    }

    /** The size of the segments of the primaries; 0 for an empty index. */
    public static long bytes(List<ShardStats> shards) {
        return primaries(shards).stream()
                .mapToLong(shard -> shard.getEngine().getStoreBytes())
                .sum();
    }

    /** The size of all these copies, without their translogs. */
    public static long storeBytes(List<ShardStats> shards) {
        return shards.stream()
                .mapToLong(shard -> shard.getEngine().getStoreBytes() + shard.getMetadataBytes())
                .sum();
    }

    /** Returns a new list in the same order. */
    public static List<ShardStats> primaries(List<ShardStats> shards) {
        return shards.stream().filter(ShardStats::getPrimary).toList();
    }
}
