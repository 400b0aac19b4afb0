package io.diagon.comparison.differences;

import tools.jackson.databind.JsonNode;

/**
 * One difference from OpenSearch. {@code testing/comparison/differences/README.md} describes the members of its entry.
 *
 * @param name by which generators and comparisons ask for it
 */
public record KnownDifference(String name, JsonNode entry) {
    public boolean hasRequest() {
        return entry.has("request");
    }

    /** Its row in the documentation. */
    String row() {
        return "| %s | %s | %s |"
                .formatted(
                        entry.required("case").asString(),
                        entry.required("opensearch").asString(),
                        entry.required("diagon").asString());
    }

    @Override
    public String toString() {
        return name;
    }
}
