package io.diagon.coordinator.api.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.api.ingest.IngestStatsWriter;
import io.diagon.coordinator.api.ingest.PipelineStats;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.NodeSearches;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.CoordinatorClient;
import io.diagon.coordinator.core.cluster.NodeLoad;
import io.diagon.coordinator.core.search.pipeline.SearchPipelineStats;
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
import io.diagon.error.SearchException;
import io.diagon.ingest.pipeline.OperationStats;
import io.diagon.memory.ThreadPoolStats;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.node.SearchStats;
import io.diagon.protocol.shard.JvmAndHost;
import io.diagon.protocol.shard.NodeStats;
import io.diagon.protocol.shard.ShardStats;
import io.diagon.settings.BackpressureSettings;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _nodes/stats}. */
@Component
final class NodesEndpoint implements RestEndpoint {
    private static final Parameter<String> LEVEL = Parameter.text("level");

    private static final ParameterSet STATS = ParameterSet.of(
            LEVEL,
            ShardStatsWriter.SELECTION,
            TimeoutParameters.TIMEOUT,
            ParameterSet.withoutEffect(
                    "They select details of `shard_indexing_pressure`, but a node has one limit for all shards.",
                    Parameter.flag("include_all"),
                    Parameter.flag("top")),
            Parameter.withoutEffect("detailed", "The file cache has no tiers that could be listed."),
            Parameter.withoutEffect("types", "Indices have no mapping types."));

    private final ClusterStateWatcher watcher;
    private final StatsCollector stats;
    private final NodeSearches searches;
    private final PipelineStats pipelines;
    private final CoordinatorClient peers;
    private final ConnectionStats connections;

    private final NodeLoad load;

    NodesEndpoint(
            ClusterStateWatcher watcher,
            StatsCollector stats,
            NodeSearches searches,
            PipelineStats pipelines,
            CoordinatorClient peers,
            ConnectionStats connections,
            NodeLoad load) {
        this.load = load;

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
    }

    private RestResponse nodeStats(RestRequest request) {
        Set<String> metrics = ShardStatsWriter.Selection.metrics(request, "metric", NodeStatsWriter.METRICS);
        Predicate<String> isWanted = metric -> metrics.isEmpty() || metrics.contains(metric);
        ShardStatsWriter.Selection selection = ShardStatsWriter.Selection.parse(request, "index_metric");
        String level = request.get(LEVEL, "node");
        if (!List.of("node", "indices", "shards").contains(level)) {
            throw SearchException.invalid(
                    "level parameter must be one of [indices] or [node] or [shards] but was [" + level + "]");
        }
        ClusterState state = watcher.current();
        ClusterState view = request.view(state);
        List<Node> nodes = NodeWriter.select(state, request.variableList("node"), stats.ownId());
        StatsCollector.Collected collected =
                stats.within(TimeoutParameters.statistics(request)).ofNodes(nodes);
        Map<Node, Optional<Json>> ofPeers = peers.entries(
                nodes,
                stats.ownId(),
                "stats/%s/%s?level=%s&human=%s"
                        .formatted(inPath(metrics), inPath(selection.metrics()), level, selection.human()),
                TimeoutParameters.statistics(request),
                request.memory());
        Map<Node, SearchStats> searchStats = isWanted.test("search_backpressure")
                ? searches.collect(collected.nodes().keySet())
                : Map.of();
        String backpressure = BackpressureSettings.MODE.in(state.settings());
        List<Node> answered = NodeWriter.answered(nodes, collected, ofPeers);
        return RestResponse.object(json -> {
            NodeWriter.writeHeader(state, nodes.size(), nodes.size() - answered.size(), json);
            NodeWriter.writeEntries(answered, ofPeers, json, node -> {
                NodeStats nodeStats = StatsCollector.withVisibleNames(
                        Objects.requireNonNull(collected.nodes().get(node)), view);
                json.writeNumberProperty("timestamp", System.currentTimeMillis());
                NodeWriter.write(state, node, json);
                if (isWanted.test("indices")) {
                    json.writeObjectPropertyStart("indices");
                    ShardStatsWriter.write(nodeStats.getShardsList(), selection, json);
                    if (level.equals("indices")) {
                        JsonMembers.writeByKey(
                                json,
                                "indices",
                                byIndex(nodeStats, view),
                                copies -> ShardStatsWriter.write(copies, selection, json));
                    } else if (level.equals("shards")) {
                        writeCopies(node, nodeStats, view, selection, json);
                    }
                    NodeStatsWriter.writeCorruptedCopies(nodeStats, view, json);
                    json.writeEndObject();
                }
                if (isWanted.test("caches")) {
                    ShardStatsWriter.writeCaches(nodeStats.getShardsList(), selection, json);
                }
                writeProcess(node, nodeStats.getHost(), isWanted, json);
                SearchStats search = searchStats.get(node);
                if (search != null) {
                    SearchStatsWriter.write(search, node.getRolesList().contains(NodeRole.DATA), backpressure, json);
                }
                if (nodeStats.hasUncleanShutdown()) {
                    NodeStatsWriter.writeUncleanShutdown(nodeStats.getUncleanShutdown(), view, json);
                }
            });
        });
    }

