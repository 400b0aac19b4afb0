package io.diagon.coordinator.http;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.io.IOException;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;

/** The response of an endpoint. */
public sealed interface RestResponse {
    int status();

    /** Writes one JSON value. */
    @FunctionalInterface
    interface Body {
        void write(JsonGenerator json);
    }

    /**
     * JSON that is written directly to the connection. Everything that can fail has to be done before. The body may be
     * written twice.
     */
    record JsonResponse(int status, Body body) implements RestResponse {}

    /** The body of an error, to which {@code filter_path} does not apply. */
    @FunctionalInterface
    interface ErrorBody extends Body {}

    record TextResponse(int status, String text) implements RestResponse {}

    /** A file. */
    record BytesResponse(int status, Map<String, String> headers, ByteString content) implements RestResponse {}

    /**
     * A body that is computed while it is sent, on the handler's virtual thread. A failure before the first chunk is a
     * usual error. A later one closes the connection without the last chunk.
     *
     * @param isCancelled ends the stream, also while its client does not read
     */
    record StreamResponse(BooleanSupplier isCancelled, Consumer<Chunks> body) implements RestResponse {
        @Override
        public int status() {
            return 200;
        }
    }

    /** The connection of a {@link StreamResponse}. */
    interface Chunks {
        /** Only before the first chunk. */
        void header(CharSequence name, String value);

        /** Blocks until the socket has taken the bytes. */
        void send(byte[] bytes, int length) throws IOException;
    }

    /** A response without a body. */
    record EmptyResponse(int status) implements RestResponse {}

    /** A response with a {@code Location} header, such as that of a created document. */
    record LocatedResponse(RestResponse response, String location) implements RestResponse {
        @Override
        public int status() {
            return response.status();
        }
    }

    /** A response that waits for data nodes. */
    record PendingResponse(PendingResult<RestResponse> pending) implements RestResponse {
        @Override
        public int status() {
            throw new IllegalStateException("the response is still pending");
        }
    }

    static RestResponse located(RestResponse response, String location) {
        return new LocatedResponse(response, location);
    }

    static RestResponse json(Body body) {
        return new JsonResponse(200, body);
    }

    static RestResponse json(int status, Body body) {
        return new JsonResponse(status, body);
    }

    /** A JSON object. {@code body} writes its members. */
    static JsonResponse object(Body body) {
        return object(200, body);
    }

    static JsonResponse object(int status, Body body) {
        return new JsonResponse(status, json -> {
            json.writeStartObject();
            body.write(json);
            json.writeEndObject();
        });
    }

    static RestResponse text(String text) {
        return new TextResponse(200, text);
    }

    /** The response to HEAD. */
    static RestResponse exists(boolean exists) {
        return new EmptyResponse(exists ? 200 : 404);
    }

    /** The response to HEAD for something of an index. A missing index is a 404 without a body too. */
    static RestResponse existsInIndex(BooleanSupplier exists) {
        try {
            return exists(exists.getAsBoolean());
        } catch (SearchException failure) {
            if (failure.code() != ErrorCode.INDEX_NOT_FOUND) {
                throw failure;
            }
            return exists(false);
        }
    }

    static RestResponse acknowledged(boolean acknowledged) {
        return object(json -> json.writeBooleanProperty("acknowledged", acknowledged));
    }

    /** An error in OpenSearch's format. */
    static JsonResponse error(SearchException failure) {
        return new JsonResponse(failure.code().status(), (ErrorBody) json -> RestErrors.writeBody(failure, json));
    }
}
