package io.diagon.memory;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Shares the processors of this process between workload groups, by the rule of {@link CpuShares}. One thread reads the
 * CPU time of all tasks every 10 ms. A task pauses at its start, and where it calls {@link #awaitTurn}. Thread-safe.
 */
public final class CpuScheduler {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long LONG_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** A paused task checks its cancellation this often. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private static final ThreadMXBean CLOCKS = ManagementFactory.getThreadMXBean();
    private static final ScopedValue<Running> CURRENT = ScopedValue.newInstance();
    private static final CpuShares<Running> SHARES =
            new CpuShares<>(Runtime.getRuntime().availableProcessors());

    /** Hears of a task, on any thread. It must not block. */
    public interface Listener {

        /** The task has used this much more CPU time. */
        void onCpu(long nanos);

        /** The task has used 50 ms of CPU. It does not end during the call. */
        default void onLong(KernelThread thread) {}
    }

    private CpuScheduler() {}

    /**
     * Runs the work on this thread, as a task of the current {@link Sender}. A virtual thread has no CPU time, and
     * never pauses.
     */
    public static void run(Listener listener, Runnable work) {
        long startNanos = CLOCKS.getCurrentThreadCpuTime();
        if (startNanos < 0 || CURRENT.isBound()) {
            work.run();
            return;
        }
        Running task = new Running(listener, startNanos);
        synchronized (SHARES) {
            if (SHARES.isEmpty()) {
                LockSupport.unpark(Ticker.THREAD);
            }
            SHARES.add(task);
        }
        try {
            while (!task.awaitTurn() && !task.thread.isInterrupted()) {}
            ScopedValue.where(CURRENT, task).run(work);
        } finally {
            task.end();
        }
    }

    /**
     * Waits briefly if the task of this thread is paused. If it returns false, the caller checks its cancellation and
     * calls again.
     */
    public static boolean awaitTurn() {
        return !CURRENT.isBound() || CURRENT.get().awaitTurn();
    }

    /** Tells the CPU time of a part of this thread's task, with that of its native helper threads. */
    public static void report(long nanos) {
        if (CURRENT.isBound()) {
            CURRENT.get().reportedNanos += nanos;
        }
    }

    /** Whether the thread waits for its turn. */
    public static boolean isPaused(Thread thread) {
        return LockSupport.getBlocker(thread) instanceof Running;
    }

    static double load(String group) {
        return SHARES.load(group);
    }

    /** Runs a short action that starts a thread, so that the thread inherits no low priority. */
    static void atNormalPriority(Runnable action) {
        if (KernelThread.currentHasLowPriority()) {
            Ticker.ACTIONS.add(action);
            LockSupport.unpark(Ticker.THREAD);
        } else {
            action.run();
        }
    }

    private static final class Running extends CpuShares.Task {
        private final Thread thread = Thread.currentThread();
        private final KernelThread kernelThread = KernelThread.current();
        private final Listener listener;
        private final long startNanos;
        private long reportedNanos;
        private boolean hasEnded;

        Running(Listener listener, long startNanos) {
            super(Sender.current());
            this.listener = listener;
            this.startNanos = startNanos;
        }

        boolean awaitTurn() {
            if (isPaused) {
                LockSupport.parkNanos(this, PAUSE_NANOS);
            }
            return !isPaused;
        }

        @Override
        void onResume() {
            LockSupport.unpark(thread);
        }

        /** @param isContended whether the state of the thread matters. Reading it opens a file */
        synchronized void measure(boolean isContended) {
            if (hasEnded) {
                return;
            }
            long total = CLOCKS.getThreadCpuTime(thread.threadId()) - startNanos;
            wantsCpu =
                    isPaused(thread) || ((wantsCpu || total > cpuNanos) && (!isContended || kernelThread.isRunnable()));
            if (cpuNanos < LONG_NANOS && total >= LONG_NANOS) {
                listener.onLong(kernelThread);
            }
            long added;
            synchronized (SHARES) {
                added = SHARES.charge(this, total);
            }
            listener.onCpu(added);
        }

        synchronized void end() {
            hasEnded = true;
            long total = Math.max(reportedNanos, CLOCKS.getCurrentThreadCpuTime() - startNanos);
            long added;
            synchronized (SHARES) {
                added = SHARES.charge(this, total);
                SHARES.remove(this);
            }
            listener.onCpu(added);
        }
    }

    /** Starts with the first task, and sleeps while no group has a load. */
    private static final class Ticker {
        static final Queue<Runnable> ACTIONS = new ConcurrentLinkedQueue<>();
        static final Thread THREAD =
                Thread.ofPlatform().name("diagon-cpu-scheduler").daemon().start(Ticker::run);

        private static void run() {
            while (true) {
                long start = System.nanoTime();
                LockSupport.parkNanos(TICK_NANOS);
                for (Runnable action = ACTIONS.poll(); action != null; action = ACTIONS.poll()) {
                    action.run();
                }
                if (!tick(System.nanoTime() - start) && ACTIONS.isEmpty()) {
                    LockSupport.park();
                }
            }
        }

        /** Returns whether a group has a load. */
        private static boolean tick(long elapsedNanos) {
            List<Running> tasks;
            synchronized (SHARES) {
                tasks = SHARES.tasks();
            }
            boolean isContended =
                    tasks.stream().map(task -> task.sender.group()).distinct().count() > 1;
            tasks.forEach(task -> task.measure(isContended));
            synchronized (SHARES) {
                SHARES.advance(elapsedNanos);
                return !SHARES.isEmpty();
            }
        }
    }
}
