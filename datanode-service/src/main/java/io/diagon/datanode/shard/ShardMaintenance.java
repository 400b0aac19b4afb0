package io.diagon.datanode.shard;

import io.diagon.datanode.recovery.CommitSnapshot;
import io.diagon.datanode.translog.Translog;
import io.diagon.engine.ShardEngine;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Refreshes, commits and merges one open shard. A failure of the disk fails the shard. Thread-safe. */
public final class ShardMaintenance {
    /** Writes wait while more segments wait for a merge. Each segment slows searches down. */
    private static final int MAX_WAITING_SEGMENTS = 100;

    private static final Duration MERGE_POLL = Duration.ofMillis(50);

    private final IndexShard shard;
    private final ShardEngine engine;
    private final Translog translog;
    private final ReentrantLock flushLock = new ReentrantLock();
    private final AtomicBoolean dirty = new AtomicBoolean();
    /** Whether the last commit has segments that a merge has replaced. The next commit deletes their files. */
    private volatile boolean hasMerged;

    private final AtomicLong changes = new AtomicLong();
    private volatile long lastWriteNanos = System.nanoTime();
    /** Whether the shard is about to close: no scheduled refresh comes any more. */
    private volatile boolean finishing;

    ShardMaintenance(IndexShard shard, ShardEngine engine, Translog translog) {
        this.shard = shard;
        this.engine = engine;
        this.translog = translog;
    }

    /** Called after every write, when the engine and the log have it. */
    public void written() {
        dirty.set(true);
        lastWriteNanos = System.nanoTime();
        changed();
    }

    private void changed() {
        changes.incrementAndGet();
    }

    /** Grows with every write, refresh, commit and merge. */
    long changes() {
        return changes.get();
    }

    /** Closes the files of the log until the next write. */
    void releaseLog() {
        translog.releaseFiles();
    }

    /** Whether there are new writes, or writes that wait for a refresh. */
    boolean refreshDue() {
        return dirty.get() || shard.refreshListeners().any();
    }

    long nanosSinceLastWrite() {
        return System.nanoTime() - lastWriteNanos;
    }

    /** Makes everything written before the call searchable. */
    public void refresh() {
        dirty.set(false);
        List<CompletableFuture<Void>> listeners = shard.refreshListeners().take();
        try {
            shard.observer().refreshed(timed(shard.counters().refresh, engine::refresh));
            listeners.forEach(listener -> listener.complete(null));
        } catch (RuntimeException e) {
            listeners.forEach(listener -> listener.completeExceptionally(e));
            throw e;
        }
    }

    /**
     * Waits for a refresh that makes everything written before the call searchable. Forces a refresh if too many writes are waiting, or none comes in
     * time. Returns whether it was forced.
     */
    public boolean awaitRefresh(long timeoutMillis) {
        Future<Void> listener = shard.refreshListeners().add(shard.settings().maxRefreshListeners());
        if (listener == null || finishing || !completes(listener, timeoutMillis)) {
            refresh();
            return true;
        }
        return false;
    }

