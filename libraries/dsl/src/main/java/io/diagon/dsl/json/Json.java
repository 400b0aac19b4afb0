package io.diagon.dsl.json;

import com.google.protobuf.ByteString;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.common.Value;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.io.NumberInput;
import tools.jackson.core.json.JsonFactory;

/**
 * A JSON value of a request body as a tree, with its position for error messages. Documents are never parsed into this
 * tree. It has over 400 lines, because all parsers call its accessors, and a record can not be split.
 *
 * @param members the members of an object in the order of the body; empty for other values
 * @param elements the elements of an array; empty for other values
 * @param text the text of a scalar, with numbers as the user typed them; empty for other values
 */
public record Json(Kind kind, Map<String, Json> members, List<Json> elements, String text, int line, int column) {
    public enum Kind {
        OBJECT,
        ARRAY,
        STRING,
        INTEGER,
        DECIMAL,
        BOOLEAN,
        NULL;

        /** The name of the token in error messages. */
        public String token() {
            return switch (this) {
                case OBJECT -> "START_OBJECT";
                case ARRAY -> "START_ARRAY";
                case STRING -> "VALUE_STRING";
                case INTEGER, DECIMAL -> "VALUE_NUMBER";
                case BOOLEAN -> "VALUE_BOOLEAN";
                case NULL -> "VALUE_NULL";
            };
        }
    }

    public static final Json EMPTY_OBJECT = object(Map.of());

    private static final Json NULL = scalar(Kind.NULL, "null");
    private static final JsonFactory FACTORY = new JsonFactory();
    private static final String INT_RANGE = "int (" + Integer.MIN_VALUE + " - " + Integer.MAX_VALUE + ")";
    private static final String LONG_RANGE = "long (" + Long.MIN_VALUE + " - " + Long.MAX_VALUE + ")";
    private static final BigInteger UNSIGNED_LIMIT = BigInteger.ONE.shiftLeft(64);

    /** A large tree moves its request to the worker. */
    public static Json parse(ByteString json) {
        return parse(json, MemoryAccount.ofScope());
    }

    /** For a body or a document. Throws CIRCUIT_BREAKING if the tree takes more memory than the account allows. */
    public static Json parse(ByteString body, MemoryAccount memory) {
        return new JsonReader(memory.inSteps()).read(body);
    }

    /**
     * What the parsers may make of a text: they may repeat one part of it for each of its objects and strings, and no
     * single parser has to know that. They may also repeat its strings for each number. A vector has few strings.
     */
    public static long repeatedBytes(ByteString json) {
        long halves = 0;
        long commas = 0;
        long quoted = 0;
        boolean isQuoted = false;
        boolean isEscaped = false;
        for (ByteString.ByteIterator bytes = json.iterator(); bytes.hasNext(); ) {
            byte next = bytes.nextByte();
            halves += next == '"' || next == '{' || next == '}' ? 1 : 0;
            if (next == '/' && !isQuoted) { // a comment may hide quotes
                return (long) json.size() * json.size();
            }
            isQuoted ^= next == '"' && !isEscaped;
            isEscaped = next == '\\' && !isEscaped;
            quoted += isQuoted ? 1 : 0;
            commas += next == ',' && !isQuoted ? 1 : 0;
        }
        return Math.max(halves / 2 * json.size(), commas * quoted);
    }

    /** For stored JSON that the front also reads outside of requests. A large tree fails with CIRCUIT_BREAKING. */
    public static Json parseDefinition(ByteString json) {
        return parse(json, MemoryAccount.ofDefinition());
    }

    /** Reads the value at the current token. The caller bounds its size and depth. */
    public static Json read(JsonParser parser) {
        return new JsonReader((_, _) -> {}).value(parser);
    }

    /** Creates a scalar without a position in a body, such as the value of a URL parameter. */
    public static Json scalar(Kind kind, String text) {
        return new Json(kind, Map.of(), List.of(), text, 0, 0);
    }

    /** A string. The text is not parsed. */
    public static Json of(String text) {
        return scalar(Kind.STRING, text);
    }

    /** An integer. */
    public static Json of(long number) {
        return scalar(Kind.INTEGER, Long.toString(number));
    }

