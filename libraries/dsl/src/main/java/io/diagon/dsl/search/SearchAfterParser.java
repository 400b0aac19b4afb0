package io.diagon.dsl.search;

import com.google.protobuf.ByteString;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.script.Script;
import io.diagon.protocol.search.SortField;
import io.diagon.protocol.search.SortValue;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses {@code search_after}: one value for each sort field, with the type of the field. */
final class SearchAfterParser {
    private SearchAfterParser() {}

    static List<SortValue> parse(Json values, List<SortField> sort, FieldCatalog catalog) {
        if (!values.isArray()) {
            throw values.malformed("Expected [START_ARRAY] in [search_after] but found ["
                    + values.kind().token() + "]");
        }
        int expected = Math.max(1, sort.size());
        if (sort.isEmpty() && values.elements().isEmpty()) {
            throw values.invalid("Values must contains at least one value.");
        }
        if (values.elements().size() != expected) {
            throw values.invalid(
                    "search_after has " + values.elements().size() + " value(s) but sort has " + expected + ".");
        }
        List<SortValue> parsed = new ArrayList<>();
        for (int i = 0; i < expected; i++) {
            parsed.add(value(values.elements().get(i), sort.isEmpty() ? null : sort.get(i), catalog));
        }
        return parsed;
    }

    private static SortValue value(Json value, @Nullable SortField field, FieldCatalog catalog) {
        SortValue.Builder parsed = SortValue.newBuilder();
        if (value.isNull()) {
            return parsed.setNullValue(true).build();
        }
        if (!value.isScalar()) {
            throw value.malformed(
                    "Expected [VALUE_STRING] or [VALUE_NUMBER] or [VALUE_BOOLEAN] or [VALUE_NULL] but found ["
                            + value.kind().token() + "] inside search_after.");
        }
        if (field == null || field.getKeyCase() == SortField.KeyCase.SCORE) {
            return parsed.setScore(value.asFloat()).build();
        }
        if (field.hasScript()) {
            return withFieldType(
                    field.getScript().getContext() == Script.Context.STRING_SORT ? FieldType.KEYWORD : FieldType.DOUBLE,
                    value,
                    parsed);
        }
        if (field.getKeyCase() != SortField.KeyCase.FIELD) {
            return parsed.setLongValue(value.asLong()).build();
        }
        if (field.hasDistance()) {
            return parsed.setDoubleValue(value.asDouble()).build();
        }
        FieldType type = field.getNumericType().isEmpty() ? catalog.type(field.getField()) : null;
        if (type == null && field.getUnmappedType().equals("keyword")) {
            type = FieldType.KEYWORD; // a number in the request is a text
        }
        return type == null ? withJsonType(value, parsed) : withFieldType(type, value, parsed);
    }

    private static SortValue withFieldType(FieldType type, Json value, SortValue.Builder parsed) {
        switch (type) {
            case DOUBLE, FLOAT, HALF_FLOAT, SCALED_FLOAT -> parsed.setDoubleValue(value.asDouble());
            case LONG, INTEGER, SHORT, BYTE -> parsed.setLongValue(value.asLong());
            case BOOLEAN -> parsed.setLongValue(bool(value));
            case UNSIGNED_LONG -> parsed.setUnsignedLongValue(unsigned(value));
            case KEYWORD, TEXT, BINARY -> parsed.setStringValue(ByteString.copyFromUtf8(value.asText()));
            // The shard converts the value, because it knows the formats of the field.
            default -> {
                return withJsonType(value, parsed);
            }
        }
        return parsed.build();
    }

    private static SortValue withJsonType(Json value, SortValue.Builder parsed) {
        return switch (value.kind()) {
            case INTEGER -> parsed.setLongValue(value.asLong()).build();
            case DECIMAL -> parsed.setDoubleValue(value.asDouble()).build();
            default ->
                parsed.setStringValue(ByteString.copyFromUtf8(value.asText())).build();
        };
    }

    private static long unsigned(Json value) {
        String text = value.asText();
        BigDecimal number;
        try {
            number = new BigDecimal(text).stripTrailingZeros();
        } catch (NumberFormatException malformed) {
            throw value.invalid("For input string: \"" + text + "\"");
        }
        if (number.scale() > 0) {
            throw value.invalid("Value [" + text + "] has a decimal part");
        }
        // A number such as 1e999999999 has too many digits to be expanded, so its size is checked first.
        boolean small = number.precision() - (long) number.scale() <= 20;
        if (number.signum() < 0 || !small || number.toBigInteger().bitLength() > Long.SIZE) {
            throw value.invalid("Value [" + text + "] is out of range for an unsigned long");
        }
        return number.longValue();
    }

    private static long bool(Json value) {
        return value.kind() == Json.Kind.INTEGER ? value.asLong() : value.asBoolean() ? 1 : 0;
    }
}
