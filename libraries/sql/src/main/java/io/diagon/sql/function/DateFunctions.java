package io.diagon.sql.function;

import static io.diagon.error.SearchException.invalid;

import io.diagon.sql.value.Times;
import io.diagon.sql.value.Type;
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

/** The functions of dates and times, with the names and the rules of MySQL. All timestamps are in UTC. */
final class DateFunctions {
    private static final LocalDateTime YEAR_ZERO = LocalDateTime.of(0, 1, 1, 0, 0);
    private static final int MAX_OFFSET_SECONDS = 14 * 3600;
    private static final List<String> PARTS =
            List.of("year", "month", "day", "hour", "minute", "second", "microsecond");

    private DateFunctions() {}

    static void define(Functions.Chapter table) {
        table.function("year(date)", Type.INTEGER)
                .example("year('2024-02-15')", "2024")
                .body(call -> call.time(0).getYear());
        table.function("quarter(date)", Type.INTEGER)
                .example("quarter('2024-02-15')", "1")
                .body(call -> call.time(0).get(IsoFields.QUARTER_OF_YEAR));
        table.function("month, month_of_year(date)", Type.INTEGER)
                .example("month('2024-02-15')", "2")
                .body(call -> call.time(0).getMonthValue());
        table.function("day, dayofmonth, day_of_month(date)", Type.INTEGER)
                .example("day('2024-02-15')", "15")
                .body(call -> call.time(0).getDayOfMonth());
        table.function("dayofweek, day_of_week(date)", Type.INTEGER)
                .example("dayofweek('2024-02-15')", "5")
                .body(call -> call.time(0).getDayOfWeek().getValue() % 7 + 1);
        table.function("weekday(date)", Type.INTEGER)
                .example("weekday('2024-02-15')", "3")
                .body(call -> call.time(0).getDayOfWeek().getValue() - 1);
        table.function("dayofyear, day_of_year(date)", Type.INTEGER)
                .example("dayofyear('2024-02-15')", "46")
                .body(call -> call.time(0).getDayOfYear());
        table.function("hour, hour_of_day(time)", Type.INTEGER)
                .example("hour('10:20:30')", "10")
                .body(call -> call.time(0).getHour());
        table.function("minute, minute_of_hour(time)", Type.INTEGER)
                .example("minute('10:20:30')", "20")
                .body(call -> call.time(0).getMinute());
        table.function("minute_of_day(time)", Type.INTEGER)
                .example("minute_of_day('10:20:30')", "620")
                .body(call -> call.time(0).get(ChronoField.MINUTE_OF_DAY));
        table.function("second, second_of_minute(time)", Type.INTEGER)
                .example("second('10:20:30')", "30")
                .body(call -> call.time(0).getSecond());
        table.function("microsecond(time)", Type.INTEGER)
                .example("microsecond('10:20:30.25')", "250000")
                .body(call -> call.time(0).get(ChronoField.MICRO_OF_SECOND));
        table.function("week, weekofyear, week_of_year(date, mode?)", Type.INTEGER)
                .example("week('2024-02-15', 3)", "7")
                .body(call -> DateFormats.week(call.time(0), call.small(1, 0)));
        table.function("yearweek(date, mode?)", Type.INTEGER)
                .example("yearweek('2024-02-15')", "202406")
                .body(call -> 100 * DateFormats.weekYear(call.time(0), call.small(1, 0))
                        + DateFormats.week(call.time(0), call.small(1, 0) | 2));
        table.function("extract(unit, time)", Type.LONG)
                .example("extract(YEAR_MONTH FROM '2024-02-15')", "202402")
                .body(call -> extract(call.text(0), call.time(1)));
        table.function("dayname(date)", Type.KEYWORD)
                .example("dayname('2024-02-15')", "Thursday")
                .body(call -> DateFormats.format(call.time(0), "%W"));
        table.function("monthname(date)", Type.KEYWORD)
                .example("monthname('2024-02-15')", "February")
                .body(call -> DateFormats.format(call.time(0), "%M"));
        table.function("date_format, time_format(time, format)", Type.KEYWORD)
                .example("date_format('2024-02-15', '%d.%m.%Y')", "15.02.2024")
                .body(call -> DateFormats.format(call.time(0), call.text(1)));
        table.function("str_to_date(text, format)", Type.TIMESTAMP)
                .example("str_to_date('15.02.2024', '%d.%m.%Y')", "2024-02-15 00:00:00")
                .body(call -> DateFormats.parse(call.text(0), call.text(1), DateFormats.Syntax.WITH_LETTERS));
        table.function("get_format(type, standard)", Type.KEYWORD)
                .example("get_format(DATE, 'USA')", "%m.%d.%Y")
                .body(call -> DateFormats.standard(call.text(0), call.text(1)));
        defineConversions(table);
        defineArithmetic(table);
    }

