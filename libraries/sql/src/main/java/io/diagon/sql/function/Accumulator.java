package io.diagon.sql.function;

import io.diagon.memory.MemoryAccount;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The state of one aggregate for one group. Not thread-safe. */
public final class Accumulator {
    /** The heap of an instance. */
    public static final int BYTES = 80;

    private static final int BYTES_OF_AN_ENTRY = 48;

    private final Aggregate function;
    private final @Nullable Set<Object> distinct;
    private @Nullable List<Object> kept;
    private @Nullable Object chosen;
    private long count;
    private long wholeSum;
    private double percent;

    /** Kahan's summation for sums, as in the engine. Welford's mean and squared deviations for variances. */
    private double first;

    private double second;

    public Accumulator(Aggregate function, boolean isDistinct) {
        this.function = function;
        this.distinct = isDistinct ? new HashSet<>() : null;
    }

    /** @param option the second argument; null: none */
    public void add(@Nullable Object value, @Nullable Object option, MemoryAccount memory) {
        if (option != null) {
            percent = Values.toDouble(option);
        }
        if (function == Aggregate.SINGLE_VALUE) {
            if (++count > 1) {
                throw Values.invalid("a subquery that is used as a value has more than one row");
            }
            chosen = value;
        } else if (value instanceof List<?> several && (function != Aggregate.COUNT || distinct != null)) {
            several.forEach(each -> addOne(each, memory));
        } else if (value != null) {
            addOne(value, memory);
        }
    }

    private void addOne(Object value, MemoryAccount memory) {
        if (distinct != null) {
            if (!distinct.add(value)) {
                return;
            }
            memory.add(BYTES_OF_AN_ENTRY + Values.bytes(value), "distinct values");
        }
        count++;
        switch (function) {
            case COUNT, SINGLE_VALUE -> {}
            case SUM, AVG -> addToSum(value);
            case MIN, MAX -> {
                if (chosen == null
                        || (function == Aggregate.MIN
                                ? Values.compare(value, chosen) < 0
                                : Values.compare(value, chosen) > 0)) {
                    memory.add(Math.max(0, Values.bytes(value) - Values.bytes(chosen)), "groups");
                    chosen = value;
                }
            }
            case PERCENTILE -> {
                memory.add(Long.BYTES + Values.bytes(value), "values of a percentile");
                kept = kept == null ? new ArrayList<>() : kept;
                kept.add(value);
            }
            case VAR_POP, VAR_SAMP, STDDEV_POP, STDDEV_SAMP -> {
                double deviation = Values.toDouble(value) - first;
                first += deviation / count;
                second += deviation * (Values.toDouble(value) - first);
            }
        }
    }

    private void addToSum(Object value) {
        if (function == Aggregate.SUM && (value instanceof Long || value instanceof Boolean)) {
            try {
                wholeSum = Math.addExact(wholeSum, Values.toLong(value));
            } catch (ArithmeticException overflow) {
                throw Values.invalid("a sum is out of the range of a long");
            }
        }
        double corrected = Values.toDouble(value) - second;
        double sum = first + corrected;
        second = (sum - first) - corrected;
        first = sum;
    }

    /** Null for no values, except for {@code COUNT}. */
    public @Nullable Object result(Type type) {
        if (count == 0 || (count == 1 && (function == Aggregate.VAR_SAMP || function == Aggregate.STDDEV_SAMP))) {
            return function == Aggregate.COUNT ? (Object) 0L : null;
        }
        return switch (function) {
            case COUNT -> count;
            case SUM -> type.isWhole() ? (Object) wholeSum : (Object) first;
            case AVG -> first / count;
            case MIN, MAX, SINGLE_VALUE -> chosen;
            case VAR_POP -> second / count;
            case VAR_SAMP -> second / (count - 1);
            case STDDEV_POP -> Math.sqrt(second / count);
            case STDDEV_SAMP -> Math.sqrt(second / (count - 1));
            case PERCENTILE -> percentile(Objects.requireNonNull(kept));
        };
    }

    private Object percentile(List<Object> values) {
        if (percent < 0 || percent > 100) {
            throw Values.invalid("a percentile must be from 0 to 100 [" + percent + "]");
        }
        values.sort(Values::compare);
        return values.get(Math.min(values.size() - 1, (int) (percent / 100 * values.size())));
    }
}
