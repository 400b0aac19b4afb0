package io.diagon.sql.function;

import io.diagon.sql.value.Times;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.time.temporal.IsoFields;
import java.time.temporal.TemporalAdjusters;
import java.time.temporal.TemporalField;
import java.time.temporal.TemporalUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/** The functions of dates and times, with the names and the rules of MySQL. All timestamps are in UTC. */
final class DateFunctions {
    private static final LocalDateTime YEAR_ZERO = LocalDateTime.of(0, 1, 1, 0, 0);
    private static final int MAX_OFFSET_SECONDS = 14 * 3600;
    private static final List<String> PARTS =
            List.of("year", "month", "day", "hour", "minute", "second", "microsecond");

    private DateFunctions() {}

    static void define(Functions table) {
        part(table, "year", LocalDateTime::getYear);
        part(table, "quarter", time -> time.get(IsoFields.QUARTER_OF_YEAR));
        part(table, "month, month_of_year", LocalDateTime::getMonthValue);
        part(table, "day, dayofmonth, day_of_month", LocalDateTime::getDayOfMonth);
        part(table, "dayofweek, day_of_week", time -> time.getDayOfWeek().getValue() % 7 + 1);
        part(table, "weekday", time -> time.getDayOfWeek().getValue() - 1);
        part(table, "dayofyear, day_of_year", LocalDateTime::getDayOfYear);
        part(table, "hour, hour_of_day", LocalDateTime::getHour);
        part(table, "minute, minute_of_hour", LocalDateTime::getMinute);
        part(table, "minute_of_day", time -> time.get(ChronoField.MINUTE_OF_DAY));
        part(table, "second, second_of_minute", LocalDateTime::getSecond);
        part(table, "microsecond", time -> time.get(ChronoField.MICRO_OF_SECOND));
        table.add(
                "week, weekofyear, week_of_year",
                1,
                2,
                Type.INTEGER,
                call -> DateFormats.week(call.time(0), call.small(1, 0)));
        table.add(
                "yearweek",
                1,
                2,
                Type.INTEGER,
                call -> 100 * DateFormats.weekYear(call.time(0), call.small(1, 0))
                        + DateFormats.week(call.time(0), call.small(1, 0) | 2));
        table.add("extract", 2, 2, Type.LONG, call -> extract(call.text(0), call.time(1)));
        table.add("dayname", 1, 1, Type.KEYWORD, call -> DateFormats.format(call.time(0), "%W"));
        table.add("monthname", 1, 1, Type.KEYWORD, call -> DateFormats.format(call.time(0), "%M"));
        table.add(
                "date_format, time_format", 2, 2, Type.KEYWORD, call -> DateFormats.format(call.time(0), call.text(1)));
        table.add("str_to_date", 2, 2, Type.TIMESTAMP, call -> DateFormats.parse(call.text(0), call.text(1)));
        table.add("get_format", 2, 2, Type.KEYWORD, call -> DateFormats.standard(call.text(0), call.text(1)));
        defineConversions(table);
        defineArithmetic(table);
    }

    private static void part(Functions table, String names, ToIntFunction<LocalDateTime> part) {
        table.add(names, 1, 1, Type.INTEGER, call -> part.applyAsInt(call.time(0)));
    }

