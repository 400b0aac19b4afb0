package io.diagon.dsl.aggregation;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.TimeZones;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.CalendarUnit;
import io.diagon.protocol.aggregation.DateHistogramAggregation;
import io.diagon.protocol.aggregation.HistogramAggregation;
import io.diagon.protocol.aggregation.ValueSource;
import io.diagon.settings.TimeValues;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Parses {@code histogram} and {@code date_histogram}. */
final class HistogramAggregations {
    /** The engine's limit for times, 63 million years. Rounding a time beyond it could overflow 64 bits. */
    private static final double MAX_MILLIS = 2e18;

    private HistogramAggregations() {}

    static void histogram(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        HistogramAggregation.Builder histogram =
                HistogramAggregation.newBuilder().addOrder(BucketOrderParser.order("_key", true));
        ValueSource.Builder source = histogram.getSourceBuilder();
        body.members().forEach((key, value) -> {
            switch (key) {
                case "interval" -> histogram.setInterval(value.asDouble());
                case "offset" -> histogram.setOffset(value.asDouble());
                case "min_doc_count" -> histogram.setMinDocCount(AggregationParameters.nonNegative(value, key, name));
                case "keyed" -> histogram.setKeyed(value.asBoolean());
                case "order" -> histogram.clearOrder().addAllOrder(BucketOrderParser.parse(value));
                case "extended_bounds" -> extendedBounds(value, histogram);
                case "hard_bounds" -> hardBounds(value, histogram);
                default -> {
                    if (!AggregationParameters.readValueSource(key, value, source)) {
                        throw AggregationParameters.unknownField("histogram", key, value);
                    }
                }
            }
        });
        AggregationParameters.requireField(body, source);
        validate(name, body, histogram);
        aggregation.setHistogram(histogram);
    }

