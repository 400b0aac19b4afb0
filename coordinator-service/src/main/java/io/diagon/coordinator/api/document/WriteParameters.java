package io.diagon.coordinator.api.document;

import io.diagon.coordinator.core.write.BulkExecutor.BulkOptions;
import io.diagon.coordinator.core.write.WriteValidation;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.error.SearchException;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.write.VersionType;
import io.diagon.protocol.write.WriteOperation;
import java.util.function.LongConsumer;

/** The URL parameters of writes. */
final class WriteParameters {
    private static final Parameter<String> REFRESH = Parameter.text("refresh");
    static final Parameter<Long> VERSION = Parameter.number("version");
    static final Parameter<String> ROUTING = Parameter.text("routing");

    private static final Parameter<Long> IF_SEQ_NO = Parameter.number("if_seq_no");
    private static final Parameter<Long> IF_PRIMARY_TERM = Parameter.number("if_primary_term");

    static final Parameter<String> PIPELINE = Parameter.text("pipeline");
    static final Parameter<Boolean> REQUIRE_ALIAS = Parameter.flag("require_alias");
    static final Parameter<VersionType> VERSION_TYPE = Parameter.of("version_type", WriteValidation::parseVersionType);

    static final ParameterSet BULK = ParameterSet.of(
            REFRESH, ROUTING, REQUIRE_ALIAS, PIPELINE, TimeoutParameters.TIMEOUT, TimeoutParameters.ACTIVE_SHARDS);
    static final ParameterSet ONE = ParameterSet.of(BULK, VERSION, VERSION_TYPE, IF_SEQ_NO, IF_PRIMARY_TERM);

    static final long ANY_VERSION = -3;
    private static final long DELETED_VERSION = -4;

    private WriteParameters() {}

    static BulkOptions options(RestRequest request) {
        return new BulkOptions(
                request.access(),
                refresh(request),
                request.get(TimeoutParameters.TIMEOUT, BulkOptions.DEFAULT_TIMEOUT),
                request.get(TimeoutParameters.ACTIVE_SHARDS, BulkOptions.FROM_INDEX),
                request.memory());
    }

    static RefreshPolicy refresh(RestRequest request) {
        String value = request.get(REFRESH, "false");
        return switch (value) {
            case "false" -> RefreshPolicy.NONE;
            case "", "true" -> RefreshPolicy.IMMEDIATE;
            case "wait_for" -> RefreshPolicy.WAIT_FOR;
            default -> throw SearchException.invalid("Unknown value for refresh: [" + value + "].");
        };
    }

    /**
     * Some clients send -3 for any version, and -4 for a document that must not exist.
     */
    static void setVersion(RestRequest request, LongConsumer setter) {
        long version = request.get(VERSION, ANY_VERSION);
        if (version != ANY_VERSION && version != DELETED_VERSION) {
            setter.accept(version);
        }
    }

    /** Copies the routing and the version parameters to the operation. */
    static void apply(RestRequest request, WriteOperation.Builder operation) {
        operation.setRouting(request.get(ROUTING, ""));
        setVersion(request, operation::setVersion);
        if (request.get(VERSION, ANY_VERSION) == DELETED_VERSION && operation.getType() == WriteOperation.Type.INDEX) {
            operation.setType(WriteOperation.Type.CREATE);
        }
        request.find(VERSION_TYPE).ifPresent(operation::setVersionType);
        request.find(IF_SEQ_NO).ifPresent(operation::setIfSeqNo);
        request.find(IF_PRIMARY_TERM).ifPresent(operation::setIfPrimaryTerm);
    }
}
