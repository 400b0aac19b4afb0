package io.diagon.dsl.aggregation;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.TimeZones;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.AutoHistogramAggregation;
import io.diagon.protocol.aggregation.CalendarUnit;

/** Parses {@code auto_date_histogram} and {@code variable_width_histogram}, whose buckets depend on the data. */
final class AutoHistogramAggregations {
    private static final int DEFAULT_BUCKETS = 10;
    /** OpenSearch's limit: search.max_buckets, divided by the 30 seconds or minutes that one bucket can have. */
    private static final int MAX_DATE_BUCKETS = 2184;

    private static final int MAX_BUFFER = 50_000;

    private AutoHistogramAggregations() {}

    static void date(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        AutoHistogramAggregation.Builder histogram =
                aggregation.getAutoHistogramBuilder().setDate(true).setBuckets(DEFAULT_BUCKETS);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "buckets" -> {
                    int buckets = value.asInt();
                    if (buckets <= 0) {
                        throw value.error(
                                ErrorCode.ILLEGAL_ARGUMENT, "buckets must be greater than 0 for [" + name + "]");
                    }
                    if (buckets > MAX_DATE_BUCKETS) {
                        throw value.error(ErrorCode.ILLEGAL_ARGUMENT, "buckets must be less than " + MAX_DATE_BUCKETS);
                    }
                    histogram.setBuckets(buckets);
                }
                case "minimum_interval" -> histogram.setMinimumUnit(unit(value));
                case "time_zone" -> histogram.setTimeZone(TimeZones.parse(value));
                default -> readSource("auto_date_histogram", key, value, histogram);
            }
        });
        AggregationParameters.requireField(body, histogram.getSourceBuilder());
    }

    private static CalendarUnit unit(Json value) {
        return switch (value.asText()) {
            case "second" -> CalendarUnit.SECOND;
            case "minute" -> CalendarUnit.MINUTE;
            case "hour" -> CalendarUnit.HOUR;
            case "day" -> CalendarUnit.DAY;
            case "month" -> CalendarUnit.MONTH;
            case "year" -> CalendarUnit.YEAR;
            default ->
                throw value.error(
                        ErrorCode.ILLEGAL_ARGUMENT,
                        "minimum_interval must be one of [[year, second, month, day, hour, minute]]");
        };
    }

    static void variableWidth(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        AutoHistogramAggregation.Builder histogram =
                aggregation.getAutoHistogramBuilder().setBuckets(DEFAULT_BUCKETS);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "buckets" -> histogram.setBuckets(atLeast(1, value, key, name));
                case "shard_size" -> histogram.setShardSize(atLeast(2, value, key, name));
                case "initial_buffer" -> atLeast(1, value, key, name);
                default -> readSource("variable_width_histogram", key, value, histogram);
            }
        });
        AggregationParameters.requireField(body, histogram.getSourceBuilder());
        int buckets = histogram.getBuckets();
        int shardSize = histogram.getShardSize() == 0 ? clusters(buckets) : histogram.getShardSize();
        Json buffer = body.members().get("initial_buffer");
        long values = buffer == null ? Math.min(10L * shardSize, MAX_BUFFER) : buffer.asInt();
        if (values < buckets) {
            throw body.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "initial_buffer must be at least buckets but was [" + values + "<" + buckets + "] for [" + name
                            + "]");
        }
        // OpenSearch forms three quarters as many clusters from the buffered values.
        histogram.setShardSize((int) Math.max(1, shardSize * 3L / 4));
    }

    private static int clusters(int buckets) {
        return (int) Math.min(Integer.MAX_VALUE, 50L * buckets);
    }

    private static int atLeast(int min, Json value, String parameter, String name) {
        int number = value.asInt();
        if (number < min) {
            throw value.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    parameter + " must be greater than [" + (min - 1) + "] for [" + name + "]");
        }
        return number;
    }

    private static void readSource(String type, String key, Json value, AutoHistogramAggregation.Builder histogram) {
        if (!AggregationParameters.readValueSource(key, value, histogram.getSourceBuilder())) {
            throw AggregationParameters.unknownField(type, key, value);
        }
    }
}
