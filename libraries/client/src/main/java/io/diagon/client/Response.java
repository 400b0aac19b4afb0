package io.diagon.client;

import java.nio.charset.StandardCharsets;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** @param origin the cluster and the request, for messages */
@SuppressWarnings("ArrayRecordComponent")
public record Response(String origin, int status, byte[] body) {
    /** Reads all JSON that OpenSearch stores: sources may have comments and long strings. */
    public static final JsonMapper JSON = new JsonMapper(JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build());

    private static final int MAX_QUOTED_BYTES = 200;

    /** Whether the status is 2xx. */
    public boolean isOk() {
        return status / 100 == 2;
    }

    /** @throws RemoteFailure with the reason of the cluster, unless the status is 2xx */
    public Response requireOk() {
        if (!isOk()) {
            throw failure(status, "has the status " + status + ": " + reason());
        }
        return this;
    }

    /** @throws RemoteFailure if the body is no JSON */
    public JsonNode json() {
        try {
            return JSON.readTree(body);
        } catch (JacksonException malformed) {
            throw failure(RemoteFailure.NO_RESPONSE, "has a response that is no JSON");
        }
    }

    /** The message of an error, with that of its first cause. */
    public String reason() {
        try {
            JsonNode json = JSON.readTree(body);
            return reason(json.has("error") ? json.path("error") : json);
        } catch (JacksonException text) {
            return new String(body, 0, Math.min(body.length, MAX_QUOTED_BYTES), StandardCharsets.UTF_8).strip();
        }
    }

    /** @param error the member {@code error} of a response or of a bulk item */
    public static String reason(JsonNode error) {
        if (!error.isObject()) {
            return error.asString("");
        }
        String own = error.path(error.has("reason") ? "reason" : "message").asString("");
        String cause = reason(error.has("caused_by") ? error.path("caused_by") : error.at("/root_cause/0"));
        return own.contains(cause) ? own : own + ": " + cause;
    }

    RemoteFailure failure(int code, String problem) {
        return new RemoteFailure(code, origin + " " + problem);
    }
}
