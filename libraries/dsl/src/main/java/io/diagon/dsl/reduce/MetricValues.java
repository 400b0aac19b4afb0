package io.diagon.dsl.reduce;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.StatsPartial;
import io.diagon.script.runtime.JsonMaps;
import java.util.List;

/** Computes single values of metric aggregations, for the order of buckets and for pipeline aggregations. */
public final class MetricValues {
    private MetricValues() {}

    /** Returns the value at a path such as {@code price_stats.avg}, or NaN if there is none. */
    static double value(Aggregation parent, String path, List<PartialAggregation> partials) {
        for (int i = 0; i < parent.getSubAggregationsCount(); i++) {
            Aggregation sub = parent.getSubAggregations(i);
            String name = sub.getName();
            if (path.equals(name)) {
                return value(sub, "value", partials.get(i));
            }
            if (path.startsWith(name)) {
                String rest = path.substring(name.length());
                if (rest.startsWith(".")) {
                    return value(sub, rest.substring(1), partials.get(i));
                }
                if (rest.startsWith(">")) {
                    List<PartialAggregation> bucket =
                            partials.get(i).getFilters().getSubAggregationsList();
                    return value(sub, rest.substring(1), bucket);
                }
            }
        }
        return Double.NaN;
    }

    /**
     * Returns a value of a metric aggregation, or NaN if there are too few values.
     *
     * @param property the name of the value; {@code value} for an aggregation with a single one
     */
    public static double value(Aggregation aggregation, String property, PartialAggregation partial) {
        if (aggregation.hasFilters() || aggregation.hasNested() || aggregation.hasSampler() || aggregation.hasJoin()) {
            return partial.getFilters().getDocCounts(0); // only aggregations with one bucket order others
        }
        if (hasSingleValue(aggregation)) {
            boolean isNormalized =
                    property.equals("normalized_value") && partial.getPipeline().hasNormalizedValue();
            if (!isNormalized && !property.equals("value")) {
                throw unknown(property);
            }
            return isNormalized ? partial.getPipeline().getNormalizedValue() : singleValue(aggregation, partial);
        }
        return switch (aggregation.getKindCase()) {
            case STATS, EXTENDED_STATS -> extendedStats(aggregation, partial).property(property);
            case PERCENTILES, PERCENTILE_RANKS ->
                Percentiles.results(aggregation, partial).applyAsDouble(number(property));
            case SCRIPTED_METRIC -> {
                if (property.equals("value")
                        && JsonMaps.read(partial.getScriptedMetric().getValue(), MemoryAccount.ofDefinition())
                                instanceof Number number) {
                    yield number.doubleValue();
                }
                throw unknown(property);
            }
            case STRING_STATS -> new StringStats(partial.getStringStats()).value(property);
            case PIPELINE -> {
                if (partial.hasStats()) {
                    yield extendedStats(aggregation, partial).property(property);
                }
                int percent = aggregation.getPipeline().getPercentsList().indexOf(number(property));
                if (percent < 0) {
                    throw unknown(property);
                }
                yield partial.getPipeline().getPercentiles(percent);
            }
            default -> throw unknown(property);
        };
    }

    static SearchException unknown(String property) {
        return new SearchException(
                ErrorCode.ILLEGAL_ARGUMENT, "The aggregation has no value [" + property + "], or several");
    }

    private static double number(String property) {
        try {
            return Double.parseDouble(property);
        } catch (NumberFormatException other) {
            throw new SearchException(ErrorCode.NUMBER_FORMAT, "For input string: \"" + property + "\"", other);
        }
    }

    public static boolean hasSingleValue(Aggregation aggregation) {
        return switch (aggregation.getKindCase()) {
            case AVG, MIN, MAX, SUM, VALUE_COUNT, CARDINALITY, MEDIAN_ABSOLUTE_DEVIATION, WEIGHTED_AVG -> true;
            case PIPELINE ->
                switch (aggregation.getPipeline().getType()) {
                    case STATS_BUCKET, EXTENDED_STATS_BUCKET, PERCENTILES_BUCKET -> false;
                    default -> true;
                };
            default -> false;
        };
    }

    static double singleValue(Aggregation aggregation, PartialAggregation partial) {
        StatsPartial stats = partial.getStats();
        return switch (aggregation.getKindCase()) {
            case AVG -> average(stats);
            case MIN -> stats.getMin();
            case MAX -> stats.getMax();
            case SUM -> stats.getSum();
            case VALUE_COUNT -> stats.getCount();
            case CARDINALITY -> HyperLogLog.estimate(partial.getCardinality());
            case MEDIAN_ABSOLUTE_DEVIATION -> new TDigest(partial.getPercentiles()).medianAbsoluteDeviation();
            case WEIGHTED_AVG -> stats.getSum() / stats.getWeight();
            case PIPELINE -> partial.getPipeline().getValue();
            default -> Double.NaN;
        };
    }

    static ExtendedStats extendedStats(Aggregation aggregation, PartialAggregation partial) {
        return new ExtendedStats(
                partial.getStats(),
                aggregation.hasPipeline()
                        ? aggregation.getPipeline().getSigma()
                        : aggregation.getExtendedStats().getSigma());
    }

    static double average(StatsPartial stats) {
        return stats.getCount() == 0 ? Double.NaN : stats.getSum() / stats.getCount();
    }

    /** The results of {@code extended_stats}. They are NaN if there are too few values. */
    record ExtendedStats(StatsPartial partial, double sigma) {
        /** Throws ILLEGAL_ARGUMENT if there is no such value. */
        double property(String name) {
            return switch (name) {
                case "count" -> partial.getCount();
                case "min" -> partial.getMin();
                case "max" -> partial.getMax();
                case "avg" -> average();
                case "sum" -> partial.getSum();
                case "sum_of_squares" -> partial.getSumOfSquares();
                case "variance", "variance_population" -> variance();
                case "variance_sampling" -> varianceSampling();
                case "std_deviation", "std_deviation_population" -> deviation();
                case "std_deviation_sampling" -> deviationSampling();
                case "std_upper", "std_upper_population" -> bound(deviation(), 1);
                case "std_lower", "std_lower_population" -> bound(deviation(), -1);
                case "std_upper_sampling" -> bound(deviationSampling(), 1);
                case "std_lower_sampling" -> bound(deviationSampling(), -1);
                default -> throw unknown(name);
            };
        }

        private double squaredDifferences() {
            double sum = partial.getSum();
            return Math.max(0, partial.getSumOfSquares() - sum * sum / partial.getCount());
        }

        double variance() {
            return squaredDifferences() / partial.getCount();
        }

        double varianceSampling() {
            return squaredDifferences() / (partial.getCount() - 1);
        }

        double deviation() {
            return Math.sqrt(variance());
        }

        double deviationSampling() {
            return Math.sqrt(varianceSampling());
        }

        double average() {
            return MetricValues.average(partial);
        }

        double bound(double deviation, int sign) {
            return average() + sign * sigma * deviation;
        }
    }
}
