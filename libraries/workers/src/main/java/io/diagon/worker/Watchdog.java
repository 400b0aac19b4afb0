package io.diagon.worker;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of the supervisor inside a worker. It reads the counters of all tasks every 10 ms. It cancels a task at its
 * deadline, and the largest allocator when the heap stays full after a collection. It ends the process if a cancelled
 * task goes on, or if the heap is exhausted. Thread-safe.
 */
final class Watchdog {
    /** Instead of the id of a call: the container has no memory left. */
    static final long ALL_CALLS = 0;

    private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long IDLE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The cancelled tasks of an owner must have had this much CPU, so a busy machine alone ends no worker. */
    private static final long GRACE_CPU_NANOS = GRACE_NANOS / 2;
    /** For a cancelled task that neither computes nor reacts to an interrupt. */
    private static final long BLOCKED_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** The old generation has two thirds of the heap. Above that, each collection is a full one. */
    private static final double EVICT_SHARE = 0.6;

    private static final double CANCEL_SHARE = 0.8;
    private static final double HALT_SHARE = 0.95;
    /** An owner who has allocated less of the heap cannot be the cause of its end. */
    private static final double BLAME_SHARE = 0.05;

    private final StatusFile status;
    private final Turns turns = new Turns();
    private final Map<Long, WorkerTask> tasks = new ConcurrentHashMap<>();
    /** A cancellation may overtake its call. */
    private final Cache<Long, CancelReason> cancellations =
            CacheBuilder.newBuilder().maximumSize(4096).build();

    private final long heapBytes = Runtime.getRuntime().maxMemory();
    private final GarbageCollectorMXBean fullCollector = ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(collector -> collector.getName().equals("MarkSweepCompact"))
            .findFirst()
            .orElseThrow();
    private final List<MemoryPoolMXBean> pools = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();
    private long seenCollections;
    private long lastBusyNanos = System.nanoTime();
    private boolean hasReturnedHeap;
    private @Nullable Runnable evict;
    private boolean hasJustEvicted;
    /** The largest allocator at the last reading. With a full heap, there is no room to find it. */
    private volatile @Nullable WorkerTask suspect;

    private volatile @Nullable Thread idleThread;

    Watchdog(StatusFile status) {
        this.status = status;
        status.blame(0, 0, CancelReason.MEMORY); // loads the classes while there is room
    }

    void onLowMemory(Runnable action) {
        evict = action;
    }

    void add(WorkerTask task) {
        tasks.put(task.header().getId(), task);
        LockSupport.unpark(idleThread);
    }

    void remove(WorkerTask task) {
        tasks.remove(task.header().getId());
        turns.remove(task);
    }

    void awaitTurn(WorkerTask task) {
        CancelReason early = cancellations.getIfPresent(task.header().getId());
        if (early != null) {
            task.cancel(early);
        } else if (!task.header().getIsInternal()) {
            turns.await(task);
        }
        task.checkCancelled();
    }

    void cancel(long id, CancelReason reason) {
        if (id == ALL_CALLS) {
            haltForMemory();
        }
        cancellations.put(id, reason);
        WorkerTask task = tasks.get(id);
        if (task != null) {
            task.cancel(reason);
        }
    }

    /** Never returns. An error ends the process. */
    void run() {
        Thread.ofPlatform().name("gc-overhead").daemon().start(() -> {
            GcOverhead.awaitExcess(fullCollector, CANCEL_SHARE);
            haltForMemory();
        });
        while (true) {
            status.beat();
            awaitReading();
            turns.update(tasks.values().stream()
                    .filter(task -> (task.measure() > 0 && task.isRunnable()) || task.isPaused())
                    .toList());
            suspect = largestAllocator();
            checkTimes();
            checkHeap();
            returnHeapIfIdle();
        }
    }

    /**
     * A new task wakes the idle watchdog. A task can fill the heap within the idle interval. The watchdog can blame
     * only a task that it has measured.
     */
    private void awaitReading() {
        idleThread = Thread.currentThread();
        if (tasks.isEmpty()) {
            LockSupport.parkNanos(IDLE_INTERVAL_NANOS);
        }
        idleThread = null;
        LockSupport.parkNanos(INTERVAL_NANOS);
    }

