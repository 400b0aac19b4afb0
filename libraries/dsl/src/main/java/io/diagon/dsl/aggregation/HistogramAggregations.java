package io.diagon.dsl.aggregation;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.dsl.declaration.MemberType.COUNT;
import static io.diagon.dsl.declaration.MemberType.NUMBER;
import static io.diagon.dsl.declaration.MemberType.TIME_ZONE;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.TimeZones;
import io.diagon.dsl.aggregation.type.AggregationType;
import io.diagon.dsl.aggregation.type.BucketOrders;
import io.diagon.dsl.aggregation.type.Input;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.aggregation.CalendarUnit;
import io.diagon.protocol.aggregation.DateHistogramAggregation;
import io.diagon.protocol.aggregation.HistogramAggregation;
import io.diagon.settings.TimeValues;
import java.time.ZoneId;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** {@code histogram} and {@code date_histogram}. */
final class HistogramAggregations {
    /** The engine's limit for times, 63 million years. Rounding a time beyond it could overflow 64 bits. */
    private static final double MAX_MILLIS = 2e18;

    private static final Members<HistogramAggregation.Builder> OF_NUMBERS = Input.NUMBERS
            .members(HistogramAggregation.Builder::getSourceBuilder)
            .optional("interval", NUMBER, HistogramAggregation.Builder::setInterval)
            .optional("offset", NUMBER, HistogramAggregation.Builder::setOffset)
            .optional("min_doc_count", COUNT, HistogramAggregation.Builder::setMinDocCount)
            .optional("keyed", BOOLEAN, HistogramAggregation.Builder::setKeyed)
            .optional(
                    "order",
                    BucketOrders.ORDER,
                    (histogram, orders) -> histogram.clearOrder().addAllOrder(orders))
            .object(
                    "extended_bounds",
                    bounds(
                            NUMBER.like("-10", "90"),
                            HistogramAggregation.Builder::setExtendedMin,
                            HistogramAggregation.Builder::setExtendedMax))
            .object(
                    "hard_bounds",
                    bounds(
                            NUMBER.like("10"),
                            HistogramAggregation.Builder::setHardMin,
                            HistogramAggregation.Builder::setHardMax))
            .then(HistogramAggregations::validate);

    static final AggregationType HISTOGRAM = AggregationType.of(
            "histogram",
            "{'field': 'price', 'interval': 10}",
            OF_NUMBERS,
            each -> each.getHistogramBuilder().addOrder(BucketOrders.order("_key", true)));

    /** Where the intervals start and end. */
    static final Members<DateHistogramAggregation.Builder> INTERVALS = new Members<DateHistogramAggregation.Builder>()
            .optional(
                    "calendar_interval",
                    MemberType.json("unit", "'week'", "'1M'"),
                    HistogramAggregations::calendarInterval)
            .optional("fixed_interval", MemberType.json("time"), HistogramAggregations::fixedInterval)
            .optional("interval", MemberType.json("unit or time"), HistogramAggregations::calendarOrFixedInterval)
            .optional(
                    "offset",
                    MemberType.of("time", HistogramAggregations::offset, "'-6h'"),
                    DateHistogramAggregation.Builder::setOffsetMillis)
            .optional("time_zone", TIME_ZONE, DateHistogramAggregation.Builder::setTimeZone)
            .then((histogram, body, _) -> requireInterval(body, histogram));

    private static final Members<DateHistogramAggregation.Builder> OF_DATES = Input.DATES
            .members(DateHistogramAggregation.Builder::getSourceBuilder)
            .with(INTERVALS)
            .optional("min_doc_count", COUNT, DateHistogramAggregation.Builder::setMinDocCount)
            .optional("keyed", BOOLEAN, DateHistogramAggregation.Builder::setKeyed)
            .optional(
                    "order",
                    BucketOrders.ORDER,
                    (histogram, orders) -> histogram.clearOrder().addAllOrder(orders))
            .deferred("extended_bounds", MemberType.json("object", "{'min': '2023-12-30', 'max': '2024-01-20'}"))
            .deferred("hard_bounds", MemberType.json("object", "{'min': '2024-01-02', 'max': '2024-01-05'}"))
            .then(HistogramAggregations::dateBounds);

    static final AggregationType DATE_HISTOGRAM = AggregationType.of(
            "date_histogram",
            "{'field': 'sold', 'calendar_interval': 'day'}",
            OF_DATES,
            each -> each.getDateHistogramBuilder().addOrder(BucketOrders.order("_key", true)));

    private HistogramAggregations() {}

    private static <B, T> Members<B> bounds(MemberType<T> type, BiConsumer<B, T> setMin, BiConsumer<B, T> setMax) {
        return new Members<B>().optional("min", type, setMin).optional("max", type, setMax);
    }

