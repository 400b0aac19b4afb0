package io.diagon.coordinator.core.cluster;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/**
 * A call to a node.
 *
 * @param response fails with {@link io.diagon.error.ErrorCode#TASK_CANCELLED} after a cancellation
 * @param cancellation tells the node to stop working on the call
 */
public record NodeCall<R>(CompletableFuture<R> response, Runnable cancellation) {
    static <R> NodeCall<R> failed(RuntimeException failure) {
        return new NodeCall<>(CompletableFuture.failedFuture(failure), () -> {});
    }

    /** Tells the node to stop working on the call. */
    public void cancel() {
        cancellation.run();
    }

    /** Fails the response unless it has arrived, and then tells the node to stop. */
    void fail(Throwable failure) {
        if (response.completeExceptionally(failure)) {
            cancel();
        }
    }

    /** Converts the exception of a failed {@link #response}. */
    public static SearchException failure(Throwable error) {
        boolean wrapped = error instanceof CompletionException || error instanceof ExecutionException;
        Throwable cause = wrapped && error.getCause() != null ? error.getCause() : error;
        return cause instanceof SearchException failure
                ? failure
                : new SearchException(ErrorCode.INTERNAL, String.valueOf(cause.getMessage()), cause);
    }
}
