package io.diagon.worker;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.management.ThreadMXBean;
import io.diagon.error.SearchException;
import io.diagon.memory.CpuScheduler;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.worker.CallHeader;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A call inside its worker. It lives while a thread works for it, so also after its answer. Its threads are platform
 * threads, because the JVM counts CPU time and allocated bytes only for those. Thread-safe.
 */
public final class WorkerTask extends RequestScope {
    private static final ThreadMXBean COUNTERS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
    /** Longer than a write waits for its shard. */
    private static final Duration MAX_GRACE = Duration.ofMinutes(2);

    private final CallHeader header;
    private final long ownerKey;
    private final Watchdog watchdog;
    private final CompletableFuture<CancelReason> cancelled = new CompletableFuture<>();
    private final List<Usage> threads = new ArrayList<>();
    private volatile long deadlineNanos;
    private volatile boolean isDetached;
    private volatile LongConsumer onCpu = _ -> {};
    private volatile boolean hasWritten;
    private volatile Runnable beforeChange = () -> {};
    private volatile @Nullable CancelReason reason;
    private long cancelNanos;
    private long cpuNanosAtCancel;
    private long cpuNanos;
    private long maxCpuNanos = Long.MAX_VALUE;
    private long allocatedBytes;
    private long bytesOfEarlierBatches;
    private boolean isInterrupted;

    /** The counters of one thread at the last reading. */
    private final class Usage {
        private final Thread thread = Thread.currentThread();
        private long nanos = COUNTERS.getCurrentThreadCpuTime();
        private long bytes = COUNTERS.getCurrentThreadAllocatedBytes();

        void read() {
            long nanosNow = COUNTERS.getThreadCpuTime(thread.threadId());
            long bytesNow = COUNTERS.getThreadAllocatedBytes(thread.threadId());
            cpuNanos += nanosNow - nanos;
            onCpu.accept(nanosNow - nanos);
            allocatedBytes += bytesNow - bytes;
            nanos = nanosNow;
            bytes = bytesNow;
        }
    }

    WorkerTask(CallHeader header, Watchdog watchdog) {
        this.header = header;
        this.ownerKey = StatusFile.keyOf(header.getOwner());
        this.watchdog = watchdog;
        this.deadlineNanos = System.nanoTime() + header.getLimitNanos() - header.getElapsedNanos();
    }

    @Override
    public void run(Runnable work) {
        if (equals(current())) {
            work.run();
            return;
        }
        Usage usage = new Usage();
        synchronized (this) {
            threads.add(usage);
            watchdog.add(this);
        }
        try {
            super.run(header.getIsInternal() ? work : () -> CpuScheduler.run(_ -> {}, work));
        } finally {
            synchronized (this) {
                usage.read();
                threads.remove(usage);
                if (threads.isEmpty()) {
                    watchdog.remove(this);
                }
                var _ = Thread.interrupted(); // the next task of this thread is not cancelled
            }
        }
    }

    @Override
    public Thread newThread(Runnable work) {
        return Thread.ofPlatform().name("request-part").daemon().unstarted(work);
    }

    @Override
    public void checkCancelled() {
        while (reason == null && !CpuScheduler.awaitTurn()) {}
        CancelReason why = reason;
        if (why != null) {
            throw why.toException();
        }
    }

    @Override
    public boolean isCancelled() {
        return reason != null;
    }

    @Override
    public void beforeChange() {
        beforeChange.run();
    }

    /** The listener gets the CPU time of each reading. It must not block. */
    public void onCpu(LongConsumer listener) {
        onCpu = listener;
    }

    @Override
    public void beforeWrite() {
        isDetached = true;
        checkCancelled();
        hasWritten = true;
        beforeChange();
    }

    /** The reason as the sender must get it. */
    CancelReason forSender(CancelReason why) {
        return hasWritten && why == CancelReason.MEMORY ? CancelReason.MEMORY_AFTER_WRITE : why;
    }

    /** Sets the action of {@link #beforeChange}. */
    public void onChange(Runnable action) {
        beforeChange = action;
    }

    @Override
    public synchronized void renewDeadline() {
        bytesOfEarlierBatches = allocatedBytes;
        deadlineNanos = System.nanoTime() + header.getLimitNanos();
    }

    @Override
    public void extendDeadline() {
        deadlineNanos = System.nanoTime() + header.getLimitNanos() + LONG_WAIT.toNanos();
    }

