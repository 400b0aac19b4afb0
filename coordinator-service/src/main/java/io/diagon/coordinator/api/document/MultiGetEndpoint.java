package io.diagon.coordinator.api.document;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.EventLoops;
import io.diagon.coordinator.core.search.fanout.DocumentReader;
import io.diagon.coordinator.core.search.fanout.DocumentReader.GetItem;
import io.diagon.coordinator.core.search.fanout.DocumentReader.GetResult;
import io.diagon.coordinator.core.write.WriteValidation;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestErrors;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.write.GetRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _mget}. */
@Component
final class MultiGetEndpoint implements RestEndpoint {
    private static final ParameterSet PARAMETERS = ParameterSet.of(
            GetEndpoint.READ, GetEndpoint.REFRESH, SourceParameters.FILTER, SourceParameters.STORED_FIELDS);

    private final DocumentReader reader;
    private final ClusterStateWatcher watcher;

    MultiGetEndpoint(DocumentReader reader, ClusterStateWatcher watcher) {
        this.reader = reader;
        this.watcher = watcher;
    }

    private record Item(GetItem item, SourceParameters source) {
        /** A name is in the list of each document, and in the encoded request. */
        private static final int NAME_BYTES = 16;
        /** With its result or its error, which names the index. */
        private static final int ITEM_BYTES = 256;

        static Item of(
                String index,
                String routing,
                GetRequest.Document.Builder document,
                SourceParameters source,
                RequestMemory memory) {
            memory.add(ITEM_BYTES + 2L * index.length(), "<documents>");
            source.storedFields().forEach(name -> memory.add(NAME_BYTES + name.length(), "<stored_fields>"));
            return new Item(new GetItem(index, routing, source.addTo(document).build()), source);
        }
    }

    @Override
    public void register(RestRoutes routes) {
        for (RestMethod method : List.of(RestMethod.GET, RestMethod.POST)) {
            routes.onNonBlocking(method, "/_mget", Action.MULTI_GET, this::get, PARAMETERS);
            routes.onNonBlocking(method, "/{index}/_mget", Action.MULTI_GET, this::get, PARAMETERS);
        }
    }

    private RestResponse get(RestRequest request) {
        List<Item> items = items(request);
        validate(items);
        return new RestResponse.PendingResponse(
                reader.start(items.stream().map(Item::item).toList(), GetEndpoint.options(request), request.memory())
                        .then(results -> render(items, results, request)));
    }

    private RestResponse render(List<Item> items, List<GetResult> results, RestRequest request) {
        ClusterState state = request.view(watcher.current());
        return RestResponse.object(json -> {
            json.writeArrayPropertyStart("docs");
            for (int i = 0; i < results.size(); i++) {
                json.writeStartObject();
                writeDocument(results.get(i), items.get(i).source, state, request.memory(), json);
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    private static void validate(List<Item> items) {
        List<String> errors = new ArrayList<>();
        if (items.isEmpty()) {
            errors.add("no documents to get");
        }
        for (int i = 0; i < items.size(); i++) {
            GetItem item = items.get(i).item();
            if (item.index().isEmpty()) {
                errors.add("index is missing for doc " + i);
            }
            if (item.document().getId().isEmpty()) {
                errors.add("id is missing for doc " + i);
            }
        }
        if (!errors.isEmpty()) {
            throw SearchException.validation(errors);
        }
    }

    private static void writeDocument(
            GetResult result, SourceParameters source, ClusterState state, RequestMemory memory, JsonGenerator json) {
        SearchException failure = result.failure();
        if (failure == null) {
            GetEndpoint.writeMembers(result, source, state, memory, json);
            return;
        }
        json.writeStringProperty("_index", result.index());
        json.writeStringProperty("_id", result.item().document().getId());
        writeError(failure, json);
    }

    static void writeError(SearchException failure, JsonGenerator json) {
        json.writeObjectPropertyStart("error");
        json.writeArrayPropertyStart("root_cause");
        json.writeStartObject();
        RestErrors.writeFailure(failure.toFailure(), json);
        json.writeEndObject();
        json.writeEndArray();
        RestErrors.writeFailure(failure.toFailure(), json);
        json.writeEndObject();
    }

    private static List<Item> items(RestRequest request) {
        List<Item> items = new ArrayList<>();
        SourceParameters source = SourceParameters.read(request);
        String index = request.variable("index", "");
        String routing = request.get(WriteParameters.ROUTING, "");
        request.json().members().forEach((name, value) -> {
            switch (name) {
                case "docs" -> value.asList().forEach(document -> items.add(item(document, request, source)));
                case "ids" -> {
                    for (Json id : value.asList()) {
                        items.add(Item.of(
                                index,
                                routing,
                                GetRequest.Document.newBuilder().setId(id.asText()),
                                source,
                                request.memory()));
                    }
                }
                default ->
                    throw value.malformed("unknown key [" + name + "] for a multi get, expected [docs] or [ids]");
            }
        });
        return items;
    }

    private static Item item(Json definition, RestRequest request, SourceParameters otherwise) {
        String index = request.variable("index", "");
        String routing = request.get(WriteParameters.ROUTING, "");
        Json filter = null;
        Json stored = null;
        GetRequest.Document.Builder document = GetRequest.Document.newBuilder();
        for (Map.Entry<String, Json> member : definition.members().entrySet()) {
            Json value = member.getValue();
            if (value.isNull()) {
                continue;
            }
            switch (member.getKey()) {
                case "_index" -> index = value.asText();
                case "_id" -> document.setId(value.asText());
                case "routing" -> routing = value.asText();
                case "version" -> {
                    if (value.asLong() != WriteParameters.ANY_VERSION) {
                        document.setVersion(value.asLong());
                    }
                }
                case "version_type" -> document.setVersionType(WriteValidation.parseVersionType(value.asText()));
                case "_source" -> filter = value;
                case "stored_fields" -> {
                    EventLoops.requireOtherThread(); // each such document reads the lists of the URL again
                    stored = value;
                }
                default -> throw value.malformed("unknown key [" + member.getKey() + "] for a document of a multi get");
            }
        }
        SourceParameters source =
                filter == null && stored == null ? otherwise : SourceParameters.read(request, filter, stored);
        return Item.of(index, routing, document, source, request.memory());
    }
}