    /** A boolean. */
    public static Json of(boolean flag) {
        return scalar(Kind.BOOLEAN, Boolean.toString(flag));
    }

    /** Does not copy the list. */
    public static Json array(List<Json> elements) {
        return new Json(Kind.ARRAY, Map.of(), elements, "", 0, 0);
    }

    /** Does not copy the map. */
    public static Json object(Map<String, Json> members) {
        return new Json(Kind.OBJECT, members, List.of(), "", 0, 0);
    }

    /** True also for an object without members. */
    public boolean isObject() {
        return kind == Kind.OBJECT;
    }

    /** True also for an array without elements. */
    public boolean isArray() {
        return kind == Kind.ARRAY;
    }

    /** Whether this is the JSON literal {@code null}. A missing member has no value at all. */
    public boolean isNull() {
        return kind == Kind.NULL;
    }

    /** Whether the JSON type is string. A number in quotes is a string too. */
    public boolean isString() {
        return kind == Kind.STRING;
    }

    /** True for integers and decimals, but not for a number in quotes. */
    public boolean isNumber() {
        return kind == Kind.INTEGER || kind == Kind.DECIMAL;
    }

    /** True for strings, numbers, booleans and also null. */
    public boolean isScalar() {
        return !isObject() && !isArray();
    }

    /** Returns a member of an object. Fails if it is missing. */
    public Json required(String name) {
        Json member = members.get(name);
        if (member == null) {
            throw invalid("Required [" + name + "]");
        }
        return member;
    }

    /** Returns a boolean member of an object, or the default if it is missing. */
    public boolean flag(String name, boolean otherwise) {
        Json member = members.get(name);
        return member == null ? otherwise : member.asBoolean();
    }

    /** Returns the text of a member of an object, or the default if it is missing or null. */
    public String textOr(String name, String otherwise) {
        return find(name).map(Json::asText).orElse(otherwise);
    }

    /** Returns a member of an object; empty if it is missing or null. */
    public Optional<Json> find(String name) {
        return Optional.ofNullable(members.get(name)).filter(member -> !member.isNull());
    }

    /** Follows the names through nested objects. Returns the JSON {@code null} if a member is missing. */
    public Json at(String... names) {
        Json value = this;
        for (String name : names) {
            value = value.members.getOrDefault(name, NULL);
        }
        return value;
    }

    /** Returns the members. Fails if this is another value with content, which the caller would overlook. */
    public Map<String, Json> asObject(String name) {
        if (!elements.isEmpty() || (isScalar() && !isNull())) {
            throw error(ErrorCode.X_CONTENT_PARSE, "[" + name + "] Expected START_OBJECT but was: " + kind.token());
        }
        return members;
    }

    /** Like {@link #asObject}, and fails if the object has other members than these. */
    public void allowOnly(String object, String... names) {
        asObject(object).forEach((name, value) -> {
            if (!List.of(names).contains(name)) {
                throw value.error(ErrorCode.X_CONTENT_PARSE, "[" + object + "] unknown field [" + name + "]");
            }
        });
    }

    /** Returns a copy of this object in which a member is replaced; null: removed. */
    public Json with(String name, @Nullable Json value) {
        Map<String, Json> changed = new LinkedHashMap<>(members);
        changed.compute(name, (_, _) -> value);
        return new Json(kind, changed, elements, text, line, column);
    }

    /** Returns a copy of this object without these members. */
    public Json without(Collection<String> names) {
        Map<String, Json> kept = new LinkedHashMap<>(members);
        names.forEach(kept::remove);
        return new Json(kind, kept, elements, text, line, column);
    }

    /** Returns an object with the members of both values. Those of the other value win, unless they are null. */
    public Json withAll(Json other) {
        Map<String, Json> all = new LinkedHashMap<>(members);
        other.members.keySet().forEach(name -> other.find(name).ifPresent(value -> all.put(name, value)));
        return new Json(Kind.OBJECT, all, List.of(), "", line, column);
    }

