package io.diagon.comparison;

import io.diagon.comparison.differences.KnownDifferences;
import io.diagon.testing.RestClient.Response;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Compares two responses to {@code _ingest/pipeline/_simulate}. */
final class IngestAnswers {
    /** The types of errors that processors throw themselves. */
    private static final Set<String> OWN_ERRORS =
            Set.of("illegal_argument_exception", "illegal_state_exception", "fail_processor_exception");

    /** Stands for an exception of Java in OpenSearch. Its text is not compared. */
    private static final JsonNode ANY_ERROR = StringNode.valueOf("");

    private IngestAnswers() {}

    /** Returns the first difference, or null. */
    static @Nullable String difference(Response theirs, Response ours) {
        if (theirs.status() == 400
                && theirs.text().contains("\"reason\":\"field [")
                && ours.status() == 200
                && KnownDifferences.isAvoided("foreach-without-list")) {
            return null;
        }
        if (theirs.status() != 200 || ours.status() != 200) {
            boolean bothFail = theirs.status() >= 400 && ours.status() >= 400;
            boolean isTolerated =
                    theirs.status() == ours.status() || KnownDifferences.isAvoided("java-errors-in-ingest");
            return bothFail && isTolerated ? null : "status " + theirs.status() + " and " + ours.status();
        }
        JsonNode expected = theirs.json().path("docs");
        JsonNode actual = ours.json().path("docs");
        for (int i = 0; i < expected.size(); i++) {
            JsonNode theirDocument = comparable(expected.get(i));
            JsonNode ourDocument = comparable(actual.path(i));
            boolean bothFail = theirDocument.equals(ANY_ERROR) && ourDocument.isString();
            if (!bothFail && !theirDocument.equals(ourDocument)) {
                return "document " + i;
            }
        }
        return null;
    }

    /** A document without its time, or the reason of its error. */
    private static JsonNode comparable(JsonNode document) {
        JsonNode error = document.path("error");
        if (error.isMissingNode()) {
            JsonNode copy = document.deepCopy();
            copy.findValues("_ingest").forEach(ingest -> ((ObjectNode) ingest).remove("timestamp"));
            return copy;
        }
        String reason = error.path("reason").asString("");
        boolean isOfJava = !OWN_ERRORS.contains(error.path("type").asString(""))
                || reason.startsWith("org.opensearch.")
                || reason.startsWith("java.");
        return isOfJava && KnownDifferences.isAvoided("java-errors-in-ingest") ? ANY_ERROR : StringNode.valueOf(reason);
    }
}
