package io.diagon.datanode.scrub;

import io.diagon.cluster.ShardKey;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One kind of work of one copy. It runs once at a time, and each repetition waits twice as long. Thread-safe. */
final class ScrubTask {
    private static final Logger LOG = LoggerFactory.getLogger(ScrubTask.class);
    private static final long FIRST_DELAY_NANOS = Duration.ofMillis(500).toNanos();
    private static final long MAX_DELAY_NANOS = Duration.ofMinutes(1).toNanos();

    private boolean isRunning;
    private @Nullable Object lastCause;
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
        delayNanos = isRepeated ? Math.min(2 * delayNanos, MAX_DELAY_NANOS) : FIRST_DELAY_NANOS;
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
