package io.diagon.comparison.differences;

import java.util.Map;
import java.util.Objects;
import tools.jackson.databind.JsonNode;

/**
 * One difference from OpenSearch. {@code testing/comparison/differences/README.md} describes the members of its entry.
 *
 * @param name by which generators and comparisons ask for it
 */
public record KnownDifference(String name, JsonNode entry) {
    /** The only reasons for which a difference may stay, by the value of {@code why}. */
    private static final Map<String, String> REASONS = Map.of(
            "fails", "OpenSearch fails",
            "wrong", "OpenSearch is wrong",
            "chance", "Chance",
            "digits", "Last digit",
            "missing", "Missing feature",
            "limit", "Protects the node",
            "engine", "Describes the engine");

    public boolean hasRequest() {
        return entry.has("request");
    }

    /** Its row in the documentation. */
    String row() {
        return "| %s | %s | %s | %s |"
                .formatted(
                        entry.required("case").asString(),
                        entry.required("opensearch").asString(),
                        entry.required("diagon").asString(),
                        Objects.requireNonNull(REASONS.get(entry.required("why").asString()), name));
    }

    @Override
    public String toString() {
        return name;
    }
}
