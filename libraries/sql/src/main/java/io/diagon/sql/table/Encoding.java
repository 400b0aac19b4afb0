package io.diagon.sql.table;

import com.google.protobuf.ByteString;
import io.diagon.dsl.format.ValueFormatter;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.sql.value.Times;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/**
 * How the longs or the bytes of the engine stand for values; see {@code Step.Type}. Longs have the order of their
 * values.
 *
 * @param factor the engine has left out this positive factor of each long
 */
public record Encoding(Type type, Form form, long factor) {
    private static final ValueFormatter ADDRESSES = new ValueFormatter(
            ValueFormat.newBuilder().setKind(ValueFormat.Kind.IP).build());

    /** Expressions of the engine read only plain fields. */
    public enum Form {
        PLAIN,
        /** A timestamp in nanoseconds. */
        NANOS,
        /** The 16 bytes of an address, whose order is not that of its text. */
        IP
    }

    /** @param value a number, a boolean, a date, or a timestamp of whole milliseconds */
    public static long encode(Object value) {
        return switch (value) {
            case Double number -> flipNegative(Double.doubleToLongBits(number + 0.0));
            case LocalDate _, LocalDateTime _ ->
                Times.toTimestamp(value).toInstant(ZoneOffset.UTC).toEpochMilli();
            default -> Values.toLong(value);
        };
    }

    /** Multiplies by the factor, and returns a value of the class that the {@link Type} names. */
    public Object decode(long stored) {
        long value = stored * factor;
        return switch (type) {
            case BOOLEAN -> value != 0;
            case FLOAT, DOUBLE -> toDouble(value);
            case TIMESTAMP -> time(value);
            case DATE -> time(value).toLocalDate();
            case TIME -> time(value).toLocalTime();
            default -> value;
        };
    }

    private LocalDateTime time(long value) {
        return form == Form.NANOS ? Times.ofMillis(0).plusNanos(value) : Times.ofMillis(value);
    }

    /** Formats an IP address, and reads all other bytes as UTF-8. */
    public String decode(ByteString bytes) {
        return form == Form.IP ? ADDRESSES.text(bytes.toByteArray()) : bytes.toStringUtf8();
    }

    /** Decodes a float or a double. */
    public static double toDouble(long value) {
        return Double.longBitsToDouble(flipNegative(value));
    }

    private static long flipNegative(long bits) {
        return bits ^ ((bits >> 63) & Long.MAX_VALUE);
    }
}
