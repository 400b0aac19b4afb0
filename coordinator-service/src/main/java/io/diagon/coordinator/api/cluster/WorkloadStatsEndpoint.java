package io.diagon.coordinator.api.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.resources.WorkloadGroup;
import io.diagon.coordinator.core.admin.WorkloadStats;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import java.util.List;
import org.springframework.stereotype.Component;

/** {@code _wlm/stats}: the use of each node by each workload group. */
@Component
final class WorkloadStatsEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> BREACH = Parameter.flag("breach");
    private static final Parameter<Boolean> USERS = Parameter.flag("users");

    private final ClusterStateWatcher watcher;
    private final WorkloadStats stats;

    WorkloadStatsEndpoint(ClusterStateWatcher watcher, WorkloadStats stats) {
        this.watcher = watcher;
        this.stats = stats;
    }

    @Override
    public void register(RestRoutes routes) {
        for (String path : List.of("/stats", "/stats/{group}", "/{node}/stats", "/{node}/stats/{group}")) {
            routes.get("/_wlm" + path, Action.WORKLOAD_STATS, this::stats, BREACH, USERS);
        }
    }

    private RestResponse stats(RestRequest request) {
        ClusterState state = watcher.current();
        WorkloadStats.Collected collected = stats.collect(
                state,
                request.variableList("node"),
                request.variableList("group"),
                request.get(BREACH, false),
                request.get(USERS, false),
                request.memory());
        return RestResponse.object(json -> {
            NodeWriter.writeHeader(
                    state,
                    collected.askedNodes(),
                    collected.askedNodes() - collected.groups().size(),
                    json);
            collected
                    .groups()
                    .forEach((node, groups) ->
                            Json.object(groups).under(WorkloadGroup.KIND).writeTo(json.writeName(node)));
        });
    }
}
