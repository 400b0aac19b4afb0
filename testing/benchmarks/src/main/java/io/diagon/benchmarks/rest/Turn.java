package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.Percentiles;
import org.HdrHistogram.Histogram;

/**
 * The requests that one side has answered in one or more turns.
 *
 * @param micros the latency of each request
 * @param cpuSeconds CPU time of all processes of the side
 */
record Turn(Histogram micros, double seconds, double cpuSeconds) {
    static Histogram noLatencies() {
        return new Histogram(2);
    }

    Turn plus(Turn other) {
        Histogram both = noLatencies();
        both.add(micros);
        both.add(other.micros);
        return new Turn(both, seconds + other.seconds, cpuSeconds + other.cpuSeconds);
    }

    long requests() {
        return micros.getTotalCount();
    }

    double perSecond() {
        return requests() / seconds;
    }

    /** CPU time per request. */
    double cpuMicros() {
        return cpuSeconds * 1e6 / requests();
    }

    String percentile(int percent) {
        return Percentiles.text(micros, percent);
    }
}
