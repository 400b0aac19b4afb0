package io.diagon.sql.function;

import static io.diagon.error.SearchException.invalid;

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
    /** The bytes of the largest chosen value. */
    private long paid;

    private long count;
    private long wholeSum;
    /** The second argument: for {@code EARLIEST} and {@code LATEST}, that of the chosen row. */
    private Object parameter = 0L;

    /** Kahan's summation for sums, as in the engine. Welford's mean and squared deviations for variances. */
    private double first;

    private double second;

    public Accumulator(Aggregate function, boolean isDistinct) {
        this.function = function;
        this.distinct = isDistinct || function == Aggregate.VALUES ? new HashSet<>() : null;
    }

    /** @param argument the second argument; null: none */
    public void add(@Nullable Object value, @Nullable Object argument, MemoryAccount memory) {
        Object option = Values.unwrap(argument);
        if (function == Aggregate.EARLIEST || function == Aggregate.LATEST) {
            if (value != null
                    && Values.unwrap(value) != null
                    && option != null
                    && (count++ == 0
                            || Values.compare(option, parameter) * (function == Aggregate.LATEST ? 1 : -1) > 0)) {
                memory.add(Math.max(0, Values.bytes(option) - Values.bytes(parameter)), "groups");
                parameter = option;
                choose(value, memory);
            }
            return;
        }
        if (option != null) {
            parameter = option instanceof Number ? option : Values.toNumber(option);
        }
        if (function == Aggregate.SINGLE_VALUE) {
            if (++count > 1) {
                throw invalid("a subquery that is used as a value has more than one row");
            }
            chosen = value;
        } else if (value instanceof List) {
            boolean countsRows = function == Aggregate.COUNT && distinct == null;
            Values.each(value).limit(countsRows ? 1 : Long.MAX_VALUE).forEach(each -> addOne(each, memory));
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
            case COUNT, EARLIEST, LATEST, VALUES, SINGLE_VALUE -> {}
            case FIRST, LAST -> choose(chosen == null || function == Aggregate.LAST ? value : chosen, memory);
            case SUM, AVG -> addToSum(value);
            case MIN, MAX -> {
                if (chosen == null
                        || (function == Aggregate.MIN
                                ? Values.compare(value, chosen) < 0
                                : Values.compare(value, chosen) > 0)) {
                    choose(value, memory);
                }
            }
            case PERCENTILE, TAKE -> {
                kept = kept == null ? new ArrayList<>() : kept;
                if (function == Aggregate.PERCENTILE || count <= Values.toLong(parameter)) {
                    memory.add(Long.BYTES + Values.bytes(value), "values of an aggregate");
                    kept.add(value);
                }
            }
            case VAR_POP, VAR_SAMP, STDDEV_POP, STDDEV_SAMP -> {
                double deviation = Values.toDouble(value) - first;
                first += deviation / count;
                second += deviation * (Values.toDouble(value) - first);
            }
        }
    }

    private void choose(Object value, MemoryAccount memory) {
        long growth = Values.bytes(value) - paid;
        if (growth > 0) {
            memory.add(growth, "groups");
            paid += growth;
        }
        chosen = value;
    }

    private void addToSum(Object value) {
        if (function == Aggregate.SUM && (value instanceof Long || value instanceof Boolean)) {
            try {
                wholeSum = Math.addExact(wholeSum, Values.toLong(value));
            } catch (ArithmeticException overflow) {
                throw invalid("a sum is out of the range of a long");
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
            case MIN, MAX, FIRST, LAST, EARLIEST, LATEST, SINGLE_VALUE -> chosen;
            case TAKE -> List.copyOf(Objects.requireNonNull(kept));
            case VALUES ->
                Objects.requireNonNull(distinct).stream()
                        .sorted(Values::compare)
                        .limit(parameter instanceof Number limit && limit.longValue() > 0 ? limit.longValue() : count)
                        .toList();
            case VAR_POP -> second / count;
            case VAR_SAMP -> second / (count - 1);
            case STDDEV_POP -> Math.sqrt(second / count);
            case STDDEV_SAMP -> Math.sqrt(second / (count - 1));
            case PERCENTILE -> percentile(Objects.requireNonNull(kept));
        };
    }

    private Object percentile(List<Object> values) {
        double percent = Values.toDouble(parameter);
        if (percent < 0 || percent > 100) {
            throw invalid("a percentile must be from 0 to 100 [" + percent + "]");
        }
        values.sort(Values::compare);
        return values.get(Math.min(values.size() - 1, (int) (percent / 100 * values.size())));
    }
}
