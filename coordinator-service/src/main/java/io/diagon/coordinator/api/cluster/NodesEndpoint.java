package io.diagon.coordinator.api.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.api.ingest.IngestStatsWriter;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ClusterHealth;
import io.diagon.coordinator.core.admin.NodeSearches;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.NodeResolver;
import io.diagon.coordinator.core.cluster.Registration;
import io.diagon.coordinator.core.index.SettingsWriter;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.aggregation.AggregationParser;
import io.diagon.ingest.IngestPipelines;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.node.SearchStats;
import io.diagon.protocol.shard.JvmAndHost;
import io.diagon.protocol.shard.NodeStats;
import io.diagon.protocol.shard.ShardStats;
import io.diagon.settings.BackpressureSettings;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _nodes}, {@code _nodes/stats} and {@code _cluster/stats}. */
@Component
final class NodesEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> FLAT_SETTINGS = Parameter.flag("flat_settings");
    private static final Parameter<String> LEVEL = Parameter.text("level");

    private static final ParameterSet INFO = ParameterSet.of(FLAT_SETTINGS, TimeoutParameters.UNUSED_TIMEOUT);
    private static final ParameterSet STATS = ParameterSet.of(
            LEVEL,
            ShardStatsWriter.SELECTION,
            TimeoutParameters.UNUSED_TIMEOUT,
            Parameter.withoutEffect("types", "Indices have no mapping types."));
    private static final Set<String> INFO_METRICS = Set.of(
            "_all",
            "settings",
            "os",
            "process",
            "jvm",
            "thread_pool",
            "transport",
            "http",
            "plugins",
            "ingest",
            "aggregations",
            "indices");

    private static final ShardStatsWriter.Selection CLUSTER_METRICS = new ShardStatsWriter.Selection(
            Set.of("docs", "store", "fielddata", "query_cache", "completion", "segments"),
            List.of(),
            List.of(),
            List.of(),
            false,
            false);

    private final ClusterStateWatcher watcher;
    private final StatsCollector stats;
    private final NodeSearches searches;
    private final Registration registration;
    private final IngestPipelines pipelines;

    NodesEndpoint(
            ClusterStateWatcher watcher,
            StatsCollector stats,
            NodeSearches searches,
            Registration registration,
            IngestPipelines pipelines) {
        this.pipelines = pipelines;
        this.searches = searches;
        this.watcher = watcher;
        this.stats = stats;
        this.registration = registration;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.on(RestMethod.GET, "/_nodes", Action.NODES_INFO, this::nodes, INFO);
        routes.on(RestMethod.GET, "/_nodes/{node}", Action.NODES_INFO, this::nodes, INFO);
        routes.on(RestMethod.GET, "/_nodes/{node}/{metric}", Action.NODES_INFO, this::nodes, INFO);
        for (String prefix : List.of("/_nodes", "/_nodes/{node}")) {
            routes.on(RestMethod.GET, prefix + "/stats", Action.NODES_STATS, this::nodeStats, STATS);
            routes.on(RestMethod.GET, prefix + "/stats/{metric}", Action.NODES_STATS, this::nodeStats, STATS);
            routes.on(
                    RestMethod.GET,
                    prefix + "/stats/{metric}/{index_metric}",
                    Action.NODES_STATS,
                    this::nodeStats,
                    STATS);
        }
        routes.on(
                RestMethod.GET,
                "/_cluster/stats",
                Action.CLUSTER_STATS,
                this::clusterStats,
                TimeoutParameters.UNUSED_TIMEOUT,
                Parameter.withoutEffect("flat_settings", "The response has no settings."));
    }

    /** The data nodes come first, then the others, each by name. */
    private List<Node> select(ClusterState state, RestRequest request) {
        List<String> expressions = request.variableList("node").stream()
                .filter(expression -> !INFO_METRICS.contains(expression))
                .toList();
        return NodeResolver.resolve(state, expressions, registration.id()).stream()
                .sorted(Comparator.<Node, Boolean>comparing(
                                node -> !node.getRolesList().contains(NodeRole.DATA))
                        .thenComparing(Node::getName))
                .toList();
    }

    static void writeHeader(ClusterState state, int total, int failed, JsonGenerator json) {
        json.writeObjectPropertyStart("_nodes");
        json.writeNumberProperty("total", total);
        json.writeNumberProperty("successful", total - failed);
        json.writeNumberProperty("failed", failed);
        json.writeEndObject();
        json.writeStringProperty("cluster_name", state.clusterName());
    }

    private RestResponse nodes(RestRequest request) {
        ClusterState state = watcher.current();
        List<Node> nodes = select(state, request);
        Set<String> sections = infoMetrics(request);
        boolean flat = request.get(FLAT_SETTINGS, false);
        return RestResponse.object(json -> {
            writeHeader(state, nodes.size(), 0, json);
            json.writeObjectPropertyStart("nodes");
            for (Node node : nodes) {
                json.writeObjectPropertyStart(node.getId());
                NodeWriter.write(node, json);
                if (node.getWriteBufferBytes() > 0 && sections.contains("indices")) {
                    json.writeNumberProperty("total_indexing_buffer_in_bytes", node.getWriteBufferBytes());
                }
                if (sections.contains("settings")) {
                    json.writeName("settings");
                    SettingsWriter.write(settings(state, node), flat, json);
                }
                if (sections.contains("transport")) {
                    json.writeObjectPropertyStart("transport");
                    json.writeStringProperty("publish_address", node.getHost() + ":" + node.getGrpcPort());
                    json.writeObjectPropertyStart("profiles").writeEndObject();
                    json.writeEndObject();
                }
                if (sections.contains("http") && node.getHttpPort() > 0) {
                    json.writeObjectPropertyStart("http");
                    json.writeStringProperty("publish_address", node.getHost() + ":" + node.getHttpPort());
                    json.writeEndObject();
                }
                if (sections.contains("ingest") && node.getRolesList().contains(NodeRole.COORDINATOR)) {
                    IngestStatsWriter.writeTypes(pipelines, json);
                }
                if (sections.contains("aggregations")) {
                    writeAggregations(json);
                }
                json.writeEndObject();
            }
            json.writeEndObject();
        });
    }

    /** The sections of the response. They are named by the metric, or by the only element of the path. */
    private static Set<String> infoMetrics(RestRequest request) {
        Set<String> metrics = new HashSet<>(request.variableList(request.hasVariable("metric") ? "metric" : "node"));
        metrics.retainAll(INFO_METRICS);
        return metrics.isEmpty() || metrics.contains("_all") ? INFO_METRICS : metrics;
    }

    /** Each aggregation accepts every type of field that it supports, so they have no types of their own. */
    private static void writeAggregations(JsonGenerator json) {
        json.writeObjectPropertyStart("aggregations");
        for (String aggregation : AggregationParser.names()) {
            json.writeObjectPropertyStart(aggregation);
            json.writeArrayPropertyStart("types").writeString("other").writeEndArray();
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    static SortedMap<String, List<String>> settings(ClusterState state, Node node) {
        SortedMap<String, List<String>> settings = new TreeMap<>();
        settings.put("client.type", List.of("node"));
        settings.put("cluster.name", List.of(state.clusterName()));
        settings.put("node.name", List.of(node.getName()));
        node.getAttributesMap().forEach((name, value) -> settings.put("node.attr." + name, List.of(value)));
        return settings;
    }

    private RestResponse nodeStats(RestRequest request) {
        Set<String> metrics = ShardStatsWriter.Selection.metrics(request, "metric", NodeStatsWriter.METRICS);
        ShardStatsWriter.Selection selection = ShardStatsWriter.Selection.parse(request, "index_metric");
        String level = request.get(LEVEL, "node");
        ClusterState state = watcher.current();
        List<Node> nodes = select(state, request);
        StatsCollector.Collected collected = stats.ofNodes(state);
        Map<Node, SearchStats> searchStats =
                metrics.isEmpty() || metrics.contains("search_backpressure") ? searches.collect(nodes) : Map.of();
        String backpressure = BackpressureSettings.MODE.in(state.settings());
        int failed = (int) nodes.stream()
                .filter(node -> collected.failures().containsKey(node.getName()))
                .count();
        return RestResponse.object(json -> {
            writeHeader(state, nodes.size(), failed, json);
            json.writeObjectPropertyStart("nodes");
            for (Node node : nodes) {
                json.writeObjectPropertyStart(node.getId());
                json.writeNumberProperty("timestamp", System.currentTimeMillis());
                NodeWriter.write(node, json);
                NodeStats nodeStats = collected.nodes().get(node);
                if (node.getId().equals(registration.id()) && (metrics.isEmpty() || metrics.contains("ingest"))) {
                    IngestStatsWriter.writeStats(pipelines, json);
                }
                if (nodeStats != null) {
                    boolean isData = node.getRolesList().contains(NodeRole.DATA);
                    if (metrics.isEmpty() || metrics.contains("indices")) {
                        json.writeObjectPropertyStart("indices");
                        ShardStatsWriter.write(nodeStats.getShardsList(), selection, json);
                        if (level.equals("indices")) {
                            writeByIndex(nodeStats.getShardsList(), request.view(state), selection, json);
                        }
                        NodeStatsWriter.writeCorruptedCopies(nodeStats, state, json);
                        json.writeEndObject();
                    }
                    NodeStatsWriter.write(nodeStats.getHost(), isData, metrics, json);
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
        json.writeObjectPropertyStart("indices");
        shards.stream()
                .filter(shard -> view.indices().containsKey(shard.getShard().getIndexName()))
                .collect(Collectors.groupingBy(
                        shard -> shard.getShard().getIndexName(), TreeMap::new, Collectors.toList()))
                .forEach((index, copies) -> {
                    json.writeObjectPropertyStart(index);
                    ShardStatsWriter.write(copies, selection, json);
                    json.writeEndObject();
                });
        json.writeEndObject();
    }

    private RestResponse clusterStats(RestRequest request) {
        ClusterState state = watcher.current();
        StatsCollector.Collected collected = stats.ofNodes(state);
        Map<String, List<ShardStats>> byIndex = collected.byIndex();
        List<ShardStats> primaries = byIndex.values().stream()
                .flatMap(List::stream)
                .filter(ShardStats::getPrimary)
                .toList();
        ClusterHealth health =
                ClusterHealth.of(state, List.copyOf(state.indices().values()));
        return RestResponse.object(json -> {
            writeHeader(state, state.nodes().size(), collected.failures().size(), json);
            json.writeStringProperty("cluster_uuid", state.clusterUuid());
            json.writeNumberProperty("timestamp", System.currentTimeMillis());
            json.writeStringProperty("status", health.status().text());
            json.writeObjectPropertyStart("indices");
            json.writeNumberProperty("count", state.indices().size());
            json.writeObjectPropertyStart("shards");
            json.writeNumberProperty("total", health.counts().active());
            json.writeNumberProperty("primaries", health.counts().activePrimary());
            json.writeEndObject();
            ShardStatsWriter.write(primaries, CLUSTER_METRICS, json);
            json.writeEndObject();
            json.writeObjectPropertyStart("nodes");
            json.writeObjectPropertyStart("count");
            json.writeNumberProperty("total", state.nodes().size());
            json.writeNumberProperty("data", count(state, NodeRole.DATA));
            json.writeNumberProperty("cluster_manager", count(state, NodeRole.MASTER));
            json.writeNumberProperty("master", count(state, NodeRole.MASTER));
            json.writeNumberProperty("coordinating_only", count(state, NodeRole.COORDINATOR));
            json.writeNumberProperty("ingest", count(state, NodeRole.COORDINATOR));
            json.writeEndObject();
            json.writeObjectPropertyStart("discovery_types");
            json.writeNumberProperty("raft", count(state, NodeRole.MASTER));
            json.writeEndObject();
            json.writeArrayPropertyStart("packaging_types");
            json.writeStartObject();
            json.writeStringProperty("type", "diagon");
            json.writeNumberProperty("count", state.nodes().size());
            json.writeEndObject();
            json.writeEndArray();
            json.writeArrayPropertyStart("versions");
            json.writeString(MainEndpoint.API_VERSION);
            json.writeEndArray();
            json.writeObjectPropertyStart("jvm");
            json.writeObjectPropertyStart("mem");
            json.writeNumberProperty("heap_used_in_bytes", sum(collected, true));
            json.writeNumberProperty("heap_max_in_bytes", sum(collected, false));
            json.writeEndObject();
            json.writeEndObject();
            json.writeEndObject();
        });
    }

    private static long count(ClusterState state, NodeRole role) {
        return state.nodes().values().stream()
                .filter(node -> node.getRolesList().contains(role))
                .count();
    }

    private static long sum(StatsCollector.Collected collected, boolean used) {
        return collected.nodes().values().stream()
                .map(NodeStats::getHost)
                .mapToLong(used ? JvmAndHost::getHeapUsedBytes : JvmAndHost::getHeapMaxBytes)
                .sum();
    }
}
