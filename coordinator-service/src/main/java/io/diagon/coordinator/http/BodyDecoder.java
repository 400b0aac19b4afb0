package io.diagon.coordinator.http;

import io.diagon.dsl.json.DocumentJson;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.text.LowerCase;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamWriteFeature;

/**
 * Turns a request body into JSON: it decompresses it, and converts Smile, CBOR and YAML.
 *
 * @param encoding {@code identity}, {@code gzip} or {@code deflate}
 */
record BodyDecoder(String encoding, ContentFormat format) {
    private static final String IDENTITY = "identity";
    static final BodyDecoder NONE = new BodyDecoder(IDENTITY, ContentFormat.JSON);

    /** Jackson hands the values that JSON lacks to this context. */
    private static final ObjectWriteContext BINARY_AS_BASE64 = new ObjectWriteContext.Base() {
        @Override
        public void writeValue(JsonGenerator json, Object value) {
            if (!(value instanceof byte[] bytes)) {
                throw new SearchException(ErrorCode.PARSING, "the request body has a value that JSON can not hold");
            }
            json.writeBinary(bytes);
        }
    };

    /**
     * The content type of a request body is not supported. The response is a 406 with a plain text reason, as in
     * OpenSearch.
     */
    static final class NotAcceptableException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NotAcceptableException(String reason) {
            super(reason);
        }
    }

    /**
     * Fills an empty body from the URL parameter {@code source}.
     *
     * @param otherType a media type that the route takes as it is; null: none
     */
    static BodyDecoder of(
            HttpRequest request, Map<String, String> query, RequestBodies.Body body, @Nullable String otherType) {
        if (body.size() == 0 && body.rest() == null) {
            String source = query.get(GlobalParameters.SOURCE.name());
            if (source == null) {
                return NONE;
            }
            String type = query.getOrDefault(GlobalParameters.SOURCE_TYPE.name(), "application/json");
            ContentFormat format = ContentFormat.ofMediaType(type);
            if (format == null) {
                throw SearchException.invalid("Unknown value for source_content_type [" + type + "]");
            }
            body.add(Unpooled.wrappedBuffer(source.getBytes(StandardCharsets.UTF_8)));
            return new BodyDecoder(IDENTITY, format);
        }
        String encoding = LowerCase.of(request.headers().get(HttpHeaderNames.CONTENT_ENCODING, IDENTITY));
        if (!encoding.equals(IDENTITY) && !encoding.equals("gzip") && !encoding.equals("deflate")) {
            throw SearchException.invalid("content encoding is not supported [" + encoding + "]");
        }
        String type = request.headers().get(HttpHeaderNames.CONTENT_TYPE);
        if (type == null) {
            throw new NotAcceptableException("Content-Type header is missing");
        }
        ContentFormat format = ContentFormat.ofMediaType(type);
        if (format == null && (otherType == null || !type.regionMatches(true, 0, otherType, 0, otherType.length()))) {
            throw new NotAcceptableException("Content-Type header [" + type + "] is not supported");
        }
        return new BodyDecoder(encoding, format == null ? ContentFormat.JSON : format);
    }

    /** Whether the front should decode a body of this size. It expects JSON to compress to an eighth. */
    boolean isSmall(int bytes, int maxBytes) {
        return format == ContentFormat.JSON && (encoding.equals(IDENTITY) ? bytes : 8L * bytes) <= maxBytes;
    }

    /** Whether {@link #decode} has work to do, which no event loop may do. */
    boolean isNeeded() {
        return !equals(NONE);
    }

    /**
     * @throws SearchException PARSING if the body is malformed, CONTENT_TOO_LONG or CIRCUIT_BREAKING if the result is
     *     too large
     */
    void decode(RequestBodies.Body body) {
        try {
            if (!encoding.equals(IDENTITY)) {
                body.rewrite(this::decompress);
            }
            if (format != ContentFormat.JSON) {

                body.rewrite(this::convert);
            }
        } catch (IOException | JacksonException malformed) {
            throw new SearchException(
                    ErrorCode.PARSING, "the request body can not be decoded: " + malformed.getMessage());
        }
    }

    private void decompress(InputStream compressed, OutputStream out) throws IOException {
        // Some clients send "deflate" without the header of zlib, whose first byte names the method 8.
        compressed.mark(1);
        boolean isRaw = (compressed.read() & 0x0F) != 8;
        compressed.reset();
        try (Inflater inflater = new Inflater(isRaw);
                InputStream plain = encoding.equals("gzip")
                        ? new GZIPInputStream(compressed)
                        : new InflaterInputStream(compressed, inflater)) {
            plain.transferTo(out);
        }
    }

    /** Each value becomes a line, as bulk requests need it. */
    private void convert(InputStream in, OutputStream out) throws IOException {
        RequestScope.current().requireWorker();
        try (JsonParser parser = format.parser(in)) {
            // Smile ends each document of a stream with a marker, for which the parser returns no token.
            while (parser.nextToken() != null || (format == ContentFormat.SMILE && parser.nextToken() != null)) {
                try (JsonGenerator json = DocumentJson.FACTORY.createGenerator(BINARY_AS_BASE64, out)) {
                    json.configure(StreamWriteFeature.AUTO_CLOSE_TARGET, false).copyCurrentStructure(parser);
                }
                out.write('\n');
            }
        }
    }
}