    private static void defineConversions(Functions table) {
        table.add("date", 1, 1, Type.DATE, call -> call.time(0));
        table.add("time", 1, 1, Type.TIME, call -> call.time(0));
        table.add(
                "timestamp",
                1,
                2,
                Type.TIMESTAMP,
                call -> call.time(0).plusNanos(call.size() == 1 ? 0 : nanoOfDay(call, 1)));
        table.add("datetime", 1, 2, Type.TIMESTAMP, call -> {
            OffsetDateTime time = Times.parse(call.text(0));
            return call.size() == 1
                    ? time.toLocalDateTime()
                    : time.atZoneSameInstant(zone(call.text(1))).toLocalDateTime();
        });
        table.add(
                "convert_tz",
                3,
                3,
                Type.TIMESTAMP,
                call -> Times.parse(call.text(0))
                        .atZoneSimilarLocal(zone(call.text(1)))
                        .withZoneSameInstant(zone(call.text(2)))
                        .toLocalDateTime());
        table.add(
                "makedate",
                2,
                2,
                Type.DATE,
                call -> call.real(0) < 0 || Math.round(call.real(1)) < 1
                        ? null
                        : LocalDate.of(Times.fullYear(Math.toIntExact(Math.round(call.real(0)))), 1, 1)
                                .plusDays(Math.round(call.real(1)) - 1));
        table.add(
                "maketime",
                3,
                3,
                Type.TIME,
                call -> call.real(2) < 0 || call.real(2) >= 60
                        ? null
                        : LocalTime.of(
                                        Math.toIntExact(Math.round(call.real(0))),
                                        Math.toIntExact(Math.round(call.real(1))))
                                .plus(seconds(call.real(2))));
        table.add("from_days", 1, 1, Type.DATE, call -> YEAR_ZERO.plusDays(call.whole(0)));
        table.add("to_days", 1, 1, Type.LONG, call -> ChronoUnit.DAYS.between(YEAR_ZERO, call.time(0)));
        table.add("to_seconds", 1, 1, Type.LONG, call -> ChronoUnit.SECONDS.between(YEAR_ZERO, call.time(0)));
        table.add("sec_to_time", 1, 1, Type.TIME, call -> LocalTime.MIDNIGHT.plus(seconds(call.real(0))));
        table.add(
                "time_to_sec",
                1,
                1,
                Type.LONG,
                call -> call.time(0).toLocalTime().toSecondOfDay());
        table.add(
                "unix_timestamp",
                1,
                1,
                Type.DOUBLE,
                call -> call.time(0).toEpochSecond(ZoneOffset.UTC)
                        + call.time(0).get(ChronoField.NANO_OF_SECOND) / 1e9);
        table.add("from_unixtime", 1, 2, types -> types.size() == 1 ? Type.TIMESTAMP : Type.KEYWORD, false, call -> {
            LocalDateTime time = Times.ofMillis(0).plus(seconds(call.real(0)));
            return call.real(0) < 0 ? null : call.size() == 1 ? time : DateFormats.format(time, call.text(1));
        });
    }

    private static void defineArithmetic(Functions table) {
        // With a number of days, a date stays a date. With an interval, it becomes a timestamp.
        Function<List<Type>, Type> shifted =
                types -> types.size() == 2 && types.getFirst() == Type.DATE ? Type.DATE : Type.TIMESTAMP;
        table.add(
                "date_add, adddate",
                2,
                3,
                shifted,
                false,
                call -> call.time(0).plus(call.whole(1), unit(call.size() == 2 ? "day" : call.text(2))));
        table.add(
                "date_sub, subdate",
                2,
                3,
                shifted,
                false,
                call -> call.time(0).minus(call.whole(1), unit(call.size() == 2 ? "day" : call.text(2))));
        Function<List<Type>, Type> clock = types -> types.getFirst() == Type.TIME ? Type.TIME : Type.TIMESTAMP;
        table.add("addtime", 2, 2, clock, false, call -> call.time(0).plusNanos(nanoOfDay(call, 1)));
        table.add("subtime", 2, 2, clock, false, call -> call.time(0).minusNanos(nanoOfDay(call, 1)));
        table.add("timediff", 2, 2, Type.TIME, call -> call.time(0).minusNanos(nanoOfDay(call, 1)));
        table.add("timestampadd", 3, 3, Type.TIMESTAMP, call -> call.time(2).plus(call.whole(1), unit(call.text(0))));
        table.add("timestampdiff", 3, 3, Type.LONG, call -> unit(call.text(0)).between(call.time(1), call.time(2)));
        table.add(
                "datediff",
                2,
                2,
                Type.LONG,
                call -> ChronoUnit.DAYS.between(
                        call.time(1).toLocalDate(), call.time(0).toLocalDate()));
        table.add("last_day", 1, 1, Type.DATE, call -> call.time(0).with(TemporalAdjusters.lastDayOfMonth()));
        table.add("date_trunc", 2, 2, Type.TIMESTAMP, call -> truncate(call.time(1), unit(call.text(0))));
        table.add(
                "period_add",
                2,
                2,
                Type.INTEGER,
                call -> extract("year_month", period(call, 0).plusMonths(call.whole(1))));
        table.add(
                "period_diff", 2, 2, Type.INTEGER, call -> ChronoUnit.MONTHS.between(period(call, 1), period(call, 0)));
    }