    private static boolean completes(Future<Void> listener, long timeoutMillis) {
        try {
            listener.get(timeoutMillis, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof SearchException cause
                    ? cause
                    : new SearchException(ErrorCode.INTERNAL, "refresh failed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SearchException(ErrorCode.TASK_CANCELLED, "interrupted while waiting for a refresh", e);
        }
    }

    /** Commits everything written before the call, and trims the log. */
    public void flush() {
        flushLock.lock();
        try {
            shard.observer().flushed(timed(shard.counters().flush, () -> {
                translog.roll();
                hasMerged = false;
                long committed = engine.flush();
                shard.replicationState().committed(committed);
                translog.trim(committed, shard.retention());
                return null;
            }));
        } finally {
            flushLock.unlock();
        }
    }

    /** Lets the engine commit again if its last commit has expired tombstones. They may take more space than the deleted documents did. */
    void pruneTombstones() {
        flushLock.lock();
        try {
            var _ = guarded(engine::flush);
        } finally {
            flushLock.unlock();
        }
    }

    /** Commits a shard that is about to close. Writes that wait for a refresh get one first, because no scheduled refresh comes any more. */
    public void finish() {
        finishing = true;
        if (shard.refreshListeners().any()) {
            refresh();
        }
        flush();
    }

    /** Commits, and keeps the files of the commit for the user until the result is closed. */
    public CommitSnapshot holdCommit(String user) {
        flushLock.lock();
        try {
            long committed = guarded(engine::flush);
            changed();
            return CommitSnapshot.hold(
                    shard.store().engine(shard.key()), shard.store().heldCommit(shard.key(), user), committed);
        } finally {
            flushLock.unlock();
        }
    }

    /** Starts a new log file when the current one is large: the log is trimmed by whole files. */
    public void rollLogIfLarge() {
        if (translog.currentGenerationBytes() > ShardSettings.GENERATION_THRESHOLD_BYTES) {
            try {
                guarded(() -> {
                    translog.roll();
                    return null;
                });
            } catch (SearchException e) {
                if (e.code() != ErrorCode.DISK_FULL) {
                    throw e;
                }
            }
        }
    }

    /** Whether the uncommitted log is larger than the index allows. */
    public boolean flushDue() {
        return translog.uncommittedOperationBytes() > shard.settings().flushThresholdBytes();
    }

    boolean uncommitted() {
        return hasMerged || translog.stats().uncommittedOperations() > 0;
    }

    public void syncLog() {
        guarded(() -> {
            translog.syncAll();
            return null;
        });
    }

    /** Merges until the merge policy finds nothing to merge. */
    public void merge() {
        while (shard.state() == ShardState.STARTED) {
            long start = System.nanoTime();
            if (!guarded(engine::merge)) {
                return;
            }
            long took = System.nanoTime() - start;
            hasMerged = true;
            changed();
            shard.counters().merge.record(took);
            shard.observer().merged(took);
        }
    }

    /** Holds a write back while the merges are far behind. Fails with {@code REJECTED_EXECUTION} if they do not catch up in time. */
    public void awaitMerges(long timeoutMillis) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        while (shard.recentStats().getWaitingSegments() > MAX_WAITING_SEGMENTS) {
            if (System.nanoTime() - deadline > 0) {
                throw new SearchException(
                        ErrorCode.REJECTED_EXECUTION,
                        "merges are behind, waiting segments ["
                                + shard.recentStats().getWaitingSegments() + "]");
            }
            LockSupport.parkNanos(MERGE_POLL.toNanos());
            shard.readStats();
        }
    }

    public void forceMerge(int maxNumSegments, boolean onlyExpungeDeletes) {
        shard.observer().merged(timed(shard.counters().merge, () -> {
            engine.forceMerge(maxNumSegments, onlyExpungeDeletes);
            hasMerged = true;
            return null;
        }));
        refresh();
    }

    /** Checks the last commit against its checksums. */
    public void verify() {
        guarded(() -> {
            engine.verify();
            return null;
        });
    }

    /** Returns the duration in nanoseconds. */
    private long timed(ShardCounters.Operation operation, Supplier<? extends @Nullable Object> work) {
        long start = System.nanoTime();
        var _ = guarded(work);
        long took = System.nanoTime() - start;
        changed();
        operation.record(took);
        return took;
    }

    /** Runs the work. Fails the shard if a failure leaves the engine or the log unusable. */
    public <T extends @Nullable Object> T guarded(Supplier<T> work) {
        try {
            return work.get();
        } catch (SearchException e) {
            failIfFatal(shard, e);
            throw e;
        }
    }

    /** Fails the shard if the failure leaves the engine or the log unusable. */
    public static void failIfFatal(IndexShard shard, SearchException e) {
        if (fatal(e)) {
            shard.fail(e);
        }
    }

    static boolean fatal(SearchException e) {
        return e.code() == ErrorCode.CORRUPT_INDEX || e.code() == ErrorCode.IO;
    }
}
