package io.diagon.coordinator.api.index;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.DataStreams;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.core.remote.RemoteClusters;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.RemoteRoute;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.remote.RemoteRequest;
import io.diagon.protocol.remote.RemoteResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.springframework.stereotype.Component;

/** {@code _resolve/index}: the indices, aliases and data streams with these names, also in remote clusters. */
@Component
final class ResolveEndpoint implements RestEndpoint {
    private final IndexCommands commands;
    private final RemoteRoute remote;

    ResolveEndpoint(IndexCommands commands, RemoteClusters remotes) {
        this.commands = commands;
        this.remote = new RemoteRoute(remotes, RemoteClusters.PATH + "resolve", Action.RESOLVE_INDEX, this::answer);
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get("/_resolve/index/{index}", Action.RESOLVE_INDEX, this::resolve, IndexParameters.OPTIONS);
        remote.register(routes);
    }

    private RestResponse resolve(RestRequest request) {
        if (!remote.clusters().isRemote(request.variable("index"))) {
            return resolveLocally(request, "");
        }
        List<Json> clusters = remote.askAll(request).stream()
                .map(cluster -> Json.parse(cluster.getJson(), request.memory()))
                .toList();
        return RestResponse.object(json -> {
            for (String kind : List.of("indices", "aliases", "data_streams")) {
                json.writeArrayPropertyStart(kind);
                clusters.forEach(cluster -> cluster.required(kind).elements().forEach(each -> each.writeTo(json)));
                json.writeEndArray();
            }
        });
    }

    private RemoteResponse answer(RestRequest request, RemoteRequest part) {
        request.access().checkExpression(commands.state(), part.getIndices());
        byte[] json = RawJson.bytes(resolveLocally(request, part.getCluster()).body()::write);
        return RemoteResponse.newBuilder().setJson(ByteString.copyFrom(json)).build();
    }

    private RestResponse.JsonResponse resolveLocally(RestRequest request, String cluster) {
        IndexOptions options = IndexParameters.read(request, IndexParameters.OPEN);
        ClusterState state = request.view(commands.state());
        Set<String> selected = IndexResolver.resolveNames(state, request.variableList("index"), options);
        List<IndexMetadata> indices = state.indices().values().stream()
                .filter(index -> selected.contains(index.getName()))
                .toList();
        SortedMap<String, List<String>> aliases = new TreeMap<>();
        state.indices()
                .values()
                .forEach(index -> index.getAliasesMap().keySet().stream()
                        .filter(selected::contains)
                        .forEach(alias -> aliases.computeIfAbsent(alias, key -> new ArrayList<>())
                                .add(index.getName())));
        return RestResponse.object(json -> {
            JsonMembers.writeObjects(json, "indices", indices, index -> {
                json.writeStringProperty("name", RemoteClusters.qualified(cluster, index.getName()));
                if (index.getAliasesCount() > 0) {
                    JsonMembers.writeTexts(
                            json,
                            "aliases",
                            index.getAliasesMap().keySet().stream().sorted().toList());
                }
                JsonMembers.writeTexts(
                        json, "attributes", List.of(index.getState() == IndexMetadata.State.OPEN ? "open" : "closed"));
            });
            JsonMembers.writeObjects(json, "aliases", aliases, (alias, names) -> {
                json.writeStringProperty("name", RemoteClusters.qualified(cluster, alias));
                JsonMembers.writeTexts(json, "indices", names);
            });
            List<String> streams = DataStreams.matching(state, List.of("*")).stream()
                    .filter(selected::contains)
                    .toList();
            JsonMembers.writeObjects(json, "data_streams", streams, name -> {
                List<IndexMetadata> backing = DataStreams.backingIndices(state, name);
                json.writeStringProperty("name", RemoteClusters.qualified(cluster, name));
                JsonMembers.writeTexts(json, "backing_indices", Lists.transform(backing, IndexMetadata::getName));
                json.writeStringProperty(
                        "timestamp_field", backing.getLast().getBacking().getTimestampField());
            });
        });
    }
}