    private static long nanoOfDay(Arguments call, int position) {
        return call.time(position).toLocalTime().toNanoOfDay();
    }

    /** Keeps the decimal digits that the user has typed. */
    static Duration seconds(double seconds) {
        BigDecimal exact = BigDecimal.valueOf(seconds);
        return Duration.ofSeconds(
                exact.longValue(),
                exact.remainder(BigDecimal.ONE).movePointRight(9).longValue());
    }

    private static LocalDateTime period(Arguments call, int position) {
        int digits = call.small(position, 0);
        return LocalDateTime.of(Times.fullYear(digits / 100), digits % 100, 1, 0, 0);
    }

    /** MySQL has the offsets from -13:59 to +14:00. */
    private static ZoneId zone(String name) {
        ZoneId zone = ZoneId.of(name);
        if (zone instanceof ZoneOffset offset
                && (offset.getTotalSeconds() > MAX_OFFSET_SECONDS || offset.getTotalSeconds() <= -MAX_OFFSET_SECONDS)) {
            throw new DateTimeException("no such offset");
        }
        return zone;
    }

    private static TemporalUnit unit(String name) {
        return switch (name.toLowerCase(Locale.ROOT).replaceFirst("s$", "")) {
            case "microsecond" -> ChronoUnit.MICROS;
            case "millisecond" -> ChronoUnit.MILLIS;
            case "second" -> ChronoUnit.SECONDS;
            case "minute" -> ChronoUnit.MINUTES;
            case "hour" -> ChronoUnit.HOURS;
            case "day" -> ChronoUnit.DAYS;
            case "week" -> ChronoUnit.WEEKS;
            case "month" -> ChronoUnit.MONTHS;
            case "quarter" -> IsoFields.QUARTER_YEARS;
            case "year" -> ChronoUnit.YEARS;
            default -> throw Values.invalid("there is no such unit of time [" + name + "]");
        };
    }

    private static LocalDateTime truncate(LocalDateTime time, TemporalUnit unit) {
        if (unit.isTimeBased() || unit.equals(ChronoUnit.DAYS)) {
            return time.truncatedTo(unit);
        }
        TemporalField day = Map.<TemporalUnit, TemporalField>of(
                        ChronoUnit.WEEKS,
                        ChronoField.DAY_OF_WEEK,
                        ChronoUnit.MONTHS,
                        ChronoField.DAY_OF_MONTH,
                        ChronoUnit.YEARS,
                        ChronoField.DAY_OF_YEAR)
                .getOrDefault(unit, IsoFields.DAY_OF_QUARTER);
        return time.truncatedTo(ChronoUnit.DAYS).with(day, 1);
    }

    /** A unit such as {@code day_minute} gives the digits of all parts from the first to the last. */
    private static long extract(String unit, LocalDateTime time) {
        if (unit.equals("week") || unit.equals("quarter")) {
            return unit.equals("week") ? DateFormats.week(time, 0) : time.get(IsoFields.QUARTER_OF_YEAR);
        }
        int first = PARTS.indexOf(unit.replaceFirst("_.*", ""));
        int last = PARTS.indexOf(unit.replaceFirst(".*_", ""));
        if (first < 0 || last < first) {
            throw Values.invalid("there is no such unit of time [" + unit + "]");
        }
        return Long.parseLong(DateFormats.format(time, "%Y%m%d%H%i%s%f".substring(2 * first, 2 * last + 2)));
    }
}
