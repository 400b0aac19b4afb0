package io.diagon.script.runtime;

import com.google.protobuf.ByteString;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/**
 * Converts JSON to maps, lists, strings, numbers, booleans and null, and back. An integer is the smallest of
 * {@link Integer}, {@link Long} and {@link BigInteger} that holds it; all other numbers are a {@link Double}.
 */
public final class JsonMaps {
    /** The heap that a byte of JSON takes as a map. It is about 3 for texts, and 20 for empty objects. */
    public static final int HEAP_BYTES = 8;

    /** The heap of a value with its place in a list or a map, without its text. */
    private static final int VALUE_BYTES = 64;

    private static final String LABEL = "<document>";

    /** Deeper documents are rejected, because the code for them is recursive. */
    public static final int MAX_DEPTH = 1000;

    private static final JsonFactory FACTORY = new SharedJsonFactory(JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxNestingDepth(MAX_DEPTH)
                    .build())
            .streamWriteConstraints(
                    StreamWriteConstraints.builder().maxNestingDepth(MAX_DEPTH).build()));

    /** A number that is written exactly as it was read. */
    public record SpelledNumber(String text) {}

    private JsonMaps() {}

    /** Reads an object. Fails with PARSE if the JSON is something else or malformed. */
    public static Map<String, @Nullable Object> readObject(ByteString json) {
        return readObject(json, MemoryAccount.ofScope());
    }

    /** The same, and fails with CIRCUIT_BREAKING if the object takes more memory than the account allows. */
    public static Map<String, @Nullable Object> readObject(ByteString json, MemoryAccount memory) {
        if (read(json, memory) instanceof Map<?, ?> map) {
            return cast(map);
        }
        throw new SearchException(ErrorCode.PARSE, "Failed to parse content to map");
    }

    /** Reads a value of any type. */
    public static @Nullable Object read(ByteString json) {
        return read(json, MemoryAccount.ofScope());
    }

    /** The same, and fails with CIRCUIT_BREAKING if it takes more memory than the account allows. */
    public static @Nullable Object read(ByteString json, MemoryAccount memory) {
        MemoryAccount charges = memory.inSteps();
        charges.add(2L * json.size(), LABEL); // a copy of the bytes, and the texts
        charges.add(json.size() < 4 << 20 ? 0 : 3L * json.size(), LABEL); // the buffers for one long text
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), json.toByteArray())) {
            if (parser.nextToken() == null) {
                throw new SearchException(ErrorCode.PARSE, "request body or source parameter is required");
            }
            return new Reader(parser, charges, JsonParser::getNumberValue, true).value();
        } catch (JacksonException malformed) {
            throw SearchException.causedBy(
                    new SearchException(ErrorCode.JSON_PARSE, malformed.getOriginalMessage()),
                    ErrorCode.PARSE,
                    "Failed to parse content to map");
        }
    }

    /** A map whose keys are known to be strings, because it was read from JSON. */
    @SuppressWarnings("unchecked")
    public static Map<String, @Nullable Object> cast(Map<?, ?> map) {
        return (Map<String, @Nullable Object>) map;
    }

    /** Returns the same list, without a copy or a check of its elements. */
    @SuppressWarnings("unchecked")
    public static List<@Nullable Object> cast(List<?> list) {
        return (List<@Nullable Object>) list;
    }

    /**
     * Reads the value at the current token, of a document whose bytes are charged. The last of equal names wins.
     *
     * @param numbers reads the number at the current token
     */
    public static @Nullable Object readStored(JsonParser parser, Function<JsonParser, Object> numbers) {
        return new Reader(parser, (_, _) -> {}, numbers, false).value();
    }

    private record Reader(
            JsonParser parser, MemoryAccount charges, Function<JsonParser, Object> numbers, boolean isStrict) {
        @Nullable
        Object value() {
            charges.add(parser.currentToken().isNumeric() ? VALUE_BYTES / 2 : VALUE_BYTES, LABEL);
            return switch (parser.currentToken()) {
                case START_OBJECT -> {
                    Map<String, @Nullable Object> map = new LinkedHashMap<>();
                    while (parser.nextToken() != JsonToken.END_OBJECT) {
                        String name = parser.currentName();
                        parser.nextToken();
                        charges.add(VALUE_BYTES, LABEL);
                        int before = map.size();
                        map.put(name, value());
                        if (isStrict && map.size() == before) {
                            throw new SearchException(ErrorCode.PARSE, "Duplicate field '" + name + "'");
                        }
                    }
                    yield map;
                }
                case START_ARRAY -> {
                    List<@Nullable Object> list = new ArrayList<>();
                    while (parser.nextToken() != JsonToken.END_ARRAY) {
                        list.add(value());
                    }
                    yield list;
                }
                case VALUE_STRING -> parser.getString();
                case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> numbers.apply(parser);
                case VALUE_TRUE -> true;
                case VALUE_FALSE -> false;
                default -> null;
            };
        }
    }

    /** Returns UTF-8 JSON. Fails with ILLEGAL_ARGUMENT if the value is nested too deeply. */
    public static ByteString write(@Nullable Object value) {
        return write(value, 64);
    }

    /**
     * @param sizeHint the expected number of bytes
     * @throws SearchException ILLEGAL_ARGUMENT if the value is nested too deeply
     */
    public static ByteString write(@Nullable Object value, int sizeHint) {
        ByteString.Output out = ByteString.newOutput(sizeHint);
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
            write(value, json);
        } catch (JacksonException invalid) {
            throw SearchException.invalid(invalid.getOriginalMessage());
        }
        return out.toByteString();
    }

    /** Values of other classes are written as text. */
    public static void write(@Nullable Object value, JsonGenerator json) {
        switch (value) {
            case null -> json.writeNull();
            case String text -> json.writeString(text);
            case Map<?, ?> map -> {
                json.writeStartObject();
                map.forEach((name, member) -> {
                    json.writeName(String.valueOf(name));
                    write(member, json);
                });
                json.writeEndObject();
            }
            case List<?> list -> {
                json.writeStartArray();
                list.forEach(element -> write(element, json));
                json.writeEndArray();
            }
            case Integer number -> json.writeNumber(number);
            case Long number -> json.writeNumber(number);
            case Double number -> json.writeNumber(number);
            case Float number -> json.writeNumber(number);
            case Boolean flag -> json.writeBoolean(flag);
            case BigInteger number -> json.writeNumber(number);
            case SpelledNumber number -> json.writeNumber(number.text());
            case BigDecimal number -> json.writeNumber(number);
            default -> json.writeString(value.toString());
        }
    }
}