    static String inPath(Set<String> metrics) {
        return metrics.isEmpty() ? "_all" : String.join(",", metrics);
    }

    /** Masters and data nodes run no pipelines, and have no connections of clients. */
    private void writeProcess(Node node, JvmAndHost host, Predicate<String> isWanted, JsonGenerator json) {
        boolean isOwn = node.getId().equals(stats.ownId());
        List<ThreadPoolStats> pools =
                ThreadPoolStats.of(host, node.getRolesList().contains(NodeRole.DATA));
        if (isOwn) {
            pools.addAll(pipelines.pools());
        }
        NodeStatsWriter.write(host, pools, isWanted, json);
        BiConsumer<String, Json> write = (name, section) -> RawJson.copy(json.writeName(name), section.toBytes());
        if (isWanted.test("ingest") && isOwn) {
            pipelines.ingest().members().forEach(write);
        } else if (isWanted.test("ingest")) {
            IngestStatsWriter.writeStats(new OperationStats(), List.of(), json);
        }
        if (isWanted.test("search_pipeline") && isOwn) {
            pipelines.search().members().forEach(write);
        } else if (isWanted.test("search_pipeline")) {
            IngestStatsWriter.writeSearchStats(new SearchPipelineStats(), watcher.current(), json);
        }
        if (isWanted.test("adaptive_selection")) {
            NodeStatsWriter.writeAdaptiveSelection(isOwn ? load.averages() : Map.of(), json);
        }
        if (isWanted.test("http")) {
            json.writeObjectPropertyStart("http");
            json.writeNumberProperty("current_open", isOwn ? connections.open() : 0);
            json.writeNumberProperty("total_opened", isOwn ? connections.total() : 0);
            json.writeEndObject();
        }
    }

    private static void writeCopies(
            Node node, NodeStats stats, ClusterState view, ShardStatsWriter.Selection selection, JsonGenerator json) {
        json.writeObjectPropertyStart("shards");
        byIndex(stats, view)
                .forEach((index, copies) -> JsonMembers.writeObjects(json, index, copies, copy -> {
                    json.writeObjectPropertyStart(
                            Integer.toString(copy.getShard().getNumber()));
                    CopyStatsWriter.writeRouting(view, node, copy, json);
                    CopyStatsWriter.write(copy, selection, json);
                    json.writeEndObject();
                }));
        json.writeEndObject();
    }

    private static Map<String, List<ShardStats>> byIndex(NodeStats stats, ClusterState view) {
        return stats.getShardsList().stream()
                .filter(shard -> view.indices().containsKey(shard.getShard().getIndexName()))
                .collect(Collectors.groupingBy(
                        shard -> shard.getShard().getIndexName(), TreeMap::new, Collectors.toList()));
    }
}
