package io.diagon.migration.compare;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** The outcomes and latencies of the requests of one shape. Not thread-safe. */
final class ShapeResult {
    private static final int DIGITS = 2;

    final String shape;

    /** In microseconds, of the requests that both clusters have answered. */
    final Histogram oldLatency = new Histogram(DIGITS);

    final Histogram diagonLatency = new Histogram(DIGITS);
    private final Map<Outcome.Verdict, Long> counts = new EnumMap<>(Outcome.Verdict.class);

    /** The first request with the worst outcome. */
    String example;

    Outcome worst;

    ShapeResult(String shape, Request first, Outcome outcome) {
        this.shape = shape;
        example = first.curl();
        worst = outcome;
    }

    void add(Request request, Outcome outcome, long oldNanos, long diagonNanos) {
        counts.merge(outcome.verdict(), 1L, Long::sum);
        if (outcome.verdict().compareTo(worst.verdict()) > 0) {
            worst = outcome;
            example = request.curl();
        }
        if (outcome.verdict() != Outcome.Verdict.REFUSED && outcome.verdict() != Outcome.Verdict.FAILED_IN_BOTH) {
            oldLatency.recordValue(TimeUnit.NANOSECONDS.toMicros(oldNanos));
            diagonLatency.recordValue(TimeUnit.NANOSECONDS.toMicros(diagonNanos));
        }
    }

    long count(Outcome.Verdict... verdicts) {
        return Stream.of(verdicts)
                .mapToLong(verdict -> counts.getOrDefault(verdict, 0L))
                .sum();
    }

    long total() {
        return count(Outcome.Verdict.values());
    }

    long equal() {
        return count(Outcome.Verdict.EQUAL, Outcome.Verdict.EQUAL_BUT_SCORES);
    }

    long problems() {
        return count(Outcome.Verdict.DIFFERENT, Outcome.Verdict.REFUSED);
    }

    boolean isEqual() {
        return equal() == total();
    }
}
