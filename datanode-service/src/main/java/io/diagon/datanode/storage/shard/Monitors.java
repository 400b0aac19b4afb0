package io.diagon.datanode.storage.shard;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Waits for conditions that a monitor guards. */
public final class Monitors {
    private Monitors() {}

    /**
     * Returns whether the condition has become true in time. The caller holds the monitor. Fails with
     * {@code TASK_CANCELLED} on an interrupt.
     */
    public static boolean await(Object monitor, Duration timeout, BooleanSupplier condition) {
        assert Thread.holdsLock(monitor);
        long end = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
        try {
            while (!condition.getAsBoolean()) {
                long left = end - System.nanoTime();
                if (left <= 0) {
                    return false;
                }
                TimeUnit.NANOSECONDS.timedWait(monitor, left);
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SearchException(ErrorCode.TASK_CANCELLED, "interrupted while waiting for a shard", e);
        }
    }
}
