package io.diagon.metrics;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.stream.LongStream;

/** The bucket bounds of histograms. There are few, since each bucket is a time series of every process. */
public final class LatencyBuckets {

    private LatencyBuckets() {}

    /** For the latency of requests: 1 ms to 30 s. */
    public static Duration[] waited() {
        return bounds(ChronoUnit.MILLIS, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 5000, 30_000);
    }

    /** For computations within a request: 10 µs to 1 s. */
    public static Duration[] computed() {
        return bounds(ChronoUnit.MICROS, 10, 20, 50, 100, 200, 500, 1000, 5000, 20_000, 100_000, 1_000_000);
    }

    /** For background tasks whose duration depends on the amount of data: 10 ms to 1 h. */
    public static Duration[] background() {
        return bounds(ChronoUnit.MILLIS, 10, 100, 1000, 5000, 30_000, 60_000, 300_000, 900_000, 3_600_000);
    }

    private static Duration[] bounds(ChronoUnit unit, long... amounts) {
        return LongStream.of(amounts)
                .mapToObj(amount -> Duration.of(amount, unit))
                .toArray(Duration[]::new);
    }
}
