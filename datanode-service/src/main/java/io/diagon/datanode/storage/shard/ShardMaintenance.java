package io.diagon.datanode.storage.shard;

import io.diagon.datanode.base.recovery.CommitSnapshot;
import io.diagon.datanode.storage.translog.Translog;
import io.diagon.engine.EngineView;
import io.diagon.engine.ShardEngine;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.view.ShardView;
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
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Refreshes, commits and merges one open shard. A replica only installs and commits views. A failure of the disk fails
 * the shard. Thread-safe.
 *
 * <p>The file has over 400 lines because all this work shares the counters that tell when the next commit is due.
 */
public final class ShardMaintenance {
    /** Writes wait while more segments wait for a merge. Each segment slows searches down. */
    private static final int MAX_WAITING_SEGMENTS = 100;

    private static final Duration MERGE_POLL = Duration.ofMillis(50);

    /** A commit waits so long for the global checkpoint. The primary removes a silent copy in less time. */
    private static final Duration COPIES_TIMEOUT = Duration.ofSeconds(15);

    /** A shorter time frees the disk earlier, but syncs more segments that a merge replaces soon. */
    private static final Duration REPLACED_FILES_LIFETIME = Duration.ofMinutes(1);

    private final IndexShard shard;
    private final ShardEngine engine;
    private final Translog translog;
    private final ReentrantLock flushLock = new ReentrantLock();
    private final AtomicBoolean dirty = new AtomicBoolean();
    /** Counts merges and installed views. The next commit deletes the files that they have replaced. */
    private final AtomicLong segmentChanges = new AtomicLong();

    private volatile long committedSegmentChanges;
    private volatile long lastCommitNanos = System.nanoTime();

    private final AtomicLong changes = new AtomicLong();
    private volatile ViewListener viewListener = ViewListener.NONE;
    private volatile long lastWriteNanos = System.nanoTime();
    /** Whether the shard is about to close: no scheduled refresh comes any more. */
    private volatile boolean finishing;

    ShardMaintenance(IndexShard shard, ShardEngine engine, Translog translog) {
        this.shard = shard;
        this.engine = engine;
        this.translog = translog;
    }

    /** Replaces the only listener. It runs on the threads that change, refresh or merge the shard. */
    public void setViewListener(ViewListener listener) {
        viewListener = listener;
    }

    /** Called after every write, when the log has it. */
    public void written() {
        dirty.set(true);
        lastWriteNanos = System.nanoTime();
        changed();
    }

    private void changed() {
        changes.incrementAndGet();
        viewListener.onChange();
    }

    /** Grows with every write, refresh, commit and merge. */
    public long changes() {
        return changes.get();
    }

    /** Closes the files of the log until the next write. */
    void releaseLog() {
        translog.releaseFiles();
    }

    /** Whether there are new writes, or writes that wait for a refresh. */
    boolean refreshDue() {
        return shard.assignment().primary()
                && (dirty.get() || shard.refreshListeners().any());
    }

    /** Counts from the opening of the shard if there was no write yet. */
    public long nanosSinceLastWrite() {
        return System.nanoTime() - lastWriteNanos;
    }

    /** Makes everything written before the call searchable. */
    public void refresh() {
        shard.observer().refreshed(timed(shard.counters().refresh, this::refreshUncounted));
    }

    /** Refreshes as a part of other work, so the statistics do not count it. Returns whether there were new writes. */
    public boolean refreshUncounted() {
        dirty.set(false);
        List<CompletableFuture<Void>> listeners = shard.refreshListeners().take();
        try {
            boolean hasChanged = guarded(engine::refresh);
            if (hasChanged) {
                changes.incrementAndGet();
            }
            viewListener.onChange();
            listeners.forEach(listener -> listener.complete(null));
            return hasChanged;
        } catch (RuntimeException e) {
            dirty.set(true);
            listeners.forEach(listener -> listener.completeExceptionally(e));
            throw e;
        }
    }