    /** Compares the content, but neither the positions nor the order of members. */
    public boolean isSameAs(Json other) {
        return kind == other.kind
                && text.equals(other.text)
                && members.keySet().equals(other.members.keySet())
                && members.keySet().stream().allMatch(name -> at(name).isSameAs(other.at(name)))
                && elements.size() == other.elements.size()
                && IntStream.range(0, elements.size())
                        .allMatch(i -> elements.get(i).isSameAs(other.elements.get(i)));
    }

    /** Returns an object with this value as its only member, at the same position. */
    public Json under(String name) {
        return new Json(Kind.OBJECT, Map.of(name, this), List.of(), "", line, column);
    }

    /** Returns the elements of an array, or a list of this value. For parameters that accept one value or an array. */
    public List<Json> asList() {
        return isArray() ? elements : List.of(this);
    }

    /** Returns the texts of an array of scalars, or of this scalar. */
    public List<String> asTexts() {
        return asList().stream().map(Json::asText).toList();
    }

    /** Returns the values at a path such as {@code user.name}, also those in arrays and under names with dots. */
    public List<Json> valuesAt(String path) {
        List<Json> values = new ArrayList<>();
        collect(this, path, 0, values);
        return values;
    }

    /** @param start of the rest of the path. A copy at each level would multiply a long path */
    private static void collect(Json value, String path, int start, List<Json> values) {
        if (value.isArray()) {
            value.elements.forEach(element -> collect(element, path, start, values));
        } else if (start >= path.length() && !value.isNull()) {
            values.add(value);
        } else if (value.isObject()) {
            value.members.forEach((name, member) -> {
                int end = start + name.length();
                if (path.startsWith(name, start) && (end == path.length() || path.charAt(end) == '.')) {
                    collect(member, path, end + 1, values);
                }
            });
        }
    }

    /** Returns a scalar as text, with numbers and booleans as the user typed them. */
    public String asText() {
        if (!isScalar() || isNull()) {
            throw malformed("Can't get text on a " + kind.token() + " at " + line + ":" + column);
        }
        return text;
    }

    /** Returns the text of a scalar, or the JSON of any other value. */
    public String asTextOrJson() {
        return isScalar() && !isNull() ? text : toBytes().toStringUtf8();
    }

    /** Accepts {@code true} and {@code false}, also in quotes. Other values fail with ILLEGAL_ARGUMENT. */
    public boolean asBoolean() {
        return switch (text) {
            case "true" -> true;
            case "false" -> false;
            default ->
                throw invalid("Failed to parse value [" + (isScalar() ? text : kind.token())
                        + "] as only [true] or [false] are allowed.");
        };
    }

    /** Like {@link #asLong()}, and fails if the value is outside the range of an int. */
    public int asInt() {
        long value = asLong(INT_RANGE);
        if (value != (int) value) {
            throw outOfRange(INT_RANGE);
        }
        return (int) value;
    }

    /** Like {@link #asIntBetween}, without an upper limit. */
    public int asIntAtLeast(int min, String reason) {
        return asIntBetween(min, Integer.MAX_VALUE, reason);
    }

    /** Fails with ILLEGAL_ARGUMENT outside the inclusive limits. The number replaces {@code <value>} in the reason. */
    public int asIntBetween(int min, int max, String reason) {
        int number = asInt();
        if (number < min || number > max) {
            throw invalid(reason.replace("<value>", Integer.toString(number)));
        }
        return number;
    }

    /** Accepts a number, also in quotes, and drops its fraction. Other strings fail with NUMBER_FORMAT. */
    public long asLong() {
        return asLong(LONG_RANGE);
    }

    private long asLong(String range) {
        try {
            if (kind == Kind.DECIMAL) {
                double number = Double.parseDouble(text);
                if (Math.abs(number) > 0x1p63) {
                    throw outOfRange(range);
                }
                return (long) number;
            }
            if (isString() && text.matches("-?\\d{1,18}\\.\\d*")) {
                return Long.parseLong(text, 0, text.indexOf('.'), 10);
            }
            return Long.parseLong(numericText());
        } catch (NumberFormatException malformed) {
            if (kind == Kind.INTEGER) {
                throw outOfRange(range);
            }
            throw error(ErrorCode.NUMBER_FORMAT, "For input string: \"" + text + "\"");
        }
    }

