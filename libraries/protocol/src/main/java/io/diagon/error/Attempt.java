package io.diagon.error;

import java.util.function.Supplier;

/**
 * The result of work that may find, at any depth, that its thread is the wrong one. Such work has no effect before it
 * finds that, so it can start again.
 */
public sealed interface Attempt<T> {
    /** The threads to which work moves. */
    enum Threads {
        /** They may wait or compute for long, unlike an event loop. */
        WORKERS,
        /** They run the code of users. */
        SCRIPTS
    }

    record Done<T>(T value) implements Attempt<T> {}

    record Again<T>(Threads on) implements Attempt<T> {}

    /** Unwinds the stack to {@link #of}. It is no {@link SearchException}, because handlers report those. */
    final class Abandoned extends RuntimeException {
        private static final long serialVersionUID = 1;

        public Abandoned() {
            super("the request must not run on an event loop", null, false, false);
        }
    }

    /** Runs the work on this thread. The engine asks for another thread by two codes of errors. */
    static <T> Attempt<T> of(Supplier<T> work) {
        try {
            return new Done<>(work.get());
        } catch (Abandoned _) {
            return new Again<>(Threads.WORKERS);
        } catch (SearchException failure) {
            return switch (failure.code()) {
                case WORKER_THREAD_REQUIRED -> new Again<>(Threads.WORKERS);
                case SCRIPT_HOST_REQUIRED -> new Again<>(Threads.SCRIPTS);
                default -> throw failure;
            };
        }
    }

    /** Whether the work has to start again on these threads. */
    default boolean needs(Threads threads) {
        return this instanceof Again<T>(Threads on) && on == threads;
    }

    /** The value. Fails with INTERNAL if the work is not done, so that no work moves for ever. */
    default T get() {
        if (this instanceof Done<T>(T value)) {
            return value;
        }
        throw new SearchException(ErrorCode.INTERNAL, "no thread can do the work: " + this);
    }
}
