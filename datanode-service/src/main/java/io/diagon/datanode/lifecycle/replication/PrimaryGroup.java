package io.diagon.datanode.lifecycle.replication;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Uploads;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.lifecycle.cluster.MasterGateway;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.ShardMaintenance;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.datanode.storage.translog.Translog;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.write.WriteOperation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A primary during one term, the copies that follow it, and the writes that wait for them. Thread-safe.
 *
 * <p>The file has over 400 lines because writes, checkpoints and stopping change the same state under one lock. */
public final class PrimaryGroup {
    /**
     * What all groups of a node share.
     *
     * @param reconcile calls {@link #apply} with the newest cluster state
     */
    record Context(
            String nodeId,
            ReplicaConnections connections,
            MasterGateway master,
            RecoveryLimits recoveries,
            WorkerPool pool,
            Consumer<IndexShard> reconcile) {}

    /**
     * A copy in the cluster state.
     *
     * @param assigned whether it is in the routing table; otherwise it is only in the in-sync set
     */
    record Follower(String allocationId, @Nullable Node node, boolean assigned, boolean searchOnly, boolean started) {}

    private record Waiter(long seqNo, IntSupplier minInSync, CompletableFuture<Integer> done) {}

    private final IndexShard shard;
    private final Context context;
    private final PrimaryViews views;
    private final ReplicationTracker tracker;
    private final Map<String, ReplicaSender> senders = new HashMap<>();
    /** One for each write request that waits. */
    private final List<Waiter> waiters = new ArrayList<>();

    private volatile Applied applied = new Applied(0, 0, null);

    /** Of a cluster state. With the whole one, each group could keep another old state on the heap. */
    private record Applied(
            long term, long version, @Nullable IndexMetadata index) {}

    private final ActiveCopies active;
    private final IdlePrimary idle;
    /** The search replicas that refreshes wait for. The tracker does not know them, because writes do not wait. */
    private final Set<String> searching = new HashSet<>();

    private @Nullable SearchException stopped;

    /** The caller holds the write lock of the shard. */
    PrimaryGroup(IndexShard shard, long term, Collection<String> inSync, Context context) {
        assert shard.writeLock().isHeldByCurrentThread();
        this.shard = shard;
        this.active = new ActiveCopies(shard.id());
        this.context = context;
        this.idle = new IdlePrimary(shard, term, context.master(), active, () -> {
            context.reconcile().accept(shard);
            return lacksSearchReplicas();
        });
        shard.translog().syncAll();
        this.views = new PrimaryViews(shard, context.pool());
        shard.maintenance().setViewListener(views);
        this.tracker = new ReplicationTracker(
                term,
                shard.assignment().allocationId(),
                inSync,
                shard.replicationState().maxSeqNo());
        inSyncChanged();
    }

    /**
     * Follows the cluster state.
     *
     * @param inSync the in-sync set of the master
     * @param started number of started copies, including the primary
     * @param copies number of copies that the index should have, including the primary and unassigned ones
     */
    synchronized void apply(
            ClusterState state, List<Follower> followers, Collection<String> inSync, int started, int copies) {
        if (stopped != null || !state.reaches(applied.term, applied.version + 1)) {
            return;
        }
        // A search replica may have started by an earlier primary or by the idle mark, and its report may be under way.
        boolean inheritsSearchReplicas = lacksSearchReplicas();
        applied = new Applied(
                state.term(),
                state.version(),
                state.indexByUuid(shard.id().getIndexUuid()).orElse(null));
        active.set(started, copies, state.dataNodes(false).size());
        tracker.apply(
                followers.stream()
                        .filter(follower -> follower.assigned() && !follower.searchOnly())
                        .map(Follower::allocationId)
                        .toList(),
                inSync);
        Set<String> searchReplicas = followers.stream()
                .filter(Follower::searchOnly)
                .map(Follower::allocationId)
                .collect(Collectors.toSet());
        searching.retainAll(searchReplicas);
        senders.entrySet().removeIf(entry -> {
            boolean gone = !tracker.isTracked(entry.getKey()) && !searchReplicas.contains(entry.getKey());
            if (gone) {
                entry.getValue().close();
                views.forget(entry.getKey());
            }
            return gone;
        });
        for (Follower follower : followers) {
            if (follower.searchOnly() && (follower.started() || inheritsSearchReplicas)) {
                searching.add(follower.allocationId());
            }
            if (follower.searchOnly() || tracker.isTracked(follower.allocationId())) {
                ReplicaSender sender = senders.get(follower.allocationId());
                if (sender == null) {
                    sender = new ReplicaSender(this, follower.allocationId(), follower.searchOnly());
                    senders.put(follower.allocationId(), sender);
                    Thread.ofVirtual()
                            .name("diagon-copy-" + follower.allocationId())
                            .start(sender);
                }
                sender.node(follower.node());
            }
        }
        inSyncChanged();
    }

