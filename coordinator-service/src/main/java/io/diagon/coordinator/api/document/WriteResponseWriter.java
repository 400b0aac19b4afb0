package io.diagon.coordinator.api.document;

import com.google.common.collect.Maps;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItemResponse;
import io.diagon.coordinator.http.RestErrors;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.write.WriteResult;
import io.diagon.text.LowerCase;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.SerializableString;
import tools.jackson.core.io.SerializedString;

/** Writes the responses to single writes and to the items of a bulk. */
final class WriteResponseWriter {
    // Every item of a bulk has these names, so they are encoded once.
    private static final SerializableString INDEX = new SerializedString("_index");
    private static final SerializableString ID = new SerializedString("_id");
    private static final SerializableString VERSION = new SerializedString("_version");
    private static final SerializableString RESULT = new SerializedString("result");
    private static final SerializableString SHARDS = new SerializedString("_shards");
    private static final SerializableString TOTAL = new SerializedString("total");
    private static final SerializableString SUCCESSFUL = new SerializedString("successful");
    private static final SerializableString FAILED = new SerializedString("failed");
    private static final SerializableString SEQ_NO = new SerializedString("_seq_no");
    private static final SerializableString PRIMARY_TERM = new SerializedString("_primary_term");
    private static final SerializableString STATUS = new SerializedString("status");

    private static final Map<WriteResult.Outcome, SerializableString> OUTCOMES = Maps.immutableEnumMap(Maps.toMap(
            List.of(WriteResult.Outcome.values()), outcome -> new SerializedString(LowerCase.of(outcome.name()))));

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
        json.writeName(INDEX).writeString(response.index());
        json.writeName(ID).writeString(response.id());
        json.writeName(VERSION).writeNumber(result.getVersion());
        json.writeName(RESULT).writeString(OUTCOMES.get(result.getOutcome()));
        if (response.forcedRefresh()) {
            json.writeBooleanProperty("forced_refresh", true);
        }
        boolean isNoop = result.getOutcome() == WriteResult.Outcome.NOOP;
        json.writeName(SHARDS).writeStartObject();
        json.writeName(TOTAL).writeNumber(isNoop ? 0 : response.totalCopies());
        json.writeName(SUCCESSFUL).writeNumber(isNoop ? 0 : response.successfulCopies());
        json.writeName(FAILED).writeNumber(response.failedCopies());
        json.writeEndObject();
        if (result.getSeqNo() >= 0) {
            json.writeName(SEQ_NO).writeNumber(result.getSeqNo());
            json.writeName(PRIMARY_TERM).writeNumber(result.getPrimaryTerm());
        }
        if (!result.getSource().isEmpty()) {
            json.writeObjectPropertyStart("get");
            json.writeName(SEQ_NO).writeNumber(result.getSeqNo());
            json.writeName(PRIMARY_TERM).writeNumber(result.getPrimaryTerm());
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
            json.writeName(INDEX).writeString(response.index());
            if (response.id().isEmpty()) {
                json.writeNullProperty("_id");
            } else {
                json.writeName(ID).writeString(response.id());
            }
            json.writeName(STATUS).writeNumber(status(response));
            JsonMembers.writeObject(json, "error", () -> RestErrors.writeFailure(failure, json));
        } else {
            writeMembers(response, json);
            json.writeName(STATUS).writeNumber(status(response));
        }
        json.writeEndObject();
        json.writeEndObject();
    }
}
