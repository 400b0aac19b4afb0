package io.diagon.benchmarks;

import java.util.Locale;
import java.util.OptionalDouble;
import org.HdrHistogram.Histogram;

/**
 * Reads percentiles of latencies. A percentile needs ten samples above it: 20 samples for the median, 1,000 for the
 * 99th.
 */
public final class Percentiles {
    private static final int SAMPLES_ABOVE = 10;

    private Percentiles() {}

    /**
     * @param micros latencies in microseconds
     * @param percent from 1 to 99
     * @return empty if there are too few samples
     */
    public static OptionalDouble milliseconds(Histogram micros, int percent) {
        return micros.getTotalCount() * (100 - percent) < 100L * SAMPLES_ABOVE
                ? OptionalDouble.empty()
                : OptionalDouble.of(micros.getValueAtPercentile(percent) / 1e3);
    }

    /** The percentile in milliseconds, or a dash if there are too few samples. */
    public static String text(Histogram micros, int percent) {
        OptionalDouble value = milliseconds(micros, percent);
        return value.isPresent() ? String.format(Locale.ROOT, "%.2f", value.getAsDouble()) : "-";
    }
}
