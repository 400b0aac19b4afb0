package io.diagon.datanode.storage.shard;

import io.diagon.cluster.ShardKey;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.IndexRevision;
import io.diagon.protocol.common.ShardId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The state of one opening of a shard, and the listeners that wait for its start, its mapping or its end. Thread-safe.
 */
final class ShardLifecycle {
    private final ShardId id;
    private final RefreshListeners refreshListeners;
    private final List<Runnable> closeListeners = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private volatile CompletableFuture<Void> failureHandled = CompletableFuture.completedFuture(null);
    private volatile ShardState state = ShardState.CREATED;
    private volatile long mappingVersion = -1;
    /** The newest {@link IndexRevision} that the shard has applied. */
    private long revision;

    ShardLifecycle(ShardId id, RefreshListeners refreshListeners) {
        this.id = id;
        this.refreshListeners = refreshListeners;
    }

    ShardState state() {
        return state;
    }

    /** Returns false if the recovery had begun before. */
    synchronized boolean recover() {
        return move(ShardState.CREATED, ShardState.RECOVERING);
    }

    /** Returns whether the shard was not started before. */
    boolean start() {
        boolean moved = move(ShardState.RECOVERING, ShardState.STARTED);
        if (moved) {
            started.complete(null);
        }
        return moved;
    }

    private synchronized boolean move(ShardState from, ShardState to) {
        if (state != from) {
            return false;
        }
        state = to;
        return true;
    }

    /**
     * Ends the service of a shard that is about to be closed. The work is done under the lock, before the shard can
     * fail or be closed.
     */
    synchronized void stopServing(Runnable atOnce) {
        if (state.isClosedOrFailed()) {
            throw notStarted();
        }
        state = ShardState.RECOVERING;
        atOnce.run();
    }

    /**
     * Returns false if the shard had failed or was closed before.
     *
     * @param before runs before anybody can see the failure
     */
    synchronized boolean fail(Runnable before) {
        if (state.isClosedOrFailed()) {
            return false;
        }
        before.run();
        failureHandled = new CompletableFuture<>();
        state = ShardState.FAILED;
        notifyAll();
        return true;
    }

    /** The caller of a successful {@link #fail} completes it. */
    CompletableFuture<Void> failureHandled() {
        return failureHandled;
    }

    /** Returns false if the shard was closed before. */
    synchronized boolean close() {
        boolean open = state != ShardState.CLOSED;
        state = ShardState.CLOSED;
        notifyAll();
        return open;
    }

    /** Ends all waits with a failure, and runs the close listeners. */
    void release() {
        started.completeExceptionally(notStarted());
        closeListeners.forEach(Runnable::run);
        refreshListeners.take().forEach(listener -> listener.completeExceptionally(notStarted()));
    }

    /**
     * Adds a listener that runs when the shard closes or fails, before its engine closes. If that has happened already,
     * the listener runs at once.
     */
    void onClose(Runnable listener) {
        closeListeners.add(listener);
        if (state.isClosedOrFailed()) {
            listener.run();
        }
    }

    void onStarted(Runnable listener) {
        var _ = started.thenRunAsync(listener, Thread::startVirtualThread);
    }

    void removeCloseListener(Runnable listener) {
        closeListeners.remove(listener);
    }

    void awaitStarted(long timeoutMillis) {
        try {
            started.get(Math.max(0, timeoutMillis), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            throw new SearchException(
                    ErrorCode.UNAVAILABLE_SHARDS,
                    ShardKey.describe(id) + " primary shard is not active, timeout: [" + timeoutMillis + "ms]",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SearchException(ErrorCode.TASK_CANCELLED, "interrupted while waiting for a shard", e);
        }
    }

    /** The version of the mapping that the engine has; -1 before it is open. */
    long mappingVersion() {
        return mappingVersion;
    }

    synchronized void mappingApplied(long version) {
        mappingVersion = version;
        notifyAll();
    }

    synchronized void revisionApplied(long applied) {
        revision = Math.max(revision, applied);
        notifyAll();
    }

    /** Also returns when the shard fails or closes. */
    synchronized void awaitMapping(long version, long wantedRevision, Duration timeout) {
        if (!Monitors.await(
                this,
                timeout,
                () -> (mappingVersion >= version && revision >= wantedRevision) || state.isClosedOrFailed())) {
            throw new SearchException(
                    ErrorCode.PROCESS_CLUSTER_EVENT_TIMEOUT,
                    "the shard has not applied the mapping within [" + timeout + "]");
        }
    }

    SearchException notStarted() {
        return new SearchException(
                ErrorCode.SHARD_NOT_FOUND, "shard is not started " + ShardKey.describe(id) + ", state [" + state + "]");
    }
}