    private static void defineConversions(Functions.Chapter table) {
        table.function("date(time)", Type.DATE)
                .example("date('2024-02-15 10:20:30')", "2024-02-15")
                .body(call -> call.time(0));
        table.function("time(time)", Type.TIME)
                .example("time('2024-02-15 10:20:30')", "10:20:30")
                .body(call -> call.time(0));
        table.function("timestamp(date, time?)", Type.TIMESTAMP)
                .example("timestamp('2024-02-15', '10:20:30')", "2024-02-15 10:20:30")
                .body(call -> call.time(0).plusNanos(call.size() == 1 ? 0 : nanoOfDay(call, 1)));
        table.function("datetime(text, zone?)", Type.TIMESTAMP)
                .example("datetime('2024-02-15 10:20:30+02:00', '+00:00')", "2024-02-15 08:20:30")
                .body(call -> {
                    OffsetDateTime time = Times.parse(call.text(0));
                    return call.size() == 1
                            ? time.toLocalDateTime()
                            : time.atZoneSameInstant(zone(call.text(1))).toLocalDateTime();
                });
        table.function("convert_tz(time, from_zone, to_zone)", Type.TIMESTAMP)
                .example("convert_tz('2024-02-15 10:20:30', '+00:00', '+02:00')", "2024-02-15 12:20:30")
                .body(call -> Times.parse(call.text(0))
                        .atZoneSimilarLocal(zone(call.text(1)))
                        .withZoneSameInstant(zone(call.text(2)))
                        .toLocalDateTime());
        table.function("makedate(year, day_of_year)", Type.DATE)
                .example("makedate(2024, 46)", "2024-02-15")
                .body(call -> call.real(0) < 0 || Math.round(call.real(1)) < 1
                        ? null
                        : LocalDate.of(Times.fullYear(Math.toIntExact(Math.round(call.real(0)))), 1, 1)
                                .plusDays(Math.round(call.real(1)) - 1));
        table.function("maketime(hour, minute, second)", Type.TIME)
                .example("maketime(10, 20, 30)", "10:20:30")
                .body(call -> call.real(2) < 0 || call.real(2) >= 60
                        ? null
                        : LocalTime.of(
                                        Math.toIntExact(Math.round(call.real(0))),
                                        Math.toIntExact(Math.round(call.real(1))))
                                .plus(seconds(call.real(2))));
        table.function("from_days(days)", Type.DATE)
                .example("from_days(719528)", "1970-01-01")
                .body(call -> YEAR_ZERO.plusDays(call.whole(0)));
        table.function("to_days(date)", Type.LONG)
                .example("to_days('1970-01-01')", "719528")
                .body(call -> ChronoUnit.DAYS.between(YEAR_ZERO, call.time(0)));
        table.function("to_seconds(time)", Type.LONG)
                .example("to_seconds('1970-01-01')", "62167219200")
                .body(call -> ChronoUnit.SECONDS.between(YEAR_ZERO, call.time(0)));
        table.function("sec_to_time(seconds)", Type.TIME)
                .example("sec_to_time(3661)", "01:01:01")
                .body(call -> LocalTime.MIDNIGHT.plus(seconds(call.real(0))));
        table.function("time_to_sec(time)", Type.LONG)
                .example("time_to_sec('01:01:01')", "3661")
                .body(call -> call.time(0).toLocalTime().toSecondOfDay());
        table.function("unix_timestamp(time)", Type.DOUBLE)
                .example("unix_timestamp('1970-01-02')", "86400.0")
                .body(call -> call.time(0).toEpochSecond(ZoneOffset.UTC)
                        + call.time(0).get(ChronoField.NANO_OF_SECOND) / 1e9);
        table.function("from_unixtime(seconds, format?)", types -> types.size() == 1 ? Type.TIMESTAMP : Type.KEYWORD)
                .example("from_unixtime(86400)", "1970-01-02 00:00:00")
                .body(call -> {
                    LocalDateTime time = Times.ofMillis(0).plus(seconds(call.real(0)));
                    return call.real(0) < 0 ? null : call.size() == 1 ? time : DateFormats.format(time, call.text(1));
                });
    }

