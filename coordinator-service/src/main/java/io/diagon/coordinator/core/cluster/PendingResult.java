package io.diagon.coordinator.core.cluster;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A result that waits for responses of other nodes, in one step or several. Usually all nodes respond without failures.
 * Then the event loop that receives the last response takes the next step itself, which saves waking another thread.
 * Retries, hedging and long work need a thread that may block.
 *
 * <p>Each step is taken once, by one thread. A function that is chained to a finished result runs at once.
 */
public final class PendingResult<T> {
    /** The responses that a result waits for. */
    public interface Responses {
        /** Returned by {@link #wakeAt} if there is nothing to do before a response arrives. */
        long NEVER = Long.MAX_VALUE;

        /**
         * Runs the action once, in any thread, when all calls have responded or one has failed. Runs it now if that is
         * already so.
         */
        void whenReady(Runnable action);

        /** When there is something to do even if no response arrives before, as {@link System#nanoTime}. */
        long wakeAt();

        /** Processes the responses that have arrived. Returns whether the result needs nothing more. */
        boolean tryComplete();
    }

    /** Calls that need nothing before all of them have ended. */
    private record AllCalls(CompletableFuture<?> ended) implements Responses {
        @Override
        public void whenReady(Runnable action) {
            var _ = ended.whenComplete((_, _) -> action.run());
        }

        @Override
        public long wakeAt() {
            return NEVER;
        }

        @Override
        public boolean tryComplete() {
            return ended.isDone();
        }
    }

    private static final Responses NONE = new AllCalls(CompletableFuture.allOf());

    private final Responses responses;
    private final Supplier<PendingResult<T>> step;
    private final boolean waitsOnlyForResponses;
    /** Null until the last step is taken. */
    private final @Nullable T value;

    private PendingResult(
            Responses responses, Supplier<PendingResult<T>> step, boolean waitsOnlyForResponses, @Nullable T value) {
        this.responses = responses;
        this.step = step;
        this.waitsOnlyForResponses = waitsOnlyForResponses;
        this.value = value;
    }

    /**
     * @param work blocks until the responses are there, and not longer if {@link Responses#tryComplete} has returned
     *     true
     */
    public static <T> PendingResult<T> after(Responses responses, Supplier<T> work) {
        return new PendingResult<>(responses, () -> done(work.get()), true, null);
    }

    /** @param work blocks until all calls have ended, and not longer */
    static <T> PendingResult<T> afterAll(Collection<? extends NodeCall<?>> calls, Supplier<T> work) {
        CompletableFuture<?>[] responses = new CompletableFuture<?>[calls.size()];
        int count = 0;
        for (NodeCall<?> call : calls) {
            responses[count++] = call.response();
        }
        return after(new AllCalls(CompletableFuture.allOf(responses)), work);
    }

    /** A result that has to be computed by a thread that may block. */
    public static <T> PendingResult<T> blocking(Supplier<T> work) {
        return new PendingResult<>(NONE, () -> done(work.get()), false, null);
    }

    /** A result that is known already. */
    public static <T> PendingResult<T> done(T value) {
        return new PendingResult<>(NONE, () -> done(value), true, value);
    }

    /** The responses that the next step waits for. */
    public Responses responses() {
        return responses;
    }

    /** Whether no step is left. */
    public boolean isDone() {
        return value != null;
    }

    /** Whether {@link #advance} does not block. */
    public boolean isReady() {
        return waitsOnlyForResponses && responses.tryComplete();
    }

    /** Takes the next step and returns the remaining ones. */
    public PendingResult<T> advance() {
        return step.get();
    }

    /** Takes all remaining steps. Blocks. */
    public T finish() {
        PendingResult<T> rest = this;
        while (rest.value == null) {
            rest = rest.advance();
        }
        return rest.value;
    }

    /** Maps the result: at once if it is finished, otherwise on the thread that takes the last step. */
    public <R> PendingResult<R> then(Function<T, R> next) {
        return value != null ? done(next.apply(value)) : with(() -> advance().then(next));
    }

    /** Adds work that may wait for responses of its own. */
    public <R> PendingResult<R> thenStart(Function<T, PendingResult<R>> next) {
        return value != null ? next.apply(value) : with(() -> advance().thenStart(next));
    }

    /** Continues with the fallback if one of the remaining steps throws an exception of the type. */
    public <E extends RuntimeException> PendingResult<T> recover(
            Class<E> type, Function<E, PendingResult<T>> fallback) {
        if (value != null) {
            return this;
        }
        return with(() -> {
            try {
                return advance().recover(type, fallback);
            } catch (RuntimeException failure) {
                if (!type.isInstance(failure)) {
                    throw failure;
                }
                return fallback.apply(type.cast(failure));
            }
        });
    }

    private <R> PendingResult<R> with(Supplier<PendingResult<R>> other) {
        return new PendingResult<>(responses, other, waitsOnlyForResponses, null);
    }
}
