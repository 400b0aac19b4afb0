package io.diagon.error;

import com.google.common.base.Throwables;
import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.protocol.common.Failure;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/** Converts failed gRPC calls. The {@link Failure} is sent in the trailers, next to a matching gRPC status. */
public final class GrpcFailures {
    /** The serialized {@link Failure}. */
    public static final Metadata.Key<byte[]> FAILURE =
            Metadata.Key.of("diagon-failure-bin", Metadata.BINARY_BYTE_MARSHALLER);

    /** Set with {@link ErrorCode#NOT_MASTER}: the {@code host:port} of the leader, if it is known. */
    public static final Metadata.Key<String> LEADER =
            Metadata.Key.of("diagon-leader", Metadata.ASCII_STRING_MARSHALLER);

    /**
     * Trailers must fit into the HTTP/2 header limit of 8 KiB, or the client closes the connection with all its calls.
     * A failure grows by a third in Base64. A character takes up to three bytes, and three times as many in the
     * description.
     */
    private static final int MAX_FAILURE_BYTES = 4096;

    private static final int MAX_REASON_LENGTH = 1000;
    private static final int MAX_NAME_LENGTH = 255;
    private static final int MAX_DESCRIPTION_LENGTH = 200;

    private GrpcFailures() {}

    /** The failure for any exception. An exception without an error code becomes {@link ErrorCode#INTERNAL}. */
    public static Failure toFailure(Throwable thrown) {
        return asSearchException(thrown).toFailure();
    }

    /** The exception that a server ends a call with. */
    public static StatusRuntimeException toStatus(Throwable thrown) {
        return toStatus(thrown, null);
    }

    /** @param leader the address of the leader, where the client should retry */
    public static StatusRuntimeException toStatus(Throwable thrown, @Nullable String leader) {
        if (thrown instanceof StatusRuntimeException status) {
            return status;
        }
        SearchException exception = asSearchException(thrown);
        Failure failure = exception.toFailure();
        if (failure.getSerializedSize() > MAX_FAILURE_BYTES) {
            failure = shortened(failure, MAX_REASON_LENGTH);
        }
        Metadata trailers = new Metadata();
        trailers.put(FAILURE, failure.toByteArray());
        if (leader != null && !leader.isEmpty()) {
            trailers.put(LEADER, leader);
        }
        return status(exception.code())
                .withDescription(truncated(failure.getReason(), MAX_DESCRIPTION_LENGTH))
                .withCause(thrown)
                .asRuntimeException(trailers);
    }

    /** Keeps only the code, the type, the index and the start of the reason. */
    public static Failure shortened(Failure failure, int reasonLength) {
        return Failure.newBuilder()
                .setCode(failure.getCode())
                .setType(truncated(failure.getType(), MAX_NAME_LENGTH))
                .setReason(truncated(failure.getReason(), reasonLength))
                .setIndexName(truncated(failure.getIndexName(), MAX_NAME_LENGTH))
                .build();
    }

    private static String truncated(String text, int length) {
        return text.substring(0, Math.min(length, text.length()));
    }

    /** Whether gRPC has refused a message for its size. */
    public static boolean isTooLarge(Throwable error) {
        Metadata trailers = Status.trailersFromThrowable(error);
        Status status = Status.fromThrowable(Throwables.getRootCause(error));
        return status.getCode() == Status.Code.RESOURCE_EXHAUSTED
                && (trailers == null || !trailers.containsKey(FAILURE));
    }

    /** The exception for a client whose call failed. */
    public static SearchException fromStatus(StatusRuntimeException status) {
        Metadata trailers = status.getTrailers();
        byte[] bytes = trailers == null ? null : trailers.get(FAILURE);
        if (bytes != null) {
            try {
                return new SearchException(Failure.parseFrom(bytes));
            } catch (InvalidProtocolBufferException malformed) {
                status.addSuppressed(malformed);
            }
        }
        return new SearchException(
                code(status.getStatus()), "call failed [" + describe(status.getStatus()) + "]", status);
    }

    /** One line. {@code Status.toString} would include the stack trace of the cause. */
    private static String describe(Status status) {
        StringBuilder text = new StringBuilder(status.getCode().name());
        if (status.getDescription() != null) {
            text.append(": ").append(status.getDescription());
        }
        Throwable cause = status.getCause();
        if (cause != null) {
            text.append(": ")
                    .append(cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage());
        }
        return text.toString();
    }

    private static SearchException asSearchException(Throwable thrown) {
        return switch (thrown) {
            case SearchException exception -> exception;
            case StatusRuntimeException status -> fromStatus(status);
            default -> new SearchException(ErrorCode.INTERNAL, "unexpected failure [" + thrown + "]", thrown);
        };
    }

    private static Status status(ErrorCode code) {
        return switch (code) {
            case NOT_MASTER -> Status.FAILED_PRECONDITION;
            case TASK_CANCELLED -> Status.CANCELLED;
            case UNSUPPORTED_OPERATION -> Status.UNIMPLEMENTED;
            case RECEIVE_TIMEOUT, PROCESS_CLUSTER_EVENT_TIMEOUT -> Status.DEADLINE_EXCEEDED;
            default ->
                switch (code.status()) {
                    case 400 -> Status.INVALID_ARGUMENT;
                    case 404 -> Status.NOT_FOUND;
                    case 409 -> Status.ABORTED;
                    case 429 -> Status.RESOURCE_EXHAUSTED;
                    case 503 -> Status.UNAVAILABLE;
                    default -> Status.INTERNAL;
                };
        };
    }

    private static ErrorCode code(Status status) {
        return switch (status.getCode()) {
            case DEADLINE_EXCEEDED -> ErrorCode.RECEIVE_TIMEOUT;
            case UNAVAILABLE -> ErrorCode.NODE_NOT_CONNECTED;
            case CANCELLED -> ErrorCode.TASK_CANCELLED;
            case RESOURCE_EXHAUSTED -> ErrorCode.REJECTED_EXECUTION;
            case UNIMPLEMENTED -> ErrorCode.UNSUPPORTED_OPERATION;
            default -> ErrorCode.INTERNAL;
        };
    }
}