    private SearchException outOfRange(String range) {
        return error(
                isString() ? ErrorCode.ILLEGAL_ARGUMENT : ErrorCode.INPUT_COERCION,
                "Numeric value (" + text + ") out of range of " + range);
    }

    /** Accepts a number, also in quotes. Other strings fail with NUMBER_FORMAT, and other types with PARSING. */
    public double asDouble() {
        try {
            // For the many digits in vectors, this parser is several times faster than that of the JDK.
            return NumberInput.parseDouble(numericText(), true);
        } catch (NumberFormatException malformed) {
            throw error(ErrorCode.NUMBER_FORMAT, "For input string: \"" + text + "\"");
        }
    }

    /** Rounds {@link #asDouble} to a float. A value beyond its range becomes infinite. */
    public float asFloat() {
        return (float) asDouble();
    }

    /** Returns a scalar with its JSON type. The shard converts it to the type of the field. */
    public Value asValue() {
        Value.Builder value = Value.newBuilder();
        switch (kind) {
            case STRING -> value.setStringValue(text);
            case BOOLEAN -> value.setBoolValue(asBoolean());
            case DECIMAL -> value.setDoubleValue(asDouble());
            case INTEGER -> setInteger(value);
            case NULL, OBJECT, ARRAY ->
                throw malformed("Can't get text on a " + kind.token() + " at " + line + ":" + column);
        }
        return value.build();
    }

    private void setInteger(Value.Builder value) {
        if (text.length() < 19) {
            value.setLongValue(Long.parseLong(text));
            return;
        }
        BigInteger integer = new BigInteger(text);
        if (integer.bitLength() < Long.SIZE) {
            value.setLongValue(integer.longValue());
        } else if (integer.signum() > 0 && integer.compareTo(UNSIGNED_LIMIT) < 0) {
            value.setUnsignedLongValue(integer.longValue());
        } else {
            value.setDoubleValue(integer.doubleValue());
        }
    }

    /** Creates an exception that points to the position of this value. */
    public SearchException error(ErrorCode code, String reason) {
        return new SearchException(code, reason, line, column);
    }

    /** An ILLEGAL_ARGUMENT error at this value. */
    public SearchException invalid(String reason) {
        return error(ErrorCode.ILLEGAL_ARGUMENT, reason);
    }

    /** A PARSING error at this value. */
    public SearchException malformed(String reason) {
        return error(ErrorCode.PARSING, reason);
    }

    /** Creates an exception for a member of an object, whose invalid value this is. */
    public SearchException failedToParse(String object, String member, SearchException cause) {
        return new SearchException(
                ErrorCode.X_CONTENT_PARSE,
                "[" + line + ":" + column + "] [" + object + "] failed to parse field [" + member + "]",
                cause);
    }

    private String numericText() {
        if (!isScalar() || isNull() || kind == Kind.BOOLEAN) {
            throw malformed("Current token (" + kind.token() + ") not numeric, can not use numeric value accessors");
        }
        return text;
    }

    /** Writes the value as JSON again. The request {@linkplain RequestScope#spend spends} the bytes. */
    public ByteString toBytes() {
        ByteString.Output out = ByteString.newOutput();
        try (JsonGenerator generator = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
            writeTo(generator);
        }
        RequestScope.current().spend(out.size());
        return out.toByteString();
    }

    /** Writes numbers with the digits that were read. */
    public void writeTo(JsonGenerator generator) {
        switch (kind) {
            case OBJECT -> {
                generator.writeStartObject();
                members.forEach((name, member) -> {
                    generator.writeName(name);
                    member.writeTo(generator);
                });
                generator.writeEndObject();
            }
            case ARRAY -> {
                generator.writeStartArray();
                elements.forEach(element -> element.writeTo(generator));
                generator.writeEndArray();
            }
            case STRING -> generator.writeString(text);
            case INTEGER, DECIMAL -> generator.writeNumber(text);
            case BOOLEAN -> generator.writeBoolean(asBoolean());
            case NULL -> generator.writeNull();
        }
    }
}
