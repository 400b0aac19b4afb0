package io.diagon.script.sandbox;

import io.diagon.date.Locales;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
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
            default -> bytes += value.getClass().isArray() ? (long) Array.getLength(value) * Long.BYTES : 0;
        }
        return true;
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
