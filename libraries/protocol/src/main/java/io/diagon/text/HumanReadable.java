package io.diagon.text;

import io.diagon.error.SearchException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Formats byte sizes, times and durations for people, such as {@code 1.2mb} and {@code 1.5s}. */
public final class HumanReadable {
    private static final String[] BYTE_UNITS = {"b", "kb", "mb", "gb", "tb", "pb"};
    private static final String[] TIME_UNITS = {"ms", "s", "m", "h", "d"};
    /** How many of each time unit make one of the next. */
    private static final int[] TIME_STEPS = {1000, 60, 60, 24};

    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private HumanReadable() {}

    /** The time in UTC. It has milliseconds even in a whole second: {@code 2026-01-01T00:00:00.000Z}. */
    public static String time(long epochMillis) {
        return TIME.format(Instant.ofEpochMilli(epochMillis));
    }

    /** Uses the largest unit that fits, in steps of 1024, and rounds down to one decimal. */
    public static String bytes(long bytes) {
        double value = bytes;
        int unit = 0;
        while (value >= 1024 && unit < BYTE_UNITS.length - 1) {
            value /= 1024;
            unit++;
        }
        return oneDecimal(value) + BYTE_UNITS[unit];
    }

    /**
     * @param unit the unit of the parameter {@code bytes}, in which the size is a whole number; empty for the most
     *     readable unit
     */
    public static String bytes(long bytes, String unit) {
        if (unit.isEmpty()) {
            return bytes(bytes);
        }
        String name = unit.length() == 1 && !unit.equals("b") ? unit + "b" : unit;
        for (int i = 0; i < BYTE_UNITS.length; i++) {
            if (BYTE_UNITS[i].equals(name)) {
                return Long.toString(bytes >> (10 * i));
            }
        }
        throw SearchException.invalid("unknown unit of bytes [" + unit + "]");
    }

    /** Uses the largest unit that fits, up to days, and rounds down to one decimal. Zero is {@code 0s}. */
    public static String duration(long millis) {
        if (millis == 0) {
            return "0s";
        }
        double value = millis;
        int unit = 0;
        while (unit < TIME_STEPS.length && value >= TIME_STEPS[unit]) {
            value /= TIME_STEPS[unit];
            unit++;
        }
        return oneDecimal(value) + TIME_UNITS[unit];
    }

    /**
     * @param unit the unit of the parameter {@code time}, in which the duration is a whole number; any other text: the
     *     most readable unit
     */
    public static String duration(long millis, String unit) {
        Duration duration = Duration.ofMillis(millis);
        return switch (unit) {
            case "nanos" -> Long.toString(TimeUnit.NANOSECONDS.convert(duration));
            case "micros" -> Long.toString(TimeUnit.MICROSECONDS.convert(duration));
            case "ms" -> Long.toString(millis);
            case "s" -> Long.toString(duration.toSeconds());
            case "m" -> Long.toString(duration.toMinutes());
            case "h" -> Long.toString(duration.toHours());
            case "d" -> Long.toString(duration.toDays());
            default -> duration(millis);
        };
    }

    private static String oneDecimal(double value) {
        String number = String.format(Locale.ROOT, "%.1f", Math.floor(value * 10) / 10);
        return number.endsWith(".0") ? number.substring(0, number.length() - 2) : number;
    }
}
