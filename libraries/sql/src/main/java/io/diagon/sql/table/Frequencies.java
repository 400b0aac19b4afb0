package io.diagon.sql.table;

import io.diagon.memory.MemoryAccount;
import io.diagon.sql.function.Aggregate;
import io.diagon.sql.value.Values;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The aggregates that follow exactly from the distinct numbers of a group and their frequencies. */
abstract class Frequencies extends Totals {
    @Override
    public int width() {
        return 2;
    }

    /** Several shards may add the same value. */
    abstract void add(int group, long value, long frequency, MemoryAccount memory);

    @Override
    public void merge(GroupBatch batch, int column, int[] groups, MemoryAccount memory) {
        MergedColumn values = batch.page.column(column);
        MergedColumn frequencies = batch.page.column(column + 1);
        for (int row = 0; row < groups.length; row++) {
            MergedColumn.Part own = values.of(batch.tables[row]);
            int end = groups[row] < 0 ? 0 : own.start(batch.position(row) + 1);
            for (int i = own.start(batch.position(row)); i < end; i++) {
                add(groups[row], own.value(i), frequencies.of(batch.tables[row]).value(i), memory);
            }
        }
    }

    static final class Percentiles extends Frequencies {
        private final Encoding encoding;
        private final double percent;

        /** By group: values and their frequencies in turn, in the first {@code lengths[group]} places. */
        private long[][] pairs = {};

        private int[] lengths = {};

        Percentiles(Encoding encoding, double percent) {
            this.encoding = encoding;
            this.percent = percent;
        }

        @Override
        void resize(int groups) {
            pairs = Arrays.copyOf(pairs, groups);
            Arrays.fill(pairs, lengths.length, groups, new long[0]);
            lengths = Arrays.copyOf(lengths, groups);
        }

        @Override
        void add(int group, long value, long frequency, MemoryAccount memory) {
            if (lengths[group] == pairs[group].length) {
                memory.add(Long.BYTES * (lengths[group] + 4L), "values of a percentile");
                pairs[group] = Arrays.copyOf(pairs[group], 2 * lengths[group] + 2);
            }
            pairs[group][lengths[group]++] = value;
            pairs[group][lengths[group]++] = frequency;
        }

        @Override
        public @Nullable Object get(int group) {
            if (lengths[group] > 2) {
                pairs[group][0] = select(pairs[group], lengths[group]);
                lengths[group] = 2;
            }
            return lengths[group] == 0 ? null : encoding.decode(pairs[group][0]);
        }

        /** Quickselect with weights. It overwrites the pairs. */
        private long select(long[] all, int size) {
            long count = weight(all, size, _ -> true);
            long rank = Math.min(count - 1, (long) (percent / 100 * count));
            for (int length = size; ; ) {
                long pivot = all[2 * ThreadLocalRandom.current().nextInt(length / 2)];
                long upToPivot = weight(all, length, value -> value <= pivot);
                boolean isAbove = rank >= upToPivot;
                if (!isAbove && rank >= weight(all, length, value -> value < pivot)) {
                    return pivot;
                }
                rank -= isAbove ? upToPivot : 0;
                int kept = 0;
                for (int i = 0; i < length; i += 2) {
                    if (isAbove ? all[i] > pivot : all[i] < pivot) {
                        all[kept++] = all[i];
                        all[kept++] = all[i + 1];
                    }
                }
                length = kept;
            }
        }

        private static long weight(long[] all, int length, LongPredicate counts) {
            long sum = 0;
            for (int i = 0; i < length; i += 2) {
                sum += counts.test(all[i]) ? all[i + 1] : 0;
            }
            return sum;
        }
    }

    /** Welford's mean and squared deviations, with weights (West, Updating Mean and Variance Estimates, 1979). */
    static final class Variances extends Frequencies {
        private final Aggregate function;
        private final Encoding encoding;
        private long[] counts = {};
        private double[] means = {};
        private double[] squares = {};

        Variances(Aggregate function, Encoding encoding) {
            this.function = function;
            this.encoding = encoding;
        }

        @Override
        void resize(int groups) {
            counts = Arrays.copyOf(counts, groups);
            means = Arrays.copyOf(means, groups);
            squares = Arrays.copyOf(squares, groups);
        }

        @Override
        void add(int group, long value, long frequency, MemoryAccount memory) {
            double deviation = Values.toDouble(encoding.decode(value)) - means[group];
            double shift = deviation * ((double) frequency / (counts[group] + frequency));
            squares[group] += counts[group] * deviation * shift;
            means[group] += shift;
            counts[group] += frequency;
        }

        @Override
        public @Nullable Object get(int group) {
            long divisor =
                    counts[group] - (function == Aggregate.VAR_SAMP || function == Aggregate.STDDEV_SAMP ? 1 : 0);
            double variance = squares[group] / divisor;
            return divisor <= 0
                    ? null
                    : function == Aggregate.VAR_POP || function == Aggregate.VAR_SAMP ? variance : Math.sqrt(variance);
        }
    }
}