    /** Before the first {@link #apply}, a refresh would wait for no search replica. */
    boolean knowsItsCopies() {
        return applied.version > 0;
    }

    /** A write request, which {@link #replicate} carries out. */
    public interface Batch {
        /** Applies the operations to the engine. The write lock of the shard is held. */
        void run();

        /** The operations that changed the engine, as the log stores them. Valid even if {@link #run} failed. */
        List<WriteOperation> applied();

        /**
         * Fails if the engine has operations that are not in {@link #applied}.
         *
         * @param logged the last sequence number in the log
         */
        void requireAllApplied(long logged);

        /** The log has the operations. The batch may now wait for long, so it frees their definitions. */
        default void onLogged() {}
    }

    /**
     * Writes a batch to the primary and its copies. Returns how many copies have it, when every in-sync copy has it: in
     * its log and, if the index asks for it, on its disk. If the batch fails, the operations that it has applied are
     * replicated all the same.
     */
    public int replicate(Batch batch, long timeoutMillis) {
        Translog translog = shard.translog();
        ShardMaintenance maintenance = shard.maintenance();
        Logged logged;
        try {
            logged = applyAndLog(batch, timeoutMillis);
            if (shard.settings().syncEveryRequest()) {
                translog.sync(logged.position());
            }
        } catch (SearchException e) {
            ShardMaintenance.failIfFatal(shard, e);
            syncFailedBatch(batch);
            throw e;
        }
        synced(lastSeqNo(batch));
        maintenance.rollLogIfLarge(); // after the checkpoint has moved, so that a broken log can end with a commit
        return await(logged.maxSeqNo(), () -> shard.settings().minInSync(), timeoutMillis);
    }

    /**
     * @param position in the log, up to which it has to be synced
     * @param maxSeqNo the last operation that the results depend on; even a rejection may depend on an earlier write,
     *     which could still be lost
     */
    private record Logged(long position, long maxSeqNo) {}

