package io.diagon.datanode.lifecycle.replication;

import io.diagon.datanode.base.recovery.RateLimiter;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;

/**
 * Limits the first views that a node sends to recovering copies: two at a time, at one rate. Later views must keep up
 * with the writes, so they have no limit.
 */
record RecoveryLimits(Semaphore slots, RateLimiter rate) {
    RecoveryLimits(LongSupplier bytesPerSecond) {
        this(new Semaphore(2), new RateLimiter(bytesPerSecond, System::nanoTime));
    }
}
