package io.diagon.date;

import java.nio.charset.StandardCharsets;
import java.time.LocalDate;

/** Writes dates in UTC as {@code strict_date_optional_time} does. */
final class IsoDate {
    private static final long DAY_MILLIS = 86_400_000;
    private static final long YEAR_0 = LocalDate.of(0, 1, 1).toEpochDay() * DAY_MILLIS;
    private static final long YEAR_10000 = LocalDate.of(10_000, 1, 1).toEpochDay() * DAY_MILLIS;

    private IsoDate() {}

    /** Returns whether {@link #write} supports the time: its year has four digits. */
    static boolean canWrite(long millis) {
        return millis >= YEAR_0 && millis < YEAR_10000;
    }

    /**
     * Writes a date such as {@code 2020-05-01T10:30:00.000Z}. The formatter of the JDK takes ten times as long, which
     * matters for date histograms with many buckets.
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
}
