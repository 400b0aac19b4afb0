package io.diagon.coordinator.rest.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.cluster.ClusterStateWatcher;
import io.diagon.coordinator.cluster.NodeResolver;
import io.diagon.coordinator.cluster.Registration;
import io.diagon.coordinator.rest.RestEndpoint;
import io.diagon.coordinator.rest.RestMethod;
import io.diagon.coordinator.rest.RestRequest;
import io.diagon.coordinator.rest.RestResponse;
import io.diagon.coordinator.rest.RestRoutes;
import io.diagon.coordinator.security.Action;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.cluster.Node;
import java.util.Collection;
import org.springframework.stereotype.Component;

/**
 * {@code _nodes/reload_secure_settings}. No setting of Diagon is secure, so every node has an empty keystore without a password: there is nothing to reload,
 * and every password is wrong.
 */
@Component
final class SecureSettingsEndpoint implements RestEndpoint {
    private final ClusterStateWatcher watcher;
    private final Registration registration;

    SecureSettingsEndpoint(ClusterStateWatcher watcher, Registration registration) {
        this.watcher = watcher;
        this.registration = registration;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.on(
                RestMethod.POST,
                "/_nodes/reload_secure_settings",
                Action.RELOAD_SECURE_SETTINGS,
                this::reload,
                "timeout");
        routes.on(
                RestMethod.POST,
                "/_nodes/{node}/reload_secure_settings",
                Action.RELOAD_SECURE_SETTINGS,
                this::reload,
                "timeout");
    }

    private RestResponse reload(RestRequest request) {
        boolean hasPassword = request.hasBody() && hasPassword(request);
        ClusterState state = watcher.current();
        Collection<Node> nodes = NodeResolver.resolve(state, request.list("node"), registration.id());
        return RestResponse.object(json -> {
            json.writeObjectPropertyStart("_nodes");
            json.writeNumberProperty("total", nodes.size());
            json.writeNumberProperty("successful", nodes.size());
            json.writeNumberProperty("failed", 0);
            json.writeEndObject();
            json.writeStringProperty("cluster_name", state.clusterName());
            json.writeObjectPropertyStart("nodes");
            for (Node node : nodes) {
                json.writeObjectPropertyStart(node.getId());
                json.writeStringProperty("name", node.getName());
                if (hasPassword) {
                    json.writeObjectPropertyStart("reload_exception");
                    json.writeStringProperty("type", "security_exception");
                    json.writeStringProperty("reason", "Provided keystore password was incorrect");
                    json.writeEndObject();
                }
                json.writeEndObject();
            }
            json.writeEndObject();
        });
    }

    private static boolean hasPassword(RestRequest request) {
        boolean hasPassword = false;
        for (var member : request.json().members().entrySet()) {
            if (!member.getKey().equals("secure_settings_password")) {
                throw member.getValue()
                        .error(
                                ErrorCode.X_CONTENT_PARSE,
                                "[reload_secure_settings] unknown field [" + member.getKey() + "]");
            }
            hasPassword = !member.getValue().asText().isEmpty();
        }
        return hasPassword;
    }
}
