package io.diagon.standalone;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import javax.management.NotificationEmitter;

/**
 * Keeps the heap near the size of its live objects. The serial collector of Java 25 expands the old generation up to
 * {@code -Xmx} before it collects it. So a bulk load of 140 MB left 150 MB of garbage there. This class starts a full
 * collection after a smaller growth, which pauses the process for 0.1 s.
 */
final class HeapTrimmer {
    private static final long MIN_GROWTH_BYTES = 16 << 20;
    /** A start keeps about this much, and no collection should delay it. */
    private static final long FIRST_LIVE_BYTES = 48 << 20;

    private HeapTrimmer() {}

    /** Watches the old generation until the process ends. Only that pool of the heap has a usage threshold. */
    static void start() {
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            if (pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported()) {
                setThreshold(pool, FIRST_LIVE_BYTES);
                ((NotificationEmitter) ManagementFactory.getMemoryMXBean())
                        .addNotificationListener((_, _) -> collect(pool), null, null);
            }
        }
    }

    private static void collect(MemoryPoolMXBean pool) {
        System.gc();
        setThreshold(pool, pool.getUsage().getUsed());
    }

    /** The growth is a share of the live objects, so the collections take a constant share of the time. */
    private static void setThreshold(MemoryPoolMXBean pool, long liveBytes) {
        pool.setUsageThreshold(
                Math.min(pool.getUsage().getMax(), liveBytes + Math.max(MIN_GROWTH_BYTES, liveBytes / 3)));
    }
}
