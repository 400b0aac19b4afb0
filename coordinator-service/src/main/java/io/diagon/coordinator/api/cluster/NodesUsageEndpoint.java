package io.diagon.coordinator.api.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.CoordinatorClient;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.worker.Counts;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.shard.JvmAndHost;
import io.diagon.text.LowerCase;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _nodes/usage}: the requests and aggregations of each coordinator. Other nodes have none. */
@Component
final class NodesUsageEndpoint implements RestEndpoint {
    private static final List<String> METRICS = List.of("rest_actions", "aggregations");

    private final ClusterStateWatcher watcher;
    private final StatsCollector stats;
    private final Supplier<Counts> aggregations;
    private final CoordinatorClient peers;

    NodesUsageEndpoint(
            ClusterStateWatcher watcher,
            StatsCollector stats,
            Searches searches,
            NodeProcesses processes,
            CoordinatorClient peers) {
        this.watcher = watcher;
        this.stats = stats;
        this.aggregations =
                processes.sum("aggregations", Counts.class, () -> Counts.of(searches.aggregationUsage()), _ -> true);
        this.peers = peers;
    }

    @Override
    public void register(RestRoutes routes) {
        for (String path : List.of("/usage", "/usage/{metric}", "/{node}/usage", "/{node}/usage/{metric}")) {
            routes.get(
                    "/_nodes" + path,
                    Action.NODES_USAGE,
                    request -> usage(request, routes.usage()),
                    TimeoutParameters.TIMEOUT);
        }
    }

    private RestResponse usage(RestRequest request, Map<Action, Long> actions) {
        Set<String> metrics = ShardStatsWriter.Selection.metrics(request, "metric", METRICS);
        ClusterState state = watcher.current();
        List<Node> nodes = NodeWriter.select(state, request.variableList("node"), stats.ownId());
        StatsCollector.Collected collected =
                stats.within(TimeoutParameters.statistics(request)).ofProcesses(nodes);
        long now = System.currentTimeMillis();
        Map<Node, Optional<Json>> ofPeers = peers.entries(
                nodes,
                stats.ownId(),
                "usage/" + NodesEndpoint.inPath(metrics),
                TimeoutParameters.statistics(request),
                request.memory());
        List<Node> answered = NodeWriter.answered(nodes, collected, ofPeers);
        return RestResponse.object(json -> {
            NodeWriter.writeHeader(state, nodes.size(), nodes.size() - answered.size(), json);
            NodeWriter.writeEntries(answered, ofPeers, json, node -> {
                boolean isOwn = node.getId().equals(stats.ownId());
                JvmAndHost host =
                        Objects.requireNonNull(collected.nodes().get(node)).getHost();
                json.writeNumberProperty("timestamp", now);
                json.writeNumberProperty("since", now - host.getUptimeMillis());
                if (metrics.isEmpty() || metrics.contains("rest_actions")) {
                    writeActions(isOwn ? actions : Map.of(), json);
                }
                if (metrics.isEmpty() || metrics.contains("aggregations")) {
                    // As in _nodes, aggregations have the one type of values "other".
                    Map<String, Long> counts = isOwn ? aggregations.get().byName() : Map.of();
                    JsonMembers.writeByKey(
                            json, "aggregations", counts, count -> json.writeNumberProperty("other", count));
                }
            });
        });
    }

    private static void writeActions(Map<Action, Long> actions, JsonGenerator json) {
        json.writeObjectPropertyStart("rest_actions");
        actions.forEach((action, count) -> json.writeNumberProperty(LowerCase.of(action.name()) + "_action", count));
        json.writeEndObject();
    }
}
