package io.diagon.datanode.lifecycle.replication;

import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.Monitors;
import io.diagon.datanode.storage.shard.ViewListener;
import io.diagon.engine.EngineView;
import io.diagon.engine.ViewTransfer;
import io.diagon.error.SearchException;
import io.diagon.protocol.shard.ReplicaProgress;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the views and the merged segments of a primary to its senders, and lets refreshes wait for the copies.
 * Thread-safe.
 */
public final class PrimaryViews implements ViewListener {
    private static final Logger LOG = LoggerFactory.getLogger(PrimaryViews.class);

    private record Position(long generation, long checkpoint) {
        static final Position NONE = new Position(0, -1);
    }

    private final IndexShard shard;
    private final WorkerPool pool;
    private final List<ViewSender> senders = new CopyOnWriteArrayList<>();

    /** The last view, by allocation id. */
    private final Map<String, Position> installed = new HashMap<>();

    private Set<String> inSync = Set.of();
    private int waiters;
    private @Nullable SearchException stopped;

    /** @param pool runs refreshes */
    PrimaryViews(IndexShard shard, WorkerPool pool) {
        this.shard = shard;
        this.pool = pool;
    }

    /** Makes everything written before the call searchable on every in-sync copy. See {@link #awaitCopies}. */
    public void refresh(long timeoutMillis) {
        pool.callFor(shard.owner(), () -> {
            shard.maintenance().refresh();
            return true;
        });
        awaitCopies(timeoutMillis);
    }

    /** Refreshes for a copy or a handoff. They go on without it if the disk or the pool is full. */
    void tryRefresh() {
        try {
            pool.callFor(shard.owner(), () -> shard.maintenance().refreshUncounted());
        } catch (SearchException e) {
            LOG.debug("primary was not refreshed [{}]", shard.key(), e);
        }
    }

    /**
     * Waits until every in-sync copy has the current view or a later one. The wait outlasts a short timeout, so that a
     * late copy gets no searches.
     */
    public void awaitCopies(long timeoutMillis) {
        awaitCopiesAtMost(Math.max(timeoutMillis, 2 * ViewSender.STALE_LAG.toMillis()));
    }

    synchronized void awaitCopiesAtMost(long timeoutMillis) {
        if (inSync.isEmpty()) {
            return;
        }
        Position wanted = current();
        waiters++;
        try {
            if (!Monitors.await(
                    this,
                    Duration.ofMillis(timeoutMillis),
                    () -> stopped != null || copies().allMatch(copy -> copy.generation >= wanted.generation))) {
                LOG.warn("a copy did not install a view in time [{}] [{}ms]", shard.key(), timeoutMillis);
            }
        } finally {
            waiters--;
        }
        if (stopped != null && copies().anyMatch(copy -> copy.checkpoint < wanted.checkpoint)) {
            throw stopped;
        }
    }

    private Stream<Position> copies() {
        return inSync.stream().map(copy -> installed.getOrDefault(copy, Position.NONE));
    }

    /** No view is sent any more. So a wait fails unless the copies already show its operations. */
    synchronized void stop(SearchException cause) {
        stopped = cause;
        notifyAll();
    }

    /** Of the current view. */
    long generation() {
        return current().generation;
    }

    private Position current() {
        try (EngineView view = shard.engine().acquireView()) {
            return new Position(view.generation(), view.checkpoint());
        }
    }

    /** Whether the copy has installed a view of this term, but not the current one. */
    synchronized boolean isBehind(String copy) {
        try {
            Position last = installed.get(copy);
            return last != null && last.generation < generation();
        } catch (SearchException closed) {
            return false;
        }
    }

    /** Whether a refresh waits for a copy. */
    public synchronized boolean hasWaiters() {
        return waiters > 0;
    }

    /** @param copies allocation ids, without the primary */
    synchronized void setInSync(Set<String> copies) {
        inSync = copies;
        notifyAll();
    }

    synchronized void forget(String copy) {
        installed.remove(copy);
    }

    synchronized void onInstalled(String copy, EngineView view) {
        installed.merge(
                copy,
                new Position(view.generation(), view.checkpoint()),
                (last, next) -> last.generation > next.generation ? last : next);
        notifyAll();
    }

    /** The longest {@link ViewSender#lag} of an in-sync copy, in milliseconds. */
    synchronized long maxLagMillis() {
        return senders.stream()
                .filter(sender -> inSync.contains(sender.allocationId()))
                .mapToLong(sender -> sender.lag().toMillis())
                .max()
                .orElse(0);
    }

    /** One for each copy that gets views now. */
    public List<ReplicaProgress> progress() {
        if (!hasSenders()) {
            return List.of();
        }
        // With itself as the base, the description of a view needs no deletions.
        try (EngineView view = shard.engine().acquireView();
                ViewTransfer transfer = shard.engine().transfer(view, view)) {
            ShardView newest = transfer.description();
            return senders.stream().map(sender -> sender.describe(newest)).toList();
        } catch (SearchException closed) {
            return List.of();
        }
    }

    /** Whether a copy gets views from this primary now. */
    public boolean hasSenders() {
        return !senders.isEmpty();
    }

    void add(ViewSender sender) {
        senders.add(sender);
    }

    void remove(ViewSender sender) {
        senders.remove(sender);
    }

    @Override
    public void onChange() {
        senders.forEach(ViewSender::signal);
    }

    @Override
    public void onMerged(ViewTransfer merged) {
        ViewFile segment = merged.description().getSegments(0);
        CompletableFuture<Void> closed = new CompletableFuture<>();
        Runnable onClose = () -> closed.complete(null);
        shard.onClose(onClose); // a sender that fails the shard waits for this merge
        CompletableFuture.anyOf(
                        closed,
                        CompletableFuture.allOf(senders.stream()
                                .map(sender -> sender.copy(merged, segment))
                                .toArray(CompletableFuture[]::new)))
                .join();
        shard.removeCloseListener(onClose);
    }
}
