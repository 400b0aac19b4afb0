package io.diagon.coordinator.api.document;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.search.fanout.DocumentReader;
import io.diagon.coordinator.core.search.fanout.DocumentReader.GetItem;
import io.diagon.coordinator.core.search.fanout.DocumentReader.GetResult;
import io.diagon.coordinator.core.write.WriteValidation;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.SearchException;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/**
 * {@code _termvectors} and {@code _mtermvectors}: the terms of a document that is stored, or that the request contains.
 */
@Component
final class TermVectorsEndpoint implements RestEndpoint {
    private static final Parameter<List<String>> IDS = Parameter.list("ids");

    private static final ParameterSet PARAMETERS = ParameterSet.of(
            GetEndpoint.READ, TermVectorOptions.PARAMETERS, WriteParameters.VERSION, WriteParameters.VERSION_TYPE);

    private final DocumentReader reader;
    private final TermVectors vectors;

    TermVectorsEndpoint(DocumentReader reader, TermVectors vectors) {
        this.reader = reader;
        this.vectors = vectors;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.getOrPost("/{index}/_termvectors", Action.TERM_VECTORS, this::one, PARAMETERS);
        routes.getOrPost("/{index}/_termvectors/{id}", Action.TERM_VECTORS, this::one, PARAMETERS);
        routes.getOrPost("/_mtermvectors", Action.MULTI_TERM_VECTORS, this::many, PARAMETERS, IDS);
        routes.getOrPost("/{index}/_mtermvectors", Action.MULTI_TERM_VECTORS, this::many, PARAMETERS, IDS);
    }

    /**
     * The document of which terms are wanted.
     *
     * @param document given by the request; null: the stored one with the id
     * @param version that the stored one must have; null: the URL decides
     */
    private record Item(
            String index,
            String id,
            String routing,
            @Nullable Json document,
            @Nullable Long version,
            TermVectorOptions options) {}

    private RestResponse one(RestRequest request) {
        TermVectorOptions options = TermVectorOptions.of(request);
        Item item = item(request.optionalJson().members(), request, options);
        return RestResponse.object(read(item, request));
    }

    private RestResponse many(RestRequest request) {
        TermVectorOptions options = TermVectorOptions.of(request);
        List<Item> items = new ArrayList<>();
        String index = request.variable("index", "");
        String routing = request.get(WriteParameters.ROUTING, "");
        request.list(IDS).forEach(id -> items.add(new Item(index, id, routing, null, null, options)));
        Map<String, Json> members = request.optionalJson().members();
        Json parameters = members.get("parameters");
        TermVectorOptions shared = parameters == null ? options : options.with(parameters.members());
        members.forEach((name, value) -> {
            switch (name) {
                case "ids" ->
                    value.asTexts().forEach(id -> items.add(new Item(index, id, routing, null, null, shared)));
                case "docs" -> value.asList().forEach(doc -> items.add(item(doc.members(), request, shared)));
                case "parameters" -> {}
                default -> throw value.malformed("unknown parameter [" + name + "]");
            }
        });
        if (items.isEmpty()) {
            throw SearchException.validation("multi term vectors: no documents requested");
        }
        List<RestResponse.Body> responses = new ArrayList<>(items.size());
        for (Item item : items) {
            try {
                responses.add(read(item, request));
            } catch (SearchException failure) {
                responses.add(json -> {
                    writeName(item.index, item.id, json);
                    MultiGetEndpoint.writeError(failure, json);
                });
            }
        }
        return RestResponse.object(json -> JsonMembers.writeObjects(json, "docs", responses, each -> each.write(json)));
    }

    private static Item item(Map<String, Json> members, RestRequest request, TermVectorOptions shared) {
        String index = request.variable("index", "");
        String id = request.variable("id", "");
        String routing = request.get(WriteParameters.ROUTING, "");
        Json document = null;
        Long version = null;
        Map<String, Json> options = new LinkedHashMap<>();
        for (Map.Entry<String, Json> member : members.entrySet()) {
            Json value = member.getValue();
            switch (member.getKey()) {
                case "_index" -> index = value.asText();
                case "_id" -> id = value.asText();
                case "routing", "_routing" -> routing = value.asText();
                case "version" -> version = value.asLong();
                case "version_type" -> WriteValidation.parseVersionType(value.asText()); // all read alike
                case "doc" -> document = value;
                default -> options.put(member.getKey(), value);
            }
        }
        if (id.isEmpty() == (document == null)) {
            throw SearchException.validation(id.isEmpty() ? "id or doc is missing" : "id and doc are both set");
        }
        return new Item(index, id, routing, document, version, shared.with(options));
    }

    /** @param json null: the document does not exist */
    private record Source(
            String index, long version, @Nullable Json json, Json stored) {}

    private Source get(Item item, RestRequest request) {
        GetRequest.Document.Builder wanted =
                GetEndpoint.document(item.id, request).setSource(true);
        if (item.version != null) {
            wanted.setVersion(item.version);
        }
        GetItem get = new GetItem(item.index, item.routing, wanted.build());
        GetResult result = reader.read(List.of(get), GetEndpoint.options(request), request.memory())
                .getFirst();
        GetResponse.Document stored = result.orThrow();
        Json source = parse(stored.getSource(), Json.EMPTY_OBJECT, request);
        return new Source(
                result.index(),
                stored.getVersion(),
                stored.getFound() ? source : null,
                parse(stored.getStoredFields(), source, request));
    }

    private static Json parse(ByteString json, Json ifEmpty, RestRequest request) {
        return json.isEmpty() ? ifEmpty : Json.parse(json, request.memory());
    }

    /** The result writes the members of the item's response. */
    private RestResponse.Body read(Item item, RestRequest request) {
        long start = System.nanoTime();
        boolean isGiven = item.document != null;
        Source document =
                item.document != null ? new Source(item.index, 0, item.document, item.document) : get(item, request);
        String routing = item.routing.isEmpty() ? item.id : item.routing;
        Map<String, TermVectors.FieldTerms> terms = document.json == null
                ? Map.of()
                : vectors.read(document.index, routing, document.json, document.stored, isGiven, item.options, request);
        long took = Duration.ofNanos(System.nanoTime() - start).toMillis();
        return json -> {
            writeName(document.index, item.id, json);
            json.writeNumberProperty("_version", document.version);
            json.writeBooleanProperty("found", document.json != null);
            json.writeNumberProperty("took", took);
            if (document.json != null) {
                json.writeObjectPropertyStart("term_vectors");
                terms.forEach((field, own) -> own.write(field, item.options, json));
                json.writeEndObject();
            }
        };
    }

    private static void writeName(String index, String id, JsonGenerator json) {
        json.writeStringProperty("_index", index);
        JsonMembers.writeIfAny(json, "_id", id);
    }
}
