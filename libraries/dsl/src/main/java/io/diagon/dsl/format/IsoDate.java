package io.diagon.dsl.format;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses and writes ISO 8601 dates. Everything but the year is optional: {@code 2020}, {@code 2020-05-01T10:30+02:00}. */
final class IsoDate {
    private static final Pattern DATE = Pattern.compile(
            "(-?\\d{4,9})(?:-(\\d{1,2})(?:-(\\d{1,2})"
                    + "(?:T(?:(\\d{1,2})(?::(\\d{1,2})(?::(\\d{1,2})(?:[.,](\\d{1,9}))?)?)?)?(Z|[+-]\\d{2}(?::?\\d{2})?)?)?)?)?");

    private static final long DAY_MILLIS = 86_400_000;
    private static final long YEAR_0 = LocalDate.of(0, 1, 1).toEpochDay() * DAY_MILLIS;
    private static final long YEAR_10000 = LocalDate.of(10_000, 1, 1).toEpochDay() * DAY_MILLIS;

    private IsoDate() {}

    /** Returns whether {@link #write} supports the time: its year has four digits. */
    static boolean canWrite(long millis) {
        return millis >= YEAR_0 && millis < YEAR_10000;
    }

    /**
     * Writes a date such as {@code 2020-05-01T10:30:00.000Z}. The formatter of the JDK takes ten times as long, which matters for date
     * histograms with many buckets.
     */
    static String write(long millis) {
        LocalDate date = LocalDate.ofEpochDay(Math.floorDiv(millis, DAY_MILLIS));
        int time = (int) Math.floorMod(millis, DAY_MILLIS);
        byte[] text = "0000-00-00T00:00:00.000Z".getBytes(StandardCharsets.ISO_8859_1);
        digits(text, 3, date.getYear());
        digits(text, 6, date.getMonthValue());
        digits(text, 9, date.getDayOfMonth());
        digits(text, 12, time / 3_600_000);
        digits(text, 15, time / 60_000 % 60);
        digits(text, 18, time / 1000 % 60);
        digits(text, 22, time % 1000);
        return new String(text, StandardCharsets.ISO_8859_1);
    }

    /** @param last the position of the last digit */
    private static void digits(byte[] text, int last, int number) {
        int at = last;
        for (int rest = number; rest != 0; rest /= 10) {
            text[at--] += (byte) (rest % 10);
        }
    }

    /** Returns milliseconds since the epoch, or null if the text is not a date. */
    static @Nullable Long parse(String text, ZoneId zone) {
        Matcher matcher = DATE.matcher(text);
        if (!matcher.matches()) {
            return null;
        }
        try {
            String fraction = matcher.group(7);
            int nanos = fraction == null ? 0 : Integer.parseInt((fraction + "00000000").substring(0, 9));
            LocalDateTime local = LocalDateTime.of(
                    Integer.parseInt(matcher.group(1)),
                    number(matcher.group(2), 1),
                    number(matcher.group(3), 1),
                    number(matcher.group(4), 0),
                    number(matcher.group(5), 0),
                    number(matcher.group(6), 0),
                    nanos);
            String ownZone = matcher.group(8);
            return ZonedDateTime.of(local, ownZone == null ? zone : ZoneId.of(ownZone))
                    .toInstant()
                    .toEpochMilli();
        } catch (DateTimeException | NumberFormatException invalid) {
            return null;
        }
    }

    private static int number(@Nullable String digits, int missing) {
        return digits == null ? missing : Integer.parseInt(digits);
    }
}
