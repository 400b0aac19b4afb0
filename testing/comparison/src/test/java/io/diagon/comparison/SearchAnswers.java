package io.diagon.comparison;

import static io.diagon.comparison.differences.KnownDifferences.isAvoided;

import io.diagon.comparison.differences.KnownDifferences;
import io.diagon.migration.compare.AnswerComparison;
import io.diagon.testing.RestClient.Response;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Compares two responses to a search, also if they are errors. */
final class SearchAnswers {
    private final AnswerComparison results;

    /** @param tolerance relative difference that aggregation values may have */
    SearchAnswers(double tolerance) {
        this.results = new AnswerComparison(tolerance, KnownDifferences::isAvoided);
    }

    /** Returns the first difference, or null. */
    @Nullable
    String difference(Response theirs, Response ours) {
        if (ours.status() >= 500) {
            return "status " + ours.status();
        }
        if (hasInternalError(theirs) && isAvoided("internal-errors")) {
            return null;
        }
        JsonNode answer = theirs.json();
        boolean lacksAggregations = !answer.has("aggregations") && ours.text().contains("\"aggregations\"");
        if (hasOnlyFailuresAndSkippedShards(answer)
                && ((ours.status() == 400 && isAvoided("failure-of-shard-without-matches"))
                        || (lacksAggregations && isAvoided("aggregations-of-failed-search")))) {
            return null;
        }
        if (theirs.status() != ours.status()) {
            return "status " + theirs.status() + " and " + ours.status();
        }
        if (theirs.status() != 200) {
            boolean areEqual = isAvoided("texts-of-errors")
                    ? typeOfError(answer).equals(typeOfError(ours.json()))
                            || typesOfError(answer).equals(typesOfError(ours.json()))
                    : answer.equals(ours.json());
            areEqual |= (ours.text().contains("Failed to parse query")
                            || theirs.text().contains("Can't parse boolean"))
                    && isAvoided("first-error-of-a-query-string");
            return areEqual ? null : "error " + typeOfError(answer) + " and " + typeOfError(ours.json());
        }
        return results.difference(answer, ours.json());
    }

    /** The type of an error, and that of its root cause. */
    static String typeOfError(JsonNode answer) {
        return answer.at("/error/type").asString("") + "/"
                + answer.at("/error/root_cause/0/type").asString("");
    }

    /** Like {@link #typeOfError}, with the root causes of all shards in any order. */
    private static List<Object> typesOfError(JsonNode answer) {
        return List.of(
                answer.at("/error/type"),
                answer.at("/error/root_cause")
                        .valueStream()
                        .map(cause -> cause.path("type"))
                        .collect(Collectors.toSet()));
    }

    private static boolean hasInternalError(Response response) {
        return response.status() == 500
                || response.text().contains("class_cast_exception")
                || response.text().contains("null_pointer_exception");
    }

    /**
     * OpenSearch skips shards on which the query matches nothing, and counts them as successful. So the search succeeds
     * if all others fail, without its aggregations.
     */
    private static boolean hasOnlyFailuresAndSkippedShards(JsonNode answer) {
        return answer.at("/_shards/failed").asInt(0) > 0
                && answer.at("/hits/total/value").asInt(0) == 0
                && answer.at("/hits/hits").isEmpty();
    }
}