    @Override
    public void detach(Runnable cancel) {
        isDetached = true;
        onCancel(cancel);
    }

    /** Cancels the task after this much more CPU time. Replaces the last limit. */
    public synchronized void limitCpu(long nanos) {
        maxCpuNanos = cpuNanos + nanos;
    }

    synchronized boolean exceedsCpuLimit() {
        return cpuNanos > maxCpuNanos;
    }

    /** The action should make the work stop within a second. It may block. */
    public void onCancel(Runnable action) {
        var _ = cancelled.thenRunAsync(action, Thread::startVirtualThread);
    }

    /** Only the first reason counts. If the work goes on, the worker ends. */
    public synchronized void cancel(CancelReason why) {
        if (reason == null && !(isDetached && why == CancelReason.DISCONNECT)) {
            cancelNanos = System.nanoTime();
            cpuNanosAtCancel = cpuNanos;
            reason = forSender(why);
            cancelled.complete(why);
        }
    }

    /** A user has asked the work to stop. Waits for that, and cancels it after so much CPU time, or two minutes. */
    public void cancelUnless(BooleanSupplier hasStopped, Duration cpu) {
        long cpuLimit = cpuNanos() + cpu.toNanos();
        long end = System.nanoTime() + MAX_GRACE.toNanos();
        while (!hasStopped.getAsBoolean() && !isCancelled()) {
            if (cpuNanos() > cpuLimit || System.nanoTime() - end > 0) {
                cancel(CancelReason.REQUESTED);
            }
            Uninterruptibles.sleepUninterruptibly(CHECK_INTERVAL);
        }
    }

    /** Ends the worker if its heap is full. */
    @Override
    public Throwable explain(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ExceptionInInitializerError
                    && String.valueOf(cause.getMessage()).contains(OutOfMemoryError.class.getName())) {
                watchdog.haltForMemory(); // a class stays unusable after its initializer has failed
            }
            if (cause instanceof OutOfMemoryError) {
                watchdog.onOutOfMemory(this);
                return forSender(CancelReason.MEMORY).toException();
            }
        }
        CancelReason why = reason;
        if (why != null) {
            return why.toException();
        }
        return !(failure instanceof SearchException) && Throwables.getRootCause(failure) instanceof StackOverflowError
                ? SearchException.invalid("request is nested too deeply")
                : failure;
    }

    /** Reads the counters, and returns the CPU time since the last reading. */
    synchronized long measure() {
        long before = cpuNanos;
        for (int i = 0; i < threads.size(); i++) { // an iterator may not fit into the heap
            threads.get(i).read();
        }
        return cpuNanos - before;
    }

    synchronized boolean isPaused() {
        return threads.stream().anyMatch(usage -> CpuScheduler.isPaused(usage.thread));
    }

    /** A task that only wakes to look for its cancellation uses some CPU, but is hardly ever runnable. */
    synchronized boolean isRunnable() {
        return threads.stream().anyMatch(usage -> usage.thread.getState() == Thread.State.RUNNABLE);
    }

    /** Acts once, so that the task can still report its end. */
    synchronized void interrupt() {
        if (!isInterrupted) {
            isInterrupted = true;
            threads.forEach(usage -> usage.thread.interrupt());
        }
    }

    /** The bytes that decide the blame. Those of earlier batches are garbage. */
    synchronized long bytesOfBatch() {
        return allocatedBytes - bytesOfEarlierBatches;
    }

    /** Of all its threads, at the last reading. */
    public synchronized long cpuNanos() {
        return cpuNanos;
    }

    /** Includes the garbage. */
    public synchronized long allocatedBytes() {
        return allocatedBytes;
    }

    /** 0 unless it is cancelled. */
    synchronized long nanosSinceCancel() {
        return reason == null ? 0 : System.nanoTime() - cancelNanos;
    }

    synchronized long cpuNanosSinceCancel() {
        return reason == null ? 0 : cpuNanos - cpuNanosAtCancel;
    }

    boolean isLate() {
        return System.nanoTime() - deadlineNanos > 0;
    }

    /** Null unless it is cancelled. */
    public @Nullable CancelReason reason() {
        return reason;
    }

    CallHeader header() {
        return header;
    }

    long ownerKey() {
        return ownerKey;
    }
}
