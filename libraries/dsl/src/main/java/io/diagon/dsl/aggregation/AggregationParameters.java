package io.diagon.dsl.aggregation;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.ValueSource;
import io.diagon.protocol.common.ValueFormat;
import java.util.Locale;

/** Reads the parameters that several aggregation types have. */
final class AggregationParameters {
    private AggregationParameters() {}

    /** Reads {@code field} and the options of its values. Returns false for any other parameter. */
    static boolean readValueSource(String key, Json value, ValueSource.Builder source) {
        switch (key) {
            case "field" -> source.setField(value.asText());
            case "missing" -> source.setMissing(value.asValue());
            case "format" -> source.setFormat(value.asText());
            case "value_type", "valueType" -> source.setValueType(valueType(value));
            case "execution_hint", "collect_mode" -> value.asText();
            case "script" ->
                throw value.error(ErrorCode.ILLEGAL_ARGUMENT, "this aggregation does not support [script]");
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Returns the type that an unmapped field has. */
    static ValueFormat.Kind valueType(Json value) {
        return switch (value.asText().toLowerCase(Locale.ROOT)) {
            case "string" -> ValueFormat.Kind.STRING;
            case "byte", "short", "integer", "long" -> ValueFormat.Kind.LONG;
            case "unsigned_long" -> ValueFormat.Kind.UNSIGNED_LONG;
            case "float", "double", "number", "numeric" -> ValueFormat.Kind.DOUBLE;
            case "boolean" -> ValueFormat.Kind.BOOLEAN;
            case "date" -> ValueFormat.Kind.DATE;
            case "ip" -> ValueFormat.Kind.IP;
            default -> ValueFormat.Kind.KIND_UNSPECIFIED;
        };
    }

    /** In indices without the field, its missing value has the type of the field in another index of the search. */
    static void inferValueType(ValueSource.Builder source, QueryContext context) {
        if (!source.hasMissing() || source.getValueType() != ValueFormat.Kind.KIND_UNSPECIFIED) {
            return;
        }
        switch (context.fields().type(source.getField())) {
            case LONG, INTEGER, SHORT, BYTE -> source.setValueType(ValueFormat.Kind.LONG);
            case DOUBLE, FLOAT, HALF_FLOAT, SCALED_FLOAT -> source.setValueType(ValueFormat.Kind.DOUBLE);
            case DATE, DATE_NANOS -> source.setValueType(ValueFormat.Kind.DATE);
            case BOOLEAN -> source.setValueType(ValueFormat.Kind.BOOLEAN);
            case IP -> source.setValueType(ValueFormat.Kind.IP);
            case null, default -> {}
        }
    }

    static void requireField(Json body, ValueSource.Builder source) {
        if (source.getField().isEmpty()) {
            throw body.error(
                    ErrorCode.ILLEGAL_ARGUMENT, "Required one of fields [field, script], but none were specified. ");
        }
    }

    static SearchException unknownField(String type, String key, Json value) {
        return value.error(ErrorCode.PARSING, "[" + type + "] unknown field [" + key + "]");
    }

    static int positive(Json value, String parameter, String name) {
        int number = value.asInt();
        if (number <= 0) {
            throw value.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "[" + parameter + "] must be greater than 0. Found [" + number + "] in [" + name + "]");
        }
        return number;
    }

    static long nonNegative(Json value, String parameter, String name) {
        long number = value.asLong();
        if (number < 0) {
            throw value.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "[" + parameter + "] must be greater than or equal to 0. Found [" + number + "] in [" + name + "]");
        }
        return number;
    }
}
