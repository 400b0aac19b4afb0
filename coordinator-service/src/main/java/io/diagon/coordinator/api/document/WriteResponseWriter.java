package io.diagon.coordinator.api.document;

import io.diagon.coordinator.core.write.BulkExecutor.BulkItemResponse;
import io.diagon.coordinator.http.RestErrors;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.write.WriteResult;
import java.util.Locale;
import tools.jackson.core.JsonGenerator;

/** Writes the responses to single writes and to the items of a bulk. */
final class WriteResponseWriter {
    private WriteResponseWriter() {}

    static int status(BulkItemResponse response) {
        return switch (response.result().getOutcome()) {
            case CREATED -> 201;
            case UPDATED, DELETED, NOOP -> 200;
            case NOT_FOUND -> 404;
            case FAILED, UNRECOGNIZED ->
                ErrorCode.of(response.result().getFailure().getCode()).status();
        };
    }

    static void writeMembers(BulkItemResponse response, JsonGenerator json) {
        WriteResult result = response.result();
        json.writeStringProperty("_index", response.index());
        json.writeStringProperty("_id", response.id());
        json.writeNumberProperty("_version", result.getVersion());
        json.writeStringProperty("result", result.getOutcome().name().toLowerCase(Locale.ROOT));
        if (response.forcedRefresh()) {
            json.writeBooleanProperty("forced_refresh", true);
        }
        boolean isNoop = result.getOutcome() == WriteResult.Outcome.NOOP;
        json.writeObjectPropertyStart("_shards");
        json.writeNumberProperty("total", isNoop ? 0 : response.totalCopies());
        json.writeNumberProperty("successful", isNoop ? 0 : response.successfulCopies());
        json.writeNumberProperty("failed", response.failedCopies());
        json.writeEndObject();
        if (result.getSeqNo() >= 0) {
            json.writeNumberProperty("_seq_no", result.getSeqNo());
            json.writeNumberProperty("_primary_term", result.getPrimaryTerm());
        }
        if (!result.getSource().isEmpty()) {
            json.writeObjectPropertyStart("get");
            json.writeNumberProperty("_seq_no", result.getSeqNo());
            json.writeNumberProperty("_primary_term", result.getPrimaryTerm());
            json.writeBooleanProperty("found", true);
            json.writeName("_source");
            SourceParameters.write(
                    result.getSource(), response.item().operation().getUpdate().getReturnedFields(), json);
            json.writeEndObject();
        }
    }

    /** Writes one element of {@code items} in a bulk response. */
    static void writeItem(BulkItemResponse response, JsonGenerator json) {
        json.writeStartObject();
        json.writeObjectPropertyStart(response.item().action());
        if (response.hasFailed()) {
            Failure failure = response.result().getFailure();
            json.writeStringProperty("_index", response.index());
            if (response.id().isEmpty()) {
                json.writeNullProperty("_id");
            } else {
                json.writeStringProperty("_id", response.id());
            }
            json.writeNumberProperty("status", status(response));
            JsonMembers.writeObject(json, "error", () -> RestErrors.writeFailure(failure, json));
        } else {
            writeMembers(response, json);
            json.writeNumberProperty("status", status(response));
        }
        json.writeEndObject();
        json.writeEndObject();
    }
}
