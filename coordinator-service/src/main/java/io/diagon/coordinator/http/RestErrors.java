package io.diagon.coordinator.http;

import static io.diagon.error.SearchException.invalid;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.http.BodyDecoder.NotAcceptableException;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.error.ErrorCode;
import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.Failure;
import io.grpc.StatusRuntimeException;
import java.net.SocketTimeoutException;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JsonGenerator;

/** Converts exceptions into responses and writes errors in OpenSearch's format. */
public final class RestErrors {
    private static final Logger LOG = LoggerFactory.getLogger(RestErrors.class);
    private static final Pattern TOO_LARGE =
            Pattern.compile("would be \\[([0-9]{1,18})/.*larger than the limit of \\[([0-9]{1,18})/");
    private static final Pattern BRACKETED = Pattern.compile("\\[([^\\[\\]]*)]");

    /** The codes of exceptions that are not classes of OpenSearch. */
    private static final Set<ErrorCode> JAVA_EXCEPTIONS = Set.of(
            ErrorCode.INTERNAL,
            ErrorCode.FAIL_PROCESSOR,
            ErrorCode.ILLEGAL_ARGUMENT,
            ErrorCode.ILLEGAL_STATE,
            ErrorCode.IO,
            ErrorCode.JSON_PARSE,
            ErrorCode.NUMBER_FORMAT,
            ErrorCode.UNSUPPORTED_OPERATION);

    private RestErrors() {}

    /** Converts any exception that a request fails with into its response. */
    static RestResponse response(Throwable failure) {
        return switch (failure) {
            case SearchException exception -> RestResponse.error(exception);
            case SearchPhaseException exception -> ShardFailureWriter.response(exception);
            case StatusRuntimeException status -> RestResponse.error(GrpcFailures.fromStatus(status));
            case NotAcceptableException rejected -> plain(406, rejected.getMessage());
            case SocketTimeoutException late -> plain(408, "the request body did not arrive in time");
            case StackOverflowError deep -> RestResponse.error(invalid("request is nested too deeply", deep));
            default -> {
                LOG.error("request failed unexpectedly", failure);
                yield RestResponse.error(
                        new SearchException(ErrorCode.INTERNAL, "unexpected failure [" + failure + "]", failure));
            }
        };
    }

    /** An error of the HTTP layer, whose member {@code error} is only a text. */
    static RestResponse plain(int status, @Nullable String reason) {
        return RestResponse.object(status, json -> {
            json.writeStringProperty("error", reason);
            json.writeNumberProperty("status", status);
        });
    }

    /** Writes the whole response body: {@code {"error": …, "status": …}}. */
    static void writeBody(SearchException exception, JsonGenerator json) {
        json.writeStartObject();
        writeError(exception, json);
        json.writeNumberProperty("status", exception.code().status());
        json.writeEndObject();
    }

    /** Writes the member {@code error} with the root cause. */
    public static void writeError(SearchException exception, JsonGenerator json) {
        json.writeObjectPropertyStart("error");
        json.writeArrayPropertyStart("root_cause");
        json.writeStartObject();
        SearchException root = rootCause(exception);
        writeMembers(root, json);
        writeSuppressed(root.toFailure(), json);
        json.writeEndObject();
        json.writeEndArray();
        writeWithCauses(exception, json);
        json.writeEndObject();
    }

    /** The deepest cause, except that exceptions of Java are no root causes in OpenSearch. */
    private static SearchException rootCause(SearchException exception) {
        SearchException cause = cause(exception);
        return cause == null || JAVA_EXCEPTIONS.contains(cause.code()) ? exception : rootCause(cause);
    }

    /** The cause in this process, or the one that another node has sent. */
    private static @Nullable SearchException cause(SearchException exception) {
        Failure failure = exception.toFailure();
        if (failure.hasCausedBy()) {
            return new SearchException(failure.getCausedBy());
        }
        return exception.getCause() instanceof SearchException cause ? cause : null;
    }

    private static void writeWithCauses(SearchException exception, JsonGenerator json) {
        writeMembers(exception, json);
        SearchException cause = cause(exception);
        if (cause != null) {
            JsonMembers.writeObject(json, "caused_by", () -> writeWithCauses(cause, json));
        }
        writeSuppressed(exception.toFailure(), json);
    }

    private static void writeSuppressed(Failure failure, JsonGenerator json) {
        if (failure.getSuppressedCount() > 0) {
            JsonMembers.writeObjects(json, "suppressed", failure.getSuppressedList(), each -> writeFailure(each, json));
        }
    }

    /** Writes the members of an error object, for failures of single items and shards. */
    public static void writeFailure(Failure failure, JsonGenerator json) {
        writeWithCauses(new SearchException(failure), json);
    }

    private static void writeMembers(SearchException exception, JsonGenerator json) {
        Failure failure = exception.toFailure();
        ErrorCode code = exception.code();
        json.writeStringProperty("type", failure.getType().isEmpty() ? code.type() : failure.getType());
        json.writeStringProperty("reason", reason(exception, failure));
        failure.getJsonDetailsMap()
                .forEach((name, value) -> RawJson.write(json.writeName(name), ByteString.copyFromUtf8(value)));
        failure.getDetailsMap().forEach(json::writeStringProperty);
        if (exception.line() > 0 && code != ErrorCode.JSON_PARSE) {
            json.writeNumberProperty("line", exception.line());
            json.writeNumberProperty("col", exception.column());
        }
        String index = failure.getIndexName();
        switch (code) {
            case INDEX_NOT_FOUND -> {
                index = index.isEmpty() ? bracketed(failure.getReason()) : index;
                json.writeStringProperty("index", index);
                json.writeStringProperty("resource.id", index);
                json.writeStringProperty("resource.type", "index_or_alias");
                json.writeStringProperty("index_uuid", "_na_");
            }
            case INVALID_INDEX_NAME, INDEX_CLOSED, RESOURCE_ALREADY_EXISTS -> {
                json.writeStringProperty("index", index.isEmpty() ? bracketed(failure.getReason()) : index);
                json.writeStringProperty("index_uuid", "_na_");
            }
            case CIRCUIT_BREAKING -> {
                Matcher sizes = TOO_LARGE.matcher(failure.getReason());
                if (sizes.find()) {
                    json.writeNumberProperty("bytes_wanted", Long.parseLong(sizes.group(1)));
                    json.writeNumberProperty("bytes_limit", Long.parseLong(sizes.group(2)));
                    json.writeStringProperty("durability", "TRANSIENT");
                }
            }
            default -> {
                if (failure.hasShard()) {
                    json.writeStringProperty("shard", Integer.toString(failure.getShard()));
                }
                if (!index.isEmpty()) {
                    json.writeStringProperty("index", index);
                    json.writeStringProperty("index_uuid", "_na_");
                }
            }
        }
    }

    private static String reason(SearchException exception, Failure failure) {
        if (exception.code() == ErrorCode.JSON_PARSE && exception.line() > 0) {
            return failure.getReason() + " at [line: " + exception.line() + ", column: " + exception.column() + "]";
        }
        return failure.getReason();
    }

    private static String bracketed(String reason) {
        Matcher matcher = BRACKETED.matcher(reason);
        return matcher.find() ? matcher.group(1) : "_na_";
    }
}