    private static void validate(HistogramAggregation.Builder histogram, Json body, Place place) {
        String name = place.name();
        double interval = histogram.getInterval();
        if (!(interval > 0) || Double.isInfinite(interval)) {
            throw body.invalid("[interval] must be >0 for histogram aggregation [" + name + "]");
        }
        if (histogram.hasExtendedMin()
                && histogram.hasExtendedMax()
                && histogram.getExtendedMin() > histogram.getExtendedMax()) {
            throw body.invalid("[extended_bounds.min][" + histogram.getExtendedMin()
                    + "] cannot be greater than [extended_bounds.max][" + histogram.getExtendedMax()
                    + "] for histogram aggregation [" + name + "]");
        }
        double offset = histogram.getOffset();
        histogram.setOffset(offset - Math.floor(offset / interval) * interval);
    }

    private static void requireInterval(Json body, DateHistogramAggregation.Builder histogram) {
        if (histogram.getIntervalCase() == DateHistogramAggregation.IntervalCase.INTERVAL_NOT_SET) {
            throw body.invalid("Invalid interval specified, must be non-null and non-empty");
        }
    }

    private static void calendarInterval(DateHistogramAggregation.Builder histogram, Json value) {
        requireSingleInterval(histogram, value);
        CalendarUnit unit = calendarUnit(value.asText());
        if (unit == null) {
            throw value.invalid(
                    "The supplied interval [" + value.asText() + "] could not be parsed as a calendar interval.");
        }
        histogram.setCalendarUnit(unit);
    }

    private static void fixedInterval(DateHistogramAggregation.Builder histogram, Json value) {
        requireSingleInterval(histogram, value);
        long millis =
                value.isNumber() ? value.asLong() : TimeValues.millis(value.asText(), "date_histogram.fixedInterval");
        if (millis <= 0) {
            throw value.invalid("Zero or negative time interval not supported");
        }
        histogram.setFixedMillis(requireInRange(value, millis));
    }

    /** Parses the deprecated {@code interval}, which is a calendar interval or a fixed one. */
    private static void calendarOrFixedInterval(DateHistogramAggregation.Builder histogram, Json value) {
        if (calendarUnit(value.asText()) == null) {
            fixedInterval(histogram, value);
        } else {
            calendarInterval(histogram, value);
        }
    }

    private static void requireSingleInterval(DateHistogramAggregation.Builder histogram, Json value) {
        if (histogram.getIntervalCase() != DateHistogramAggregation.IntervalCase.INTERVAL_NOT_SET) {
            throw value.invalid(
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

    private static void dateBounds(DateHistogramAggregation.Builder histogram, Json body, Place place) {
        String name = place.name();
        QueryContext context = place.context();
        ZoneId zone = TimeZones.toZoneId(histogram.getTimeZone());
        ToLongFunction<String> dates = text -> context.fields()
                .dateFormat(
                        histogram.getSource().getField(), histogram.getSource().getFormat())
                .parseMath(text, zone, context.nowMillis(), false);
        MemberType<Long> time = MemberType.of("date", value -> millis(value, dates));
        body.find("extended_bounds")
                .ifPresent(range -> bounds(
                                time.map(millis -> requireInRange(range, millis)),
                                DateHistogramAggregation.Builder::setExtendedMinMillis,
                                DateHistogramAggregation.Builder::setExtendedMaxMillis)
                        .read(histogram, range, place.enter("extended_bounds")));
        body.find("hard_bounds")
                .ifPresent(range -> bounds(
                                time,
                                DateHistogramAggregation.Builder::setHardMinMillis,
                                DateHistogramAggregation.Builder::setHardMaxMillis)
                        .read(histogram, range, place.enter("hard_bounds")));
        if (histogram.hasExtendedMinMillis()
                && histogram.hasExtendedMaxMillis()
                && histogram.getExtendedMinMillis() > histogram.getExtendedMaxMillis()) {
            throw body.invalid("[extended_bounds.min][" + histogram.getExtendedMinMillis()
                    + "] cannot be greater than [extended_bounds.max][" + histogram.getExtendedMaxMillis()
                    + "] for histogram aggregation [" + name + "]");
        }
    }

    private static long requireInRange(Json value, long millis) {
        if (Math.abs((double) millis) > MAX_MILLIS) {
            throw value.invalid("date_histogram does not support the time [" + millis + "]");
        }
        return millis;
    }

    private static long millis(Json value, ToLongFunction<String> dates) {
        return value.isNumber() ? value.asLong() : dates.applyAsLong(value.asText());
    }
}
