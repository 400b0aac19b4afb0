package io.diagon.coordinator.api.document;

import io.diagon.coordinator.core.write.BulkExecutor.BulkOptions;
import io.diagon.coordinator.core.write.WriteValidation;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.write.WriteOperation;
import java.util.function.LongConsumer;

/** The URL parameters of writes. */
final class WriteParameters {
    static final String BULK = "refresh,timeout,wait_for_active_shards,routing,require_alias,pipeline";
    static final String ONE = BULK + ",version,version_type,if_seq_no,if_primary_term,op_type";

    static final long ANY_VERSION = -3;
    private static final long DELETED_VERSION = -4;

    private WriteParameters() {}

    static BulkOptions options(RestRequest request) {
        return new BulkOptions(
                request.access(),
                refresh(request),
                request.time("timeout", BulkOptions.DEFAULT_TIMEOUT),
                request.activeShardCount(BulkOptions.FROM_INDEX));
    }

    static RefreshPolicy refresh(RestRequest request) {
        String value = request.parameter("refresh", "false");
        return switch (value) {
            case "false" -> RefreshPolicy.NONE;
            case "", "true" -> RefreshPolicy.IMMEDIATE;
            case "wait_for" -> RefreshPolicy.WAIT_FOR;
            default ->
                throw new SearchException(ErrorCode.ILLEGAL_ARGUMENT, "Unknown value for refresh: [" + value + "].");
        };
    }

    /** Some clients send -3 for any version, and -4 for a document that must not exist, which {@code _create} checks anyway. */
    static void setVersion(RestRequest request, LongConsumer setter) {
        long version = request.number("version", ANY_VERSION);
        if (version != ANY_VERSION && version != DELETED_VERSION) {
            setter.accept(version);
        }
    }

    /** Copies the routing and the version parameters to the operation. */
    static void apply(RestRequest request, WriteOperation.Builder operation) {
        operation.setRouting(request.parameter("routing", ""));
        setVersion(request, operation::setVersion);
        if (request.has("version_type")) {
            operation.setVersionType(WriteValidation.parseVersionType(request.parameter("version_type", "")));
        }
        if (request.has("if_seq_no")) {
            operation.setIfSeqNo(request.number("if_seq_no", 0));
        }
        if (request.has("if_primary_term")) {
            operation.setIfPrimaryTerm(request.number("if_primary_term", 0));
        }
    }
}
