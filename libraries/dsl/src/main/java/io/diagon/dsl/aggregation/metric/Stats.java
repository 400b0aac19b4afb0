package io.diagon.dsl.aggregation.metric;

import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.dsl.aggregation.type.Input;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.StatsPartial;
import io.diagon.protocol.aggregation.ValueSource;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** {@code stats}, and the metrics that have one of its values. */
final class Stats {
    static final String EXAMPLE = "{'field': 'price'}";

    static final Metric AVG = single("avg", Aggregation.Builder::getAvgBuilder, Aggregation::getAvg, Stats::average);
    static final Metric MIN =
            single("min", Aggregation.Builder::getMinBuilder, Aggregation::getMin, StatsPartial::getMin);
    static final Metric MAX =
            single("max", Aggregation.Builder::getMaxBuilder, Aggregation::getMax, StatsPartial::getMax);
    static final Metric SUM = single(
                    "sum", Aggregation.Builder::getSumBuilder, Aggregation::getSum, StatsPartial::getSum)
            .writtenBy(out -> out.write(Metric.VALUE, false, out.value(Metric.VALUE)));
    static final Metric VALUE_COUNT = Metric.of(
                    "value_count", "{'field': 'tag'}", Input.KEYS.members(), Aggregation.Builder::getValueCountBuilder)
            .mergedBy(Stats::merge)
            .value(Metric.VALUE, of(StatsPartial::getCount))
            .writtenBy(out -> out.writeCount(Metric.VALUE));
    static final Metric STATS =
            withValues(metric("stats", Aggregation.Builder::getStatsBuilder, Aggregation::getStats));

    private Stats() {}

    private static Metric metric(
            String name,
            Function<Aggregation.Builder, ValueSource.Builder> start,
            Function<Aggregation, ValueSource> source) {
        return Metric.of(name, EXAMPLE, Input.NUMBERS.members(), start)
                .mergedBy(Stats::merge)
                .formattedBy(source.andThen(ValueSource::getFormat));
    }

    private static Metric single(
            String name,
            Function<Aggregation.Builder, ValueSource.Builder> start,
            Function<Aggregation, ValueSource> source,
            ToDoubleFunction<StatsPartial> value) {
        return metric(name, start, source)
                .value(Metric.VALUE, of(value))
                .writtenBy(out -> out.write(Metric.VALUE, isEmpty(out), out.value(Metric.VALUE)));
    }

    /** Adds the values and the response of {@code stats}. */
    static Metric withValues(Metric metric) {
        return metric.value("count", of(StatsPartial::getCount))
                .value("min", of(StatsPartial::getMin))
                .value("max", of(StatsPartial::getMax))
                .value("avg", of(Stats::average))
                .value("sum", of(StatsPartial::getSum))
                .writtenBy(Stats::write);
    }

    static Metric.Reader of(ToDoubleFunction<StatsPartial> value) {
        return (_, result) -> value.applyAsDouble(result.getStats());
    }

    static double average(StatsPartial stats) {
        return stats.getCount() == 0 ? Double.NaN : stats.getSum() / stats.getCount();
    }

    static boolean isEmpty(MetricWriter out) {
        return out.result().getStats().getCount() == 0;
    }

    static void write(MetricWriter out) {
        List<String> names = List.of("min", "max", "avg", "sum");
        out.writeCount("count");
        names.forEach(name -> out.writeNumber(name, isEmpty(out) && !name.equals("sum"), out.value(name)));
        if (!isEmpty(out) && out.formatter().hasStringForm()) {
            names.forEach(name -> out.writeText(name, out.value(name)));
        }
    }

    /** Sums by the method of Kahan and Neumaier. */
    static void merge(Aggregation request, List<EncodedPartial> partials, PartialAggregation.Builder merged) {
        long count = 0;
        double min = Double.POSITIVE_INFINITY;
        double max = Double.NEGATIVE_INFINITY;
        CompensatedSum sum = new CompensatedSum();
        CompensatedSum squares = new CompensatedSum();
        CompensatedSum weight = new CompensatedSum();
        for (StatsPartial shard : EncodedPartial.readAll(partials, StatsPartial.parser())) {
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
        merged.setStats(StatsPartial.newBuilder()
                .setCount(count)
                .setMin(min)
                .setMax(max)
                .setSum(sum.value())
                .setSumOfSquares(squares.value())
                .setWeight(weight.value()));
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
