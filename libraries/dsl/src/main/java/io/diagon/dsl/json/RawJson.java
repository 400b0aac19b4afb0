package io.diagon.dsl.json;

import com.google.protobuf.ByteString;
import io.diagon.memory.RequestScope;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.SerializableString;
import tools.jackson.core.filter.FilteringGeneratorDelegate;

/**
 * JSON that is written as the bytes it was read as. Documents pass through the coordinator this way, without being
 * parsed.
 */
public final class RawJson implements SerializableString {
    /** A copy of the bytes, and the characters of the longest text. */
    private static final long DECODED_FACTOR = 3;

    private final ByteString bytes;

    private RawJson(ByteString bytes) {
        this.bytes = bytes;
    }

    /** Writes a value. Parses it only if the response is filtered or pretty-printed. */
    public static void write(JsonGenerator json, ByteString value) {
        if (json instanceof FilteringGeneratorDelegate || json.getPrettyPrinter() != null) {
            copy(json, value);
        } else {
            json.writeRawValue(new RawJson(value));
        }
    }

    /** Writes a value token by token, so that a generator that wraps another sees each name and number. */
    public static void copy(JsonGenerator json, ByteString value) {
        RequestScope.current().spend(DECODED_FACTOR * value.size());
        try (JsonParser parser = DocumentJson.FACTORY.createParser(ObjectReadContext.empty(), value.toByteArray())) {
            parser.nextToken();
            DocumentJson.copy(parser, json);
        }
    }

    /** Writes a value into memory. */
    public static byte[] bytes(Consumer<JsonGenerator> body) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (JsonGenerator json = DocumentJson.FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
            body.accept(json);
        }
        return out.toByteArray();
    }

    @Override
    public String getValue() {
        return bytes.toStringUtf8();
    }

    @Override
    public int charLength() {
        return getValue().length();
    }

    @Override
    public char[] asQuotedChars() {
        return getValue().toCharArray();
    }

    @Override
    public byte[] asUnquotedUTF8() {
        return bytes.toByteArray();
    }

    @Override
    public byte[] asQuotedUTF8() {
        return bytes.toByteArray();
    }

    @Override
    public int appendQuotedUTF8(byte[] buffer, int offset) {
        return appendUnquotedUTF8(buffer, offset);
    }

    @Override
    public int appendQuoted(char[] buffer, int offset) {
        return appendUnquoted(buffer, offset);
    }

    @Override
    public int appendUnquotedUTF8(byte[] buffer, int offset) {
        if (bytes.size() > buffer.length - offset) {
            return -1;
        }
        bytes.copyTo(buffer, offset);
        return bytes.size();
    }

    @Override
    public int appendUnquoted(char[] buffer, int offset) {
        String text = getValue();
        if (text.length() > buffer.length - offset) {
            return -1;
        }
        text.getChars(0, text.length(), buffer, offset);
        return text.length();
    }

    @Override
    public int writeQuotedUTF8(OutputStream out) throws IOException {
        return writeUnquotedUTF8(out);
    }

    @Override
    public int writeUnquotedUTF8(OutputStream out) throws IOException {
        bytes.writeTo(out);
        return bytes.size();
    }

    @Override
    public int putQuotedUTF8(ByteBuffer buffer) {
        return putUnquotedUTF8(buffer);
    }

    @Override
    public int putUnquotedUTF8(ByteBuffer buffer) {
        if (bytes.size() > buffer.remaining()) {
            return -1;
        }
        bytes.copyTo(buffer);
        return bytes.size();
    }
}
