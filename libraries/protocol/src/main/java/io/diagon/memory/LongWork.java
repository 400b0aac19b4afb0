package io.diagon.memory;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps long work on virtual threads to half of one carrier, however many threads do it. Nothing preempts them, and a
 * short pause is not enough: the scheduler serves the woken threads, and new ones do not start. Thread-safe.
 */
public final class LongWork {
    private final AtomicLong freeNanos = new AtomicLong(System.nanoTime());

    /** Blocks until the caller may compute for about this time. Callers go on in the order of their arrival. */
    public void awaitTurn(Duration work) {
        long start = reserve(System.nanoTime(), work);
        while (start - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(start - System.nanoTime());
        }
    }

    /** Returns when the work may start. */
    long reserve(long nowNanos, Duration work) {
        long reserved = 2 * work.toNanos();
        return freeNanos.updateAndGet(free -> (free - nowNanos > 0 ? free : nowNanos) + reserved) - reserved;
    }
}
