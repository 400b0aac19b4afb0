package io.diagon.datanode.lifecycle.scrub;

import io.diagon.cluster.ShardKey;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.github.resilience4j.core.IntervalFunction;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One kind of work of one copy. It runs once at a time, and each repetition waits twice as long. Thread-safe. */
final class ScrubTask {
    private static final Logger LOG = LoggerFactory.getLogger(ScrubTask.class);
    private static final IntervalFunction BACKOFF =
            IntervalFunction.ofExponentialBackoff(Duration.ofMillis(500), 2, Duration.ofMinutes(1));

    private boolean isRunning;
    private @Nullable Object lastCause;
    private int runs;
    private long delayNanos;
    private long endNanos;

    /** @param cause work with another cause than the last one is no repetition, and starts at once */
    synchronized void start(ShardKey key, Object cause, Executor threads, Runnable work) {
        boolean isRepeated = cause.equals(lastCause);
        if (isRunning || (isRepeated && System.nanoTime() - endNanos < delayNanos)) {
            return;
        }
        isRunning = true;
        lastCause = cause;
        runs = isRepeated ? runs + 1 : 1;
        delayNanos = TimeUnit.MILLISECONDS.toNanos(BACKOFF.apply(runs));
        threads.execute(() -> {
            try {
                work.run();
            } catch (RuntimeException e) {
                if (!(e instanceof SearchException known && known.code() == ErrorCode.SHARD_NOT_FOUND)) {
                    LOG.warn("scrub failed, and is repeated [{}]: {}", key, e.toString());
                }
            } finally {
                end();
            }
        });
    }

    private synchronized void end() {
        isRunning = false;
        endNanos = System.nanoTime();
    }
}
