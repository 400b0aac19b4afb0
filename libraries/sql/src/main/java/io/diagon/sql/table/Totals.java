package io.diagon.sql.table;

import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.aggregation.Table;
import io.diagon.sql.function.Aggregate;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.Arrays;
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
     * @param groups the group of each row of the page; -1: the row does not count
     */
    public abstract void merge(GroupPage page, int column, int[] groups, MemoryAccount memory);

    private interface Cell {
        void accept(int group, long value);
    }

    private static void forEachCell(GroupPage page, int column, int[] groups, Cell cell) {
        int first = 0;
        for (Table table : page.tables) {
            PackedLongs values = new PackedLongs(table.getColumns(column).getValues());
            for (int row = 0; row < table.getRows(); row++) {
                if (groups[first + row] >= 0) {
                    cell.accept(groups[first + row], values.get(row));
                }
            }
            first += table.getRows();
        }
    }

    /** Of rows, or of distinct values. Two pages have no distinct value in common. */
    private static final class Counts extends Totals {
        private long[] counts = {};

        @Override
        void resize(int groups) {
            counts = Arrays.copyOf(counts, groups);
        }

        @Override
        public void merge(GroupPage page, int column, int[] groups, MemoryAccount memory) {
            if (page.tables.stream().noneMatch(table -> table.getColumns(column).hasEnds())) {
                forEachCell(page, column, groups, (group, count) -> counts[group] += count);
                return;
            }
            MergedColumn values = new MergedColumn(page.tables, column, page.memory);
            int[] owners = page.groupOfEachElement(column, groups);
            RowNumbers pairs = RowNumbers.of(owners.length, new MergedColumn[] {values}, owners, page.memory);
            for (int i = 0; i < pairs.count(); i++) {
                int group = owners[pairs.firstRows()[i]];
                if (group >= 0) {
                    counts[group]++;
                }
            }
        }

        @Override
        public Object get(int group) {
            return counts[group];
        }

        @Override
        public boolean isNull(int group) {
            return false;
        }

        @Override
        public int compare(int one, int other) {
            return Long.compare(counts[one], counts[other]);
        }
    }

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
        public void merge(GroupPage page, int column, int[] groups, MemoryAccount memory) {
            forEachCell(page, column, groups, (group, count) -> counts[group] += count);
            forEachCell(page, column + 1, groups, (group, low) -> {
                long sum = lows[group] + low;
                carries[group] += ((lows[group] ^ sum) & (low ^ sum)) < 0 ? Long.signum(low) : 0;
                lows[group] = sum;
            });
            forEachCell(page, column + 2, groups, (group, carry) -> carries[group] += carry);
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
        public void merge(GroupPage page, int column, int[] groups, MemoryAccount memory) {
            forEachCell(page, column, groups, (group, count) -> counts[group] += count);
            forEachCell(page, column + 1, groups, (group, sum) -> sums[group] += Encoding.toDouble(sum));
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
        public void merge(GroupPage page, int column, int[] groups, MemoryAccount memory) {
            MergedColumn all = new MergedColumn(page.tables, column, page.memory);
            int[] best = new int[chosen.length];
            Arrays.fill(best, -1);
            for (int row = 0; row < groups.length; row++) {
                int group = groups[row];
                if (group >= 0
                        && !all.nulls[row]
                        && (best[group] < 0
                                || Integer.signum(Long.compare(all.values[row], all.values[best[group]])) == sign)) {
                    best[group] = row;
                }
            }
            for (int group = 0; group < best.length; group++) {
                Object value = best[group] < 0 ? null : all.get(best[group], encoding);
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