    /** The heap shrinks only in a full collection. Without one, an idle worker leaves the quarantine no memory. */
    private void returnHeapIfIdle() {
        if (!tasks.values().stream().allMatch(task -> task.header().getIsInternal())) {
            lastBusyNanos = System.nanoTime();
            hasReturnedHeap = false;
        } else if (!hasReturnedHeap
                && System.nanoTime() - lastBusyNanos > IDLE_NANOS
                && Runtime.getRuntime().totalMemory() > heapBytes / 2) {
            hasReturnedHeap = true;
            System.gc();
        }
    }

    private void checkTimes() {
        Map<Long, Long> cpuOfOwners = new HashMap<>();
        for (WorkerTask task : tasks.values()) {
            CancelReason reason = task.reason();
            if (reason == null && task.isLate()) {
                task.cancel(CancelReason.DEADLINE);
            } else if (reason == null && task.exceedsCpuLimit()) {
                task.cancel(CancelReason.CPU);
            } else if (reason != null && task.nanosSinceCancel() > GRACE_NANOS) {
                long cpu = cpuOfOwners.merge(task.ownerKey(), task.cpuNanosSinceCancel(), Long::sum);
                if (cpu > GRACE_CPU_NANOS || task.nanosSinceCancel() > BLOCKED_NANOS) {
                    halt(task, reason);
                }
                task.interrupt();
            }
        }
    }

    private void checkHeap() {
        if (fullCollector.getCollectionCount() == seenCollections) {
            return;
        }
        seenCollections = fullCollector.getCollectionCount();
        double survived = survivedShare();
        if (evict != null && survived > EVICT_SHARE && !hasJustEvicted) {
            hasJustEvicted = true;
            evict.run();
            return; // the next collection shows whether a request holds the memory
        }
        hasJustEvicted = false;
        WorkerTask largest = suspect;
        if (survived > HALT_SHARE) {
            haltForMemory();
        } else if (survived > CANCEL_SHARE && largest != null) {
            largest.cancel(CancelReason.MEMORY);
        }
    }

    private double survivedShare() {
        return (double) pools.stream()
                        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                        .sum()
                / heapBytes;
    }

    /** The largest task of the owner who has allocated most, so many small requests do not hide an owner. */
    private @Nullable WorkerTask largestAllocator() {
        Map<Long, Long> ofOwners = new HashMap<>();
        tasks.values().forEach(task -> ofOwners.merge(task.ownerKey(), task.bytesOfBatch(), Long::sum));
        ToLongFunction<WorkerTask> ofOwner = task -> ofOwners.getOrDefault(task.ownerKey(), 0L);
        return tasks.values().stream()
                .filter(task -> ofOwner.applyAsLong(task) > BLAME_SHARE * heapBytes)
                .max(Comparator.comparingLong(ofOwner).thenComparingLong(WorkerTask::bytesOfBatch))
                .orElse(null);
    }

    /**
     * If the heap has room, the task has asked for one huge array, and nothing else has failed. Otherwise the error may
     * have struck any thread.
     */
    void onOutOfMemory(WorkerTask task) {
        if (suspect == null && task.bytesOfBatch() > BLAME_SHARE * heapBytes) {
            suspect = task;
        }
        if (survivedShare() > CANCEL_SHARE) {
            haltForMemory();
        }
    }

    void haltForMemory() {
        halt(suspect, CancelReason.MEMORY);
    }

    private synchronized void halt(@Nullable WorkerTask blamed, CancelReason reason) {
        try {
            if (blamed != null) {
                status.blame(blamed.header().getId(), blamed.ownerKey(), blamed.forSender(reason));
            }
            LOG.warn(
                    "the worker ends [{}], and blames [{}]",
                    reason,
                    blamed == null ? "" : blamed.header().getOwner().replace('\n', ' '));
        } finally {
            Runtime.getRuntime().halt(1);
        }
    }
}
