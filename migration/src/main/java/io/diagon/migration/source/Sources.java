package io.diagon.migration.source;

import io.diagon.client.Response;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.dataformat.cbor.CBORMapper;
import tools.jackson.dataformat.smile.SmileMapper;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Converts the sources of documents. */
public final class Sources {
    private Sources() {}

    /**
     * Returns a source as one line of JSON, for a bulk request. Such a line keeps its bytes. Any other source keeps its
     * values and the digits of its numbers: OpenSearch also stores JSON with line breaks, Smile, CBOR and YAML.
     */
    public static byte[] toLine(byte[] source) {
        int last = source.length - 1;
        // String.indexOf uses SIMD instructions, and a loop over the bytes does not.
        if (source[0] == '{'
                && source[last] == '}'
                && new String(source, StandardCharsets.ISO_8859_1).indexOf('\n') < 0) {
            return source;
        }
        ObjectMapper format = source[0] == ':'
                ? SmileMapper.shared()
                : source[0] == '-'
                        ? YAMLMapper.shared()
                        : source[0] < 0 && source[0] != (byte) 0xef
                                ? CBORMapper.shared()
                                : Response.JSON; // 0xef: a byte order mark
        return rewrite(format, source, false);
    }

    /**
     * Rounds the numbers in arrays to floats. Diagon returns a vector as its floats, and not with the digits that were
     * sent.
     */
    public static byte[] withFloats(byte[] line) {
        return rewrite(Response.JSON, line, true);
    }

    private static byte[] rewrite(ObjectMapper format, byte[] source, boolean roundsArrays) {
        ByteArrayOutputStream line = new ByteArrayOutputStream(source.length);
        try (JsonParser from = format.createParser(source);
                JsonGenerator to = Response.JSON.createGenerator(line)) {
            do {
                JsonToken token = from.nextToken();
                if (token.isNumeric()
                        && roundsArrays
                        && from.streamReadContext().inArray()) {
                    to.writeNumber(from.getFloatValue() + 0.0f);
                } else if (token.isNumeric() && format.equals(Response.JSON)) {
                    to.writeNumber(from.getString());
                } else {
                    to.copyCurrentEvent(from);
                }
            } while (!from.streamReadContext().inRoot());
        }
        return line.toByteArray();
    }
}
