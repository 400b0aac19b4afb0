package io.diagon.cluster.simulation.jvm;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/** The clock and the scheduler of the rewritten classes. The JDK calls it, so it is on the boot class path. */
public final class JdkHooks {
    /** The JDK chooses these two at its start. They decide the order of {@code Set.of} and {@code Map.of}. */
    public static final long SALT32L = 0;

    public static final boolean REVERSE = false;

    private static final long EPOCH_MILLIS = 1_800_000_000_000L;

    public static long nanos;
    /** Runs the virtual threads that start now. */
    public static Executor scheduler;
    /** Runs a task after so many nanoseconds. */
    public static BiFunction<Runnable, Long, Future<?>> timer;

    private JdkHooks() {}

    public static long nanoTime() {
        return nanos;
    }

    public static long currentTimeMillis() {
        return EPOCH_MILLIS + nanos / 1_000_000;
    }

    public static Set<?> newSet() {
        return new HashSet<>();
    }

    public static Future<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return timer.apply(task, unit.toNanos(delay));
    }
}
