package io.diagon.settings;

import static io.diagon.error.SearchException.invalid;

import com.google.common.primitives.Doubles;
import io.diagon.text.LowerCase;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Parses durations such as {@code 100ms}, {@code 30s} or {@code 1m}. Like OpenSearch it accepts only whole numbers. */
public final class TimeValues {
    private record Unit(String suffix, TimeUnit unit) {}

    /** A suffix comes before those with which it ends. */
    private static final List<Unit> UNITS = List.of(
            new Unit("nanos", TimeUnit.NANOSECONDS),
            new Unit("micros", TimeUnit.MICROSECONDS),
            new Unit("ms", TimeUnit.MILLISECONDS),
            new Unit("s", TimeUnit.SECONDS),
            new Unit("m", TimeUnit.MINUTES),
            new Unit("h", TimeUnit.HOURS),
            new Unit("d", TimeUnit.DAYS));

    private TimeValues() {}

    /**
     * @param setting the name of the setting, for error messages
     * @return the duration, at most 292 years; -1 ms for {@code -1}
     */
    public static Duration parse(String text, String setting) {
        String stripped = text.strip();
        String value = LowerCase.of(stripped);
        for (Unit unit : UNITS) {
            // An upper-case M would mean months.
            if (value.endsWith(unit.suffix) && !(unit.unit == TimeUnit.MINUTES && stripped.endsWith("M"))) {
                String number = value.substring(0, value.length() - unit.suffix.length());
                return Duration.ofNanos(unit.unit.toNanos(number(number.strip(), text, setting)));
            }
        }
        if (value.matches("-0*1")) {
            return Duration.ofMillis(-1);
        }
        if (value.matches("0+")) {
            return Duration.ZERO;
        }
        throw invalid("failed to parse setting [" + setting + "] with value [" + text
                + "] as a time value: unit is missing or unrecognized");
    }

    /** The duration in milliseconds; -1, which means no limit, for {@code -1}. */
    public static long millis(String text, String setting) {
        return parse(text, setting).toMillis();
    }

    private static long number(String number, String text, String setting) {
        long parsed;
        try {
            parsed = Long.parseLong(number);
        } catch (NumberFormatException notWhole) {
            throw invalid(
                    "failed to parse [" + text + "]"
                            + (Doubles.tryParse(number) != null ? ", fractional time values are not supported" : ""),
                    notWhole);
        }
        if (parsed < -1) {
            throw invalid("failed to parse setting [" + setting + "] with value [" + text
                    + "] as a time value: negative durations are not supported");
        }
        return parsed;
    }
}
