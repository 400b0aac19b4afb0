package io.diagon.coordinator.api.insights;

/** The sums of the metrics of one search or of several. */
record Measurements(long count, long latencyNanos, long cpuNanos, long bytes) {
    Measurements plus(Measurements other) {
        return new Measurements(
                count + other.count, latencyNanos + other.latencyNanos, cpuNanos + other.cpuNanos, bytes + other.bytes);
    }

    /** In the unit of the metric. Most searches take less than a millisecond, so it has a fraction. */
    double sum(Metric metric) {
        return switch (metric) {
            case LATENCY -> latencyNanos / 1e6;
            case CPU -> (double) cpuNanos;
            case MEMORY -> (double) bytes;
        };
    }

    double average(Metric metric) {
        return sum(metric) / count;
    }
}
