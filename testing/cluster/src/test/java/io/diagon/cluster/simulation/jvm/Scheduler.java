package io.diagon.cluster.simulation.jvm;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the threads and timers of all processes of one run, one at a time, in the order of a virtual time. All
 * randomness comes from the seed. A JVM has one scheduler at a time.
 */
public final class Scheduler {
    /** Each event takes time, so a loop that polls the clock ends. */
    private static final long EVENT_NANOS = 1000;

    private record Event(long nanos, long order, SimulatedProcess process, Runnable work) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return nanos == other.nanos ? Long.compare(order, other.order) : Long.compare(nanos, other.nanos);
        }
    }

    private static Scheduler current;

    private final SplittableRandom random;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final int preemptionsInThousand;
    private long planned;
    private boolean isAtomic;
    private @Nullable Throwable failure;

    public Scheduler(long seed) {
        random = new SplittableRandom(seed);
        preemptionsInThousand = pick(List.of(0, 5, 30));
        current = this;
        JdkHooks.nanos = 0;
        JdkHooks.timer = (task, nanos) -> {
            FutureTask<?> timer = new FutureTask<>(task, null);
            plan(nanos, SimulatedProcess.current(), timer);
            return timer;
        };
        Thread.setDefaultUncaughtExceptionHandler((_, cause) -> fail(cause));
    }

    public static Scheduler current() {
        return current;
    }

    /** Runs events until the work has ended, on a thread of a process of its own. Returns the first failure. */
    public Optional<Throwable> run(Runnable work) {
        SimulatedProcess main = new SimulatedProcess("simulation");
        main.spawn(0, () -> {
            work.run();
            main.kill();
        });
        while (main.isAlive() && failure == null) {
            Event next = events.remove();
            JdkHooks.nanos = Math.max(JdkHooks.nanos + EVENT_NANOS, next.nanos);
            if (next.process.pausedUntil > JdkHooks.nanos) {
                plan(next.process.pausedUntil - JdkHooks.nanos, next.process, next.work);
            } else if (next.process.isAlive()) {
                JdkHooks.scheduler = next.process;
                try {
                    next.work.run();
                } catch (RuntimeException | AssertionError e) {
                    fail(e);
                }
            }
        }
        Thread.setDefaultUncaughtExceptionHandler(null);
        return Optional.ofNullable(failure);
    }

    /** Ends the run. The product can not catch this, as it could an exception. */
    public void fail(Throwable cause) {
        failure = Objects.requireNonNullElse(failure, cause);
    }

    void plan(long nanos, SimulatedProcess process, Runnable work) {
        events.add(new Event(JdkHooks.nanos + Math.min(nanos, Long.MAX_VALUE / 2), planned++, process, work));
    }

    /** Since the start of the run. */
    public long millis() {
        return JdkHooks.nanos / 1_000_000;
    }

    /** Ignores interrupts. Returns at once within {@link #atomically}. */
    public void sleep(long millis) {
        if (!isAtomic) {
            CompletableFuture<Void> end = new CompletableFuture<>();
            SimulatedProcess.current().after(millis, () -> end.complete(null));
            end.join();
        }
    }

    /** Now and then lets other threads overtake the calling one. */
    public void preempt() {
        if (!isAtomic
                && chance(preemptionsInThousand)
                && Thread.currentThread().isVirtual()
                && !VirtualMonitor.holdsAny()) {
            sleep(draw(chance(100) ? 300 : 5));
        }
    }

    /** Runs the work without a switch to another thread. It must not wait for one. */
    public <T> T atomically(Supplier<T> work) {
        boolean wasAtomic = isAtomic;
        isAtomic = true;
        try {
            return work.get();
        } finally {
            isAtomic = wasAtomic;
        }
    }

    boolean isAtomic() {
        return isAtomic;
    }

    public long drawLong() {
        return random.nextLong();
    }

    public int draw(int bound) {
        return random.nextInt(bound);
    }

    public boolean chance(int inThousand) {
        return draw(1000) < inThousand;
    }

    public <T> T pick(List<T> choices) {
        return choices.get(draw(choices.size()));
    }
}
