package io.diagon.client;

import io.github.resilience4j.core.IntervalFunction;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Repeats a blocking call with growing pauses. Thread-safe.
 *
 * @param limit counts from the first failure of a call
 * @param isCancelled is asked before each pause
 */
public record Retries(Duration limit, BooleanSupplier isCancelled) {
    /** Longer pauses would spare a busy server, but a cancellation waits for the end of one. */
    private static final IntervalFunction PAUSES =
            IntervalFunction.ofExponentialBackoff(Duration.ofMillis(100), 2, Duration.ofSeconds(2));

    /** Whether a request with this status may succeed later. */
    public static boolean isTransient(int status) {
        return status == 429 || (status >= 502 && status <= 504);
    }

    /** Returns the first result that passes the test, or else the last one. An exception ends the attempts. */
    public <T> T until(Supplier<T> attempt, Predicate<T> isDone) {
        return until(attempt, isDone, _ -> false);
    }

    /** Also repeats after a transient exception. It throws that of the last attempt. */
    public <T> T until(Supplier<T> attempt, Predicate<T> isDone, Predicate<Throwable> isTransient) {
        AtomicReference<Long> firstFailure = new AtomicReference<>();
        BooleanSupplier mayRepeat = () -> {
            long now = System.nanoTime();
            long first = Objects.requireNonNullElse(firstFailure.compareAndExchange(null, now), now);
            return now - first < limit.toNanos() && !isCancelled.getAsBoolean();
        };
        RetryConfig config = RetryConfig.<T>custom()
                .maxAttempts(Integer.MAX_VALUE)
                .intervalFunction(PAUSES)
                .retryOnResult(result -> !isDone.test(result) && mayRepeat.getAsBoolean())
                .retryOnException(failure -> isTransient.test(failure) && mayRepeat.getAsBoolean())
                .build();
        try {
            return Retry.of("request", config).executeSupplier(attempt);
        } catch (CancellationException interrupted) {
            throw new RemoteFailure(RemoteFailure.NO_RESPONSE, "a request was interrupted", interrupted);
        }
    }
}
