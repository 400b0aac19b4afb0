package io.diagon.coordinator.api.index;

import static io.diagon.error.SearchException.invalid;

import io.diagon.cluster.CanonicalFields;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ShardBroadcast;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.core.index.ResolvedIndex;
import io.diagon.coordinator.core.index.WriteTarget;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.mapping.DerivedFieldJson;
import io.diagon.dsl.mapping.MappingParser;
import io.diagon.dsl.mapping.MappingWriter;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.springframework.stereotype.Component;

/** {@code _mapping}. */
@Component
final class MappingEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> WRITE_INDEX_ONLY = Parameter.flag("write_index_only");
    private static final Parameter<Boolean> INCLUDE_DEFAULTS = Parameter.flag("include_defaults");

    private static final ParameterSet GET =
            ParameterSet.of(IndexParameters.OPTIONS, TimeoutParameters.LOCAL, TimeoutParameters.UNUSED);

    private static final ParameterSet PUT =
            ParameterSet.of(IndexParameters.OPTIONS, TimeoutParameters.CHANGE, WRITE_INDEX_ONLY);

    private final IndexCommands commands;
    private final ShardBroadcast broadcast;

    MappingEndpoint(IndexCommands commands, ShardBroadcast broadcast) {
        this.commands = commands;
        this.broadcast = broadcast;
    }

    @Override
    public void register(RestRoutes routes) {
        for (String name : List.of("_mapping", "_mappings")) {
            routes.get("/" + name, Action.GET_MAPPING, this::get, GET);
            routes.get("/{index}/" + name, Action.GET_MAPPING, this::get, GET);
            routes.put("/{index}/" + name, Action.PUT_MAPPING, this::put, PUT);
            routes.post("/{index}/" + name, Action.PUT_MAPPING, this::put, PUT);
            routes.get("/" + name + "/field/{fields}", Action.GET_FIELD_MAPPING, this::fields, GET, INCLUDE_DEFAULTS);
            routes.get(
                    "/{index}/" + name + "/field/{fields}",
                    Action.GET_FIELD_MAPPING,
                    this::fields,
                    GET,
                    INCLUDE_DEFAULTS);
        }
    }

    private List<IndexMetadata> resolve(RestRequest request) {
        return IndexParameters.resolve(request.view(commands.state()), request, IndexParameters.OPEN_OR_NAMED);
    }

    private RestResponse get(RestRequest request) {
        List<IndexMetadata> indices = resolve(request);
        return RestResponse.object(json -> indices.forEach(index -> {
            json.writeObjectPropertyStart(index.getName());
            MappingWriter.write(
                    CanonicalFields.mappingOf(index, commands.state().featureLevel()), json.writeName("mappings"));
            json.writeEndObject();
        }));
    }

    private RestResponse put(RestRequest request) {
        ClusterState state = request.view(commands.state());
        List<IndexMetadata> indices = request.get(WRITE_INDEX_ONLY, false)
                ? writeIndices(state, request)
                : IndexParameters.resolve(state, request, IndexParameters.EXISTING);
        if (indices.isEmpty()) {
            throw SearchException.noSuchIndex(request.variable("index"));
        }
        Json body = request.json();
        if (body.members().keySet().equals(Set.of("_doc"))) {
            throw invalid("Types cannot be provided in put mapping requests");
        }
        commands.putMapping(indices, MappingParser.parse(body), TimeoutParameters.master(request));
        return RestResponse.acknowledged(broadcast.awaitMappings(commands.state(), indices));
    }

    /** One index for each element of the expression: the write index of an alias or data stream, or the only match. */
    private static List<IndexMetadata> writeIndices(ClusterState state, RestRequest request) {
        IndexOptions options = IndexParameters.read(request, IndexParameters.EXISTING);
        List<IndexMetadata> indices = new ArrayList<>();
        for (String name : request.variableList("index")) {
            if (!state.members(name).isEmpty()) {
                indices.add(WriteTarget.get(state, name, false).index());
                continue;
            }
            List<ResolvedIndex> matches = IndexResolver.resolve(state, name, options);
            if (matches.size() > 1) {
                throw invalid("The index expression [" + name
                        + "] and options provided did not point to a single write-index");
            }
            matches.forEach(match -> indices.add(match.index()));
        }
        return indices.stream().distinct().toList();
    }

    /** Adds the analyzer that a text field has if its mapping names none. */
    private static FieldMapping withDefaults(FieldMapping field) {
        boolean isText = field.getType() == FieldType.TEXT || field.getType() == FieldType.MATCH_ONLY_TEXT;
        return isText && field.getAnalyzer().isEmpty()
                ? field.toBuilder().setAnalyzer("default").build()
                : field;
    }

    private RestResponse fields(RestRequest request) {
        List<IndexMetadata> indices = resolve(request).stream()
                .filter(index -> index.getState() == IndexMetadata.State.OPEN)
                .toList();
        List<String> patterns = request.variableList("fields");
        return RestResponse.object(
                indices.isEmpty() ? 404 : 200,
                json -> indices.forEach(index -> {
                    json.writeObjectPropertyStart(index.getName());
                    json.writeObjectPropertyStart("mappings");
                    SortedMap<String, Runnable> writers = new TreeMap<>();
                    FieldCatalog.forEachField(
                            CanonicalFields.mappingOf(index, commands.state().featureLevel()), (name, field) -> {
                                if (field.getPropertiesCount() == 0) {
                                    writers.put(
                                            name,
                                            () -> MappingWriter.writeField(
                                                    request.get(INCLUDE_DEFAULTS, false) ? withDefaults(field) : field,
                                                    json.writeName(field.getName())));
                                }
                            });
                    index.getMapping()
                            .getDerivedMap()
                            .forEach((name, field) ->
                                    writers.put(name, () -> DerivedFieldJson.write(field, json.writeName(name))));
                    writers.forEach((name, writer) -> {
                        if (Wildcards.matchesAny(patterns, name)) {
                            json.writeObjectPropertyStart(name)
                                    .writeStringProperty("full_name", name)
                                    .writeObjectPropertyStart("mapping");
                            writer.run();
                            json.writeEndObject().writeEndObject();
                        }
                    });
                    json.writeEndObject();
                    json.writeEndObject();
                }));
    }
}