    /**
     * Waits for a refresh that makes everything written before the call searchable. Returns false if too many writes
     * are waiting, or none comes in time. The caller then forces one.
     */
    public boolean awaitRefresh(long timeoutMillis) {
        Future<Void> listener = shard.refreshListeners().add(shard.settings().maxRefreshListeners());
        return listener != null && !finishing && completes(listener, timeoutMillis);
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

    /**
     * Installs a view of the primary, whose new files are in {@link ShardStore#incoming}. The log skips to the
     * checkpoint of a view that is ahead of it. The caller holds the write lock.
     */
    public void install(long primaryTerm, ShardView view) {
        assert shard.writeLock().isLocked(); // its holder may wait for a pool that runs this
        assert !shard.assignment().primary() : "a primary makes its own views";
        try {
            engine.install(view, shard.store().incoming(shard.key()));
            shard.replicationState().globalCheckpoint().advance(view.getCheckpoint());
            if (view.getCheckpoint() >= 0) {
                segmentChanges.incrementAndGet();
            }
            if (view.getCheckpoint() > shard.replicationState().maxSeqNo()) {
                if (!shard.assignment().searchOnly()) {
                    flush();
                }
                shard.replicationState().logged(view.getCheckpoint());
            }
            shard.replicaView().set(primaryTerm, view);
            changed();
        } catch (SearchException e) {
            if (e.code() != ErrorCode.REPOSITORY) {
                shard.fail(e); // the engine may be ahead of the log and of the commit
            }
            throw e;
        }
    }

    /**
     * Commits, and trims the log. A primary commits everything written before the call, a replica its view. Fails with
     * {@code UNAVAILABLE_SHARDS} if the other copies do not confirm these operations.
     */
    public void flush() {
        flushLock.lock();
        try {
            shard.observer().flushed(timed(shard.counters().flush, () -> {
                rollLog();
                shard.trimLog(translog, commit(), shard.logBytesForSplit());
                return null;
            }));
        } finally {
            flushLock.unlock();
        }
    }

    /** A broken log fails the shard. The engine commits first, because it may have the only intact operations. */
    private void rollLog() {
        try {
            translog.roll();
        } catch (SearchException broken) {
            flushLock.lock();
            try {
                if (fatal(broken) && isAcknowledged()) {
                    commit();
                }
            } catch (SearchException e) {
                broken.addSuppressed(e);
            } finally {
                flushLock.unlock();
            }
            throw broken;
        }
    }

    /** For a replay. The log has a {@code WriteOperation.definition} only after the views that its primary made. */
    void withoutCommits(Runnable replay) {
        flushLock.lock();
        try {
            replay.run();
        } finally {
            flushLock.unlock();
        }
    }

    /**
     * Returns the checkpoint. It is never above the global checkpoint, so no later primary undoes a commit. Needs the
     * flush lock.
     */
    private long commit() {
        long seen = segmentChanges.get();
        refreshUncounted();
        return commitView(seen);
    }

    /** @param seen the changes of segments that the current view has */
    private long commitView(long seen) {
        assert flushLock.isHeldByCurrentThread();
        try (EngineView view = engine.acquireView()) {
            awaitGlobalCheckpoint(view.checkpoint());
            engine.commit(view);
            committedSegmentChanges = seen;
            lastCommitNanos = System.nanoTime();
            shard.replicationState().committed(view.checkpoint());
            return view.checkpoint();
        }
    }

    /** A view may end within a long batch. The time for the copies begins when the log has that batch. */
    private void awaitGlobalCheckpoint(long seqNo) {
        ReplicationState state = shard.replicationState();
        boolean isLogged = state.maxSeqNo() >= seqNo;
        while (!state.globalCheckpoint().await(seqNo, finishing ? Duration.ZERO : COPIES_TIMEOUT)) {
            if (isLogged || finishing) {
                throw new SearchException(
                        ErrorCode.UNAVAILABLE_SHARDS,
                        "not every copy in sync has the operations of the commit [" + seqNo + "]");
            }
            isLogged = state.maxSeqNo() >= seqNo;
        }
    }

    /** Whether a commit would not wait for other copies. */
    boolean isAcknowledged() {
        return shard.replicationState().globalCheckpoint().get()
                >= shard.replicationState().maxSeqNo();
    }

    /**
     * Lets the engine write its last commit again, if that is damaged or has expired tombstones. Tombstones may
     * take more space than the deleted documents did.
     */
    public void commitAgain() {
        flushLock.lock();
        try {
            var _ = guarded(this::commit);
        } finally {
            flushLock.unlock();
        }
    }

    /**
     * Commits a shard that is about to close, unless that needs other copies. Writes that wait for a refresh get one
     * first, because no scheduled refresh comes any more.
     */
    public void finish() {
        finishing = true;
        if (shard.refreshListeners().any()) {
            refresh();
        }
        if (isAcknowledged() || !shard.assignment().primary()) {
            flush();
        }
    }

    /**
     * Commits everything written before the call, and keeps the files of the commit for the user until the result is
     * closed.
     */
    public CommitSnapshot holdCommit(String user) {
        shard.awaitRunningWrite();
        shard.replicaView().catchUp();
        shard.remote().resume();
        flushLock.lock();
        try {
            var _ = guarded(this::commit);
            changed();
            return CommitSnapshot.hold(
                    shard.store().engine(shard.key()), shard.store().heldCommit(shard.key(), user));
        } finally {
            flushLock.unlock();
        }
    }

    /** Returns the current view of a primary, when all in-sync copies have its operations. */
    public SharedView share() {
        shard.remote().resume();
        SharedView view = guarded(() -> SharedView.of(engine));
        try {
            awaitGlobalCheckpoint(view.summary().getCheckpoint());
            return view;
        } catch (RuntimeException e) {
            view.close();
            throw e;
        }
    }

    /**
     * Like {@link #share}, and commits without a refresh. A crash deletes uncommitted segments, and the copy may then
     * start from their blobs, which nobody has read. On a full disk it only shares, because an upload can free space.
     */
    public SharedView shareCommitted() {
        SharedView view = share();
        flushLock.lock();
        try {
            var _ = guarded(() -> commitView(committedSegmentChanges));
        } catch (RuntimeException e) {
            if (!(e instanceof SearchException known && known.code() == ErrorCode.DISK_FULL)) {
                view.close();
                throw e;
            }
        } finally {
            flushLock.unlock();
        }
        return view;
    }

    /** Deletes the files of the segments that have a location in the view. Reads then take their pages from there. */
    public void releaseFiles(ShardView uploaded) {
        if (guarded(() -> engine.releaseFiles(uploaded))) {
            segmentChanges.incrementAndGet();
            changed();
            flush();
        }
    }

    /** Copies one remote segment to the disk. Returns whether there was one. */
    public boolean downloadFile() {
        boolean hasChanged = guarded(engine::downloadFile);
        if (hasChanged) {
            segmentChanges.incrementAndGet();
            changed();
        }
        return hasChanged;
    }

    /** Starts a new log file when the current one is large: the log is trimmed by whole files. */
    public void rollLogIfLarge() {
        if (translog.currentGenerationBytes() > ShardSettings.GENERATION_THRESHOLD_BYTES) {
            try {
                guarded(() -> {
                    rollLog();
                    return null;
                });
            } catch (SearchException e) {
                if (e.code() != ErrorCode.DISK_FULL) {
                    throw e;
                }
            }
        }
    }

    /** Whether the uncommitted log is larger than the index allows, or replaced files have waited long enough. */
    boolean flushDue(long nowNanos) {
        return translog.uncommittedOperationBytes() > shard.settings().flushThresholdBytes()
                || (hasReplacedFiles() && nowNanos - lastCommitNanos > REPLACED_FILES_LIFETIME.toNanos());
    }

    private boolean hasReplacedFiles() {
        return segmentChanges.get() > committedSegmentChanges;
    }

    /** Whether the log has operations, or the segments have changes, that the last commit lacks. */
    public boolean uncommitted() {
        return hasReplacedFiles() || translog.stats().uncommittedOperations() > 0;
    }

    /** Blocks until all appended operations are on the disk. A failure of the disk fails the shard. */
    public void syncLog() {
        guarded(() -> {
            translog.syncAll();
            return null;
        });
    }

    /** Merges until the merge policy finds nothing to merge. */
    public void merge(boolean onlySmall) {
        while (shard.state() == ShardState.STARTED
                && shard.assignment().primary()
                && !shard.remote().isIdle()) {
            long start = System.nanoTime();
            if (!guarded(() -> engine.merge(onlySmall, merged -> viewListener.onMerged(merged)))) {
                return;
            }
            long took = System.nanoTime() - start;
            segmentChanges.incrementAndGet();
            changed();
            shard.counters().merge.record(took);
            shard.observer().merged(took);
        }
    }

    /**
     * Holds a write back while the merges are far behind. Fails with {@code REJECTED_EXECUTION} if they do not catch up
     * in time.
     *
     * @param pool calls the engine and waits, because the call would pin the carrier of a virtual thread
     */
    public void awaitMerges(long timeoutMillis, Consumer<Runnable> pool) {
        if (!areMergesBehind()) {
            return;
        }
        long start = System.nanoTime();
        shard.counters().throttle.begin(1);
        try {
            while (areMergesBehind()) {
                if (System.nanoTime() - start > TimeUnit.MILLISECONDS.toNanos(timeoutMillis)) {
                    throw new SearchException(
                            ErrorCode.REJECTED_EXECUTION,
                            "merges are behind, waiting segments ["
                                    + shard.recentStats().getWaitingSegments() + "]");
                }
                LockSupport.parkNanos(MERGE_POLL.toNanos());
                pool.accept(shard::readStats);
            }
        } finally {
            shard.counters().throttle.record(System.nanoTime() - start);
            shard.counters().throttle.end(1);
        }
    }

    private boolean areMergesBehind() {
        return shard.recentStats().getWaitingSegments() > MAX_WAITING_SEGMENTS;
    }

    /** Only for a primary. */
    public void forceMerge(int maxNumSegments, boolean onlyExpungeDeletes) {
        shard.observer().merged(timed(shard.counters().merge, () -> {
            engine.forceMerge(maxNumSegments, onlyExpungeDeletes, merged -> viewListener.onMerged(merged));
            segmentChanges.incrementAndGet();
            return null;
        }));
        refresh();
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

    /**
     * Fails the shard if the failure leaves the engine or the log unusable. A failed read of a blob starts its scrub.
     */
    public static void failIfFatal(IndexShard shard, SearchException e) {
        if (fatal(e)) {
            shard.fail(e);
        } else if (e.code() == ErrorCode.REPOSITORY) {
            shard.remote().onReadFailure(e);
        }
    }

    static boolean fatal(SearchException e) {
        return e.code() == ErrorCode.CORRUPT_INDEX || e.code() == ErrorCode.IO;
    }
}
