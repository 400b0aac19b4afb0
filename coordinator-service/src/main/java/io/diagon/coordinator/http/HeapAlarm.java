package io.diagon.coordinator.http;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.concurrent.TimeUnit;
import javax.management.NotificationEmitter;

/** Tells whether a recent garbage collection has left the heap nearly full. Thread-safe. */
final class HeapAlarm {
    /** Of the old generation. */
    private static final double FULL_SHARE = 0.85;
    /** A heap that stays full is collected again within this time, or does not grow. */
    private static final long ALARM_NANOS = TimeUnit.SECONDS.toNanos(5);

    static final HeapAlarm OF_PROCESS = new HeapAlarm();

    private volatile long endNanos = System.nanoTime();

    private HeapAlarm() {
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            boolean isOld = pool.isUsageThresholdSupported() && pool.isCollectionUsageThresholdSupported();
            if (isOld) {
                pool.setCollectionUsageThreshold(
                        (long) (FULL_SHARE * pool.getUsage().getMax()));
            }
        }
        ((NotificationEmitter) ManagementFactory.getMemoryMXBean())
                .addNotificationListener((_, _) -> endNanos = System.nanoTime() + ALARM_NANOS, null, null);
    }

    boolean isOn() {
        return System.nanoTime() - endNanos < 0;
    }
}
