package io.diagon.ingest.processors;

import io.diagon.dsl.format.DateFormatter;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAdjusters;
import java.time.temporal.TemporalQueries;
import java.time.temporal.WeekFields;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads dates of one format of the {@code date} processor: {@code ISO8601}, {@code UNIX}, {@code UNIX_MS}, {@code TAI64N}, or a pattern. */
final class DateReader {
    private static final Pattern OFFSET = Pattern.compile("T.*([+-]\\d{2}(?::?\\d{2})?)$");

    private final String format;
    private final ZoneId zone;
    private final Locale locale;
    /** Null for formats that are no patterns. */
    private final @Nullable DateTimeFormatter pattern;

    DateReader(String format, ZoneId zone, Locale locale) {
        this.format = format;
        this.zone = zone;
        this.locale = locale;
        this.pattern = pattern(format, zone, locale);
    }

    private static @Nullable DateTimeFormatter pattern(String format, ZoneId zone, Locale locale) {
        try {
            DateTimeFormatter pattern =
                    DateTimeFormatter.ofPattern(format, locale).withResolverStyle(ResolverStyle.STRICT);
            // With a zone, a zone in the text would be ignored.
            return zone.equals(ZoneOffset.UTC) ? pattern : pattern.withZone(zone);
        } catch (IllegalArgumentException name) {
            return null;
        }
    }

    /** @throws SearchException ILLEGAL_ARGUMENT if the text is no date of this format */
    ZonedDateTime read(String text) {
        try {
            return switch (format) {
                case "ISO8601" -> named("iso8601", text);
                case "UNIX" ->
                    Instant.ofEpochMilli((long) (Double.parseDouble(text) * 1000))
                            .atZone(zone);
                case "UNIX_MS" -> Instant.ofEpochMilli(Long.parseLong(text)).atZone(zone);
                case "TAI64N" -> Instant.ofEpochMilli(taiMillis(text)).atZone(zone);
                default ->
                    pattern != null
                            ? date(pattern.parse(text))
                            : zone.equals(ZoneOffset.UTC) ? named(format, text) : inOwnZone(text, named(format, text));
            };
        } catch (DateTimeException | NumberFormatException | StringIndexOutOfBoundsException other) {
            throw Errors.invalid(
                    "failed to parse date field [" + text + "] with format [" + format + "]",
                    ErrorCode.ILLEGAL_ARGUMENT,
                    other);
        }
    }

    private ZonedDateTime named(String name, String text) {
        for (String one : name.split("\\|\\|", -1)) {
            Long millis = DateFormatter.of(one).parse(text, zone);
            if (millis != null) {
                return Instant.ofEpochMilli(millis).atZone(zone);
            }
        }
        throw new DateTimeException("Text '" + text + "' could not be parsed at index 0");
    }

    /** Returns the time in the zone of the text, if it has one. */
    static ZonedDateTime inOwnZone(String text, ZonedDateTime time) {
        Matcher offset = OFFSET.matcher(text);
        return offset.find() ? time.withZoneSameInstant(ZoneOffset.of(offset.group(1))) : time;
    }

    /** Seconds since 1970 in the first 16 hexadecimal digits, nanoseconds in the last 8. The time is 10 seconds ahead of UTC. */
    private static long taiMillis(String text) {
        String digits = text.startsWith("@") ? text.substring(1) : text;
        long seconds = Long.parseLong(digits.substring(1, 16), 16);
        long nanos = Long.parseLong(digits.substring(16, 24), 16);
        return seconds * 1000 - 10_000 + nanos / 1_000_000;
    }

    /** Fills in what the format does not have: the current year, or the first month, day and moment. */
    private ZonedDateTime date(TemporalAccessor parsed) {
        ZoneId own = parsed.query(TemporalQueries.zone());
        LocalTime time = parsed.query(TemporalQueries.localTime());
        if (parsed.isSupported(ChronoField.INSTANT_SECONDS)) {
            return Instant.from(parsed).atZone(own == null ? zone : own);
        }
        ZonedDateTime date = ZonedDateTime.of(
                day(parsed), time == null ? LocalTime.MIDNIGHT : time, own == null ? ZoneOffset.UTC : own);
        return zone.equals(ZoneOffset.UTC) ? date.withZoneSameInstant(ZoneOffset.UTC) : date;
    }

    private LocalDate day(TemporalAccessor parsed) {
        LocalDate complete = parsed.query(TemporalQueries.localDate());
        if (complete != null) {
            return complete;
        }
        WeekFields weeks = WeekFields.of(locale);
        if (parsed.isSupported(weeks.weekBasedYear())) {
            LocalDate year = LocalDate.EPOCH.with(weeks.weekBasedYear(), parsed.get(weeks.weekBasedYear()));
            return (parsed.isSupported(weeks.weekOfWeekBasedYear())
                            ? year.with(weeks.weekOfWeekBasedYear(), parsed.get(weeks.weekOfWeekBasedYear()))
                            : year)
                    .with(TemporalAdjusters.previousOrSame(weeks.getFirstDayOfWeek()));
        }
        int year = field(
                parsed,
                ChronoField.YEAR,
                field(
                        parsed,
                        ChronoField.YEAR_OF_ERA,
                        LocalDate.now(ZoneOffset.UTC).getYear()));
        return LocalDate.of(
                year, field(parsed, ChronoField.MONTH_OF_YEAR, 1), field(parsed, ChronoField.DAY_OF_MONTH, 1));
    }

    private static int field(TemporalAccessor parsed, ChronoField field, int missing) {
        return parsed.isSupported(field) ? parsed.get(field) : missing;
    }
}
