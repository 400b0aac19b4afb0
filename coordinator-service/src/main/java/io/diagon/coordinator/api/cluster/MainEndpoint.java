package io.diagon.coordinator.api.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.settings.ClusterSettings;
import org.apache.lucene.util.Version;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/**
 * {@code /}: the name and the version of the cluster. Clients check the distribution and the version before their first
 * request.
 */
@Component
final class MainEndpoint implements RestEndpoint {
    private final ClusterStateWatcher watcher;
    private final String name;

    MainEndpoint(ClusterStateWatcher watcher, @Value("${diagon.node.name:coordinator}") String name) {
        this.watcher = watcher;
        this.name = name;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get("/", Action.MAIN, this::main);
        routes.on(RestMethod.HEAD, "/", Action.MAIN, this::main);
    }

    private RestResponse main(RestRequest request) {
        ClusterState state = watcher.current();
        return RestResponse.object(state.known() ? 200 : 503, json -> {
            json.writeStringProperty("name", name);
            json.writeStringProperty("cluster_name", state.clusterName());
            json.writeStringProperty("cluster_uuid", state.known() ? state.clusterUuid() : "_na_");
            json.writeObjectPropertyStart("version");
            if (ClusterSettings.OVERRIDE_MAIN_VERSION.in(state.settings())) {
                json.writeStringProperty("number", "7.10.2");
            } else {
                json.writeStringProperty("distribution", "opensearch");
                json.writeStringProperty("number", ClusterSettings.REPORTED_VERSION.in(state.settings()));
            }
            json.writeStringProperty("build_type", "diagon");
            json.writeStringProperty("build_hash", "unknown");
            json.writeStringProperty("build_date", "1970-01-01T00:00:00Z");
            json.writeBooleanProperty("build_snapshot", false);
            json.writeStringProperty("lucene_version", Version.LATEST.toString());
            json.writeStringProperty("minimum_wire_compatibility_version", "2.19.0");
            json.writeStringProperty("minimum_index_compatibility_version", "2.0.0");
            json.writeEndObject();
            json.writeStringProperty("tagline", "The OpenSearch Project: https://opensearch.org/");
        });
    }
}
