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
    /** Stands for no limit. Its nanoseconds can be added to a clock without an overflow. */
    public static final Duration UNLIMITED = Duration.ofDays(36_500);

    /** The least time that responses of shards need to arrive after the shards have stopped. */
    private static final Duration RETURN_TIME = Duration.ofMillis(30);
    /** A long search has large results, so they also get this fraction of the timeout to arrive. */
    private static final int RETURN_DIVISOR = 50;

    /**
     * @param timeoutMillis the timeout in the request; 0: none
     * @param defaultTimeout applies if the request has no timeout
     */
    public static Deadline of(long startNanoTime, long timeoutMillis, Duration defaultTimeout) {
        if (timeoutMillis <= 0) {
            return new Deadline(startNanoTime + defaultTimeout.toNanos(), 0);
        }
        long timeout = Math.min(TimeUnit.MILLISECONDS.toNanos(timeoutMillis), UNLIMITED.toNanos());
        long shards = startNanoTime + timeout;
        return new Deadline(shards + Math.max(RETURN_TIME.toNanos(), timeout / RETURN_DIVISOR), shards);
    }

    /** The remaining time of shards, at least 1; 0: no limit. */
    public long shardMillis() {
        if (shardNanoTime == 0) {
            return 0;
        }
        return Math.max(1, TimeUnit.NANOSECONDS.toMillis(shardNanoTime - System.nanoTime()));
    }

    /** The deadline of an earlier phase, which leaves half of the remaining time. */
    public Deadline halved() {
        long end = shardNanoTime == 0 ? nanoTime : shardNanoTime;
        return new Deadline(end - (end - System.nanoTime()) / 2, shardNanoTime);
    }

    /** The deadline of a later phase, which has some time even if the phase before has used it all up. */
    public Deadline extended(Duration minRemaining) {
        long remaining = Math.max(minRemaining.toNanos(), shardNanoTime == 0 ? 0 : nanoTime - shardNanoTime);
        return new Deadline(Math.max(nanoTime, System.nanoTime() + remaining), shardNanoTime);
    }
}
