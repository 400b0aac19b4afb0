package io.diagon.coordinator.http;

import java.lang.management.ManagementFactory;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.jspecify.annotations.Nullable;

/**
 * Adds carriers while virtual threads starve, as the thread pool of .NET adds threads. Nothing preempts a virtual
 * thread, so one slow step for each processor would stop all others. With further carriers, the kernel shares the
 * processors. They would also compete with the event loops, so the scheduler has them only while it needs them.
 */
final class Carriers {
    private static final VirtualThreadSchedulerMXBean SCHEDULER =
            ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    private static final int USUAL = SCHEDULER.getParallelism();
    /** A user is marked as slow after about five further carriers. Each running step may hold heap that is not paid. */
    private static final int MAX = USUAL + 8;

    private @Nullable Thread probe;

    /**
     * Adds a carrier if a thread has waited for one since the last call. One platform thread calls this periodically.
     *
     * @return whether the scheduler has more carriers than usual
     */
    boolean adjust() {
        int carriers = SCHEDULER.getParallelism();
        if (probe != null && probe.isAlive()) {
            carriers = Math.min(carriers + 1, MAX);
        } else if (SCHEDULER.getMountedVirtualThreadCount() < USUAL) {
            carriers = USUAL;
        }
        SCHEDULER.setParallelism(carriers);
        // The scheduler starts a new carrier only for a new thread.
        probe = SCHEDULER.getQueuedVirtualThreadCount() > 0 ? Thread.startVirtualThread(() -> {}) : null;
        return carriers > USUAL;
    }
}
