package io.diagon.datanode.lifecycle.cluster;

import io.diagon.cluster.ShardKey;
import io.github.resilience4j.core.IntervalFunction;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Delays the next attempt to open a shard that failed to open: by 1 s, then twice as long each time, up to a minute.
 * Not thread-safe.
 */
public final class RetryDelays {

    private static final Duration LONGEST = Duration.ofMinutes(1);
    private static final IntervalFunction BACKOFF =
            IntervalFunction.ofExponentialBackoff(Duration.ofSeconds(1), 2, LONGEST);

    private record Delay(String allocationId, int failures, long until) {}

    private final Map<ShardKey, Delay> delays = new HashMap<>();

    /** Starts the next delay at {@code now}, in nanoseconds. A new allocation id starts again at 1 s. */
    public void failed(ShardKey key, String allocationId, long now) {
        Delay last = delays.get(key);
        int failures =
                last != null && last.allocationId().equals(allocationId) && now - last.until() < LONGEST.toNanos()
                        ? last.failures() + 1
                        : 1;
        delays.put(
                key, new Delay(allocationId, failures, now + TimeUnit.MILLISECONDS.toNanos(BACKOFF.apply(failures))));
    }

    /** A new allocation may open at once. */
    public boolean mayOpen(ShardKey key, String allocationId, long now) {
        Delay delay = delays.get(key);
        return delay == null || !delay.allocationId().equals(allocationId) || now - delay.until() >= 0;
    }

    /** Resets the failure count, so the shard may open at once. */
    public void forget(ShardKey key) {
        delays.remove(key);
    }
}
