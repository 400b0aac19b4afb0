package io.diagon.datanode.api.search;

import com.sun.management.ThreadMXBean;
import io.diagon.backpressure.RunningSearch;
import io.diagon.engine.Cancellation;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The search of a shard on a thread of the search pool. Created on that thread. */
final class RunningShardSearch implements RunningSearch {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final Cancellation cancellation;
    private final long thread = Thread.currentThread().threadId();
    private final long startNanos = System.nanoTime();
    private final long startCpuNanos = THREADS.getCurrentThreadCpuTime();
    private final long startBytes = THREADS.getCurrentThreadAllocatedBytes();
    private volatile @Nullable String cancelReason;

    /** @param cancellation also ends the searches that the same request runs on other shards of this node */
    RunningShardSearch(Cancellation cancellation) {
        this.cancellation = cancellation;
    }

    @Override
    public long elapsedMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    @Override
    public long cpuMillis() {
        return TimeUnit.NANOSECONDS.toMillis(Math.max(0, THREADS.getThreadCpuTime(thread) - startCpuNanos));
    }

    /** Returns the bytes that the thread has allocated on the Java heap. The engine allocates its memory elsewhere. */
    @Override
    public long heapBytes() {
        return Math.max(0, THREADS.getThreadAllocatedBytes(thread) - startBytes);
    }

    @Override
    public void cancel(String reason) {
        cancelReason = reason;
        cancellation.cancel();
    }

    /** Null if search backpressure has not cancelled the search. */
    @Nullable
    String cancelReason() {
        return cancelReason;
    }
}