    private Logged applyAndLog(Batch batch, long timeoutMillis) {
        lockShard(timeoutMillis);
        try {
            if (!shard.assignment().primary() || shard.assignment().primaryTerm() != term()) {
                throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "shard is not the primary that it was");
            }
            requirePrimary();
            idle.clearMark();
            long position;
            try {
                batch.run();
            } finally {
                position = log(batch);
                batch.onLogged();
                shard.maintenance().written();
                shard.replicationState().logged(lastSeqNo(batch));
                signalSenders();
            }
            return new Logged(position, shard.replicationState().maxSeqNo());
        } finally {
            shard.writeLock().unlock();
        }
    }

    private void lockShard(long timeoutMillis) {
        try {
            if (!shard.writeLock().tryLock(timeoutMillis, TimeUnit.MILLISECONDS)) {
                throw new SearchException(
                        ErrorCode.REJECTED_EXECUTION,
                        "shard is busy with other writes or with the handoff of its primary, timeout [" + timeoutMillis
                                + "ms]");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SearchException(ErrorCode.TASK_CANCELLED, "interrupted while waiting for the shard", e);
        }
    }

    /**
     * Fails the shard if the engine has operations that the log can not take: only reopening the shard makes them equal
     * again.
     */
    private long log(Batch batch) {
        assert shard.writeLock().isHeldByCurrentThread();
        try {
            batch.requireAllApplied(shard.replicationState().maxSeqNo());
            return shard.translog().append(batch.applied());
        } catch (SearchException e) {
            shard.fail(e);
            throw e;
        }
    }

    /**
     * Gets and handoffs wait until the operations that a failed batch has applied are acknowledged, so they must not
     * stay unsynced.
     */
    private void syncFailedBatch(Batch batch) {
        if (lastSeqNo(batch) >= 0 && shard.state() == ShardState.STARTED) {
            shard.maintenance().syncLog();
            synced(lastSeqNo(batch));
        }
    }

    private static long lastSeqNo(Batch batch) {
        return batch.applied().isEmpty() ? -1 : batch.applied().getLast().getSeqNo();
    }

    /** The log of the primary is durable up to the sequence number. */
    synchronized void synced(long seqNo) {
        tracker.advanceCheckpoint(tracker.ownId(), seqNo);
        completeWaiters();
    }

    /** Whether {@link #awaitAcknowledged} would return at once. */
    public synchronized boolean isAcknowledged(long seqNo) {
        return acknowledged(seqNo, 1);
    }

    /**
     * Waits until every in-sync copy has the operation, so that no failover undoes it. Only writes also wait for
     * {@code index.write.min_in_sync}: an idle shard has one copy, and still answers gets and moves.
     *
     * @return how many copies have the operation
     */
    public int awaitAcknowledged(long seqNo, long timeoutMillis) {
        return await(seqNo, () -> 1, timeoutMillis);
    }

    private int await(long seqNo, IntSupplier minInSync, long timeoutMillis) {
        Waiter waiter = new Waiter(seqNo, minInSync, new CompletableFuture<>());
        synchronized (this) {
            // This also holds after the primary has stopped: every copy that may be the next primary has the operation.
            if (acknowledged(seqNo, minInSync.getAsInt())) {
                return tracker.countCopiesWith(seqNo);
            }
            if (stopped != null) {
                throw stopped;
            }
            waiters.add(waiter);
        }
        try {
            return waiter.done().get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new SearchException(
                    ErrorCode.UNAVAILABLE_SHARDS,
                    "not every copy in sync has the operations, timeout [" + timeoutMillis + "ms]",
                    e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof SearchException cause
                    ? cause
                    : new SearchException(ErrorCode.INTERNAL, "replication failed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SearchException(ErrorCode.TASK_CANCELLED, "interrupted while waiting for copies", e);
        } finally {
            synchronized (this) {
                waiters.remove(waiter);
            }
        }
    }

    private boolean acknowledged(long seqNo, int minInSync) {
        return tracker.globalCheckpoint() >= seqNo && tracker.inSync().size() >= minInSync;
    }

    private void completeWaiters() {
        shard.replicationState().globalCheckpoint().advance(tracker.globalCheckpoint());
        for (Waiter waiter : waiters) {
            if (acknowledged(waiter.seqNo(), waiter.minInSync().getAsInt())) {
                waiter.done().complete(tracker.countCopiesWith(waiter.seqNo()));
            }
        }
    }

    /**
     * Waits until enough copies are started for a write, and fails if fewer copies are in sync than the index requires.
     *
     * @param wanted started copies; -1: all
     */
    public void awaitCopies(int wanted, long timeoutMillis) {
        idle.wake();
        active.await(wanted, timeoutMillis);
        requireEnoughInSync();
    }

    /** True before the first state, and while the last one has the idle mark. */
    private synchronized boolean lacksSearchReplicas() {
        return applied.index == null || Uploads.isIdle(applied.index, shard.id().getNumber());
    }

    private synchronized void requireEnoughInSync() {
        requirePrimary();
        int present = tracker.inSync().size();
        int wanted = shard.settings().minInSync();
        if (present < wanted) {
            throw new SearchException(
                    ErrorCode.UNAVAILABLE_SHARDS,
                    "too few copies are in sync, [index.write.min_in_sync] [" + wanted + "], present [" + present
                            + "]");
        }
    }

    /**
     * Fails if this copy is no longer the primary. That can not change while the caller holds the write lock of the
     * shard.
     */
    synchronized void requirePrimary() {
        if (stopped != null) {
            throw stopped;
        }
    }

    /** The number of operations that not all in-sync copies are known to have. */
    long lag() {
        return Math.max(
                0,
                shard.replicationState().maxSeqNo()
                        - shard.replicationState().globalCheckpoint().get());
    }

    /** The number of in-sync copies that are missing. */
    synchronized int copiesMissing() {
        return stopped == null && !shard.remote().isIdle()
                ? Math.max(0, active.total() - tracker.inSync().size())
                : 0;
    }

    /** Whether this copy is no longer the primary of the term. */
    public synchronized boolean isStopped() {
        return stopped != null;
    }

    /** Ends the term of this primary. It acknowledges no write any more. */
    public synchronized void stop(String reason) {
        if (stopped == null) {
            SearchException cause = new SearchException(ErrorCode.STALE_PRIMARY, "primary has stopped: " + reason);
            stopped = cause;
            senders.values().forEach(ReplicaSender::close);
            senders.clear();
            waiters.forEach(waiter -> waiter.done().completeExceptionally(cause));
            views.stop(cause);
        }
    }

    synchronized boolean resetCheckpoint(String id, long checkpoint) {
        boolean intact = tracker.resetCheckpoint(id, checkpoint);
        completeWaiters();
        return intact;
    }

    synchronized void advanceCheckpoint(String id, long checkpoint) {
        tracker.advanceCheckpoint(id, checkpoint);
        completeWaiters();
    }

    synchronized boolean markInSync(String id) {
        boolean hasAll = stopped == null && tracker.markInSync(id);
        inSyncChanged();
        return hasAll;
    }

    synchronized void removeCopy(String id) {
        tracker.removeCopy(id);
        searching.remove(id);
        inSyncChanged();
    }

    /** From now on, refreshes wait for the search replica. Returns false if it is not wanted any more. */
    synchronized boolean markSearching(String id) {
        if (senders.containsKey(id) && searching.add(id)) {
            inSyncChanged();
        }
        return searching.contains(id);
    }

    /** The allocation ids of the copies that writes wait for, with that of the primary. */
    public synchronized Set<String> inSyncIds() {
        return tracker.inSync();
    }

    /** Whether refreshes wait for the copy. Writes do too, unless it is a search replica. */
    synchronized boolean isInSync(String id) {
        return tracker.isInSync(id) || searching.contains(id);
    }

    /** Whether the in-sync set of the master has the copy. That of the tracker has it earlier. */
    boolean isPromotable(String id) {
        return Optional.ofNullable(applied.index)
                .filter(index ->
                        ShardCopies.inSyncIds(index, shard.id().getNumber()).contains(id))
                .isPresent();
    }

    /** Whether a write, a refresh, a view or a commit waits for copies. */
    synchronized boolean hasWaiters() {
        return !waiters.isEmpty()
                || views.hasWaiters()
                || shard.replicationState().globalCheckpoint().hasWaiters();
    }

    synchronized long globalCheckpoint() {
        return tracker.globalCheckpoint();
    }

    /** The number in the cluster state, including the primary. */
    public int startedCopies() {
        return active.started();
    }

    /** The number of copies that the shard should have, started or not, including the primary. */
    public int totalCopies() {
        return active.total();
    }

    private void inSyncChanged() {
        Set<String> others = tracker.inSync();
        others.remove(tracker.ownId());
        others.addAll(searching);
        views.setInSync(others);
        completeWaiters();
    }

    /** Whether a view with this checkpoint has all operations of earlier primary terms. */
    public boolean coversEarlierTerms(long checkpoint) {
        return tracker.coversEarlierTerms(checkpoint);
    }

    /** The primary term, which never changes for this object. */
    public long term() {
        return tracker.term();
    }

    IndexShard shard() {
        return shard;
    }

    /** Marks the shard as idle, and wakes it for the next write. */
    public IdlePrimary idle() {
        return idle;
    }

    /** Passes the views and the merged segments of this primary to its copies. */
    public PrimaryViews views() {
        return views;
    }

    Context context() {
        return context;
    }

    /**
     * Called after each write and about once a second, so that idle copies hear of the global checkpoint and of their
     * lag.
     */
    synchronized void signalSenders() {
        senders.values().forEach(ReplicaSender::signal);
    }
}
