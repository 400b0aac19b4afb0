package io.diagon.sql.value;

import io.diagon.error.SearchException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Converts and compares values. A value that does not fit is a {@link SearchException} with the status 400. */
public final class Values {
    private static final int MAX_QUOTED = 100;
    private static final Pattern NUMBER = Pattern.compile("[-+]?(\\d++\\.?+\\d*+|\\.\\d++)([eE][-+]?\\d++)?");

    private static final Pattern UNSIGNED = Pattern.compile("\\d{19,20}");

    private Values() {}

    static SearchException notA(Object value, Type type) {
        String text = String.valueOf(value);
        return SearchException.invalid((value instanceof List
                        ? "a field has several values, but one is needed ["
                        : "the value is no " + type + " [")
                + (text.length() > MAX_QUOTED ? text.substring(0, MAX_QUOTED) + "…" : text) + "]");
    }

    /**
     * Converts each of several values. The result is never -0.0, as in the engine. So equal numbers are equal in sets
     * too. A {@link Float} keeps its decimal digits.
     */
    public static @Nullable Object convert(@Nullable Object value, Type type) {
        if (value == null || type == Type.STRUCT || type == Type.UNDEFINED) {
            return value;
        }
        if (value instanceof List<?> several) {
            return several.stream().map(each -> convert(each, type)).toList();
        }
        return switch (type) {
            case BOOLEAN -> toBoolean(value);
            case INTEGER, LONG -> toLong(value);
            case FLOAT -> (float) toDouble(value) + 0.0;
            case DOUBLE ->
                (value instanceof Float number ? Double.parseDouble(number.toString()) : toDouble(value)) + 0.0;
            case UNSIGNED_LONG -> toDecimal(value).toBigInteger();
            case DATE -> Times.toTimestamp(value).toLocalDate();
            case TIME -> Times.toTimestamp(value).toLocalTime();
            case TIMESTAMP -> Times.toTimestamp(value);
            default -> toText(value);
        };
    }

    /** Returns the values of a field without its nulls, also those of arrays in arrays. */
    public static Stream<Object> each(@Nullable Object value) {
        return value instanceof List<?> several ? several.stream().mapMulti(Values::forEach) : Stream.ofNullable(value);
    }

    private static void forEach(@Nullable Object value, Consumer<Object> sink) {
        if (value instanceof List<?> several) {
            several.forEach(element -> forEach(element, sink));
        } else if (value != null) {
            sink.accept(value);
        }
    }

    /**
     * Returns null, the only value or a flat list of several. The engine sees an array in the same way: {@code []} is
     * missing, and {@code ["x", "x", null]} is {@code "x"}.
     */
    public static @Nullable Object unwrap(@Nullable Object value) {
        if (!(value instanceof List)) {
            return value;
        }
        List<Object> values = each(value).toList();
        Object first = values.isEmpty() ? null : values.getFirst();
        return values.size() <= 1 || (first instanceof String && values.stream().allMatch(first::equals))
                ? first
                : values;
    }

    /** Returns each value of the type FLOAT as a {@link Float}, whose text is 4.99 and not 4.989999771118164. */
    public static @Nullable Object printable(@Nullable Object value, Type type) {
        if (type != Type.FLOAT) {
            return value;
        }
        return value instanceof List<?> several
                ? several.stream().map(each -> printable(each, type)).toList()
                : value instanceof Double number ? (Object) number.floatValue() : value;
    }

    /** A number is true unless it is 0. A text must be "true" or "false" in any case, "1" or "0". */
    public static boolean toBoolean(Object value) {
        Boolean result =
                switch (value) {
                    case Boolean flag -> flag;
                    case Number number -> number.doubleValue() != 0;
                    case String text -> parseBoolean(text);
                    default -> null;
                };
        if (result == null) {
            throw notA(value, Type.BOOLEAN);
        }
        return result;
    }

    /** Returns null for a text that {@link #toBoolean} refuses. */
    public static @Nullable Boolean parseBoolean(String text) {
        return text.equalsIgnoreCase("true") || text.equals("1")
                ? Boolean.TRUE
                : text.equalsIgnoreCase("false") || text.equals("0") ? Boolean.FALSE : null;
    }

