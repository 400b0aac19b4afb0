package io.diagon.coordinator.api.search;

import com.google.common.collect.Lists;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.remote.RemoteClusters;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.PipelineChoice;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RemoteRoute;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.error.SearchException;
import io.diagon.index.FieldDeclaration;
import io.diagon.index.FieldDeclarations;
import io.diagon.index.FieldTypes;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.remote.RemoteRequest;
import io.diagon.protocol.remote.RemoteResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _field_caps} returns the type of each field, and whether it can be searched and aggregated. */
@Component
final class FieldCapsEndpoint implements RestEndpoint {
    private static final Parameter<List<String>> FIELDS = Parameter.list("fields");
    private static final Parameter<Boolean> INCLUDE_UNMAPPED = Parameter.flag("include_unmapped");

    private static final ParameterSet PARAMETERS = ParameterSet.of(IndexParameters.OPTIONS, FIELDS, INCLUDE_UNMAPPED);
    private static final String UNMAPPED = "unmapped";

    /** The metadata fields of OpenSearch that can be aggregated, that can only be searched, and the others. */
    private static final List<String> AGGREGATED = List.of("_id", "_index", "_seq_no");

    private static final List<String> SEARCHED = List.of("_routing", "_ignored", "_nested_path", "_field_names");
    private static final List<String> STORED =
            List.of("_source", "_version", "_doc_count", "_feature", "_data_stream_timestamp");

    private final ClusterStateWatcher watcher;
    private final Searches searches;
    private final RemoteRoute remote;

    FieldCapsEndpoint(ClusterStateWatcher watcher, Searches searches, RemoteClusters remotes) {
        this.remote = new RemoteRoute(remotes, RemoteClusters.PATH + "field_caps", Action.FIELD_CAPS, this::answer);
        this.watcher = watcher;
        this.searches = searches;
    }

    /** A field in one index. */
    private record Field(
            String index, String type, boolean isSearchable, boolean isAggregatable, Map<String, Json> meta) {
        static Field ofMetadata(String index, String name) {
            return new Field(
                    index,
                    name.equals("_doc_count") ? "long" : name,
                    !STORED.contains(name),
                    AGGREGATED.contains(name),
                    Map.of());
        }

        static Field of(String index, FieldMapping mapping) {
            FieldType type = mapping.getType();

            return new Field(
                    index,
                    mapping.getShingleSize() > 0 ? "search_as_you_type" : FieldTypes.typeName(mapping),
                    FieldDeclarations.get(type).has(FieldDeclaration.Trait.INDEXED)
                            && (!mapping.hasIndex() || mapping.getIndex()),
                    FieldTypes.hasDocValues(mapping) || FieldTypes.hasFielddata(mapping),
                    mapping.containsOtherParameters("meta")
                            ? Json.parseDefinition(mapping.getOtherParametersOrThrow("meta"))
                                    .members()
                            : Map.of());
        }
    }

    @Override
    public void register(RestRoutes routes) {
        remote.register(routes);
        routes.getOrPost("/_field_caps", Action.FIELD_CAPS, this::get, PARAMETERS);
        routes.getOrPost("/{index}/_field_caps", Action.FIELD_CAPS, this::get, PARAMETERS);
    }

    private RemoteResponse answer(RestRequest request, RemoteRequest part) {
        request.access().checkExpression(watcher.current(), part.getIndices());
        return RemoteResponse.newBuilder()
                .addAllIndices(Lists.transform(
                        localIndices(request), index -> RemoteClusters.describe(part.getCluster(), index)))
                .build();
    }

    private List<IndexMetadata> localIndices(RestRequest request) {
        Json filter = request.optionalJson().members().get("index_filter");
        return IndexParameters.resolve(request.view(watcher.current()), request, IndexParameters.OPEN_OR_NAMED).stream()
                .filter(index -> index.getState() == IndexMetadata.State.OPEN)
                .filter(index ->
                        filter == null || !request.access().maySearch(index) || hasMatch(index, filter, request))
                .toList();
    }

    private RestResponse get(RestRequest request) {
        List<String> patterns = new ArrayList<>(request.list(FIELDS));
        List<IndexMetadata> indices = remote.clusters().isRemote(request.variable("index", ""))
                ? remote.askAll(request).stream()
                        .flatMap(cluster -> cluster.getIndicesList().stream())
                        .sorted(Comparator.comparing(IndexMetadata::getName))
                        .toList()
                : localIndices(request);
        for (Map.Entry<String, Json> member : request.optionalJson().members().entrySet()) {
            Json value = member.getValue();
            switch (member.getKey()) {
                case "fields" -> patterns.addAll(value.asTexts());
                case "index_filter" -> {} // each cluster reads it
                default -> throw value.malformed("[field_caps_request] unknown field [" + member.getKey() + "]");
            }
        }
        if (patterns.isEmpty()) {
            throw SearchException.validation("no fields specified");
        }
        List<String> names = indices.stream().map(IndexMetadata::getName).toList();
        SortedMap<String, SortedMap<String, List<Field>>> fields = select(indices, patterns);
        if (request.get(INCLUDE_UNMAPPED, false)) {
            fields.values().forEach(types -> addUnmapped(types, names));
        }
        return RestResponse.object(json -> {
            JsonMembers.writeTexts(json, "indices", names);
            JsonMembers.writeByKey(json, "fields", fields, types -> {
                types.forEach((type, ofType) -> write(type, ofType, types.size() > 1, json));
            });
        });
    }

