package io.diagon.comparison;

import java.net.http.HttpResponse;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Compares two responses to {@code _ingest/pipeline/_simulate}. */
final class IngestAnswers {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    /** The types of errors that processors throw themselves. */
    private static final Set<String> OWN_ERRORS =
            Set.of("illegal_argument_exception", "illegal_state_exception", "fail_processor_exception");

    /** Stands for an exception of Java in OpenSearch. Its text is not compared. */
    private static final JsonNode ANY_ERROR = StringNode.valueOf("");

    private IngestAnswers() {}

    /** Returns the first difference, or null. */
    static @Nullable String difference(HttpResponse<String> theirs, HttpResponse<String> ours) {
        // OpenSearch rejects the whole request if a foreach processor can not read its field.
        if (theirs.statusCode() == 400 && theirs.body().contains("\"reason\":\"field [") && ours.statusCode() == 200) {
            return null;
        }
        if (theirs.statusCode() != 200 || ours.statusCode() != 200) {
            boolean bothFail = theirs.statusCode() >= 400 && ours.statusCode() >= 400;
            return bothFail ? null : "status " + theirs.statusCode() + " and " + ours.statusCode();
        }
        JsonNode expected = JSON.readTree(theirs.body()).path("docs");
        JsonNode actual = JSON.readTree(ours.body()).path("docs");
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
        return isOfJava ? ANY_ERROR : StringNode.valueOf(reason);
    }
}
