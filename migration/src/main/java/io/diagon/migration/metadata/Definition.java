package io.diagon.migration.metadata;

import io.diagon.client.Response;
import java.util.List;
import java.util.UUID;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A thing of the old cluster as a request for Diagon.
 *
 * @param body of the PUT that creates it. Index settings are flat. Callers do not change it
 * @param changes how the body differs from the old cluster, as sentences
 */
public record Definition(Kind kind, String name, ObjectNode body, List<String> changes) {
    Definition(Kind kind, String name, JsonNode body) {
        this(kind, name, body.asObject(), List.of());
    }

    /** The index into which a transform or a rollup writes; empty for the other kinds. */
    public String target() {
        return kind.hasTarget()
                ? body.path(kind.toString()).path("target_index").asString("")
                : "";
    }

    /** Whether it is a job that runs in the old cluster. The body does not tell, because each job arrives disabled. */
    public boolean isRunning() {
        return changes.contains(JobDefinitions.DISABLED);
    }

    /** The index settings within a body; a missing node if it has none. */
    public static JsonNode settingsOf(JsonNode body) {
        return (body.has("template") ? body.path("template") : body).path("settings");
    }

    /** Tells whether two bodies are equal, and keeps no secret of them. */
    public static String fingerprint(JsonNode body) {
        return UUID.nameUUIDFromBytes(Response.JSON.writeValueAsBytes(body)).toString();
    }
}
