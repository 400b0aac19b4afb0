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
    public static final int BYTES = 88;

    private static final int BYTES_OF_AN_ENTRY = 48;

    /** These need all their distinct values at once, or in the order of the input. */
    private static final Set<Aggregate> NEVER_DEFERRED =
            Set.of(Aggregate.VALUES, Aggregate.TAKE, Aggregate.FIRST, Aggregate.LAST);

    private final Aggregate function;
    private final @Nullable Set<Object> distinct;
    private @Nullable List<Object> kept;
    private @Nullable Object chosen;
    /** The bytes of the largest chosen value. */
    private long paid;

    private long count;
    private long sortedCount;
    private long wholeSum;
    /** The second argument: for {@code EARLIEST} and {@code LATEST}, that of the chosen row. */
    private Object parameter = 0L;

    /** Kahan's summation for sums, as in the engine. Welford's mean and squared deviations for variances. */
    private double first;

    private double second;

    /** An account that takes the values of accumulators when the heap is short, and returns them before the results. */
    public interface Overflow extends MemoryAccount {
        /** Once true, it stays true. */
        boolean isFull();

        /** Calls {@link #addDistinct} once for each distinct value. */
        void deferDistinct(Accumulator owner, Object value);

        /** Later calls {@link #addSorted} for each value, in ascending order. */
        void deferSorted(Accumulator owner, Object value);
    }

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
        if (distinct == null) {
            addDistinct(value, memory);
        } else if (memory instanceof Overflow overflow && overflow.isFull() && !NEVER_DEFERRED.contains(function)) {
            if (!distinct.contains(value)) {
                overflow.deferDistinct(this, value);
            }
        } else if (distinct.add(value)) {
            memory.add(BYTES_OF_AN_ENTRY + Values.bytes(value), "distinct values");
            addDistinct(value, memory);
        }
    }

    /** Adds one value without a check for duplicates. */
    public void addDistinct(Object value, MemoryAccount memory) {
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
                if (function == Aggregate.PERCENTILE && memory instanceof Overflow overflow && overflow.isFull()) {
                    kept.add(value);
                    kept.forEach(each -> overflow.deferSorted(this, each));
                    kept.clear();
                } else if (function == Aggregate.PERCENTILE || count <= Values.toLong(parameter)) {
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

    /** Takes the next value of a percentile from an {@link Overflow}. */
    public void addSorted(Object value, MemoryAccount memory) {
        if (sortedCount++ == rank()) {
            choose(value, memory);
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
            case PERCENTILE -> sortedCount > 0 ? chosen : percentile(Objects.requireNonNull(kept));
        };
    }

    private Object percentile(List<Object> values) {
        values.sort(Values::compare);
        return values.get((int) rank());
    }

    private long rank() {
        double percent = Values.toDouble(parameter);
        if (percent < 0 || percent > 100) {
            throw invalid("a percentile must be from 0 to 100 [" + percent + "]");
        }
        return Math.min(count - 1, (long) (percent / 100 * count));
    }
}
