package io.diagon.script.sandbox;

import io.diagon.date.Locales;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the bytes of a value as text. A list that is contained twice counts twice, because writing, hashing and
 * comparing visit it twice. So the size also bounds the time of these.
 */
public final class ValueSize {
    private static final int MAX_DEPTH = 1000;
    private static final int ELEMENT_BYTES = 16;
    private static final int TIME_BYTES = 48;

    private long bytes;

    private ValueSize() {}

    /** Stops counting above {@link Sandbox#MAX_BYTES}. A value that contains itself is larger than that. */
    public static long of(@Nullable Object value) {
        if (value instanceof String text) {
            return text.length();
        }
        ValueSize size = new ValueSize();
        size.add(value, 0);
        return size.bytes;
    }

    /** Like {@link #of}, but also writes a single object of an unknown class to learn its length. */
    public static long ofText(@Nullable Object value) {
        ValueSize size = new ValueSize();
        size.add(value, 1);
        return size.bytes;
    }

    private boolean add(@Nullable Object value, int depth) {
        bytes += depth > MAX_DEPTH ? Sandbox.MAX_BYTES : ELEMENT_BYTES;
        if (bytes > Sandbox.MAX_BYTES) {
            return false;
        }
        switch (value) {
            case null -> {}
            case String text -> bytes += text.length();
            case Number number -> bytes += digits(number);
            case Collection<?> elements -> addAll(elements, depth + 1);
            case Map<?, ?> map -> addAll(map.entrySet(), depth);
            case Map.Entry<?, ?> entry -> addAll(Arrays.asList(entry.getKey(), entry.getValue()), depth + 1);
            case Object[] elements -> addAll(Arrays.asList(elements), depth + 1);
            case Optional<?> optional -> add(optional.orElse(null), depth + 1);
            case CharSequence text -> bytes += text.length();
            case StringJoiner text -> bytes += text.length();
            case BitSet bits -> bytes += bits.size() / Byte.SIZE + (long) bits.cardinality() * ELEMENT_BYTES;
            case Locale locale -> Locales.requireUsable(locale);
            case Throwable error -> add(error.getMessage(), depth + 1);
            case Boolean _, Character _ -> {}
            case ZonedDateTime _, Instant _ -> bytes += TIME_BYTES;
            default -> bytes += ofOther(value, depth);
        }
        return true;
    }

    /** A calendar, a pattern or a time zone may have a long text, which a list can repeat any number of times. */
    private static long ofOther(Object value, int depth) {
        if (value.getClass().isArray()) {
            return (long) Array.getLength(value) * Long.BYTES;
        }
        return depth == 0 ? 0 : value.toString().length();
    }

    private void addAll(Collection<?> elements, int depth) {
        for (Object element : elements) {
            if (!add(element, depth)) {
                return;
            }
        }
    }

    /** The decimal digits of a big number without an exponent; 0 for other numbers. */
    public static long digits(Number number) {
        if (number instanceof BigDecimal decimal) {
            return digits(decimal.unscaledValue()) + Math.abs((long) decimal.scale());
        }
        return number instanceof BigInteger integer ? integer.bitLength() / 3 + 1 : 0;
    }
}
