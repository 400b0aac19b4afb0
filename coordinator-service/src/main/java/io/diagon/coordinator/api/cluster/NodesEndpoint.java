package io.diagon.coordinator.api.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.api.ingest.IngestStatsWriter;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ClusterHealth;
import io.diagon.coordinator.core.admin.NodeSearches;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.CoordinatorClient;
import io.diagon.coordinator.http.ConnectionStats;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.ingest.IngestPipelines;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.node.SearchStats;
import io.diagon.protocol.shard.JvmAndHost;
import io.diagon.protocol.shard.NodeStats;
import io.diagon.protocol.shard.ShardStats;
import io.diagon.settings.BackpressureSettings;
import io.diagon.settings.ClusterSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _nodes/stats} and {@code _cluster/stats}. */
@Component
final class NodesEndpoint implements RestEndpoint {
    private static final Parameter<String> LEVEL = Parameter.text("level");

    private static final ParameterSet STATS = ParameterSet.of(
            LEVEL,
            ShardStatsWriter.SELECTION,
            TimeoutParameters.UNUSED_TIMEOUT,
            Parameter.withoutEffect("types", "Indices have no mapping types."));
    private static final ShardStatsWriter.Selection OF_PRIMARIES = ShardStatsWriter.Selection.of("docs");
    private static final ShardStatsWriter.Selection OF_COPIES =
            ShardStatsWriter.Selection.of("store", "fielddata", "query_cache", "completion", "segments");

    private final ClusterStateWatcher watcher;
    private final StatsCollector stats;
    private final NodeSearches searches;
    private final IngestPipelines pipelines;
    private final CoordinatorClient peers;
    private final ConnectionStats connections;

    NodesEndpoint(
            ClusterStateWatcher watcher,
            StatsCollector stats,
            NodeSearches searches,
            IngestPipelines pipelines,
            CoordinatorClient peers,
            ConnectionStats connections) {
        this.connections = connections;
        this.peers = peers;
        this.pipelines = pipelines;
        this.searches = searches;
        this.watcher = watcher;
        this.stats = stats;
    }

    @Override
    public void register(RestRoutes routes) {
        for (String prefix : List.of("/_nodes", "/_nodes/{node}")) {
            routes.get(prefix + "/stats", Action.NODES_STATS, this::nodeStats, STATS);
            routes.get(prefix + "/stats/{metric}", Action.NODES_STATS, this::nodeStats, STATS);
            routes.get(prefix + "/stats/{metric}/{index_metric}", Action.NODES_STATS, this::nodeStats, STATS);
        }
        routes.get(
                "/_cluster/stats",
                Action.CLUSTER_STATS,
                this::clusterStats,
                TimeoutParameters.UNUSED_TIMEOUT,
                Parameter.withoutEffect("flat_settings", "The response has no settings."));
    }

    private RestResponse nodeStats(RestRequest request) {
        Set<String> metrics = ShardStatsWriter.Selection.metrics(request, "metric", NodeStatsWriter.METRICS);
        Predicate<String> isWanted = metric -> metrics.isEmpty() || metrics.contains(metric);
        ShardStatsWriter.Selection selection = ShardStatsWriter.Selection.parse(request, "index_metric");
        String level = request.get(LEVEL, "node");
        ClusterState state = watcher.current();
        List<Node> nodes = NodeWriter.select(state, request.variableList("node"), stats.ownId());
        StatsCollector.Collected collected = stats.ofNodes(nodes);
        Map<Node, Optional<Json>> ofPeers = peers.stats(nodes, stats.ownId(), metrics);
        Map<Node, SearchStats> searchStats = isWanted.test("search_backpressure") ? searches.collect(nodes) : Map.of();
        String backpressure = BackpressureSettings.MODE.in(state.settings());
        int failed = (int) nodes.stream()
                .filter(node -> collected.failures().containsKey(node.getName())
                        || Optional.empty().equals(ofPeers.get(node)))
                .count();
        return RestResponse.object(json -> {
            NodeWriter.writeHeader(state, nodes.size(), failed, json);
            json.writeObjectPropertyStart("nodes");
            for (Node node : nodes) {
                if (ofPeers.containsKey(node)) {
                    ofPeers.get(node).ifPresent(own -> RawJson.write(json.writeName(node.getId()), own.toBytes()));
                    continue;
                }
                json.writeObjectPropertyStart(node.getId());
                json.writeNumberProperty("timestamp", System.currentTimeMillis());
                NodeWriter.write(state, node, json);
                NodeStats nodeStats = collected.nodes().get(node);
                if (node.getId().equals(stats.ownId()) && isWanted.test("ingest")) {
                    IngestStatsWriter.writeStats(pipelines, json);
                }
                if (node.getId().equals(stats.ownId()) && isWanted.test("http")) {
                    json.writeObjectPropertyStart("http");
                    json.writeNumberProperty("current_open", connections.open());
                    json.writeNumberProperty("total_opened", connections.total());
                    json.writeEndObject();
                }
                if (nodeStats != null) {
                    boolean isData = node.getRolesList().contains(NodeRole.DATA);
                    if (isWanted.test("indices")) {
                        json.writeObjectPropertyStart("indices");
                        ShardStatsWriter.write(nodeStats.getShardsList(), selection, json);
                        if (level.equals("indices")) {
                            writeByIndex(nodeStats.getShardsList(), request.view(state), selection, json);
                        }
                        NodeStatsWriter.writeCorruptedCopies(nodeStats, state, json);
                        json.writeEndObject();
                    }
                    NodeStatsWriter.write(nodeStats.getHost(), isData, isWanted, json);
                    SearchStats search = searchStats.get(node);
                    if (search != null) {
                        SearchStatsWriter.write(search, isData, backpressure, json);
                    }
                    if (nodeStats.hasUncleanShutdown()) {
                        NodeStatsWriter.writeUncleanShutdown(nodeStats.getUncleanShutdown(), state, json);
                    }
                }
                json.writeEndObject();
            }
            json.writeEndObject();
        });
    }

