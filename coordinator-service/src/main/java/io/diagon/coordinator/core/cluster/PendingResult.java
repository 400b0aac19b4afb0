package io.diagon.coordinator.core.cluster;

import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A result that waits for responses of other nodes. Usually all nodes respond without failures. Then the event loop that receives the last response
 * computes the result itself, which saves waking another thread. Retries, hedging and long work need a thread that may block.
 *
 * @param continuation computes the result; blocks until the responses are there
 * @param waitsOnlyForResponses whether {@code continuation} does not block once the responses are there
 */
public record PendingResult<T>(Responses responses, Supplier<T> continuation, boolean waitsOnlyForResponses) {
    /** The responses that a result waits for. */
    public interface Responses {
        /** Returned by {@link #wakeAt} if there is nothing to do before a response arrives. */
        long NEVER = Long.MAX_VALUE;

        /** Runs the action once, in any thread, when all calls have responded or one has failed. Runs it now if that is already so. */
        void whenReady(Runnable action);

        /** When there is something to do even if no response arrives before, as {@link System#nanoTime}. */
        long wakeAt();

        /** Processes the responses that have arrived. Returns whether the result needs nothing more. */
        boolean tryComplete();
    }

    private static final Responses NONE = new Responses() {
        @Override
        public void whenReady(Runnable action) {
            action.run();
        }

        @Override
        public long wakeAt() {
            return NEVER;
        }

        @Override
        public boolean tryComplete() {
            return true;
        }
    };

    /** A result that has to be computed by a thread that may block. */
    public static <T> PendingResult<T> of(Supplier<T> work) {
        return new PendingResult<>(NONE, work, false);
    }

    /** A result that is known already. */
    public static <T> PendingResult<T> done(T value) {
        return new PendingResult<>(NONE, () -> value, true);
    }

    /** Whether {@link #finish} does not block. */
    public boolean isReady() {
        return waitsOnlyForResponses && responses.tryComplete();
    }

    /** Computes the result. Must be called once only. */
    public T finish() {
        return continuation.get();
    }

    public <R> PendingResult<R> then(Function<T, R> next) {
        return new PendingResult<>(responses, () -> next.apply(continuation.get()), waitsOnlyForResponses);
    }
}
