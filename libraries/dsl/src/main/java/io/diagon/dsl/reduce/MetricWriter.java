package io.diagon.dsl.reduce;

import io.diagon.dsl.format.ValueFormatter;
import io.diagon.dsl.json.RawJson;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.PercentilesAggregation;
import io.diagon.protocol.aggregation.PipelineResult;
import io.diagon.protocol.aggregation.StatsPartial;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import tools.jackson.core.JsonGenerator;

/** Writes the results of metric aggregations. Without any values, results such as the average are null. */
final class MetricWriter {
    /** The names of values that have a text too. */
    private static final List<String> EXTENDED_STATS = List.of(
            "sum_of_squares",
            "variance",
            "variance_population",
            "variance_sampling",
            "std_deviation",
            "std_deviation_population",
            "std_deviation_sampling");

    private static final List<String> BOUNDS =
            List.of("upper", "lower", "upper_population", "lower_population", "upper_sampling", "lower_sampling");

    private final JsonGenerator json;

    MetricWriter(JsonGenerator json) {
        this.json = json;
    }

    void write(Aggregation aggregation, PartialAggregation partial) {
        ValueFormatter formatter = new ValueFormatter(partial.getFormat(), format(aggregation), ZoneOffset.UTC);
        StatsPartial stats = partial.getStats();
        boolean empty = stats.getCount() == 0;
        switch (aggregation.getKindCase()) {
            case AVG -> writeValue(formatter, empty, MetricValues.average(stats));
            case MIN -> writeValue(formatter, empty, stats.getMin());
            case MAX -> writeValue(formatter, empty, stats.getMax());
            case SUM -> writeValue(formatter, false, stats.getSum());
            case VALUE_COUNT -> json.writeNumberProperty("value", stats.getCount());
            case CARDINALITY -> json.writeNumberProperty("value", HyperLogLog.estimate(partial.getCardinality()));
            case STATS -> stats(formatter, stats);
            case EXTENDED_STATS -> {
                stats(formatter, stats);
                extended(formatter, MetricValues.extendedStats(aggregation, partial));
            }
            case MEDIAN_ABSOLUTE_DEVIATION, WEIGHTED_AVG ->
                writeFiniteValue(formatter, "value", MetricValues.singleValue(aggregation, partial));
            case STRING_STATS ->
                new StringStats(partial.getStringStats())
                        .write(aggregation.getStringStats().getShowDistribution(), json);
            case MATRIX_STATS -> MatrixStats.write(aggregation.getMatrixStats(), partial.getMatrixStats(), json);
            case PIPELINE -> pipeline(aggregation, partial, formatter);
            case SCRIPTED_METRIC ->
                RawJson.write(
                        json.writeName("value"), partial.getScriptedMetric().getValue());
            case GEO_BOUNDS ->
                GeoMetrics.write(
                        partial.getGeoBounds(), aggregation.getGeoBounds().getWrapLongitude(), json);
            case GEO_CENTROID -> GeoMetrics.write(partial.getGeoCentroid(), json);
            case PERCENTILES, PERCENTILE_RANKS -> {
                PercentilesAggregation request = Percentiles.request(aggregation);
                DoubleUnaryOperator results = Percentiles.results(aggregation, partial);
                List<Double> values = request.getPercentsList().stream()
                        .map(results::applyAsDouble)
                        .toList();
                percentiles(request.getPercentsList(), values, request.getKeyed(), false, formatter);
            }
            default -> {}
        }
    }

    private void pipeline(Aggregation aggregation, PartialAggregation partial, ValueFormatter formatter) {
        PipelineResult result = partial.getPipeline();
        switch (aggregation.getPipeline().getType()) {
            case STATS_BUCKET -> stats(formatter, partial.getStats());
            case EXTENDED_STATS_BUCKET -> {
                stats(formatter, partial.getStats());
                extended(formatter, MetricValues.extendedStats(aggregation, partial));
            }
            case PERCENTILES_BUCKET ->
                percentiles(
                        aggregation.getPipeline().getPercentsList(),
                        result.getPercentilesList(),
                        aggregation.getPipeline().getKeyed(),
                        true,
                        formatter);
            case MIN_BUCKET, MAX_BUCKET -> {
                writeFiniteValue(formatter, "value", result.getValue());
                json.writeArrayPropertyStart("keys");
                result.getKeysList().forEach(json::writeString);
                json.writeEndArray();
            }
            default -> {
                writeFiniteValue(formatter, "value", result.getValue());
                if (result.hasNormalizedValue()) {
                    writeFiniteValue(formatter, "normalized_value", result.getNormalizedValue());
                }
            }
        }
    }

    /** Writes null instead of NaN and infinity. */
    private void writeFiniteValue(ValueFormatter formatter, String name, double value) {
        boolean isFinite = Double.isFinite(value);
        writeNumberOrNull(name, !isFinite, value);
        if (isFinite && formatter.hasStringForm()) {
            json.writeStringProperty(name + "_as_string", formatter.text(value));
        }
    }

