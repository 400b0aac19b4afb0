package io.diagon.coordinator.http;

import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.fanout.ShardFailure;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ShardId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.core.JsonGenerator;

/** Writes shard failures. Equal failures of the same index are written once. */
public final class ShardFailureWriter {
    private ShardFailureWriter() {}

    /** Returns the first of each group of equal failures. */
    public static List<ShardFailure> distinct(List<ShardFailure> failures) {
        record Cause(String index, int code, String reason) {}
        Set<Cause> seen = new HashSet<>();
        List<ShardFailure> first = new ArrayList<>();
        for (ShardFailure failure : failures) {
            Cause cause = new Cause(
                    failure.shard().getIndexName(),
                    failure.failure().getCode(),
                    failure.failure().getReason());
            if (seen.add(cause)) {
                first.add(failure);
            }
        }
        return first;
    }

    /** Writes one element of a list of shard failures. */
    public static void write(ShardFailure failure, JsonGenerator json) {
        json.writeStartObject();
        json.writeNumberProperty("shard", failure.shard().getNumber());
        json.writeStringProperty("index", failure.shard().getIndexName());
        JsonMembers.writeIfAny(json, "node", failure.nodeId());
        JsonMembers.writeObject(json, "reason", () -> writeReason(failure, json));
        json.writeEndObject();
    }

    private static void writeReason(ShardFailure failure, JsonGenerator json) {
        RestErrors.writeFailure(
                failure.failure().toBuilder()
                        .setIndexName(failure.shard().getIndexName())
                        .clearShard()
                        .build(),
                json);
    }

    /**
     * The coordinator finds some errors, such as a malformed query string, that clients of OpenSearch expect from the
     * shards. Empty: another error.
     */
    public static Optional<SearchPhaseException> ofAllShards(SearchException error) {
        ShardFailure failure = new ShardFailure(ShardId.getDefaultInstance(), "", error.toFailure());
        return error.code() == ErrorCode.QUERY_SHARD
                ? Optional.of(new SearchPhaseException("query", "all shards failed", List.of(failure)))
                : Optional.empty();
    }

    /** The response to a search that failed. */
    public static RestResponse.JsonResponse response(SearchPhaseException exception) {
        return new RestResponse.JsonResponse(
                exception.status(), (RestResponse.ErrorBody) json -> writeBody(exception, json));
    }

    /** Writes an object with {@code error} and {@code status}. */
    private static void writeBody(SearchPhaseException exception, JsonGenerator json) {
        List<ShardFailure> failures = distinct(exception.failures());
        json.writeStartObject();
        json.writeObjectPropertyStart("error");
        JsonMembers.writeObjects(json, "root_cause", failures, failure -> writeReason(failure, json));
        json.writeStringProperty("type", "search_phase_execution_exception");
        json.writeStringProperty("reason", String.valueOf(exception.getMessage()));
        json.writeStringProperty("phase", exception.phase());
        json.writeBooleanProperty("grouped", true);
        JsonMembers.writeArray(json, "failed_shards", failures, failure -> write(failure, json));
        if (exception.getCause() instanceof SearchException cause) {
            JsonMembers.writeObject(json, "caused_by", () -> RestErrors.writeFailure(cause.toFailure(), json));
        }
        json.writeEndObject();
        json.writeNumberProperty("status", exception.status());
        json.writeEndObject();
    }
}
