package io.diagon.ingest.processors;

import io.diagon.date.DateFormat;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads dates of one format of the {@code date} processor: {@code ISO8601}, {@code UNIX}, {@code UNIX_MS},
 * {@code TAI64N}, or a pattern.
 */
final class DateReader {
    private static final Pattern OFFSET = Pattern.compile("T.*([+-]\\d{2}(?::?\\d{2})?)$");

    private final String format;
    private final ZoneId zone;
    private final Locale locale;
    /** Null until the first text: an invalid format fails documents, not the pipeline. */
    private volatile @Nullable DateFormat pattern;

    DateReader(String format, ZoneId zone, Locale locale) {
        this.format = format;
        this.zone = zone;
        this.locale = locale;
    }

    /** @throws SearchException ILLEGAL_ARGUMENT if the text is no date of this format */
    ZonedDateTime read(String text) {
        try {
            return switch (format) {
                case "ISO8601" -> iso(text);
                case "UNIX" ->
                    Instant.ofEpochMilli((long) (Double.parseDouble(text) * 1000))
                            .atZone(zone);
                case "UNIX_MS" -> Instant.ofEpochMilli(Long.parseLong(text)).atZone(zone);
                case "TAI64N" -> Instant.ofEpochMilli(taiMillis(text)).atZone(zone);
                default -> pattern().parseInCurrentYear(text, zone);
            };
        } catch (DateTimeException | IllegalArgumentException | StringIndexOutOfBoundsException other) {
            throw Errors.causedBy(
                    "failed to parse date field [" + text + "] with format [" + format + "]",
                    ErrorCode.ILLEGAL_ARGUMENT,
                    other);
        }
    }

    private DateFormat pattern() {
        DateFormat known = pattern;
        if (known == null) {
            known = DateFormat.of(format).withLocale(locale);
            pattern = known;
        }
        return known;
    }

    private ZonedDateTime iso(String text) {
        Instant time = DateFormat.of("iso8601").parse(text, zone, false);
        if (time == null) {
            throw new DateTimeException("Text '" + text + "' could not be parsed at index 0");
        }
        return time.atZone(zone);
    }

    /** Returns the time in the zone of the text, if it has one. */
    static ZonedDateTime inOwnZone(String text, ZonedDateTime time) {
        Matcher offset = OFFSET.matcher(text);
        return offset.find() ? time.withZoneSameInstant(ZoneOffset.of(offset.group(1))) : time;
    }

    /**
     * Seconds since 1970 in the first 16 hexadecimal digits, nanoseconds in the last 8. The time is 10 seconds ahead of
     * UTC.
     */
    private static long taiMillis(String text) {
        String digits = text.startsWith("@") ? text.substring(1) : text;
        long seconds = Long.parseLong(digits.substring(1, 16), 16);
        long nanos = Long.parseLong(digits.substring(16, 24), 16);
        return seconds * 1000 - 10_000 + nanos / 1_000_000;
    }
}
