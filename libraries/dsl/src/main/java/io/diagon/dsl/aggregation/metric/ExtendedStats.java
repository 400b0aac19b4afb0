package io.diagon.dsl.aggregation.metric;

import static io.diagon.dsl.declaration.MemberType.NUMBER;

import io.diagon.dsl.aggregation.type.Input;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.ExtendedStatsAggregation;
import io.diagon.protocol.aggregation.StatsPartial;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** {@code extended_stats}. The engine computes the same values in {@code aggregate/stats.cpp}, to order buckets. */
final class ExtendedStats {
    static final double DEFAULT_SIGMA = 2;
    static final MemberType<Double> SIGMA = NUMBER.where(sigma -> sigma >= 0, "greater than or equal to 0");

    /** The suffixes of the names. Without one, a value is that of the population. */
    private static final List<String> VARIANTS = List.of("", "_population", "_sampling");

    private static final List<String> SPREADS = Stream.concat(
                    Stream.of("sum_of_squares"),
                    Stream.of("variance", "std_deviation")
                            .flatMap(name -> VARIANTS.stream().map(name::concat)))
            .toList();
    private static final List<String> BOUNDS = VARIANTS.stream()
            .flatMap(variant -> Stream.of("upper" + variant, "lower" + variant))
            .toList();

    private static final Members<ExtendedStatsAggregation.Builder> MEMBERS = Input.NUMBERS
            .members(ExtendedStatsAggregation.Builder::getSourceBuilder)
            .optional("sigma", MemberType.json("number", "1.5"), (stats, value, place) -> {
                try {
                    stats.setSigma(SIGMA.reader().apply(value, place));
                } catch (SearchException invalid) {
                    throw value.failedToParse("extended_stats", "sigma", invalid);
                }
            });

    static final Metric METRIC = withValues(
                    Metric.of(
                            "extended_stats",
                            Stats.EXAMPLE,
                            MEMBERS,
                            each -> each.getExtendedStatsBuilder().setSigma(DEFAULT_SIGMA)),
                    request -> request.getExtendedStats().getSigma())
            .mergedBy(Stats::merge)
            // OpenSearch has the bounds with a suffix only in paths.
            .ordersNotBy(name -> name.startsWith("std_upper_") || name.startsWith("std_lower_"))
            .formattedBy(request -> request.getExtendedStats().getSource().getFormat());

    private ExtendedStats() {}

    /** Adds the values and the response. */
    static Metric withValues(Metric metric, ToDoubleFunction<Aggregation> sigma) {
        Stats.withValues(metric).value("sum_of_squares", Stats.of(StatsPartial::getSumOfSquares));
        for (String variant : VARIANTS) {
            int correction = variant.equals("_sampling") ? 1 : 0;
            Metric.Reader deviation = Stats.of(stats -> Math.sqrt(variance(stats, correction)));
            IntFunction<Metric.Reader> bound = sign -> (request, result) -> Stats.average(result.getStats())
                    + sign * sigma.applyAsDouble(request) * deviation.read(request, result);
            metric.value("variance" + variant, Stats.of(stats -> variance(stats, correction)))
                    .value("std_deviation" + variant, deviation)
                    .value("std_upper" + variant, bound.apply(1))
                    .value("std_lower" + variant, bound.apply(-1));
        }
        return metric.writtenBy(ExtendedStats::write);
    }

    private static double variance(StatsPartial stats, int correction) {
        double sum = stats.getSum();
        return Math.max(0, stats.getSumOfSquares() - sum * sum / stats.getCount()) / (stats.getCount() - correction);
    }

    private static void write(MetricWriter out) {
        boolean isEmpty = Stats.isEmpty(out);
        Stats.write(out);
        SPREADS.forEach(name -> out.writeNumber(name, isEmpty, out.value(name)));
        out.json().writeObjectPropertyStart("std_deviation_bounds");
        BOUNDS.forEach(name -> out.writeNumber(name, isEmpty, out.value("std_" + name)));
        out.json().writeEndObject();
        if (!isEmpty && out.formatter().hasStringForm()) {
            SPREADS.forEach(name -> out.writeText(name, out.value(name)));
            out.json().writeObjectPropertyStart("std_deviation_bounds_as_string");
            BOUNDS.forEach(name ->
                    out.json().writeStringProperty(name, out.formatter().text(out.value("std_" + name))));
            out.json().writeEndObject();
        }
    }
}