    /**
     * Whether the index has a document that the filter matches. An index whose shards can not run the filter stays, as
     * in OpenSearch.
     */
    private boolean hasMatch(IndexMetadata index, Json filter, RestRequest request) {
        try {
            SearchResponse response = searches.search(
                    Caller.ofTask(request.access(), request.memory()),
                    index.getName(),
                    (body, context) -> {
                        SearchBodyParser.parseQuery(filter, body, context);
                        body.getShardBuilder().setSize(0).setTrackTotalHitsUpTo(1);
                    },
                    SearchOptions.DEFAULT.withPipeline(PipelineChoice.NONE));
            return response.hits().total() > 0;
        } catch (SearchPhaseException failed) {
            return true;
        }
    }

    private static SortedMap<String, SortedMap<String, List<Field>>> select(
            List<IndexMetadata> indices, List<String> patterns) {
        SortedMap<String, SortedMap<String, List<Field>>> selected = new TreeMap<>();
        for (IndexMetadata index : indices) {
            Map<String, FieldMapping> all = new TreeMap<>();
            FieldCatalog.forEachField(index.getMapping(), all::put);
            Map<String, Field> fields = new TreeMap<>();
            Stream.of(AGGREGATED, SEARCHED, STORED)
                    .flatMap(List::stream)
                    .forEach(name -> fields.put(name, Field.ofMetadata(index.getName(), name)));
            all.forEach((name, mapping) -> {
                FieldMapping target = mapping.getType() == FieldType.ALIAS ? all.get(mapping.getAliasPath()) : mapping;
                if (target != null) {
                    fields.put(name, Field.of(index.getName(), target));
                }
                if (mapping.getIndexPhrases()) {
                    fields.put(name + "._index_phrase", new Field(index.getName(), "phrase", true, false, Map.of()));
                }
                if (mapping.hasIndexPrefixes() || mapping.getType() == FieldType.SEARCH_AS_YOU_TYPE) {
                    fields.put(name + "._index_prefix", new Field(index.getName(), "prefix", true, false, Map.of()));
                }
                if (mapping.getType() == FieldType.JOIN) {
                    fields.put("_parent_join", new Field(index.getName(), "parent_join", false, false, Map.of()));
                }
            });
            for (String name : index.getMapping().getDerivedMap().keySet()) {
                fields.put(name, new Field(index.getName(), "derived", false, true, Map.of()));
            }
            fields.forEach((name, field) -> {
                if (Wildcards.matchesAny(patterns, name)) {
                    selected.computeIfAbsent(name, key -> new TreeMap<>())
                            .computeIfAbsent(field.type(), key -> new ArrayList<>())
                            .add(field);
                }
            });
        }
        return selected;
    }

    private static void addUnmapped(SortedMap<String, List<Field>> types, List<String> indices) {
        List<String> mapped =
                types.values().stream().flatMap(List::stream).map(Field::index).toList();
        List<Field> others = indices.stream()
                .filter(index -> !mapped.contains(index))
                .map(index -> new Field(index, UNMAPPED, false, false, Map.of()))
                .toList();
        if (!others.isEmpty()) {
            types.put(UNMAPPED, others);
        }
    }

    /** @param hasOtherTypes whether the field has another type in other indices */
    private static void write(String type, List<Field> fields, boolean hasOtherTypes, JsonGenerator json) {
        json.writeObjectPropertyStart(type);
        json.writeStringProperty("type", type);
        json.writeBooleanProperty("searchable", fields.stream().allMatch(Field::isSearchable));
        json.writeBooleanProperty("aggregatable", fields.stream().allMatch(Field::isAggregatable));
        if (hasOtherTypes) {
            indices("indices", fields, field -> true, json);
        }
        if (fields.stream().anyMatch(Field::isSearchable)) {
            indices("non_searchable_indices", fields, field -> !field.isSearchable(), json);
        }
        if (fields.stream().anyMatch(Field::isAggregatable)) {
            indices("non_aggregatable_indices", fields, field -> !field.isAggregatable(), json);
        }
        meta(fields, json);
        json.writeEndObject();
    }

    /** Writes the {@code meta} of the field, with the values of all indices. */
    private static void meta(List<Field> fields, JsonGenerator json) {
        SortedMap<String, SortedSet<String>> values = new TreeMap<>();
        fields.forEach(field -> field.meta()
                .forEach((name, value) ->
                        values.computeIfAbsent(name, key -> new TreeSet<>()).add(value.asText())));
        if (values.isEmpty()) {
            return;
        }
        json.writeObjectPropertyStart("meta");
        values.forEach((name, all) -> JsonMembers.writeTexts(json, name, all));
        json.writeEndObject();
    }

    private static void indices(String name, List<Field> fields, Predicate<Field> filter, JsonGenerator json) {
        List<Field> selected = fields.stream().filter(filter).toList();
        if (!selected.isEmpty()) {
            JsonMembers.writeArray(json, name, selected, field -> json.writeString(field.index()));
        }
    }
}
