package io.diagon.sql.table;

import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.sql.function.Aggregate;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** One aggregate of all groups. It merges the columns of a {@code TableAggregation.Measure}. Not thread-safe. */
public abstract class Totals implements GroupColumn {
    /** The groups that are paid for. */
    private int size;

    /**
     * @param encoding that of the operand
     * @param percent of a percentile
     */
    public static Totals of(Aggregate function, Encoding encoding, double percent) {
        return switch (function) {
            case COUNT -> new Counts();
            case MIN, MAX -> new Extremes(encoding, function == Aggregate.MAX ? 1 : -1);
            case SUM, AVG ->
                encoding.type() == Type.FLOAT || encoding.type() == Type.DOUBLE
                        ? new DoubleSums(function == Aggregate.AVG)
                        : new LongSums(function == Aggregate.AVG);
            case PERCENTILE -> new Frequencies.Percentiles(encoding, percent);
            default -> new Frequencies.Variances(function, encoding);
        };
    }

    /** The number of its columns in a table. */
    public int width() {
        return 1;
    }

    /** @param memory lives as long as these totals, also in {@link #merge} */
    public final void grow(int groups, MemoryAccount memory) {
        memory.add((long) Long.BYTES * width() * (groups - size), "groups");
        size = groups;
        resize(groups);
    }

    abstract void resize(int groups);

    /**
     * @param column the position of its first column
     * @param groups the group of each row of the batch; -1: the row does not count
     */
    public abstract void merge(GroupBatch batch, int column, int[] groups, MemoryAccount memory);

    /** A sum is {@code low + carry * 2^64}. */
    private static final class LongSums extends Totals {
        private final boolean isAverage;
        private long[] counts = {};
        private long[] lows = {};
        private long[] carries = {};

        LongSums(boolean isAverage) {
            this.isAverage = isAverage;
        }

        @Override
        public int width() {
            return 3;
        }

        @Override
        void resize(int groups) {
            counts = Arrays.copyOf(counts, groups);
            lows = Arrays.copyOf(lows, groups);
            carries = Arrays.copyOf(carries, groups);
        }

        @Override
        public void merge(GroupBatch batch, int column, int[] groups, MemoryAccount memory) {
            batch.addCells(column, groups, counts);
            batch.forEachCell(column + 1, groups, (group, low) -> {
                long sum = lows[group] + low;
                carries[group] += ((lows[group] ^ sum) & (low ^ sum)) < 0 ? Long.signum(low) : 0;
                lows[group] = sum;
            });
            batch.addCells(column + 2, groups, carries);
        }

        @Override
        public @Nullable Object get(int group) {
            if (counts[group] == 0 || isAverage) {
                return counts[group] == 0 ? null : (lows[group] + carries[group] * 0x1p64) / counts[group];
            }
            if (carries[group] != 0) {
                throw SearchException.invalid("a sum is out of the range of a long");
            }
            return lows[group];
        }
    }

    private static final class DoubleSums extends Totals {
        private final boolean isAverage;
        private long[] counts = {};
        private double[] sums = {};

        DoubleSums(boolean isAverage) {
            this.isAverage = isAverage;
        }

        @Override
        public int width() {
            return 2;
        }

        @Override
        void resize(int groups) {
            counts = Arrays.copyOf(counts, groups);
            sums = Arrays.copyOf(sums, groups);
        }

        @Override
        public void merge(GroupBatch batch, int column, int[] groups, MemoryAccount memory) {
            batch.addCells(column, groups, counts);
            batch.forEachCell(column + 1, groups, (group, sum) -> sums[group] += Encoding.toDouble(sum));
        }

        @Override
        public @Nullable Object get(int group) {
            return counts[group] == 0 || !Double.isFinite(sums[group])
                    ? null
                    : sums[group] / (isAverage ? counts[group] : 1);
        }
    }

    private static final class Extremes extends Totals {
        private final Encoding encoding;

        /** That of the comparison of a better value with a worse one. */
        private final int sign;

        private @Nullable Object[] chosen = {};

        Extremes(Encoding encoding, int sign) {
            this.encoding = encoding;
            this.sign = sign;
        }

        @Override
        void resize(int groups) {
            chosen = Arrays.copyOf(chosen, groups);
        }

        @Override
        public void merge(GroupBatch batch, int column, int[] groups, MemoryAccount memory) {
            long[] best = new long[chosen.length];
            BitSet found = new BitSet();
            batch.forEachCell(column, groups, (group, value) -> {
                if (!found.get(group) || Integer.signum(Long.compare(value, best[group])) == sign) {
                    found.set(group);
                    best[group] = value;
                }
            });
            MergedColumn all = batch.page.column(column);
            for (int group = 0; group < best.length; group++) {
                Object value = found.get(group) ? all.decode(best[group], encoding) : null;
                Object before = chosen[group];
                if (value != null && (before == null || Values.compare(value, before) * sign > 0)) {
                    memory.add(Values.bytes(value), "groups");
                    chosen[group] = value;
                }
            }
        }

        @Override
        public @Nullable Object get(int group) {
            return chosen[group];
        }
    }
}
