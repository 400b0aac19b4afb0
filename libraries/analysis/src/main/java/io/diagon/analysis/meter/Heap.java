package io.diagon.analysis.meter;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The room in the old generation. Analyzers allocate far more garbage than they keep, so a limit of allocated bytes
 * would either refuse long texts or not protect the heap. The price of measuring is a full collection when the heap
 * looks full.
 */
final class Heap {
    private static final long COLLECTION_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Of the pools of the heap, only the old generation supports a threshold. */
    private static final MemoryPoolMXBean OLD = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
            .findFirst()
            .orElseThrow();

    private static long nextCollectionNanos = System.nanoTime();

    private Heap() {}

    /** Whether the bytes fit, so that at most this share of the old generation is in use. */
    static boolean hasRoom(long bytes, double share) {
        MemoryUsage usage = OLD.getUsage();
        long limit = (long) (share * usage.getMax());
        if (usage.getUsed() + bytes <= limit) {
            return true;
        }
        if (bytes > limit) {
            return false;
        }
        collect();
        return OLD.getUsage().getUsed() + bytes <= limit;
    }

    /**
     * A refusal leaves garbage, which must not refuse the next text. So the collection always runs, but waits for its
     * turn.
     */
    private static synchronized void collect() {
        LockSupport.parkNanos(nextCollectionNanos - System.nanoTime());
        System.gc();
        nextCollectionNanos = System.nanoTime() + COLLECTION_PAUSE_NANOS;
    }
}