    private static void validate(String name, Json body, HistogramAggregation.Builder histogram) {
        double interval = histogram.getInterval();
        if (!(interval > 0) || Double.isInfinite(interval)) {
            throw body.error(
                    ErrorCode.ILLEGAL_ARGUMENT, "[interval] must be >0 for histogram aggregation [" + name + "]");
        }
        if (histogram.hasExtendedMin()
                && histogram.hasExtendedMax()
                && histogram.getExtendedMin() > histogram.getExtendedMax()) {
            throw body.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "[extended_bounds.min][" + histogram.getExtendedMin()
                            + "] cannot be greater than [extended_bounds.max][" + histogram.getExtendedMax()
                            + "] for histogram aggregation [" + name + "]");
        }
        double offset = histogram.getOffset();
        histogram.setOffset(offset - Math.floor(offset / interval) * interval);
    }

    private static void extendedBounds(Json bounds, HistogramAggregation.Builder histogram) {
        bounds.members().forEach((key, value) -> {
            switch (key) {
                case "min" -> histogram.setExtendedMin(value.asDouble());
                case "max" -> histogram.setExtendedMax(value.asDouble());
                default -> throw AggregationParameters.unknownField("extended_bounds", key, value);
            }
        });
    }

    private static void hardBounds(Json bounds, HistogramAggregation.Builder histogram) {
        bounds.members().forEach((key, value) -> {
            switch (key) {
                case "min" -> histogram.setHardMin(value.asDouble());
                case "max" -> histogram.setHardMax(value.asDouble());
                default -> throw AggregationParameters.unknownField("hard_bounds", key, value);
            }
        });
    }

    static void dateHistogram(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        DateHistogramAggregation.Builder histogram =
                DateHistogramAggregation.newBuilder().addOrder(BucketOrderParser.order("_key", true));
        ValueSource.Builder source = histogram.getSourceBuilder();
        body.members().forEach((key, value) -> {
            switch (key) {
                case "min_doc_count" -> histogram.setMinDocCount(AggregationParameters.nonNegative(value, key, name));
                case "keyed" -> histogram.setKeyed(value.asBoolean());
                case "order" -> histogram.clearOrder().addAllOrder(BucketOrderParser.parse(value));
                case "extended_bounds", "hard_bounds" -> {}
                default -> {
                    if (!readInterval(key, value, histogram)
                            && !AggregationParameters.readValueSource(key, value, source)) {
                        throw AggregationParameters.unknownField("date_histogram", key, value);
                    }
                }
            }
        });
        AggregationParameters.requireField(body, source);
        requireInterval(body, histogram);
        dateBounds(name, body, histogram, context);
        aggregation.setDateHistogram(histogram);
    }

    static void requireInterval(Json body, DateHistogramAggregation.Builder histogram) {
        if (histogram.getIntervalCase() == DateHistogramAggregation.IntervalCase.INTERVAL_NOT_SET) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "Invalid interval specified, must be non-null and non-empty");
        }
    }

    /** Reads a parameter that says where intervals start and end. Returns false for others. */
    static boolean readInterval(String key, Json value, DateHistogramAggregation.Builder histogram) {
        switch (key) {
            case "calendar_interval" -> calendarInterval(value, histogram);
            case "fixed_interval" -> fixedInterval(value, histogram);
            case "interval" -> calendarOrFixedInterval(value, histogram);
            case "offset" -> histogram.setOffsetMillis(offset(value));
            case "time_zone" -> histogram.setTimeZone(TimeZones.parse(value));
            default -> {
                return false;
            }
        }
        return true;
    }

    private static void calendarInterval(Json value, DateHistogramAggregation.Builder histogram) {
        requireSingleInterval(value, histogram);
        CalendarUnit unit = calendarUnit(value.asText());
        if (unit == null) {
            throw value.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "The supplied interval [" + value.asText() + "] could not be parsed as a calendar interval.");
        }
        histogram.setCalendarUnit(unit);
    }

    private static void fixedInterval(Json value, DateHistogramAggregation.Builder histogram) {
        requireSingleInterval(value, histogram);
        long millis =
                value.isNumber() ? value.asLong() : TimeValues.millis(value.asText(), "date_histogram.fixedInterval");
        if (millis <= 0) {
            throw value.error(ErrorCode.ILLEGAL_ARGUMENT, "Zero or negative time interval not supported");
        }
        histogram.setFixedMillis(millis);
    }

    /** Parses the deprecated {@code interval}, which is a calendar interval or a fixed one. */
    private static void calendarOrFixedInterval(Json value, DateHistogramAggregation.Builder histogram) {
        if (calendarUnit(value.asText()) == null) {
            fixedInterval(value, histogram);
        } else {
            calendarInterval(value, histogram);
        }
    }

    private static void requireSingleInterval(Json value, DateHistogramAggregation.Builder histogram) {
        if (histogram.getIntervalCase() != DateHistogramAggregation.IntervalCase.INTERVAL_NOT_SET) {
            throw value.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "Cannot use [interval] with [fixed_interval] or [calendar_interval] configuration options.");
        }
    }

    private static @Nullable CalendarUnit calendarUnit(String text) {
        return switch (text) {
            case "second", "1s" -> CalendarUnit.SECOND;
            case "minute", "1m" -> CalendarUnit.MINUTE;
            case "hour", "1h" -> CalendarUnit.HOUR;
            case "day", "1d" -> CalendarUnit.DAY;
            case "week", "1w" -> CalendarUnit.WEEK;
            case "month", "1M" -> CalendarUnit.MONTH;
            case "quarter", "1q" -> CalendarUnit.QUARTER;
            case "year", "1y" -> CalendarUnit.YEAR;
            default -> null;
        };
    }

    private static long offset(Json value) {
        if (value.isNumber()) {
            return requireInRange(value, value.asLong());
        }
        String text = value.asText();
        boolean negative = text.startsWith("-");
        String amount = negative || text.startsWith("+") ? text.substring(1) : text;
        long millis = TimeValues.millis(amount, "date_histogram.offset");
        return negative ? -millis : millis;
    }

    private static void dateBounds(
            String name, Json body, DateHistogramAggregation.Builder histogram, QueryContext context) {
        ZoneId zone =
                histogram.hasTimeZone() ? ZoneId.of(histogram.getTimeZone().getId()) : ZoneOffset.UTC;
        ToLongFunction<String> dates = text -> context.fields()
                .dateFormat(
                        histogram.getSource().getField(), histogram.getSource().getFormat())
                .parseMath(text, zone, context.nowMillis(), false);
        Json extended = body.members().get("extended_bounds");
        if (extended != null) {
            extended.members().forEach((key, value) -> {
                switch (key) {
                    case "min" -> histogram.setExtendedMinMillis(requireInRange(value, millis(value, dates)));
                    case "max" -> histogram.setExtendedMaxMillis(requireInRange(value, millis(value, dates)));
                    default -> throw AggregationParameters.unknownField("extended_bounds", key, value);
                }
            });
        }
        Json hard = body.members().get("hard_bounds");
        if (hard != null) {
            hard.members().forEach((key, value) -> {
                switch (key) {
                    case "min" -> histogram.setHardMinMillis(millis(value, dates));
                    case "max" -> histogram.setHardMaxMillis(millis(value, dates));
                    default -> throw AggregationParameters.unknownField("hard_bounds", key, value);
                }
            });
        }
        if (histogram.hasExtendedMinMillis()
                && histogram.hasExtendedMaxMillis()
                && histogram.getExtendedMinMillis() > histogram.getExtendedMaxMillis()) {
            throw body.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "[extended_bounds.min][" + histogram.getExtendedMinMillis()
                            + "] cannot be greater than [extended_bounds.max][" + histogram.getExtendedMaxMillis()
                            + "] for histogram aggregation [" + name + "]");
        }
    }

    private static long requireInRange(Json value, long millis) {
        if (Math.abs((double) millis) > MAX_MILLIS) {
            throw value.error(ErrorCode.ILLEGAL_ARGUMENT, "date_histogram does not support the time [" + millis + "]");
        }
        return millis;
    }

    private static long millis(Json value, ToLongFunction<String> dates) {
        return value.kind() == Json.Kind.INTEGER ? value.asLong() : dates.applyAsLong(value.asText());
    }
}
