package io.diagon.sql.value;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.function.IntUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads points in time from other values. */
public final class Times {
    private static final Pattern TIMESTAMP = Pattern.compile(
            "(?:(\\d{4})-(\\d\\d?)-(\\d\\d?))?(?:(?:^|[ T])(\\d\\d?):(\\d\\d?)(?::(\\d\\d?)(?:\\.(\\d{1,9}))?)? "
                    + "?(Z|[-+]\\d\\d:?\\d\\d)?)?");

    /** MySQL reads a smaller year of two digits as one after 2000. */
    private static final int FIRST_SHORT_YEAR = 70;

    private Times() {}

    /** A date is its midnight, and a time is on the current day. A number has the digits {@code [YY]YYMMDD[hhmmss]}. */
    public static LocalDateTime toTimestamp(Object value) {
        try {
            return switch (value) {
                case LocalDateTime time -> time;
                case LocalDate date -> date.atStartOfDay();
                case LocalTime time -> time.atDate(LocalDate.now(ZoneOffset.UTC));
                case String text ->
                    parse(text).withOffsetSameInstant(ZoneOffset.UTC).toLocalDateTime();
                case Number digits -> ofDigits(digits.longValue());
                default -> throw Values.notA(value, Type.TIMESTAMP);
            };
        } catch (DateTimeException | ArithmeticException outOfRange) {
            throw Values.notA(value, Type.TIMESTAMP);
        }
    }

    /** @throws DateTimeException if the text is no date, time or timestamp */
    public static OffsetDateTime parse(String text) {
        Matcher parts = TIMESTAMP.matcher(text.strip());
        if (text.isBlank() || !parts.matches()) {
            throw new DateTimeException("no timestamp");
        }
        IntUnaryOperator part = group -> parts.group(group) == null ? 0 : Integer.parseInt(parts.group(group));
        LocalDate date = parts.group(1) == null
                ? LocalDate.now(ZoneOffset.UTC)
                : LocalDate.of(part.applyAsInt(1), part.applyAsInt(2), part.applyAsInt(3));
        int nanos = parts.group(7) == null ? 0 : Integer.parseInt((parts.group(7) + "00000000").substring(0, 9));
        return date.atTime(part.applyAsInt(4), part.applyAsInt(5), part.applyAsInt(6), nanos)
                .atOffset(parts.group(8) == null ? ZoneOffset.UTC : ZoneOffset.of(parts.group(8)));
    }

    /** Whether the text looks like one that {@link #parse} reads. */
    public static boolean hasFormOfSql(String text) {
        return TIMESTAMP.matcher(text.strip()).matches();
    }

    private static LocalDateTime ofDigits(long digits) {
        boolean hasTime = digits > 99_999_999;
        int date = Math.toIntExact(hasTime ? digits / 1_000_000 : digits);
        int time = hasTime ? (int) (digits % 1_000_000) : 0;
        return LocalDateTime.of(
                fullYear(date / 10_000), date / 100 % 100, date % 100, time / 10_000, time / 100 % 100, time % 100);
    }

    /** Adds 2000 to a year below 70, and 1900 to one from 70 to 99, as MySQL does. Larger years stay. */
    public static int fullYear(int year) {
        return year >= 100 ? year : year < FIRST_SHORT_YEAR ? 2000 + year : 1900 + year;
    }

    /** Converts epoch milliseconds to a timestamp in UTC. */
    public static LocalDateTime ofMillis(long millis) {
        return LocalDateTime.ofInstant(Instant.ofEpochMilli(millis), ZoneOffset.UTC);
    }

    /** Whether the time converts to milliseconds without loss. */
    public static boolean isWholeMillisecond(LocalDateTime time) {
        return time.truncatedTo(ChronoUnit.MILLIS).equals(time);
    }
}
