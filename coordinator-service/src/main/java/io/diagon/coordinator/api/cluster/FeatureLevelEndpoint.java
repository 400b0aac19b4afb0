package io.diagon.coordinator.api.cluster;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.MasterClient;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.ClusterVersions;
import io.diagon.protocol.cluster.VersionRequest;
import java.time.Duration;
import org.springframework.stereotype.Component;

/** {@code _cluster/feature_level}: shows how far an upgrade is, and finishes it. OpenSearch has no such API. */
@Component
final class FeatureLevelEndpoint implements RestEndpoint {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final MasterClient master;

    FeatureLevelEndpoint(MasterClient master) {
        this.master = master;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get("/_cluster/feature_level", Action.NODES_INFO, _ -> get());
        routes.put("/_cluster/feature_level", Action.RAISE_FEATURE_LEVEL, this::raise);
    }

    private RestResponse get() {
        ClusterVersions versions = master.call(stub -> stub.listVersions(VersionRequest.getDefaultInstance()), TIMEOUT);
        return RestResponse.object(json -> {
            json.writeNumberProperty("level", versions.getFeatureLevel());
            JsonMembers.writeObjects(json, "nodes", versions.getNodesList(), node -> {
                json.writeStringProperty("name", node.getName());
                if (!node.getVersion().isEmpty()) {
                    json.writeStringProperty("version", node.getVersion());
                    json.writeNumberProperty("oldest_level", node.getOldestFeatureLevel());
                    json.writeNumberProperty("newest_level", node.getNewestFeatureLevel());
                }
            });
        });
    }

    private RestResponse raise(RestRequest request) {
        Json body = request.json();
        body.allowOnly("feature_level", "level");
        master.execute(
                ClusterCommand.newBuilder()
                        .setRaiseFeatureLevel(body.required("level").asInt())
                        .build(),
                TIMEOUT);
        return RestResponse.acknowledged(true);
    }
}
