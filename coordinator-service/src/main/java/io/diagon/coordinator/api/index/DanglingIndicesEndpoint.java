package io.diagon.coordinator.api.index;

import static io.diagon.error.SearchException.invalid;

import com.google.common.collect.Maps;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.Incarnations;
import io.diagon.cluster.Snapshots;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.DanglingIndicesResponse;
import io.diagon.protocol.cluster.DanglingIndicesServiceGrpc;
import io.diagon.protocol.cluster.DeleteDanglingRequest;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ListDanglingRequest;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.repository.FindUploadsRequest;
import io.diagon.protocol.repository.OwnerResponse;
import io.diagon.protocol.repository.RepositoryServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.springframework.stereotype.Component;

/**
 * {@code _dangling}: lists, imports and deletes the indices that data nodes have brought from an earlier cluster. With
 * {@code repository}, it does so with uploaded indices.
 */
@Component
final class DanglingIndicesEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> ACCEPT_DATA_LOSS = Parameter.flag("accept_data_loss");
    private static final ParameterSet CHANGE =
            ParameterSet.of(ACCEPT_DATA_LOSS, TimeoutParameters.TIMEOUT, TimeoutParameters.MASTER);
    private static final Parameter<String> REPOSITORY = Parameter.text("repository");
    private static final Parameter<Boolean> IGNORE_DISKS = Parameter.flag("ignore_disks");
    private static final Duration LISTING_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final IndexCommands commands;
    private final NodeClient client;

    DanglingIndicesEndpoint(IndexCommands commands, NodeClient client) {
        this.commands = commands;
        this.client = client;
    }

    private record Copy(Node node, DanglingIndicesResponse.Index index) {}

    /** @param copies by index uuid, the one with the newest metadata first */
    private record Listing(int nodes, List<String> failures, Map<String, List<Copy>> copies) {}

    @Override
    public void register(RestRoutes routes) {
        routes.get("/_dangling", Action.LIST_DANGLING, this::list, REPOSITORY);
        routes.post(
                "/_dangling/{index_uuid}", Action.IMPORT_DANGLING, this::importIndex, REPOSITORY, IGNORE_DISKS, CHANGE);
        routes.delete("/_dangling/{index_uuid}", Action.DELETE_DANGLING, this::delete, REPOSITORY, CHANGE);
    }

    private RestResponse list(RestRequest request) {
        Listing listing = find(request.get(REPOSITORY, ""), "", TIMEOUT);
        return RestResponse.object(json -> {
            json.writeObjectPropertyStart("_nodes")
                    .writeNumberProperty("total", listing.nodes())
                    .writeNumberProperty(
                            "successful", listing.nodes() - listing.failures().size())
                    .writeNumberProperty("failed", listing.failures().size())
                    .writeEndObject();
            json.writeStringProperty("cluster_name", commands.state().clusterName());
            JsonMembers.writeObjects(json, "dangling_indices", listing.copies(), (uuid, copies) -> {
                IndexMetadata index = copies.getFirst().index().getMetadata();
                json.writeStringProperty("index_name", index.getName())
                        .writeStringProperty("index_uuid", uuid)
                        .writeNumberProperty("creation_date_millis", index.getCreationMillis())
                        .writeArrayPropertyStart("node_ids");
                copies.stream().map(copy -> copy.node().getId()).distinct().forEach(json::writeString);
                json.writeEndArray();
            });
        });
    }

    private RestResponse importIndex(RestRequest request) {
        String repository = request.get(REPOSITORY, "");
        DanglingIndicesResponse.Index newest =
                copies(request, repository).getFirst().index();
        IndexMetadata index = newest.getMetadata();
        if (index.getName().isEmpty()) {
            throw invalid("no data node has the metadata of [" + index.getUuid() + "]");
        }
        FeatureLevels.requireReached(
                commands.state().featureLevel(), newest.getFeatureLevel(), "index " + index.getName());
        if (!request.get(IGNORE_DISKS, false)
                && !repository.isEmpty()
                && findAll(request, "").containsKey(index.getUuid())) {
            throw invalid("data nodes may have newer copies of [" + index.getName()
                    + "]; import these without [repository], or give them up with [ignore_disks=true]");
        }
        request.access().to(Action.CREATE_INDEX).checkName(commands.state(), index.getName());
        request.access()
                .checkAliasesOfNew(index.getName(), index.getAliasesMap().keySet());
        commands.as(request.access())
                .execute(ClusterCommand.newBuilder().setImportIndex(index), TimeoutParameters.master(request));
        return accepted();
    }

    /** The sweep deletes the blobs. */
    private RestResponse deleteUploads(RestRequest request, String repository) {
        Copy copy = copies(request, repository).getFirst();
        OwnerResponse owner = Incarnations.isRecorded(commands.state())
                ? client.call(
                        copy.node(),
                        RepositoryServiceGrpc.getGetOwnerMethod(),
                        Snapshots.repository(commands.state(), repository),
                        LISTING_TIMEOUT)
                : OwnerResponse.getDefaultInstance();
        if (owner.hasRefusal()) {
            throw new SearchException(owner.getRefusal());
        }
        commands.execute(
                ClusterCommand.newBuilder().setDeleteUploads(copy.index().getMetadata()),
                TimeoutParameters.master(request));
        return accepted();
    }

    private RestResponse delete(RestRequest request) {
        String repository = request.get(REPOSITORY, "");
        if (!repository.isEmpty()) {
            return deleteUploads(request, repository);
        }
        DeleteDanglingRequest deletion = DeleteDanglingRequest.newBuilder()
                .setIndexUuid(request.variable("index_uuid"))
                .build();
        for (Copy copy : copies(request, "")) {
            client.call(
                    copy.node(),
                    DanglingIndicesServiceGrpc.getDeleteMethod(),
                    deletion,
                    request.get(TimeoutParameters.TIMEOUT, TIMEOUT));
        }
        return accepted();
    }

    private static RestResponse accepted() {
        return RestResponse.object(202, json -> json.writeBooleanProperty("acknowledged", true));
    }

    /** Fails unless all nodes answer: a silent one may have newer metadata, or files that would stay. */
    private Map<String, List<Copy>> findAll(RestRequest request, String repository) {
        Listing listing =
                find(repository, request.variable("index_uuid"), request.get(TimeoutParameters.TIMEOUT, TIMEOUT));
        if (!listing.failures().isEmpty()) {
            throw new SearchException(ErrorCode.NODE_NOT_CONNECTED, "Failed to query nodes " + listing.failures());
        }
        return listing.copies();
    }

    private List<Copy> copies(RestRequest request, String repository) {
        String uuid = request.variable("index_uuid");
        List<Copy> copies = findAll(request, repository).get(uuid);
        if (copies == null) {
            throw invalid("No dangling index found for UUID [" + uuid + "]");
        }
        if (!request.get(ACCEPT_DATA_LOSS, false)) {
            throw invalid("accept_data_loss must be set to true");
        }
        return copies;
    }

    /** @param uuid of the index whose whole definition the caller needs; empty: none */
    private Listing find(String repository, String uuid, Duration timeout) {
        if (repository.isEmpty()) {
            return askNodes(timeout);
        }
        Node node = commands.state()
                .oldestNode(NodeRole.DATA)
                .orElseThrow(() -> new SearchException(ErrorCode.NODE_NOT_CONNECTED, "no data node"));
        Map<String, List<Copy>> copies = new TreeMap<>();
        FindUploadsRequest request = FindUploadsRequest.newBuilder()
                .setRepository(Snapshots.repository(commands.state(), repository))
                .setUuid(uuid)
                .setUser(CurrentUser.name())
                .build();
        DanglingIndicesResponse found = commands.state().featureLevel() >= FeatureLevels.VERSION_1_1
                ? client.call(node, RepositoryServiceGrpc.getFindUploadedIndicesMethod(), request, LISTING_TIMEOUT)
                : client.call(
                        node,
                        RepositoryServiceGrpc.getListUploadedIndicesMethod(),
                        request.getRepository(),
                        LISTING_TIMEOUT);
        found.getIndicesList()
                .forEach(index -> copies.put(index.getMetadata().getUuid(), List.of(new Copy(node, index))));
        return new Listing(1, List.of(), copies);
    }

    private Listing askNodes(Duration timeout) {
        Map<Node, ListDanglingRequest> requests =
                Maps.toMap(commands.state().nodesWith(NodeRole.DATA), _ -> ListDanglingRequest.getDefaultInstance());
        List<String> failures = new ArrayList<>();
        List<Copy> copies = new ArrayList<>();
        client.callAll(requests, DanglingIndicesServiceGrpc.getListMethod(), timeout)
                .forEach((node, outcome) -> {
                    if (outcome
                            instanceof NodeClient.Answered<DanglingIndicesResponse>(DanglingIndicesResponse response)) {
                        response.getIndicesList().forEach(index -> copies.add(new Copy(node, index)));
                    } else {
                        failures.add(node.getName());
                    }
                });
        // The newest in-sync sets come first. A cluster that takes an index over raises the version of its settings.
        copies.sort(Comparator.comparingLong(
                        (Copy copy) -> copy.index().getMetadata().getSettingsVersion())
                .thenComparingLong(copy -> copy.index().getStateVersion())
                .reversed());
        return new Listing(
                requests.size(),
                failures,
                copies.stream()
                        .collect(Collectors.groupingBy(
                                copy -> copy.index().getMetadata().getUuid(), TreeMap::new, Collectors.toList())));
    }
}
