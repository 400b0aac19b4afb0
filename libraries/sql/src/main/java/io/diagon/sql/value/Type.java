package io.diagon.sql.value;

import java.math.BigInteger;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The type of an expression. A value is null, or of the class that its type names. An array is a {@link List} of
 * values, nulls and arrays.
 */
public enum Type {
    /** That of the literal {@code NULL}. */
    UNDEFINED,
    BOOLEAN,
    /** A {@link Long}, like {@link #LONG}. */
    INTEGER,
    LONG,
    /** A {@link BigInteger} of at most 64 bits and a sign, because a difference may be negative. */
    UNSIGNED_LONG,
    /** A {@link Double} that a float can hold. */
    FLOAT,
    DOUBLE,
    KEYWORD,
    /** A {@link LocalDate}. */
    DATE,
    /** A {@link LocalTime}. */
    TIME,
    /** A {@link LocalDateTime} in UTC. */
    TIMESTAMP,
    /** Any value of JSON, as maps and lists. */
    STRUCT;

    /** True for INTEGER and LONG, whose values are both a {@link Long}. */
    public boolean isWhole() {
        return this == INTEGER || this == LONG;
    }

    /** True for INTEGER, LONG and UNSIGNED_LONG. */
    public boolean isExact() {
        return isWhole() || this == UNSIGNED_LONG;
    }

    /** True for whole and floating-point numbers, but not for BOOLEAN. */
    public boolean isNumeric() {
        return isExact() || this == FLOAT || this == DOUBLE;
    }

    /** True for DATE, TIME and TIMESTAMP. */
    public boolean isTemporal() {
        return this == DATE || this == TIME || this == TIMESTAMP;
    }

    /** The type that can hold the values of both. */
    public Type widest(Type other) {
        Type low = compareTo(other) <= 0 ? this : other;
        Type high = low == this ? other : this;
        if (low == high || low == UNDEFINED || high == STRUCT || high.isNumeric()) {
            return high;
        }
        return low.isTemporal() ? TIMESTAMP : KEYWORD;
    }

    /** The common type of all these types; UNDEFINED for an empty list. */
    public static Type widest(List<Type> types) {
        return types.stream().reduce(UNDEFINED, Type::widest);
    }

    /** The narrowest type of a value. */
    public static Type of(@Nullable Object value) {
        return switch (value) {
            case null -> UNDEFINED;
            case Boolean _ -> BOOLEAN;
            case Long number -> number == number.intValue() ? INTEGER : LONG;
            case BigInteger _ -> UNSIGNED_LONG;
            case Float _ -> FLOAT;
            case Double _ -> DOUBLE;
            case String _ -> KEYWORD;
            case LocalDate _ -> DATE;
            case LocalTime _ -> TIME;
            case LocalDateTime _ -> TIMESTAMP;
            default -> STRUCT;
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
