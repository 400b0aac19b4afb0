package io.diagon.dsl.reduce;

import io.diagon.dsl.TimeZones;
import io.diagon.protocol.aggregation.DateHistogramAggregation;
import org.opensearch.common.Rounding;
import org.opensearch.common.Rounding.DateTimeUnit;
import org.opensearch.common.unit.TimeValue;

/** Rounds times to the intervals of a date histogram in its time zone. All times are milliseconds since the epoch. */
final class DateRounding {
    private final Rounding.Prepared rounding;

    DateRounding(DateHistogramAggregation histogram) {
        Rounding.Builder intervals = histogram.hasFixedMillis()
                ? Rounding.builder(TimeValue.timeValueMillis(histogram.getFixedMillis()))
                : Rounding.builder(unit(histogram));
        this.rounding = intervals
                .timeZone(TimeZones.toZoneId(histogram.getTimeZone()))
                .offset(histogram.getOffsetMillis())
                .build()
                .prepareForUnknown();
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
        return rounding.round(millis);
    }

    /** Returns the start of the interval after the one that starts at {@code key}. */
    long next(long key) {
        return rounding.nextRoundingValue(key);
    }
}
