package io.diagon.dsl.format;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Formats and parses dates by one format: a named one such as {@code epoch_millis}, or a pattern such as {@code yyyy-MM-dd}. */
public final class DateFormatter {
    static final String ISO = "uuuu-MM-dd'T'HH:mm:ss.SSSXXX";

    /** Weeks begin on Monday, and the first week of a year has at least four of its days. */
    private static final Locale ISO_WEEKS = Locale.forLanguageTag("und-u-rg-gbzzzz");

    private static final long NANOS_PER_MILLI = 1_000_000;

    /** Patterns come from users, so the cache is bounded. */
    private static final int MAX_CACHED = 512;

    private static final int MAX_CACHED_LENGTH = 64;
    /** A time whose fields have the largest number of digits, to test patterns with. */
    private static final ZonedDateTime WIDEST = ZonedDateTime.of(2001, 12, 31, 23, 59, 59, 999_999_999, ZoneOffset.UTC);

    /** Writes three to nine digits of the second's fraction. */
    private static final DateTimeFormatter NANOS = new DateTimeFormatterBuilder()
            .appendPattern("uuuu-MM-dd'T'HH:mm:ss")
            .appendFraction(ChronoField.NANO_OF_SECOND, 3, 9, true)
            .appendOffset("+HH:MM", "Z")
            .toFormatter(Locale.ROOT);

    private static final Map<String, DateFormatter> CACHE = new ConcurrentHashMap<>();

    private static final Map<String, String> NAMED = Map.ofEntries(
            Map.entry("date_optional_time", ISO),
            Map.entry("iso8601", ISO),
            Map.entry("rfc3339_lenient", ISO),
            Map.entry("date_time", ISO),
            Map.entry("date_time_no_millis", "uuuu-MM-dd'T'HH:mm:ssXXX"),
            Map.entry("date", "uuuu-MM-dd"),
            Map.entry("year_month_day", "uuuu-MM-dd"),
            Map.entry("year_month", "uuuu-MM"),
            Map.entry("year", "uuuu"),
            Map.entry("date_hour", "uuuu-MM-dd'T'HH"),
            Map.entry("date_hour_minute", "uuuu-MM-dd'T'HH:mm"),
            Map.entry("date_hour_minute_second", "uuuu-MM-dd'T'HH:mm:ss"),
            Map.entry("date_hour_minute_second_millis", "uuuu-MM-dd'T'HH:mm:ss.SSS"),
            Map.entry("date_hour_minute_second_fraction", "uuuu-MM-dd'T'HH:mm:ss.SSS"),
            Map.entry("basic_date", "uuuuMMdd"),
            Map.entry("basic_date_time", "uuuuMMdd'T'HHmmss.SSSXX"),
            Map.entry("basic_date_time_no_millis", "uuuuMMdd'T'HHmmssXX"),
            Map.entry("hour", "HH"),
            Map.entry("hour_minute", "HH:mm"),
            Map.entry("hour_minute_second", "HH:mm:ss"),
            Map.entry("hour_minute_second_millis", "HH:mm:ss.SSS"),
            Map.entry("time", "HH:mm:ss.SSSXXX"),
            Map.entry("time_no_millis", "HH:mm:ssXXX"),
            Map.entry("weekyear", "YYYY"),
            Map.entry("weekyear_week", "YYYY-'W'ww"),
            Map.entry("week_date", "YYYY-'W'ww-e"));

    private final String name;
    private final @Nullable DateTimeFormatter writer;
    private final @Nullable DateTimeFormatter reader;
    private final boolean optionalTime;
    /** Whether the pattern is {@link #ISO}, which {@link IsoDate} writes faster. */
    private final boolean iso;

