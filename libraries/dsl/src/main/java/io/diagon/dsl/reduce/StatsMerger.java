package io.diagon.dsl.reduce;

import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.StatsPartial;
import java.util.List;

/** Merges {@code stats}, with sums by Kahan and Neumaier summation. */
final class StatsMerger {
    private StatsMerger() {}

    static StatsPartial merge(List<PartialAggregation> partials) {
        long count = 0;
        double min = Double.POSITIVE_INFINITY;
        double max = Double.NEGATIVE_INFINITY;
        CompensatedSum sum = new CompensatedSum();
        CompensatedSum squares = new CompensatedSum();
        CompensatedSum weight = new CompensatedSum();
        for (PartialAggregation partial : partials) {
            StatsPartial shard = partial.getStats();
            if (shard.getCount() == 0) {
                continue;
            }
            min = Math.min(min, shard.getMin());
            max = Math.max(max, shard.getMax());
            sum.add(shard.getSum());
            squares.add(shard.getSumOfSquares());
            weight.add(shard.getWeight());
            count += shard.getCount();
        }
        return StatsPartial.newBuilder()
                .setCount(count)
                .setMin(min)
                .setMax(max)
                .setSum(sum.value())
                .setSumOfSquares(squares.value())
                .setWeight(weight.value())
                .build();
    }

    private static final class CompensatedSum {
        private double sum;
        private double compensation;

        void add(double value) {
            double next = sum + value;
            if (Double.isFinite(next)) {
                compensation += Math.abs(sum) >= Math.abs(value) ? (sum - next) + value : (value - next) + sum;
            }
            sum = next;
        }

        double value() {
            return sum + compensation;
        }
    }
}
