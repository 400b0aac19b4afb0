package io.diagon.coordinator.api.reindex;

import static io.diagon.error.SearchException.invalid;

import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.dsl.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What ends a run early. Both the URL and the body may say it.
 *
 * @param maxDocs how many documents are written at most
 * @param ignoresConflicts whether a version conflict does not end the run
 */
record RunLimits(long maxDocs, boolean ignoresConflicts) {
    static final Parameter<String> CONFLICTS = Parameter.text("conflicts");
    static final Parameter<Long> MAX_DOCS = Parameter.number("max_docs");

    /**
     * Reads the limits, and removes them from the body.
     *
     * @param size the old name of {@code max_docs}
     */
    static RunLimits take(RestRequest request, Map<String, Json> body, Optional<Long> size) {
        List<Long> given = Stream.of(
                        Optional.ofNullable(body.remove("max_docs")).map(Json::asLong), size, request.find(MAX_DOCS))
                .flatMap(Optional::stream)
                .distinct()
                .toList();
        if (given.size() > 1) {
            throw invalid("[max_docs] set to two different values [" + given.get(0) + "] and [" + given.get(1) + "]");
        }
        long maxDocs = given.isEmpty() ? Long.MAX_VALUE : given.getFirst();
        if (maxDocs <= 0) {
            throw invalid("[max_docs] parameter must be greater than 0");
        }
        Json conflicts = body.remove("conflicts");
        return new RunLimits(
                maxDocs, ignoresConflicts(request.get(CONFLICTS, conflicts == null ? "abort" : conflicts.asText())));
    }

    private static boolean ignoresConflicts(String value) {
        return switch (value) {
            case "abort" -> false;
            case "proceed" -> true;
            default -> throw invalid("conflicts may only be \"proceed\" or \"abort\" but was [" + value + "]");
        };
    }
}
