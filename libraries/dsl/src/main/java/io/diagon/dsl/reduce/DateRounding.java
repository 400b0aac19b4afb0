package io.diagon.dsl.reduce;

import io.diagon.dsl.TimeZones;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.aggregation.DateHistogramAggregation;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import org.opensearch.common.Rounding;
import org.opensearch.common.Rounding.DateTimeUnit;

/** Rounds times to the intervals of a date histogram in its time zone. All times are milliseconds since the epoch. */
final class DateRounding {
    /** Longer than the difference between any two offsets of a zone. */
    private static final long TWO_DAYS = Duration.ofDays(2).toMillis();

    private final DateHistogramAggregation histogram;
    private final ZoneRules rules;
    private final Rounding.Prepared calendar;

    DateRounding(DateHistogramAggregation histogram) {
        ZoneId zone = TimeZones.toZoneId(histogram.getTimeZone());
        this.histogram = histogram;
        this.rules = zone.getRules();
        this.calendar = Rounding.builder(unit(histogram)).timeZone(zone).build().prepareForUnknown();
    }

    private static DateTimeUnit unit(DateHistogramAggregation histogram) {
        return switch (histogram.getCalendarUnit()) {
            case SECOND -> DateTimeUnit.SECOND_OF_MINUTE;
            case MINUTE -> DateTimeUnit.MINUTES_OF_HOUR;
            case HOUR -> DateTimeUnit.HOUR_OF_DAY;
            case WEEK -> DateTimeUnit.WEEK_OF_WEEKYEAR;
            case MONTH -> DateTimeUnit.MONTH_OF_YEAR;
            case QUARTER -> DateTimeUnit.QUARTER_OF_YEAR;
            case YEAR -> DateTimeUnit.YEAR_OF_CENTURY;
            case DAY, CALENDAR_UNIT_UNSPECIFIED, UNRECOGNIZED -> DateTimeUnit.DAY_OF_MONTH;
        };
    }

    /** Returns the start of the interval that contains the time. */
    long floor(long millis) {
        long shifted = millis - histogram.getOffsetMillis();
        return (histogram.hasFixedMillis() ? fixedFloor(shifted) : calendar.round(shifted))
                + histogram.getOffsetMillis();
    }

    /** Returns the key for one of the {@code extended_bounds}. The offset moves them like the intervals. */
    long bound(long millis) {
        return floor(millis + histogram.getOffsetMillis());
    }

    /** Returns the start of the interval after the one that starts at {@code key}. */
    long next(long key) {
        long shifted = key - histogram.getOffsetMillis();
        return (histogram.hasFixedMillis() ? fixedNext(shifted) : calendar.nextRoundingValue(shifted))
                + histogram.getOffsetMillis();
    }

    /** Like the engine's {@code ZoneRules::floor}. The library would recurse for each change in an interval. */
    private long fixedFloor(long millis) {
        RequestScope.current().spend(16);
        long step = histogram.getFixedMillis();
        Instant time = Instant.ofEpochMilli(millis);
        long start = millis - Math.floorMod(millis + rules.getOffset(time).getTotalSeconds() * 1000L, step);
        ZoneOffsetTransition change = rules.previousTransition(time.plusMillis(1));
        if (change == null || start >= change.toEpochSecond() * 1000) {
            return start;
        }
        long at = change.toEpochSecond() * 1000;
        long startByOldOffset = start + change.getDuration().toMillis();
        if (startByOldOffset >= at) {
            return at; // the clocks have skipped the start
        }
        boolean hasLaterStart = startByOldOffset + step < at;
        return fixedFloor(hasLaterStart ? at - 1 : Math.min(at - 1, start + TWO_DAYS));
    }

    /** A change of the clocks makes an interval longer or shorter. */
    private long fixedNext(long key) {
        long step = histogram.getFixedMillis();
        long next = fixedFloor(key + step);
        if (next <= key) {
            next = fixedFloor(key + 2 * step);
        }
        while (next > key && fixedFloor(next - 1) > key) {
            next = fixedFloor(next - 1);
        }
        return next;
    }
}
