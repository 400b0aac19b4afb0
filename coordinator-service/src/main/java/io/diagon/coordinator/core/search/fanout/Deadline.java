package io.diagon.coordinator.core.search.fanout;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * When a search has to end.
 *
 * @param nanoTime when the coordinator stops waiting, as {@link System#nanoTime}
 * @param shardNanoTime when shards stop and return partial results, as {@link System#nanoTime}; 0: never
 */
public record Deadline(long nanoTime, long shardNanoTime) {
    /** The time that responses of shards need to arrive after the shards have stopped. */
    private static final Duration RETURN_TIME = Duration.ofMillis(30);

    /**
     * @param timeoutMillis the timeout in the request; 0: none
     * @param maxTimeout applies if the request has no timeout or a longer one
     */
    public static Deadline of(long startNanoTime, long timeoutMillis, Duration maxTimeout) {
        if (timeoutMillis <= 0 || timeoutMillis >= maxTimeout.toMillis()) {
            return new Deadline(startNanoTime + maxTimeout.toNanos(), 0);
        }
        long shards = startNanoTime + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        return new Deadline(shards + RETURN_TIME.toNanos(), shards);
    }

    /** The remaining time of shards, at least 1; 0: no limit. */
    public long shardMillis() {
        if (shardNanoTime == 0) {
            return 0;
        }
        return Math.max(1, TimeUnit.NANOSECONDS.toMillis(shardNanoTime - System.nanoTime()));
    }

    /** The deadline of a later phase, which has some time even if the phase before has used it all up. */
    public Deadline extended(Duration minRemaining) {
        return new Deadline(Math.max(nanoTime, System.nanoTime() + minRemaining.toNanos()), shardNanoTime);
    }
}
