package io.diagon.client;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** The pauses between the attempts of one request. They double from 0.1 s to 5 s. Not thread-safe. */
public final class Backoff {
    private static final Duration STEP = Duration.ofMillis(100);
    private static final int MAX_STEPS = 50;

    private final Duration limit;
    private final BooleanSupplier isCancelled;
    private long deadline;
    private int steps;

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
        if (steps == 0) {
            deadline = System.nanoTime() + limit.toNanos();
        }
        steps = Math.clamp(2L * steps, 1, MAX_STEPS);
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
