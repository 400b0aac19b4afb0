package io.diagon.coordinator.api.cluster;

import com.google.common.collect.Maps;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestErrors;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.repository.ReloadCredentialsRequest;
import io.diagon.protocol.repository.ReloadCredentialsResponse;
import io.diagon.protocol.repository.RepositoryServiceGrpc;
import java.util.List;
import java.util.Map;
import org.springframework.stereotype.Component;

/**
 * {@code _nodes/reload_secure_settings}: data nodes read the credentials of their repositories again. Other nodes have
 * nothing to do, because certificates and the keys of models reload by themselves.
 */
@Component
final class SecureSettingsEndpoint implements RestEndpoint {
    private static final String PASSWORD = "secure_settings_password";

    private final ClusterStateWatcher watcher;
    private final NodeClient client;
    private final String ownId;

    SecureSettingsEndpoint(ClusterStateWatcher watcher, NodeClient client, StatsCollector stats) {
        this.watcher = watcher;
        this.client = client;
        this.ownId = stats.ownId();
    }

    @Override
    public void register(RestRoutes routes) {
        for (String nodes : List.of("/_nodes", "/_nodes/{node}")) {
            routes.post(
                    nodes + "/reload_secure_settings",
                    Action.RELOAD_SECURE_SETTINGS,
                    this::reload,
                    TimeoutParameters.TIMEOUT);
        }
    }

    private RestResponse reload(RestRequest request) {
        Json body = request.optionalJson();
        body.allowOnly("reload_secure_settings", PASSWORD);
        if (!body.textOr(PASSWORD, "").isEmpty()) {
            throw SearchException.invalid("nodes have no keystore, so [" + PASSWORD + "] must be empty");
        }
        ClusterState state = watcher.current();
        FeatureLevels.requireReached(state.featureLevel(), FeatureLevels.VERSION_1_1, "reload_secure_settings");
        List<Node> nodes = NodeWriter.select(state, request.variableList("node"), ownId);
        List<Node> dataNodes = nodes.stream()
                .filter(node -> node.getRolesList().contains(NodeRole.DATA))
                .toList();
        Map<Node, NodeClient.Outcome<ReloadCredentialsResponse>> outcomes = client.callAll(
                Maps.toMap(dataNodes, _ -> ReloadCredentialsRequest.getDefaultInstance()),
                RepositoryServiceGrpc.getReloadCredentialsMethod(),
                TimeoutParameters.nodes(request));
        long failed = outcomes.values().stream()
                .filter(NodeClient.Failed.class::isInstance)
                .count();
        return RestResponse.object(json -> {
            NodeWriter.writeHeader(state, nodes.size(), (int) failed, json);
            JsonMembers.writeByKey(json, "nodes", nodes, Node::getId, node -> {
                json.writeStringProperty("name", node.getName());
                if (outcomes.get(node) instanceof NodeClient.Failed<?>(SearchException failure)) {
                    JsonMembers.writeObject(
                            json, "reload_exception", () -> RestErrors.writeFailure(failure.toFailure(), json));
                }
            });
        });
    }
}
