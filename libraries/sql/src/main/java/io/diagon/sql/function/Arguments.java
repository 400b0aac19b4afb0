package io.diagon.sql.function;

import io.diagon.error.SearchException;
import io.diagon.sql.value.Times;
import io.diagon.sql.value.Values;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The arguments of one call. Each is converted to the type that the function reads it as. */
public final class Arguments {
    private final @Nullable Object[] values;

    /** Fails if the query is cancelled. A function runs it for each of several values. */
    final Runnable step;

    Arguments(@Nullable Object[] values, Runnable step) {
        this.step = step;
        this.values = values;
    }

    int size() {
        return values.length;
    }

    @Nullable
    Object orNull(int position) {
        return values[position];
    }

    /** A function gets null only if it {@linkplain Scalar#takesNulls takes nulls}. */
    public Object get(int position) {
        return Objects.requireNonNull(values[position]);
    }

    /** The arguments from a position on that are not null. */
    Stream<Object> from(int position) {
        return Arrays.stream(values, position, values.length).filter(Objects::nonNull);
    }

    /** Converts the argument at a position from 0 with {@link Values#toText}. It must not be null. */
    public String text(int position) {
        return Values.toText(get(position));
    }

    double real(int position) {
        return Values.toDouble(get(position));
    }

    long whole(int position) {
        return Values.toLong(get(position));
    }

    /** For an optional argument, and for positions in texts. */
    int small(int position, int otherwise) {
        return position < size()
                ? Math.clamp(whole(position), -Integer.MAX_VALUE / 2, Integer.MAX_VALUE / 2)
                : otherwise;
    }

    LocalDateTime time(int position) {
        return Times.toTimestamp(get(position));
    }

    /** One value is an array of one element, and null is an empty one. */
    List<?> list(int position) {
        return values[position] instanceof List<?> several
                ? several
                : Stream.ofNullable(values[position]).toList();
    }

    Lambda lambda(int position) {
        if (values[position] instanceof Lambda lambda) {
            return lambda;
        }
        throw SearchException.invalid("the function needs a lambda, such as [x -> x > 0]");
    }
}
