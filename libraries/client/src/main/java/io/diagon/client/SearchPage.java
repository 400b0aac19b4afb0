package io.diagon.client;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.node.ObjectNode;

/**
 * The response to a search. Sources keep their bytes, so numbers keep their digits.
 *
 * @param summary all other members of the response, and {@code total} of the hits
 */
public record SearchPage(JsonNode summary, List<Document> hits) {
    private static final ObjectReader MEMBERS =
            Response.JSON.reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    /** @throws RemoteFailure unless the search has succeeded on all shards */
    public static SearchPage of(Response response) {
        ObjectNode summary = Response.JSON.createObjectNode();
        List<Document> hits = new ArrayList<>();
        try (JsonParser json = Response.JSON.createParser(response.requireOk().body())) {
            json.nextToken();
            readMembers(json, response.body(), summary, hits, true);
        } catch (JacksonException malformed) {
            throw response.failure(RemoteFailure.NO_RESPONSE, "has a malformed response");
        }
        JsonNode shards = summary.path("_shards");
        if (!shards.isObject()) {
            throw response.failure(RemoteFailure.NO_RESPONSE, "has a response that is not that of a search");
        }
        if (summary.path("timed_out").asBoolean(false)
                || shards.path("failed").asInt(0) > 0
                || shards.path("successful").asInt(0) < shards.path("total").asInt(0)) {
            throw response.failure(503, "has a partial result: " + Response.reason(shards.at("/failures/0/reason")));
        }
        return new SearchPage(summary, hits);
    }

    private static void readMembers(
            JsonParser json, byte[] body, ObjectNode summary, List<Document> hits, boolean isTop) {
        for (String name = json.nextName(); name != null; name = json.nextName()) {
            JsonToken value = json.nextToken();
            if (name.equals("hits") && isTop && value == JsonToken.START_OBJECT) {
                readMembers(json, body, summary, hits, false);
            } else if (name.equals("hits") && value == JsonToken.START_ARRAY) {
                while (json.nextToken() == JsonToken.START_OBJECT) {
                    hits.add(readHit(json, body));
                }
            } else {
                summary.set(name, MEMBERS.readTree(json));
            }
        }
    }

    private static Document readHit(JsonParser json, byte[] body) {
        String index = "";
        String id = "";
        String routing = "";
        long version = -1;
        long seqNo = -1;
        byte[] source = {};
        for (String name = json.nextName(); name != null; name = json.nextName()) {
            json.nextToken();
            switch (name) {
                case "_index" -> index = json.getValueAsString("");
                case "_id" -> id = json.getValueAsString("");
                case "_routing" -> routing = json.getValueAsString("");
                case "_version" -> version = json.getLongValue();
                case "_seq_no" -> seqNo = json.getLongValue();
                case "_source" -> {
                    int start = (int) json.currentTokenLocation().getByteOffset();
                    json.skipChildren();
                    source = Arrays.copyOfRange(
                            body, start, (int) json.currentTokenLocation().getByteOffset() + 1);
                }
                default -> {}
            }
            json.skipChildren();
        }
        return new Document(index, id, routing, version, seqNo, source);
    }

    /** Elasticsearch 6 and older write a number, later versions an object. */
    public long total() {
        JsonNode total = summary.path("total");
        return (total.isObject() ? total.path("value") : total).asLong(0);
    }
}
