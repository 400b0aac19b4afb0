package io.diagon.datanode.lifecycle.scrub;

import io.diagon.cluster.ClusterState;
import io.diagon.datanode.base.recovery.RateLimiter;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.settings.ClusterSettings;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The threads and the budget of a node's scrubs. Each kind of work has its own threads, so hours of reading delay no
 * check. A queue has at most one task of a kind for each copy. Thread-safe.
 */
final class ScrubThreads implements AutoCloseable {
    /** They read no segment. */
    final ThreadPoolExecutor checks = pool("check", 8);

    final ThreadPoolExecutor repairs = pool("repair", 2);
    final ThreadPoolExecutor proofs = pool("proof", 2);
    final ThreadPoolExecutor rounds = pool("round", 1);

    private final RateLimiter requestRate;
    private final RateLimiter byteRate;
    private final CountDownLatch closed = new CountDownLatch(1);

    ScrubThreads(Supplier<ClusterState> state) {
        requestRate = new RateLimiter(
                () -> ClusterSettings.SCRUB_REQUESTS.in(state.get().settings()), System::nanoTime);
        byteRate =
                new RateLimiter(() -> ClusterSettings.SCRUB_BYTES.in(state.get().settings()), System::nanoTime);
    }

    private static ThreadPoolExecutor pool(String name, int threads) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform()
                        .name("diagon-scrub-" + name + "-", 0)
                        .daemon()
                        .factory(),
                new ThreadPoolExecutor.DiscardPolicy());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** It fails with {@code SHARD_NOT_FOUND} when the node stops, or the work is no longer wanted. */
    Budget budget(boolean isPaced, BooleanSupplier isWanted) {
        return (requests, bytes) -> {
            long nanos = isPaced ? Math.max(requestRate.take(requests), byteRate.take(bytes)) : 0;
            try {
                if (!closed.await(nanos, TimeUnit.NANOSECONDS) && isWanted.getAsBoolean()) {
                    return;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "copy was closed or opened during its scrub");
        };
    }

    /** It interrupts no thread, because an interrupted read would look like a bad sector. */
    @Override
    public void close() {
        closed.countDown();
        for (ThreadPoolExecutor pool : List.of(checks, repairs, proofs, rounds)) {
            pool.getQueue().clear();
            pool.shutdown();
        }
    }
}
