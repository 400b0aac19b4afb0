package io.diagon.client;

import io.github.resilience4j.core.IntervalFunction;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * The pauses between the attempts of one request. A cancellation ends them, unlike those of Resilience4j's
 * {@code Retry}. Not thread-safe.
 */
public final class Backoff {
    private static final Duration STEP = Duration.ofMillis(100);
    private static final IntervalFunction BACKOFF =
            IntervalFunction.ofExponentialBackoff(STEP, 2, Duration.ofSeconds(5));

    private final Duration limit;
    private final BooleanSupplier isCancelled;
    private long deadline;
    private int attempts;

    /** @param limit counts from the first failure */
    public Backoff(Duration limit, BooleanSupplier isCancelled) {
        this.limit = limit;
        this.isCancelled = isCancelled;
    }

    /** Whether a request with this status may succeed later. */
    public static boolean isTransient(int status) {
        return status == 429 || (status >= 502 && status <= 504);
    }

    /** Waits, and returns whether another attempt may follow. */
    public boolean pause() {
        if (attempts++ == 0) {
            deadline = System.nanoTime() + limit.toNanos();
        }
        long steps = BACKOFF.apply(attempts) / STEP.toMillis();
        try {
            for (int step = 0; step < steps; step++) {
                if (System.nanoTime() - deadline >= 0 || isCancelled.getAsBoolean()) {
                    return false;
                }
                Thread.sleep(STEP);
            }
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
