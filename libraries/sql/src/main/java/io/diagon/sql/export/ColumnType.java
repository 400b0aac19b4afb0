package io.diagon.sql.export;

import com.google.protobuf.ByteString;
import io.diagon.sql.value.Times;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/** The type of the values of a {@link Column}. Wider numbers and finer timestamps come later. */
enum ColumnType {
    BOOLEAN,
    INT32,
    INT64,
    /** Of twenty digits, for signed and unsigned longs. */
    DECIMAL,
    FLOAT32,
    FLOAT64,
    MILLIS,
    MICROS,
    NANOS,
    DATE,
    TIME,
    TEXT,
    JSON;

    private static final Set<ColumnType> WHOLE = EnumSet.range(INT32, DECIMAL);
    private static final Set<ColumnType> NUMBERS = EnumSet.range(INT32, FLOAT64);
    private static final Set<ColumnType> TIMESTAMPS = EnumSet.range(MILLIS, NANOS);

    static ColumnType of(Type type) {
        return switch (type) {
            case BOOLEAN -> BOOLEAN;
            case INTEGER -> INT32;
            case LONG -> INT64;
            case UNSIGNED_LONG -> DECIMAL;
            case FLOAT -> FLOAT32;
            case DOUBLE -> FLOAT64;
            case DATE -> DATE;
            case TIME -> TIME;
            case TIMESTAMP -> MICROS;
            case KEYWORD, UNDEFINED -> TEXT;
            case STRUCT -> JSON;
        };
    }

    /** The type for the values of both. */
    ColumnType widest(ColumnType other) {
        Set<ColumnType> both = EnumSet.of(this, other);
        if (this == other || both.contains(JSON) || WHOLE.containsAll(both) || TIMESTAMPS.containsAll(both)) {
            return Collections.max(both);
        }
        return NUMBERS.containsAll(both) ? FLOAT64 : TEXT;
    }

    /**
     * Converts one value of SQL. Texts and JSON become UTF-8 in a {@link ByteString}.
     *
     * @throws ArithmeticException if it would lose digits
     */
    Object cast(Object value) {
        return switch (this) {
            case BOOLEAN -> Values.toBoolean(value);
            case INT32, INT64 ->
                value instanceof Long ? value : (Object) Values.toDecimal(value).longValueExact();
            case DECIMAL -> Values.toDecimal(value).toBigIntegerExact();
            case FLOAT32 -> Values.toNumber(value).floatValue();
            case FLOAT64 -> value instanceof Double ? value : (Object) exactDouble(value);
            case MILLIS, MICROS, NANOS ->
                value instanceof LocalTime time ? time.atDate(LocalDate.EPOCH) : Times.toTimestamp(value);
            case DATE -> Times.toTimestamp(value).toLocalDate();
            case TIME -> Times.toTimestamp(value).toLocalTime();
            case TEXT -> value instanceof ByteString ? value : ByteString.copyFromUtf8(JsonRows.text(value));
            case JSON -> JsonRows.encode(value);
        };
    }

    /** A float keeps its decimal digits. */
    private static double exactDouble(Object value) {
        BigDecimal number = Values.toDecimal(value);
        if (Values.isExact(value) && new BigDecimal(number.doubleValue()).compareTo(number) != 0) {
            throw new ArithmeticException();
        }
        return number.doubleValue();
    }
}
