package io.diagon.coordinator.api.snapshot;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.repository.IntegrityResponse;
import io.diagon.protocol.repository.OwnerResponse;
import io.diagon.protocol.snapshot.OperationResult;
import io.diagon.protocol.snapshot.Repository;
import java.util.List;
import java.util.TreeMap;
import org.springframework.stereotype.Component;

/** {@code _snapshot/{repository}}: registers, verifies and cleans repositories. */
@Component
final class RepositoryEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> VERIFY = Parameter.flag("verify");
    private static final Parameter<Boolean> ACCEPT_DATA_LOSS = Parameter.flag("accept_data_loss");

    private static final String PATH = "/_snapshot/{repository}";

    private final IndexCommands commands;
    private final RepositoryClient repositories;
    private final SnapshotCommands snapshots;

    RepositoryEndpoint(IndexCommands commands, RepositoryClient repositories, SnapshotCommands snapshots) {
        this.commands = commands;
        this.repositories = repositories;
        this.snapshots = snapshots;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.put(PATH, Action.PUT_REPOSITORY, this::put, TimeoutParameters.CHANGE, VERIFY);
        routes.post(PATH, Action.PUT_REPOSITORY, this::put, TimeoutParameters.CHANGE, VERIFY);
        ParameterSet reads = ParameterSet.of(
                TimeoutParameters.UNUSED,
                TimeoutParameters.LOCAL,
                Parameter.withoutEffect("flat_settings", "The settings of a repository are always flat."));
        routes.get("/_snapshot", Action.GET_REPOSITORY, this::get, reads);
        routes.get(PATH, Action.GET_REPOSITORY, this::get, reads);
        routes.delete(PATH, Action.DELETE_REPOSITORY, this::delete, TimeoutParameters.CHANGE);
        routes.post(PATH + "/_verify", Action.VERIFY_REPOSITORY, this::verify, TimeoutParameters.UNUSED);
        routes.post(PATH + "/_verify_integrity", Action.VERIFY_REPOSITORY, this::verifyIntegrity);
        routes.get(PATH + "/_owner", Action.GET_REPOSITORY, this::owner);
        routes.post(
                PATH + "/_take_over",
                Action.PUT_REPOSITORY,
                this::takeOver,
                TimeoutParameters.MASTER,
                ACCEPT_DATA_LOSS);
        routes.post(PATH + "/_cleanup", Action.CLEAN_REPOSITORY, this::cleanUp, TimeoutParameters.CHANGE);
    }

    private RestResponse put(RestRequest request) {
        repositories.put(
                RepositoryClient.parse(request.variable("repository"), request.json()),
                request.get(VERIFY, true),
                TimeoutParameters.master(request));
        return RestResponse.acknowledged(true);
    }

    private RestResponse get(RestRequest request) {
        List<Repository> found = repositories.matching(request.variableList("repository"));
        return RestResponse.object(json -> found.forEach(repository -> {
            json.writeObjectPropertyStart(repository.getName())
                    .writeStringProperty("type", repository.getType())
                    .writeObjectPropertyStart("settings");
            new TreeMap<>(repository.getSettingsMap()).forEach(json::writeStringProperty);
            json.writeEndObject().writeEndObject();
        }));
    }

    private RestResponse delete(RestRequest request) {
        for (String pattern : request.variableList("repository")) {
            commands.execute(
                    ClusterCommand.newBuilder().setDeleteRepository(pattern.equals("_all") ? "*" : pattern),
                    TimeoutParameters.master(request));
        }
        return RestResponse.acknowledged(true);
    }

    private RestResponse verify(RestRequest request) {
        List<Node> nodes = repositories.verify(repositories.get(request.variable("repository")));
        return RestResponse.object(json -> JsonMembers.writeByKey(
                json, "nodes", nodes, Node::getId, node -> json.writeStringProperty("name", node.getName())));
    }

    private RestResponse verifyIntegrity(RestRequest request) {
        IntegrityResponse result = repositories.verifyIntegrity(request.variable("repository"));
        return RestResponse.object(json -> {
            json.writeStringProperty("result", result.getAnomaliesCount() == 0 ? "pass" : "fail")
                    .writeNumberProperty("snapshots", result.getSnapshots())
                    .writeNumberProperty("blobs", result.getBlobs())
                    .writeNumberProperty("size_in_bytes", result.getBytes())
                    .writeNumberProperty("unused_blobs", result.getUnusedBlobs());
            JsonMembers.writeTexts(json, "anomalies", result.getAnomaliesList());
        });
    }

    private RestResponse owner(RestRequest request) {
        OwnerResponse owner = repositories.owner(request.variable("repository"));
        return RestResponse.object(json -> json.writeStringProperty(
                        "cluster_uuid", owner.getClusterUuid().isEmpty() ? null : owner.getClusterUuid())
                .writeBooleanProperty("fenced", owner.hasRefusal()));
    }

    private RestResponse takeOver(RestRequest request) {
        snapshots.takeOver(
                request.variable("repository"),
                request.get(ACCEPT_DATA_LOSS, false),
                TimeoutParameters.master(request));
        return RestResponse.acknowledged(true);
    }

    private RestResponse cleanUp(RestRequest request) {
        OperationResult result = snapshots.await(
                snapshots.delete(request.variable("repository"), List.of(), TimeoutParameters.master(request)));
        return RestResponse.object(json -> {
            json.writeObjectPropertyStart("results")
                    .writeNumberProperty("deleted_bytes", result.getDeletedBytes())
                    .writeNumberProperty("deleted_blobs", result.getDeletedBlobs());
            if (result.getWaitingBlobs() + result.getUnknownBlobs() > 0) {
                json.writeNumberProperty("waiting_blobs", result.getWaitingBlobs())
                        .writeNumberProperty("unknown_blobs", result.getUnknownBlobs());
            }
            json.writeEndObject();
        });
    }
}
