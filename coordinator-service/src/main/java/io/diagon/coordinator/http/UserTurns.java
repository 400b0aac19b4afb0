package io.diagon.coordinator.http;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.netty.channel.EventLoop;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Lets users take turns with the steps of their requests. Nothing preempts an event loop or a virtual thread, and both
 * take their work in the order of its arrival. So a user with hundreds of connections would delay each step of another
 * one, also of a TLS handshake, by hundreds of steps. Thread-safe.
 */
final class UserTurns implements AutoCloseable {
    /** After so much work, an event loop looks at its sockets again. Calls within this time share their writes. */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Only work that {@linkplain FrontScope#spend spends} too little can hold a thread for this time. */
    private static final Duration SLOW_STEP = Duration.ofSeconds(1);
    /** A virtual thread has no clock of CPU time. Its step is slow if so many checks in a row find it runnable. */
    private static final int CHECKS_OF_SLOW_STEP = 5;

    private static final Duration SLOW_USER_TIME = Duration.ofMinutes(1);
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final long slowNanos;
    private final Cache<String, Boolean> slowUsers = Caffeine.newBuilder()
            .expireAfterWrite(SLOW_USER_TIME)
            .executor(Runnable::run)
            .build();
    private final Map<EventLoop, OfLoop> loops = new ConcurrentHashMap<>();
    /** Guarded by this. While it has steps, exactly one new thread waits for a carrier. */
    private final Steps blocking = new Steps();

    private final Set<Started> started = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService watchdog = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("diagon-carriers").daemon().factory());

    UserTurns() {
        this(SLOW_STEP);
    }

    UserTurns(Duration slowStep) {
        this.slowNanos = slowStep.toNanos();
    }

    /** Adds {@link Carriers} for slow steps on virtual threads and marks their users, until {@link #close}. */
    void watchCarriers() {
        Carriers carriers = new Carriers();
        long nanos = slowNanos / (CHECKS_OF_SLOW_STEP - 1);
        var _ = watchdog.scheduleWithFixedDelay(
                () -> {
                    boolean lacksCarriers = carriers.adjust();
                    started.forEach(step -> step.check(lacksCarriers));
                },
                nanos,
                nanos,
                TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        watchdog.shutdownNow();
    }

    /**
     * Whether a recent step of the user has held an event loop or a carrier. Then the user's requests move to the
     * worker, so slow code that no limit knows costs the others a few steps, and not one for each connection.
     */
    boolean isSlow(String user) {
        return slowUsers.getIfPresent(user) != null;
    }

    /** Runs a step that does not block: at once, unless the caller is the event loop and that is busy. */
    void run(EventLoop loop, String user, Runnable step) {
        if (loop.inEventLoop()) {
            loops.computeIfAbsent(loop, OfLoop::new).run(user, step);
        } else {
            step.run();
        }
    }

    /** Runs a step on a virtual thread of its own. */
    void start(String user, Runnable step) {
        if (addBlocking(user, () -> new Started(user).run(step))) {
            Thread.startVirtualThread(this::runBlocking);
        }
    }

    private synchronized boolean addBlocking(String user, Runnable step) {
        boolean isFirst = blocking.isEmpty();
        blocking.add(user, step);
        return isFirst;
    }

    private void runBlocking() {
        Runnable step;
        boolean hasMore;
        synchronized (this) {
            step = blocking.remove();
            hasMore = !blocking.isEmpty();
        }
        if (hasMore) {
            Thread.startVirtualThread(this::runBlocking);
        }
        step.run();
    }

    /** A step on the virtual thread that creates this object. */
    private final class Started {
        private final Thread thread = Thread.currentThread();
        private final String user;
        /** Used only by the watchdog. */
        private int busyChecks;

        Started(String user) {
            this.user = user;
        }

        void run(Runnable step) {
            started.add(this);
            try {
                step.run();
            } finally {
                started.remove(this);
            }
        }

        /** A thread that waits for a carrier is runnable too. Its user then only uses the worker for a minute. */
        void check(boolean lacksCarriers) {
            busyChecks = lacksCarriers && thread.getState() == Thread.State.RUNNABLE ? busyChecks + 1 : 0;
            if (busyChecks >= CHECKS_OF_SLOW_STEP) {
                slowUsers.put(user, true);
            }
        }
    }

    /** Used only by its event loop. */
    private final class OfLoop {
        private final EventLoop loop;
        private final Steps waiting = new Steps();
        private long usedNanos;
        private boolean isScheduled;
        /** A reading of the CPU time is a system call. So a step may be charged with up to a slice before it. */
        private long cpuNanos = THREADS.getCurrentThreadCpuTime();

        private long cpuReadNanos = System.nanoTime();

        OfLoop(EventLoop loop) {
            this.loop = loop;
        }

        void run(String user, Runnable step) {
            if (!isScheduled && usedNanos < SLICE_NANOS) {
                measure(user, step);
            } else {
                waiting.add(user, () -> measure(user, step));
                if (!isScheduled) {
                    schedule();
                }
            }
        }

        private void measure(String user, Runnable step) {
            long start = System.nanoTime();
            if (start - cpuReadNanos > SLICE_NANOS) {
                cpuReadNanos = start;
                cpuNanos = THREADS.getCurrentThreadCpuTime();
            }
            long cpuAtStart = cpuNanos; // a step may run others
            step.run();
            long nanos = System.nanoTime() - start;
            usedNanos += nanos;
            if (nanos > slowNanos && THREADS.getCurrentThreadCpuTime() - cpuAtStart > slowNanos) {
                slowUsers.put(user, true);
            }
        }

        /** Unlike a task of {@code execute}, a scheduled one runs only after the next look at the sockets. */
        private void schedule() {
            isScheduled = true;
            var _ = loop.schedule(this::runSlice, 0, TimeUnit.NANOSECONDS);
        }

        private void runSlice() {
            usedNanos = 0;
            try {
                while (!waiting.isEmpty() && usedNanos < SLICE_NANOS) {
                    waiting.remove().run();
                }
            } finally {
                isScheduled = false;
                if (!waiting.isEmpty()) {
                    schedule();
                }
            }
        }
    }

    /** Returns one step of each user in turn. */
    private static final class Steps {
        private final SequencedMap<String, Queue<Runnable>> byUser = new LinkedHashMap<>();

        boolean isEmpty() {
            return byUser.isEmpty();
        }

        void add(String user, Runnable step) {
            byUser.computeIfAbsent(user, _ -> new ArrayDeque<>()).add(step);
        }

        Runnable remove() {
            Map.Entry<String, Queue<Runnable>> next = byUser.pollFirstEntry();
            Runnable step = next.getValue().remove();
            if (!next.getValue().isEmpty()) {
                byUser.put(next.getKey(), next.getValue());
            }
            return step;
        }
    }
}