    private void writeValue(ValueFormatter formatter, boolean empty, double value) {
        writeNumberOrNull("value", empty, value);
        if (!empty && formatter.hasStringForm()) {
            json.writeStringProperty("value_as_string", formatter.text(value));
        }
    }

    private void writeNumberOrNull(String name, boolean isNull, double value) {
        if (isNull) {
            json.writeNullProperty(name);
        } else {
            json.writeNumberProperty(name, value);
        }
    }

    private void stats(ValueFormatter formatter, StatsPartial stats) {
        boolean empty = stats.getCount() == 0;
        json.writeNumberProperty("count", stats.getCount());
        writeNumberOrNull("min", empty, stats.getMin());
        writeNumberOrNull("max", empty, stats.getMax());
        writeNumberOrNull("avg", empty, MetricValues.average(stats));
        json.writeNumberProperty("sum", stats.getSum());
        if (!empty && formatter.hasStringForm()) {
            json.writeStringProperty("min_as_string", formatter.text(stats.getMin()));
            json.writeStringProperty("max_as_string", formatter.text(stats.getMax()));
            json.writeStringProperty("avg_as_string", formatter.text(MetricValues.average(stats)));
            json.writeStringProperty("sum_as_string", formatter.text(stats.getSum()));
        }
    }

    private void extended(ValueFormatter formatter, MetricValues.ExtendedStats stats) {
        boolean empty = stats.partial().getCount() == 0;
        double deviation = stats.deviation();
        double sampling = stats.deviationSampling();
        writeNumberOrNull("sum_of_squares", empty, stats.partial().getSumOfSquares());
        writeNumberOrNull("variance", empty, stats.variance());
        writeNumberOrNull("variance_population", empty, stats.variance());
        writeNumberOrNull("variance_sampling", empty, stats.varianceSampling());
        writeNumberOrNull("std_deviation", empty, deviation);
        writeNumberOrNull("std_deviation_population", empty, deviation);
        writeNumberOrNull("std_deviation_sampling", empty, sampling);
        json.writeObjectPropertyStart("std_deviation_bounds");
        writeNumberOrNull("upper", empty, stats.bound(deviation, 1));
        writeNumberOrNull("lower", empty, stats.bound(deviation, -1));
        writeNumberOrNull("upper_population", empty, stats.bound(deviation, 1));
        writeNumberOrNull("lower_population", empty, stats.bound(deviation, -1));
        writeNumberOrNull("upper_sampling", empty, stats.bound(sampling, 1));
        writeNumberOrNull("lower_sampling", empty, stats.bound(sampling, -1));
        json.writeEndObject();
        if (empty || !formatter.hasStringForm()) {
            return;
        }
        for (String name : EXTENDED_STATS) {
            json.writeStringProperty(name + "_as_string", formatter.text(stats.property(name)));
        }
        json.writeObjectPropertyStart("std_deviation_bounds_as_string");
        for (String name : BOUNDS) {
            json.writeStringProperty(name, formatter.text(stats.property("std_" + name)));
        }
        json.writeEndObject();
    }

    /** @param ofBuckets whether the texts of {@code percentiles_bucket} are written, which have other names */
    private void percentiles(
            List<Double> keys, List<Double> values, boolean keyed, boolean ofBuckets, ValueFormatter formatter) {
        if (keyed) {
            json.writeObjectPropertyStart("values");
        } else {
            json.writeArrayPropertyStart("values");
        }
        for (int i = 0; i < keys.size(); i++) {
            double value = values.get(i);
            String key = Double.toString(keys.get(i));
            if (!keyed) {
                json.writeStartObject();
                json.writeNumberProperty("key", keys.get(i));
            }
            writeNumberOrNull(keyed ? key : "value", Double.isNaN(value), value);
            if (!Double.isNaN(value) && formatter.hasStringForm()) {
                json.writeStringProperty((keyed || ofBuckets ? key : "value") + "_as_string", formatter.text(value));
            }
            if (!keyed) {
                json.writeEndObject();
            }
        }
        if (keyed) {
            json.writeEndObject();
        } else {
            json.writeEndArray();
        }
    }

    /** Returns the format of the request; empty: that of the field. */
    private static String format(Aggregation aggregation) {
        return switch (aggregation.getKindCase()) {
            case AVG -> aggregation.getAvg().getFormat();
            case MIN -> aggregation.getMin().getFormat();
            case MAX -> aggregation.getMax().getFormat();
            case SUM -> aggregation.getSum().getFormat();
            case VALUE_COUNT -> aggregation.getValueCount().getFormat();
            case STATS -> aggregation.getStats().getFormat();
            case EXTENDED_STATS -> aggregation.getExtendedStats().getSource().getFormat();
            case PERCENTILES, PERCENTILE_RANKS ->
                Percentiles.request(aggregation).getSource().getFormat();
            case MEDIAN_ABSOLUTE_DEVIATION ->
                aggregation.getMedianAbsoluteDeviation().getSource().getFormat();
            case WEIGHTED_AVG -> aggregation.getWeightedAvg().getValue().getFormat();
            case PIPELINE -> aggregation.getPipeline().getFormat();
            default -> "";
        };
    }
}
