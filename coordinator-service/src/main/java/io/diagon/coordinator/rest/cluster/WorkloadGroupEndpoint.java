package io.diagon.coordinator.rest.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.admin.NodeSearches;
import io.diagon.coordinator.cluster.ClusterStateWatcher;
import io.diagon.coordinator.cluster.NodeResolver;
import io.diagon.coordinator.rest.RestEndpoint;
import io.diagon.coordinator.rest.RestMethod;
import io.diagon.coordinator.rest.RestRequest;
import io.diagon.coordinator.rest.RestResponse;
import io.diagon.coordinator.rest.RestRoutes;
import io.diagon.coordinator.security.Action;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.node.SearchStats;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _wlm/stats}: the searches of each workload group. All searches belong to the default group; there are no others. */
@Component
final class WorkloadGroupEndpoint implements RestEndpoint {
    private final ClusterStateWatcher watcher;
    private final NodeSearches searches;

    WorkloadGroupEndpoint(ClusterStateWatcher watcher, NodeSearches searches) {
        this.watcher = watcher;
        this.searches = searches;
    }

    @Override
    public void register(RestRoutes routes) {
        for (String prefix : List.of("/_wlm", "/_wlm/{node}")) {
            routes.on(RestMethod.GET, prefix + "/stats", Action.WORKLOAD_STATS, this::stats, "");
            routes.on(RestMethod.GET, prefix + "/stats/{workload_group}", Action.WORKLOAD_STATS, this::stats, "");
        }
    }

    private RestResponse stats(RestRequest request) {
        ClusterState state = watcher.current();
        Map<Node, SearchStats> byNode =
                searches.collect(NodeResolver.resolve(state, request.list("node"), searches.ownId()));
        List<String> unknown = new ArrayList<>(request.list("workload_group"));
        unknown.removeIf(group -> group.equals(NodeSearches.WORKLOAD_GROUP) || group.equals("_all"));
        return RestResponse.object(json -> {
            int failed = unknown.isEmpty() ? 0 : byNode.size();
            json.writeObjectPropertyStart("_nodes");
            json.writeNumberProperty("total", byNode.size());
            json.writeNumberProperty("successful", byNode.size() - failed);
            json.writeNumberProperty("failed", failed);
            if (failed > 0) {
                json.writeArrayPropertyStart("failures");
                byNode.keySet().forEach(node -> writeFailure(node, unknown.getFirst(), json));
                json.writeEndArray();
            }
            json.writeEndObject();
            json.writeStringProperty("cluster_name", state.clusterName());
            if (failed == 0) {
                byNode.forEach((node, stats) -> {
                    json.writeObjectPropertyStart(node.getId());
                    json.writeObjectPropertyStart("workload_groups");
                    writeGroup(stats, json);
                    json.writeEndObject();
                    json.writeEndObject();
                });
            }
        });
    }

    private static void writeFailure(Node node, String group, JsonGenerator json) {
        json.writeStartObject();
        json.writeStringProperty("type", "failed_node_exception");
        json.writeStringProperty("reason", "Failed node [" + node.getId() + "]");
        json.writeStringProperty("node_id", node.getId());
        json.writeObjectPropertyStart("caused_by");
        json.writeStringProperty("type", "resource_not_found_exception");
        json.writeStringProperty("reason", "WorkloadGroup with id " + group + " does not exist");
        json.writeEndObject();
        json.writeEndObject();
    }

    private static void writeGroup(SearchStats stats, JsonGenerator json) {
        json.writeObjectPropertyStart(NodeSearches.WORKLOAD_GROUP);
        json.writeNumberProperty("total_completions", stats.getCompleted());
        json.writeNumberProperty("total_rejections", stats.getRejected());
        json.writeNumberProperty("total_cancellations", stats.getCancelled());
        writeResource("cpu", stats.getCpuUsage(), stats.getCpuMillis(), json);
        writeResource("memory", stats.getHeapUsage(), stats.getHeapBytes(), json);
        json.writeEndObject();
    }

    /** The rejections of a resource are 0, because the default group has no limits. */
    private static void writeResource(String name, double usage, SearchStats.Resource resource, JsonGenerator json) {
        json.writeObjectPropertyStart(name);
        json.writeNumberProperty("current_usage", usage);
        json.writeNumberProperty("cancellations", resource.getCancellations());
        json.writeNumberProperty("rejections", 0);
        json.writeEndObject();
    }
}