    private DateFormatter(String name) {
        this.name = name;
        this.optionalTime = name.endsWith("date_optional_time")
                || name.endsWith("date_optional_time_nanos")
                || name.equals("iso8601");
        String bare = name.startsWith("strict_") ? name.substring("strict_".length()) : name;
        String pattern = NAMED.getOrDefault(bare, name);
        this.iso = pattern.equals(ISO);
        if (name.startsWith("epoch_")) {
            this.writer = null;
            this.reader = null;
            return;
        }
        try {
            this.writer =
                    name.endsWith("date_optional_time_nanos") ? NANOS : DateTimeFormatter.ofPattern(pattern, ISO_WEEKS);
            var _ = writer.format(WIDEST);
        } catch (IllegalArgumentException | DateTimeException | ClassCastException invalid) {
            // The JDK throws ClassCastException for some patterns with adjacent padded numbers.
            throw new SearchException(
                    ErrorCode.ILLEGAL_ARGUMENT, "Invalid format: [" + name + "]: " + invalid.getMessage());
        }
        this.reader = new DateTimeFormatterBuilder()
                .append(writer)
                .parseDefaulting(ChronoField.HOUR_OF_DAY, 0)
                .toFormatter(Locale.ROOT);
    }

    public static DateFormatter of(String name) {
        DateFormatter cached = CACHE.get(name);
        if (cached == null) {
            cached = new DateFormatter(name);
            if (CACHE.size() < MAX_CACHED && name.length() <= MAX_CACHED_LENGTH) {
                CACHE.put(name, cached);
            }
        }
        return cached;
    }

    public String format(long millis, ZoneId zone) {
        if (writer == null) {
            return name.equals("epoch_second") ? Long.toString(Math.floorDiv(millis, 1000)) : Long.toString(millis);
        }
        if (iso && zone.equals(ZoneOffset.UTC) && IsoDate.canWrite(millis)) {
            return IsoDate.write(millis);
        }
        return write(writer, Instant.ofEpochMilli(millis).atZone(zone));
    }

    private static String write(DateTimeFormatter writer, ZonedDateTime time) {
        try {
            return writer.format(time);
        } catch (DateTimeException tooWide) {
            return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time); // a part is longer than the pattern allows
        }
    }

    /** @param nanos nanoseconds since the epoch */
    String formatNanos(long nanos, ZoneId zone) {
        long millis = Math.floorDiv(nanos, NANOS_PER_MILLI);
        long rest = Math.floorMod(nanos, NANOS_PER_MILLI);
        if (rest == 0 && writer != NANOS) {
            return format(millis, zone);
        }
        if (writer == null) {
            String fraction = String.format(Locale.ROOT, ".%06d", rest).replaceAll("0+$", "");
            return name.equals("epoch_second") ? format(millis, zone) : millis + fraction;
        }
        return write(writer, Instant.ofEpochMilli(millis).plusNanos(rest).atZone(zone));
    }

    /** Returns null if the text does not have this format. */
    @Nullable
    public Long parse(String text, ZoneId zone) {
        if (reader == null) {
            return epoch(text);
        }
        if (optionalTime) {
            return IsoDate.parse(text, zone);
        }
        try {
            TemporalAccessor parsed = reader.parse(text);
            return millis(parsed, zone);
        } catch (DateTimeException other) {
            return null;
        }
    }

    private @Nullable Long epoch(String text) {
        try {
            long number = Long.parseLong(text);
            return name.equals("epoch_second") ? Math.multiplyExact(number, 1000) : number;
        } catch (NumberFormatException | ArithmeticException other) {
            return null;
        }
    }

    private static long millis(TemporalAccessor parsed, ZoneId zone) {
        int year = parsed.isSupported(ChronoField.YEAR) ? parsed.get(ChronoField.YEAR) : 1970;
        LocalDateTime local = LocalDateTime.of(
                year,
                field(parsed, ChronoField.MONTH_OF_YEAR, 1),
                field(parsed, ChronoField.DAY_OF_MONTH, 1),
                field(parsed, ChronoField.HOUR_OF_DAY, 0),
                field(parsed, ChronoField.MINUTE_OF_HOUR, 0),
                field(parsed, ChronoField.SECOND_OF_MINUTE, 0),
                field(parsed, ChronoField.NANO_OF_SECOND, 0));
        ZoneId parsedZone = parsed.query(TemporalQueries.zone());
        return ZonedDateTime.of(local, parsedZone == null ? zone : parsedZone)
                .toInstant()
                .toEpochMilli();
    }

    private static int field(TemporalAccessor parsed, ChronoField field, int missing) {
        return parsed.isSupported(field) ? parsed.get(field) : missing;
    }
}