    private static void writeByIndex(
            List<ShardStats> shards, ClusterState view, ShardStatsWriter.Selection selection, JsonGenerator json) {
        Map<String, List<ShardStats>> byIndex = shards.stream()
                .filter(shard -> view.indices().containsKey(shard.getShard().getIndexName()))
                .collect(Collectors.groupingBy(
                        shard -> shard.getShard().getIndexName(), TreeMap::new, Collectors.toList()));
        JsonMembers.writeByKey(json, "indices", byIndex, copies -> ShardStatsWriter.write(copies, selection, json));
    }

    private RestResponse clusterStats(RestRequest request) {
        ClusterState state = watcher.current();
        StatsCollector.Collected collected = stats.ofNodes(state.nodes().values());
        List<ShardStats> copies =
                collected.byIndex().values().stream().flatMap(List::stream).toList();
        ClusterHealth health =
                ClusterHealth.of(state, List.copyOf(state.indices().values()));
        int masters = state.nodesWith(NodeRole.MASTER).size();
        int coordinators = state.nodesWith(NodeRole.COORDINATOR).size();
        return RestResponse.object(json -> {
            NodeWriter.writeHeader(
                    state, state.nodes().size(), collected.failures().size(), json);
            json.writeStringProperty("cluster_uuid", state.clusterUuid());
            json.writeNumberProperty("timestamp", System.currentTimeMillis());
            json.writeStringProperty("status", health.status().text());
            json.writeObjectPropertyStart("indices");
            json.writeNumberProperty("count", state.indices().size());
            json.writeObjectPropertyStart("shards");
            json.writeNumberProperty("total", health.counts().active());
            json.writeNumberProperty("primaries", health.counts().activePrimary());
            json.writeEndObject();
            ShardStatsWriter.write(StatsCollector.primaries(copies), OF_PRIMARIES, json);
            ShardStatsWriter.write(copies, OF_COPIES, json);
            json.writeEndObject();
            json.writeObjectPropertyStart("nodes");
            json.writeObjectPropertyStart("count");
            json.writeNumberProperty("total", state.nodes().size());
            json.writeNumberProperty("data", health.dataNodes());
            json.writeNumberProperty("cluster_manager", masters);
            json.writeNumberProperty("master", masters);
            json.writeNumberProperty("coordinating_only", coordinators);
            json.writeNumberProperty("ingest", coordinators);
            json.writeNumberProperty("remote_cluster_client", 0);
            json.writeEndObject();
            JsonMembers.writeObject(json, "discovery_types", () -> json.writeNumberProperty("raft", masters));
            json.writeArrayPropertyStart("packaging_types");
            json.writeStartObject();
            json.writeStringProperty("type", "diagon");
            json.writeNumberProperty("count", state.nodes().size());
            json.writeEndObject();
            json.writeEndArray();
            JsonMembers.writeTexts(json, "versions", List.of(ClusterSettings.REPORTED_VERSION.in(state.settings())));
            json.writeObjectPropertyStart("jvm");
            json.writeNumberProperty(
                    "max_uptime_in_millis",
                    hosts(collected, JvmAndHost::getUptimeMillis).max().orElse(0));
            json.writeNumberProperty(
                    "threads", hosts(collected, JvmAndHost::getThreads).sum());
            json.writeObjectPropertyStart("mem");
            json.writeNumberProperty(
                    "heap_used_in_bytes",
                    hosts(collected, JvmAndHost::getHeapUsedBytes).sum());
            json.writeNumberProperty(
                    "heap_max_in_bytes",
                    hosts(collected, JvmAndHost::getHeapMaxBytes).sum());
            json.writeEndObject();
            json.writeEndObject();
            json.writeEndObject();
        });
    }

    private static LongStream hosts(StatsCollector.Collected collected, ToLongFunction<JvmAndHost> value) {
        return collected.nodes().values().stream().map(NodeStats::getHost).mapToLong(value);
    }
}
