package io.diagon.coordinator.api.ingest;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ResourceType;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.search.pipeline.SearchPipelines;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.ingest.IngestPipelines;
import io.diagon.ingest.processors.Patterns;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.StoredCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.springframework.stereotype.Component;

/** {@code _ingest/pipeline}, {@code _search/pipeline}, and the patterns of {@code grok} processors. */
@Component
final class PipelineEndpoint implements RestEndpoint, ResourceType.Owner {
    private static final Parameter<Boolean> SORTED = Parameter.flag("s");

    private final IndexCommands commands;
    private final IngestPipelines ingest;
    private final SearchPipelines search;

    PipelineEndpoint(IndexCommands commands, IngestPipelines ingest, SearchPipelines search) {
        this.commands = commands;
        this.ingest = ingest;
        this.search = search;
    }

    @Override
    public List<ResourceType> resourceTypes() {
        return List.of(
                ResourceType.of(StoredCode.Kind.INGEST_PIPELINE, Action.PUT_INGEST_PIPELINE),
                ResourceType.of(StoredCode.Kind.SEARCH_PIPELINE, Action.PUT_SEARCH_PIPELINE));
    }

    @Override
    public void register(RestRoutes routes) {
        register(
                routes,
                "/_ingest/pipeline",
                StoredCode.Kind.INGEST_PIPELINE,
                ingest::check,
                Action.PUT_INGEST_PIPELINE,
                Action.GET_INGEST_PIPELINE,
                Action.DELETE_INGEST_PIPELINE);
        register(
                routes,
                "/_search/pipeline",
                StoredCode.Kind.SEARCH_PIPELINE,
                search::check,
                Action.PUT_SEARCH_PIPELINE,
                Action.GET_SEARCH_PIPELINE,
                Action.DELETE_SEARCH_PIPELINE);
        routes.get("/_ingest/processor/grok", Action.GROK_PATTERNS, PipelineEndpoint::patterns, SORTED);
    }

    private void register(
            RestRoutes routes,
            String path,
            StoredCode.Kind kind,
            Consumer<StoredCode> check,
            Action put,
            Action get,
            Action delete) {
        routes.put(path + "/{id}", put, request -> put(request, kind, check), TimeoutParameters.CHANGE);
        routes.get(path + "/{id}", get, request -> get(request, kind), TimeoutParameters.UNUSED);
        routes.get(path, get, request -> get(request, kind), TimeoutParameters.UNUSED);
        routes.delete(path + "/{id}", delete, request -> delete(request, kind), TimeoutParameters.CHANGE);
    }

    private RestResponse put(RestRequest request, StoredCode.Kind kind, Consumer<StoredCode> check) {

        StoredCode pipeline = StoredCode.newBuilder()
                .setKind(kind)
                .setId(request.variable("id"))
                .setDefinition(request.body())
                .build();
        check.accept(pipeline);
        commands.putCode(pipeline, TimeoutParameters.master(request));
        return RestResponse.acknowledged(true);
    }

    private RestResponse get(RestRequest request, StoredCode.Kind kind) {
        List<StoredCode> selected = commands.state().code(kind, request.variableList("id"));
        return RestResponse.object(
                selected.isEmpty() ? 404 : 200,
                json -> selected.forEach(pipeline -> {
                    RawJson.write(json.writeName(pipeline.getId()), pipeline.getDefinition());
                }));
    }

    private RestResponse delete(RestRequest request, StoredCode.Kind kind) {
        commands.deleteCode(kind, request.variable("id"), TimeoutParameters.master(request));
        return RestResponse.acknowledged(true);
    }

    private static RestResponse patterns(RestRequest request) {
        RequestScope.current().requireWorker();
        Map<String, String> patterns =
                request.get(SORTED, false) ? new TreeMap<>(Patterns.builtIn()) : Patterns.builtIn();
        return RestResponse.object(json -> {
            JsonMembers.writeObject(json, "patterns", () -> patterns.forEach(json::writeStringProperty));
        });
    }
}
