package io.diagon.worker;

import java.lang.management.GarbageCollectorMXBean;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Notices that full collections leave the program no time. The serial collector has no such limit of its own, and goes
 * on while it frees a few bytes. This code allocates nothing, because each allocation then waits for many collections.
 */
final class GcOverhead {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int COLLECTIONS = 5;
    /** A heap just below the limit of the {@link Watchdog} can need more than four fifths of the time. */
    private static final double MAX_TIME_SHARE = 0.9;

    private GcOverhead() {}

    /** Returns when several collections in a row take nearly all the time, while the heap is used above the share. */
    static void awaitExcess(GarbageCollectorMXBean collector, double heapShare) {
        Runtime jvm = Runtime.getRuntime();
        while (true) {
            long count = collector.getCollectionCount();
            long millis = collector.getCollectionTime();
            long start = System.nanoTime();
            boolean isFull;
            do {
                LockSupport.parkNanos(INTERVAL_NANOS);
                isFull = jvm.totalMemory() - jvm.freeMemory() > heapShare * jvm.maxMemory();
            } while (isFull && collector.getCollectionCount() - count < COLLECTIONS);
            long elapsed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            if (isFull && collector.getCollectionTime() - millis > MAX_TIME_SHARE * elapsed) {
                return;
            }
        }
    }
}
