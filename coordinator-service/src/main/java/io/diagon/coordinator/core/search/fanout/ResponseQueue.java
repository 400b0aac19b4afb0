package io.diagon.coordinator.core.search.fanout;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Hands the responses of concurrent calls to one consumer thread, in the order in which they arrive. To wake a thread
 * costs more than to read a response, so the consumer is woken once: by the last response, or by a failure that it has
 * to act on.
 *
 * @param <C> identifies a call
 */
final class ResponseQueue<C, R> {
    /** @param response null if the call failed; {@code error} is then the reason */
    record Completion<C, R>(
            C call, @Nullable R response, @Nullable Throwable error) {}

    private final Queue<Completion<C, R>> completed = new ConcurrentLinkedQueue<>();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final Semaphore wakeUps = new Semaphore(0);
    private final Predicate<R> needsAction;
    private final AtomicReference<@Nullable Runnable> listener = new AtomicReference<>();
    private volatile boolean wakeOnEveryResponse;
    /** Whether a call has failed, or a response needs action. */
    private volatile boolean actionNeeded;

    /**
     * @param needsAction whether the consumer has to act on a response at once; called by the threads that deliver
     *     responses
     */
    ResponseQueue(Predicate<R> needsAction) {
        this.needsAction = needsAction;
    }

    void add(C call, CompletableFuture<R> future) {
        inFlight.incrementAndGet();
        var _ = future.whenComplete((response, error) -> {
            boolean urgent = error != null || needsAction.test(response);
            actionNeeded |= urgent;
            completed.add(new Completion<>(call, response, error));
            if (inFlight.decrementAndGet() == 0 || urgent || wakeOnEveryResponse) {
                wakeUps.release();
                runListener();
            }
        });
    }

    /**
     * Runs the action once: now if the consumer has something to do, otherwise in the thread that delivers the response
     * that it waits for.
     */
    void whenReady(Runnable action) {
        listener.set(action);
        if (wakeUps.availablePermits() > 0 || inFlight.get() == 0) {
            runListener();
        }
    }

    private void runListener() {
        Runnable action = listener.getAndSet(null);
        if (action != null) {
            action.run();
        }
    }

    /** Whether all calls have responded, none has failed and no response needs action. */
    boolean allSucceeded() {
        return inFlight.get() == 0 && !actionNeeded;
    }

    /**
     * From now on every response wakes the consumer. Needed once hedges are in flight, because not all calls have to
     * respond any more.
     */
    void wakeOnEveryResponse() {
        wakeOnEveryResponse = true;
    }

    /** The next completed call; null if there is none. */
    @Nullable
    Completion<C, R> poll() {
        return completed.poll();
    }

    /** Waits for the next completed call. Returns null at the deadline, which is a {@link System#nanoTime}. */
    @Nullable
    Completion<C, R> poll(long deadlineNanos) {
        try {
            Completion<C, R> completion = poll();
            while (completion == null && wakeUps.tryAcquire(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                completion = poll();
            }
            return completion == null ? poll() : completion;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return null;
        }
    }
}