    private static void defineArithmetic(Functions.Chapter table) {
        // With a number of days, a date stays a date. With an interval, it becomes a timestamp.
        Function<List<Type>, Type> shifted =
                types -> types.size() == 2 && types.getFirst() == Type.DATE ? Type.DATE : Type.TIMESTAMP;
        table.function("date_add, adddate(time, amount, unit?)", shifted)
                .example("date_add('2024-02-15', INTERVAL 1 MONTH)", "2024-03-15 00:00:00")
                .body(call -> call.time(0).plus(call.whole(1), unit(call.size() == 2 ? "day" : call.text(2))));
        table.function("date_sub, subdate(time, amount, unit?)", shifted)
                .example("date_sub(date('2024-02-15'), 15)", "2024-01-31")
                .body(call -> call.time(0).minus(call.whole(1), unit(call.size() == 2 ? "day" : call.text(2))));
        Function<List<Type>, Type> clock = types -> types.getFirst() == Type.TIME ? Type.TIME : Type.TIMESTAMP;
        table.function("addtime(time, duration)", clock)
                .example("addtime(time('10:20:30'), '01:00:00')", "11:20:30")
                .body(call -> call.time(0).plusNanos(nanoOfDay(call, 1)));
        table.function("subtime(time, duration)", clock)
                .example("subtime(time('10:20:30'), '01:00:00')", "09:20:30")
                .body(call -> call.time(0).minusNanos(nanoOfDay(call, 1)));
        table.function("timediff(end, start)", Type.TIME)
                .example("timediff('10:20:30', '10:00:00')", "00:20:30")
                .body(call -> call.time(0).minusNanos(nanoOfDay(call, 1)));
        table.function("timestampadd(unit, amount, time)", Type.TIMESTAMP)
                .example("timestampadd(HOUR, 2, '2024-02-15')", "2024-02-15 02:00:00")
                .body(call -> call.time(2).plus(call.whole(1), unit(call.text(0))));
        table.function("timestampdiff(unit, start, end)", Type.LONG)
                .example("timestampdiff(HOUR, '2024-02-15', '2024-02-15 10:20:30')", "10")
                .body(call -> unit(call.text(0)).between(call.time(1), call.time(2)));
        table.function("datediff(end, start)", Type.LONG)
                .example("datediff('2024-03-01', '2024-02-15')", "15")
                .body(call -> ChronoUnit.DAYS.between(
                        call.time(1).toLocalDate(), call.time(0).toLocalDate()));
        table.function("last_day(date)", Type.DATE)
                .example("last_day('2024-02-15')", "2024-02-29")
                .body(call -> call.time(0).with(TemporalAdjusters.lastDayOfMonth()));
        table.function("date_trunc(unit, time)", Type.TIMESTAMP)
                .example("date_trunc('month', '2024-02-15')", "2024-02-01 00:00:00")
                .body(call -> truncate(call.time(1), unit(call.text(0))));
        table.function("period_add(period, months)", Type.INTEGER)
                .example("period_add(202411, 3)", "202502")
                .body(call -> extract("year_month", period(call, 0).plusMonths(call.whole(1))));
        table.function("period_diff(end, start)", Type.INTEGER)
                .example("period_diff(202502, 202411)", "3")
                .body(call -> ChronoUnit.MONTHS.between(period(call, 1), period(call, 0)));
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
            default -> throw invalid("there is no such unit of time [" + name + "]");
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
            throw invalid("there is no such unit of time [" + unit + "]");
        }
        return Long.parseLong(DateFormats.format(time, "%Y%m%d%H%i%s%f".substring(2 * first, 2 * last + 2)));
    }
}
