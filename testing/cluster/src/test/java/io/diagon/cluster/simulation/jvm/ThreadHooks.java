package io.diagon.cluster.simulation.jvm;

import java.util.Collection;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/** Stands for the methods of the JDK that would use a real thread or real randomness. See {@link Redirect}. */
public final class ThreadHooks {
    private static final String PLATFORM = "platform";

    private ThreadHooks() {}

    public static ThreadFactory factory(Thread.Builder.OfPlatform builder) {
        return Thread.ofVirtual().name(PLATFORM).factory();
    }

    public static Thread start(Thread.Builder.OfPlatform builder, Runnable work) {
        return Thread.ofVirtual().name(PLATFORM).start(work);
    }

    public static boolean isVirtual(Thread thread) {
        return !thread.getName().equals(PLATFORM);
    }

    public static <T> Stream<T> parallelStream(Collection<T> items) {
        return items.stream();
    }

    public static void lock(ReentrantLock lock) {
        Scheduler.current().preempt();
        lock.lock();
    }

    public static Future<?> submit(ThreadPoolExecutor pool, Runnable work) {
        return Scheduler.current().isAtomic() ? CompletableFuture.runAsync(work, Runnable::run) : pool.submit(work);
    }

    public static Executor delayedExecutor(long delay, TimeUnit unit) {
        return delayedExecutor(delay, unit, Runnable::run);
    }

    public static Executor delayedExecutor(long delay, TimeUnit unit, Executor executor) {
        return work -> SimulatedProcess.current()
                .spawn(unit.toMillis(delay), new FutureTask<>(() -> executor.execute(work), null));
    }

    public static <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long timeout, TimeUnit unit) {
        if (!future.isDone()) {
            delayedExecutor(timeout, unit).execute(() -> future.completeExceptionally(new TimeoutException()));
        }
        return future;
    }

    public static <T> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, T value, long timeout, TimeUnit unit) {
        if (!future.isDone()) {
            delayedExecutor(timeout, unit).execute(() -> future.complete(value));
        }
        return future;
    }

    public static UUID randomUUID() {
        return new UUID(Scheduler.current().drawLong(), Scheduler.current().drawLong());
    }

    public static int nextInt(ThreadLocalRandom random) {
        return (int) Scheduler.current().drawLong();
    }

    /** Gets the error of each failed {@code assert}, before the product can catch it. */
    public static void assertionFailed(Object error) {
        Scheduler.current().fail((Throwable) error);
    }
}
