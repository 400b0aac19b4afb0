package io.diagon.coordinator.api.snapshot;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Snapshots;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.format.DateMathNames;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.protocol.snapshot.Repository;
import io.diagon.protocol.snapshot.Snapshot;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.stereotype.Component;

/** {@code _snapshot/{repository}/{snapshot}}: creates, returns, clones, restores and deletes snapshots. */
@Component
final class SnapshotEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> WAIT_FOR_COMPLETION = Parameter.flag("wait_for_completion");

    private static final Parameter<Boolean> VERBOSE = Parameter.flag("verbose");

    private static final String PATH = "/_snapshot/{repository}/{snapshot}";

    private final IndexCommands commands;
    private final RepositoryClient repositories;
    private final SnapshotCommands snapshots;
    private final Restores restores;

    SnapshotEndpoint(
            IndexCommands commands, RepositoryClient repositories, SnapshotCommands snapshots, Restores restores) {
        this.commands = commands;
        this.repositories = repositories;
        this.snapshots = snapshots;
        this.restores = restores;
    }

    @Override
    public void register(RestRoutes routes) {
        ParameterSet waiting = ParameterSet.of(TimeoutParameters.CHANGE, WAIT_FOR_COMPLETION);
        ParameterSet reading = ParameterSet.of(TimeoutParameters.UNUSED, IndexParameters.IGNORE_UNAVAILABLE);
        routes.put(PATH, Action.CREATE_SNAPSHOT, this::create, waiting);
        routes.post(PATH, Action.CREATE_SNAPSHOT, this::create, waiting);
        routes.get(PATH, Action.GET_SNAPSHOT, this::get, reading, VERBOSE);
        routes.delete(PATH, Action.DELETE_SNAPSHOT, this::delete, TimeoutParameters.CHANGE);
        routes.put(PATH + "/_clone/{target}", Action.CLONE_SNAPSHOT, this::clone, TimeoutParameters.CHANGE);
        routes.post(PATH + "/_restore", Action.RESTORE_SNAPSHOT, this::restore, waiting);
        for (String path : List.of("/_snapshot", "/_snapshot/{repository}", PATH)) {
            routes.get(path + "/_status", Action.SNAPSHOT_STATUS, this::status, reading);
        }
    }

    private RestResponse create(RestRequest request) {
        String repository = request.variable("repository");
        String name = DateMathNames.resolve(request.variable("snapshot"), System.currentTimeMillis());
        SnapshotOptions options = SnapshotOptions.parse(request.optionalJson());
        options.authorize(request.access());
        String id = snapshots.create(
                repository, name, options, request.view(commands.state()), TimeoutParameters.master(request));
        if (!request.get(WAIT_FOR_COMPLETION, false)) {
            return accepted();
        }
        snapshots.await(id);
        Snapshot snapshot = repositories.readable(repository, name);
        return RestResponse.object(json -> SnapshotWriter.write(snapshot, true, json.writeName("snapshot")));
    }

    private static RestResponse accepted() {
        return RestResponse.object(json -> json.writeBooleanProperty("accepted", true));
    }

    private RestResponse get(RestRequest request) {
        List<Snapshot> found = repositories.snapshots(
                request.variable("repository"),
                request.variableList("snapshot"),
                request.get(IndexParameters.IGNORE_UNAVAILABLE, false));
        boolean isVerbose = request.get(VERBOSE, true);
        return RestResponse.object(json -> {
            JsonMembers.writeArray(
                    json, "snapshots", found, snapshot -> SnapshotWriter.write(snapshot, isVerbose, json));
        });
    }

    private RestResponse status(RestRequest request) {
        Map<String, List<Snapshot>> byRepository = new TreeMap<>();
        for (Repository repository : repositories.matching(request.variableList("repository"))) {
            String name = repository.getName();
            byRepository.put(
                    name,
                    request.hasVariable("snapshot")
                            ? repositories.snapshots(
                                    name,
                                    request.variableList("snapshot"),
                                    request.get(IndexParameters.IGNORE_UNAVAILABLE, false))
                            : Snapshots.inProgress(commands.state(), name));
        }
        return RestResponse.object(json -> {
            json.writeArrayPropertyStart("snapshots");
            byRepository.forEach((repository, found) ->
                    found.forEach(snapshot -> SnapshotWriter.writeStatus(repository, snapshot, json)));
            json.writeEndArray();
        });
    }

    private RestResponse delete(RestRequest request) {
        String repository = request.variable("repository");
        for (String name : request.variableList("snapshot")) {
            if (name.equalsIgnoreCase("_all") || name.equalsIgnoreCase("_current")) {
                throw Snapshots.missing(repository, name); // only listings know these names
            }
        }
        List<Snapshot> found = repositories.headers(repository, request.variableList("snapshot"), false);
        if (!found.isEmpty()) {
            snapshots.await(snapshots.delete(repository, found, TimeoutParameters.master(request)));
        }
        return RestResponse.acknowledged(true);
    }

    private RestResponse clone(RestRequest request) {
        snapshots.clone(
                request.variable("repository"),
                request.variable("snapshot"),
                request.variable("target"),
                request.json(),
                TimeoutParameters.master(request));
        return RestResponse.acknowledged(true);
    }

    private RestResponse restore(RestRequest request) {
        List<String> names = restores.start(
                request.variable("repository"),
                request.variable("snapshot"),
                request.optionalJson(),
                request.access(),
                TimeoutParameters.master(request));
        if (!request.get(WAIT_FOR_COMPLETION, false)) {
            return accepted();
        }
        ClusterState state = restores.await(names);
        return RestResponse.object(json ->
                SnapshotWriter.writeRestored(request.variable("snapshot"), names, state, json.writeName("snapshot")));
    }
}
