package io.diagon.coordinator.api.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ClusterHealth;
import io.diagon.coordinator.core.admin.ClusterHealth.ShardHealth;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _shard_stores}: the nodes with a copy of each shard. */
@Component
final class ShardStoresEndpoint implements RestEndpoint {
    private static final Parameter<List<String>> STATUS = Parameter.list("status");

    private static final ParameterSet PARAMETERS = ParameterSet.of(IndexParameters.OPTIONS, STATUS);

    private final ClusterStateWatcher watcher;

    ShardStoresEndpoint(ClusterStateWatcher watcher) {
        this.watcher = watcher;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get("/_shard_stores", Action.SHARD_STORES, this::stores, PARAMETERS);
        routes.get("/{index}/_shard_stores", Action.SHARD_STORES, this::stores, PARAMETERS);
    }

    private RestResponse stores(RestRequest request) {
        ClusterState state = request.view(watcher.current());
        List<IndexMetadata> indices = IndexParameters.resolve(state, request, IndexParameters.OPEN_AND_CLOSED);
        Set<String> statuses = new HashSet<>(request.list(STATUS));
        if (statuses.isEmpty()) {
            statuses.addAll(List.of("yellow", "red"));
        }
        return RestResponse.object(json -> {
            json.writeObjectPropertyStart("indices");
            for (IndexMetadata index : indices) {
                List<ShardHealth> shards = ClusterHealth.index(state, index).shards().stream()
                        .filter(shard -> statuses.contains("all")
                                || statuses.contains(shard.status().text()))
                        .toList();
                if (!shards.isEmpty()) {
                    json.writeObjectPropertyStart(index.getName());
                    json.writeObjectPropertyStart("shards");
                    shards.forEach(shard -> write(state, index, shard.shard(), json));
                    json.writeEndObject();
                    json.writeEndObject();
                }
            }
            json.writeEndObject();
        });
    }

    private static void write(ClusterState state, IndexMetadata index, int shard, JsonGenerator json) {
        json.writeObjectPropertyStart(Integer.toString(shard));
        json.writeArrayPropertyStart("stores");
        for (ShardRouting copy : state.shards(index.getUuid())) {
            Node node = state.node(copy.getNodeId());
            if (copy.getShard() != shard || node == null) {
                continue;
            }
            json.writeStartObject();
            ClusterStateEndpoint.node(node, json);
            json.writeStringProperty("allocation_id", copy.getAllocationId());
            json.writeStringProperty(
                    "allocation", !ShardCopies.isActive(copy) ? "unused" : copy.getPrimary() ? "primary" : "replica");
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }
}
