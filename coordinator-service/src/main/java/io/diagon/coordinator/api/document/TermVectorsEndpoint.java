package io.diagon.coordinator.api.document;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.search.fanout.DocumentReader;
import io.diagon.coordinator.core.search.fanout.DocumentReader.GetItem;
import io.diagon.coordinator.core.search.fanout.DocumentReader.GetResult;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.SearchException;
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

    private static final ParameterSet PARAMETERS = ParameterSet.of(GetEndpoint.READ, TermVectorOptions.PARAMETERS);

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
     */
    private record Item(
            String index,
            String id,
            String routing,
            @Nullable Json document,
            TermVectorOptions options) {}

    private RestResponse one(RestRequest request) {
        TermVectorOptions options = TermVectorOptions.of(request);
        Item item = item(request.optionalJson().members(), request, options);
        Response response = read(item, request);
        return RestResponse.object(response::write);
    }

    private RestResponse many(RestRequest request) {
        TermVectorOptions options = TermVectorOptions.of(request);
        List<Item> items = new ArrayList<>();
        String index = request.variable("index", "");
        String routing = request.get(WriteParameters.ROUTING, "");
        request.list(IDS).forEach(id -> items.add(new Item(index, id, routing, null, options)));
        Map<String, Json> members = request.optionalJson().members();
        Json parameters = members.get("parameters");
        TermVectorOptions shared = parameters == null ? options : options.with(parameters.members());
        members.forEach((name, value) -> {
            switch (name) {
                case "ids" -> value.asTexts().forEach(id -> items.add(new Item(index, id, routing, null, shared)));
                case "docs" -> value.asList().forEach(doc -> items.add(item(doc.members(), request, shared)));
                case "parameters" -> {}
                default -> throw value.malformed("unknown parameter [" + name + "]");
            }
        });
        if (items.isEmpty()) {
            throw SearchException.validation("multi term vectors: no documents requested");
        }
        List<Response> responses = new ArrayList<>(items.size());
        for (Item item : items) {
            try {
                responses.add(read(item, request));
            } catch (SearchException failure) {
                responses.add(new Response(item, item.index, 0, false, 0, Map.of(), failure));
            }
        }
        return RestResponse.object(json -> JsonMembers.writeObjects(json, "docs", responses, each -> each.write(json)));
    }

    private static Item item(Map<String, Json> members, RestRequest request, TermVectorOptions shared) {
        String index = request.variable("index", "");
        String id = request.variable("id", "");
        String routing = request.get(WriteParameters.ROUTING, "");
        Json document = null;
        Map<String, Json> options = new LinkedHashMap<>();
        for (Map.Entry<String, Json> member : members.entrySet()) {
            Json value = member.getValue();
            switch (member.getKey()) {
                case "_index" -> index = value.asText();
                case "_id" -> id = value.asText();
                case "routing", "_routing" -> routing = value.asText();
                case "doc" -> document = value;
                default -> options.put(member.getKey(), value);
            }
        }
        if (id.isEmpty() == (document == null)) {
            throw SearchException.validation(id.isEmpty() ? "id or doc is missing" : "id and doc are both set");
        }
        return new Item(index, id, routing, document, shared.with(options));
    }

    /** @param terms by field */
    private record Response(
            Item item,
            String index,
            long version,
            boolean found,
            long tookMillis,
            Map<String, TermVectors.FieldTerms> terms,
            @Nullable SearchException failure) {

        void write(JsonGenerator json) {
            json.writeStringProperty("_index", index);
            JsonMembers.writeIfAny(json, "_id", item.id);
            if (failure != null) {
                MultiGetEndpoint.writeError(failure, json);
                return;
            }
            json.writeNumberProperty("_version", version);
            json.writeBooleanProperty("found", found);
            json.writeNumberProperty("took", tookMillis);
            if (found) {
                json.writeObjectPropertyStart("term_vectors");
                terms.forEach((field, own) -> own.write(field, item.options, json));
                json.writeEndObject();
            }
        }
    }

    private Response read(Item item, RestRequest request) {
        long start = System.nanoTime();
        String index = item.index;
        Json document = item.document;
        long version = 0;
        if (document == null) {
            GetItem get = GetItem.of(item.index, item.routing, item.id, true);
            GetResult result = reader.read(List.of(get), GetEndpoint.options(request), request.memory())
                    .getFirst();
            GetResponse.Document stored = result.orThrow();
            index = result.index();
            version = stored.getVersion();
            document = stored.getFound() ? Json.parse(stored.getSource(), request.memory()) : null;
        }
        Map<String, TermVectors.FieldTerms> terms = document == null
                ? Map.of()
                : vectors.read(
                        index,
                        item.routing.isEmpty() ? item.id : item.routing,
                        document,
                        item.document != null,
                        item.options,
                        request);
        return new Response(
                item,
                index,
                version,
                document != null,
                Duration.ofNanos(System.nanoTime() - start).toMillis(),
                terms,
                null);
    }
}
