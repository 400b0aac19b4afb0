package io.diagon.coordinator.api.search;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.remote.RemoteClusters;
import io.diagon.coordinator.core.search.ClusterParts;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.http.RemoteRoute;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.protocol.remote.RemoteRequest;
import io.diagon.protocol.remote.RemoteResponse;
import io.diagon.settings.RemoteClusterSettings;
import java.util.List;
import java.util.Map;
import org.springframework.stereotype.Component;

/** {@code _remote/info}, and the searches that other clusters send. */
@Component
class RemoteEndpoint implements RestEndpoint {
    private final ClusterStateWatcher watcher;
    private final RemoteClusters remotes;
    private final ClusterParts parts;

    RemoteEndpoint(ClusterStateWatcher watcher, RemoteClusters remotes, ClusterParts parts) {
        this.watcher = watcher;
        this.remotes = remotes;
        this.parts = parts;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get("/_remote/info", Action.REMOTE_INFO, this::info);
        new RemoteRoute(remotes, RemoteClusters.SEARCH, Action.SEARCH, this::search).register(routes);
    }

    private RemoteResponse search(RestRequest request, RemoteRequest part) {
        // SQL sends a parsed body, and needs only the permission to search.
        Action action = part.getStep() == RemoteRequest.Step.OPEN_POINT_IN_TIME && !part.hasBody()
                ? Action.CREATE_PIT
                : Action.SEARCH;
        return parts.answer(Caller.of(request.access().to(action), request.memory(), request.body()), part);
    }

    private RestResponse info(RestRequest request) {
        Map<String, RemoteClusterSettings> clusters =
                RemoteClusterSettings.all(watcher.current().settings());
        List<String> addresses = clusters.values().stream()
                .flatMap(cluster -> cluster.addresses().stream())
                .distinct()
                .toList();
        List<Boolean> answers =
                remotes.inParallel(addresses, address -> remotes.isConnected(address, request.newCaller()), () -> {});
        return RestResponse.object(json -> clusters.forEach((name, cluster) -> {
            long connected = cluster.addresses().stream()
                    .filter(address -> answers.get(addresses.indexOf(address)))
                    .count();
            json.writeObjectPropertyStart(name).writeBooleanProperty("connected", connected > 0);
            json.writeStringProperty("mode", cluster.isProxy() ? "proxy" : "sniff");
            if (cluster.isProxy()) {
                json.writeStringProperty("proxy_address", String.join(",", cluster.addresses()));
                json.writeStringProperty("server_name", "");
                json.writeNumberProperty("num_proxy_sockets_connected", connected);
                json.writeNumberProperty("max_proxy_socket_connections", RemoteClusters.MAX_CALLS);
            } else {
                JsonMembers.writeTexts(json, "seeds", cluster.addresses());
                json.writeNumberProperty("num_nodes_connected", connected);
                json.writeNumberProperty(
                        "max_connections_per_cluster", cluster.addresses().size());
            }
            json.writeStringProperty("initial_connect_timeout", RemoteClusters.MAX_SILENCE.toSeconds() + "s");
            json.writeBooleanProperty("skip_unavailable", cluster.skipsUnavailable())
                    .writeEndObject();
        }));
    }
}