    /** A number stays, and any other value becomes a {@link Long}, an unsigned long or a {@link Double}. */
    public static Number toNumber(Object value) {
        return switch (value) {
            case Number number -> number;
            case Boolean flag -> flag ? 1L : 0L;
            case String text
            when NUMBER.matcher(text.strip()).matches() -> {
                try {
                    yield Long.valueOf(text.strip());
                } catch (NumberFormatException decimal) {
                    if (Double.isInfinite(Double.parseDouble(text))) {
                        throw notA(value, Type.DOUBLE);
                    }
                    BigInteger whole = UNSIGNED.matcher(text).matches() ? new BigInteger(text) : null;
                    yield whole != null && whole.bitLength() <= Long.SIZE ? whole : Double.valueOf(text);
                }
            }
            default -> throw notA(value, Type.DOUBLE);
        };
    }

    /** Has the digits of the text of the number, so 0.1 is exact. */
    public static BigDecimal toDecimal(Object value) {
        return new BigDecimal(toNumber(value).toString());
    }

    /** Drops the decimals. */
    public static long toLong(Object value) {
        Number number = toNumber(value);
        if (number instanceof BigInteger whole && whole.bitLength() >= Long.SIZE) {
            throw notA(value, Type.LONG);
        }
        return number.longValue();
    }

    /** Accepts numbers, numeric texts, and booleans as 1 and 0. */
    public static double toDouble(Object value) {
        return toNumber(value).doubleValue();
    }

    /** Writes a timestamp like {@code 2026-01-31 12:00:00} and an object as JSON. Fails for several values. */
    public static String toText(Object value) {
        return switch (value) {
            case List<?> _ -> throw notA(value, Type.KEYWORD);
            case LocalDateTime time -> time.toLocalDate() + " " + toText(time.toLocalTime());
            case LocalTime time -> DateTimeFormatter.ISO_LOCAL_TIME.format(time);
            case Map<?, ?> object -> JsonMapper.shared().writeValueAsString(object);
            default -> value.toString();
        };
    }

    /**
     * Texts have the order of their bytes in UTF-8, as in the engine. Values of different types convert to the type
     * that is no text.
     */
    public static int compare(Object one, Object other) {
        if (one instanceof Long a && other instanceof Long b) {
            return Long.compare(a, b);
        }
        if (one instanceof String a && other instanceof String b) {
            return compareCodePoints(a, b);
        }
        if (one instanceof Double a && other instanceof Double b) {
            return Double.compare(a + 0.0, b + 0.0); // the sum makes -0.0 equal to 0.0
        }
        if (Type.of(one).isTemporal() || Type.of(other).isTemporal()) {
            return Times.toTimestamp(one).compareTo(Times.toTimestamp(other));
        }
        if ((one instanceof Boolean && other instanceof String)
                || (one instanceof String && other instanceof Boolean)) {
            return Boolean.compare(toBoolean(one), toBoolean(other));
        }
        if (isExact(one) && isExact(other)) {
            return toDecimal(one).compareTo(toDecimal(other));
        }
        return compare(toDouble(one), toDouble(other));
    }

    /** True for a long and for an unsigned long. */
    public static boolean isExact(Object value) {
        return value instanceof Long || value instanceof BigInteger;
    }

    private static int compareCodePoints(String one, String other) {
        for (int i = 0; i < Math.min(one.length(), other.length()); i++) {
            if (one.charAt(i) != other.charAt(i)) {
                return Integer.compare(one.codePointAt(i), other.codePointAt(i));
            }
        }
        return one.length() - other.length();
    }

    /** Returns a value that is equal to another one if they compare as equal. Fails for several values. */
    public static @Nullable Object asKey(@Nullable Object field) {
        Object value = unwrap(field);
        if (value instanceof List) {
            throw notA(value, Type.KEYWORD);
        }
        return value instanceof Double number ? (Object) (number + 0.0) : value;
    }

    /** An estimate of the heap of a value or of a row. */
    public static long bytes(@Nullable Object value) {
        return switch (value) {
            case null -> 4;
            case String text -> 48 + 2L * text.length();
            case Object[] row -> {
                long sum = 24;
                for (Object each : row) {
                    sum += bytes(each);
                }
                yield sum;
            }
            case Collection<?> several -> 40 + bytes(several.toArray());
            case Map<?, ?> object -> 40L * object.size() + bytes(object.keySet()) + bytes(object.values());
            case LocalDateTime _, BigInteger _ -> 76;
            default -> 28;
        };
    }
}
