package io.diagon.datanode.lifecycle.cluster;

import io.diagon.cluster.ShardKey;
import io.diagon.cluster.Uploads;
import io.diagon.datanode.base.recovery.RecoveryProgress;
import io.diagon.datanode.storage.shard.DynamicMappingWriter;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.Salvage;
import io.diagon.datanode.storage.shard.ShardAssignment;
import io.diagon.datanode.storage.shard.ShardObserver;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.shard.ShardSource;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.datanode.storage.shard.ShardStore;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.membership.LeaderClient;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.FairShare;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.shard.ShardRecord;
import io.diagon.settings.IndexSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens, updates, closes and deletes the shards of this node as the cluster state asks. Runs for the changed shards
 * after every new state, and for all shards periodically. A shard that is being opened, promoted, closed or deleted is
 * skipped until the next run. A failing shard does not delay the others.
 */
public final class ShardAssignmentReconciler implements IndexShard.FailureListener {
    private static final Logger LOG = LoggerFactory.getLogger(ShardAssignmentReconciler.class);

    /**
     * What a shard needs to open.
     *
     * @param starting promotes replicas and opens empty copies, for which writes wait
     * @param startingRemote the same for shards with uploads; also opens idle shards
     * @param filling opens the shards that get their files from a snapshot or from other shards, which takes long
     * @param mappings applies the later mappings of open shards
     * @param promoted called when a replica has become the primary
     */
    public record Opening(
            ShardSource source,
            MasterGateway master,
            ShardObserver observer,
            Executor starting,
            Executor startingRemote,
            Executor filling,
            Executor mappings,
            Consumer<ShardKey> promoted) {}

    private static final long STAYS_OPEN_NANOS = Duration.ofSeconds(2).toNanos();

    /**
     * An open copy takes about 30 KB of heap. The masters limit only the sum over all nodes, and filters or splits can
     * put all copies of an owner on one.
     */
    private static final long MAX_COPIES = Runtime.getRuntime().maxMemory() / 2 / (30 << 10);

    private final String nodeId;
    private final AppliedState state;
    private final ShardStore store;
    private final ShardRegistry registry;
    private final ShardReports reports;
    private final Executor executor;
    /** Whether the repository is proven to have the data of a closed copy. It does not wait. */
    private final Predicate<ShardKey> mayDelete;

    private final Opening opening;
    /** When each open shard stopped being assigned to this node, by {@link System#nanoTime}. */
    private final Map<IndexShard, Long> unwanted = new HashMap<>();

    /** The losses of salvaged copies while they are closed. A primary with uploads opens again for each term. */
    private final Map<ShardKey, List<String>> losses = new HashMap<>();

    private final RetryDelays delays = new RetryDelays();
    private final Set<ShardKey> busy = ConcurrentHashMap.newKeySet();
    private boolean stopped;
    /** Whether a master has sent a state. The state from the disk may be too old to delete files by. */
    private boolean confirmed;

    public ShardAssignmentReconciler(
            String nodeId,
            AppliedState state,
            ShardStore store,
            ShardRegistry registry,
            Predicate<ShardKey> mayDelete,
            LeaderClient master,
            Executor executor,
            Opening opening) {
        this.nodeId = nodeId;
        this.state = state;
        this.store = store;
        this.mayDelete = mayDelete;
        this.registry = registry;
        this.reports = new ShardReports(master, nodeId, busy::size);
        this.executor = executor;
        this.opening = opening;
    }

    /** Called when a master has sent a state. */
    public synchronized void confirm() {
        confirmed = true;
    }

    /** Starts nothing more. */
    public synchronized void stop() {
        stopped = true;
    }

    /** All shards of the cluster state and of this node. */
    public Set<ShardKey> keys() {
        Set<ShardKey> keys = ShardKey.allOf(state.current().allIndices());
        keys.addAll(store.records().keySet());
        registry.all().forEach(shard -> keys.add(shard.key()));
        return keys;
    }

    /** Handles only these shards, and logs their failures. Does nothing after the reconciler has stopped. */
    public synchronized void reconcile(Set<ShardKey> keys) {
        if (stopped) {
            return;
        }
        for (ShardAction action : AssignmentPlan.of(state.current(), nodeId, keys, local(keys))) {
            try {
                execute(action);
            } catch (RuntimeException e) {
                LOG.error("shard can not be reconciled [{}]", action.key(), e);
            }
        }
    }

    private Map<ShardKey, AssignmentPlan.LocalCopy> local(Set<ShardKey> keys) {
        Map<ShardKey, AssignmentPlan.LocalCopy> views = new HashMap<>();
        for (ShardKey key : keys) {
            IndexShard shard = registry.find(key);
            ShardRecord record = store.record(key);
            if (shard != null) {
                views.put(
                        key,
                        new AssignmentPlan.LocalCopy(
                                shard.state(),
                                shard.assignment().allocationId(),
                                shard.assignment().clusterUuid(),
                                shard.assignment().primary(),
                                shard.replicationState().inSyncTerm(),
                                shard.replicationState().reopenedTerm(),
                                shard.assignment().primaryTerm()));
            } else if (record != null) {
                views.put(
                        key,
                        new AssignmentPlan.LocalCopy(
                                ShardState.CLOSED, record.getAllocationId(), record.getClusterUuid(), false, 0, 0, 0));
            }
        }
        return views;
    }

    private void execute(ShardAction action) {
        ShardKey key = action.key();
        switch (action) {
            case ShardAction.Open open -> open(open);
            case ShardAction.Update update -> {
                IndexShard shard = registry.find(key);
                if (shard != null) {
                    unwanted.remove(shard);
                    shard.update(update.index(), update.assignment());
                    if (shard.assignment().isPromotedBy(update.assignment()) && !busy.contains(key)) {
                        promote(shard, update.assignment());
                    }
                }
            }
            case ShardAction.ReportStarted report -> reports.started(report.shard(), report.assignment());
            case ShardAction.ReportReopened report -> {
                if (confirmed) {
                    reports.failed(
                            report.shard(),
                            report.assignment(),
                            new SearchException(ErrorCode.STALE_PRIMARY, "primary was reopened and needs a new term"));
                }
            }
            case ShardAction.Close close -> close(close);
            case ShardAction.Delete delete -> delete(key);
        }
    }

    private void open(ShardAction.Open open) {
        ShardKey key = open.key();
        String allocationId = open.assignment().allocationId();
        if (busy.contains(key) || !delays.mayOpen(key, allocationId, System.nanoTime())) {
            return;
        }
        if (!confirmed
                && open.index().containsUploads(key.number())
                && !Uploads.isIdle(open.index(), key.number())
                && IndexSettings.DATA_LOCALITY.in(open.index().getSettingsMap()).equals("partial")) {
            return; // the sweep may have deleted the manifest that the state from the disk names
        }
        if (!confirmed && wouldCreate(key, open.assignment())) {
            return; // the masters may count this copy as in sync by now, and would promote an empty one
        }
        if (!confirmed && Salvage.hasBegun(store, key)) {
            return; // an old state may call the copy a replica, which would give up its files
        }
        IndexShard before = registry.find(key);
        if (before != null && !before.filesReleased().isDone()) {
            return;
        }
        RecoveryProgress recovery = before != null && before.recovery().continues(allocationId)
                ? before.recovery()
                : new RecoveryProgress(
                        open.shard(), allocationId, open.assignment().primary());
        IndexShard shard = new IndexShard(
                open.shard(), store, open.index(), open.assignment(), recovery, opening.mappings(), this);
        recovery.salvaged(Objects.requireNonNullElse(losses.remove(key), List.of()));
        registry.put(shard);
        shard.onStarted(() -> reconcile(Set.of(key)));
        inBackground(key, executorOf(open), () -> {
            // A copy that was open before always passes. After a restart, the order would otherwise decide.
            if (!hasCopy(key, allocationId) && !registry.hasRoom(shard.owner(), MAX_COPIES)) {
                shard.fail(new SearchException(
                        ErrorCode.CIRCUIT_BREAKING,
                        "the heap of this node has room for [" + MAX_COPIES + "] shards"
                                + FairShare.describeShare(shard.owner())));
                return;
            }
            if (open.salvage()) {
                Salvage.allow(shard, opening.source());
            }
            shard.open(
                    open.index(),
                    open.createEmpty(),
                    opening.master()::addFields,
                    opening.source(),
                    opening.observer());
            if (shard.state() == ShardState.STARTED) {
                LOG.info(
                        "shard started [{}][{}]",
                        open.shard().getIndexName(),
                        open.shard().getNumber());
            }
        });
    }

    private Executor executorOf(ShardAction.Open open) {
        if (open.index().getRecoverySource().getShardsCount() > 0
                && open.assignment().primary()) {
            return opening.filling();
        }
        boolean mayReplay = store.record(open.key()) != null
                && !Uploads.isIdle(open.index(), open.key().number());
        return mayReplay ? executor : starting(open.index(), open.key());
    }

    private Executor starting(IndexMetadata index, ShardKey key) {
        return index.containsUploads(key.number()) ? opening.startingRemote() : opening.starting();
    }

    /** Whether the opening would give the allocation id to other files than those that have had it. */
    private boolean wouldCreate(ShardKey key, ShardAssignment assignment) {
        return !assignment.inSync()
                && !assignment.searchOnly()
                && (!hasCopy(key, assignment.allocationId())
                        || store.corruptionMarkers().find(key) != null);
    }

    private boolean hasCopy(ShardKey key, String allocationId) {
        ShardRecord record = store.record(key);
        return record != null && record.getAllocationId().equals(allocationId);
    }

    private void promote(IndexShard shard, ShardAssignment assignment) {
        inBackground(shard.key(), starting(shard.index(), shard.key()), () -> {
            shard.promote(assignment, new DynamicMappingWriter(opening.master()::addFields), opening.source());
            opening.promoted().accept(shard.key());
        });
    }

    private void close(ShardAction.Close close) {
        ShardKey key = close.key();
        IndexShard shard = registry.find(key);
        if (shard != null && !busy.contains(key) && !staysOpen(shard, close.served())) {
            registry.remove(shard);
            if (!shard.recovery().losses().isEmpty()) {
                losses.put(key, shard.recovery().losses());
            }
            unwanted.remove(shard);
            try {
                inBackground(key, shard.owner(), executor, () -> {
                    shard.close(state.current().indexByUuid(key.indexUuid()).isPresent());
                    shard.filesReleased().join();
                    LOG.info("shard closed [{}][{}]", shard.id().getIndexName(), key.number());
                });
            } catch (SearchException queueIsFull) {
                registry.put(shard); // else its engine would stay open for good
                throw queueIsFull;
            }
        }
    }

    /**
     * Whether an unassigned shard stays open. If other nodes serve it, it stays open for 2 seconds, because some
     * coordinators still have the old cluster state.
     */
    private boolean staysOpen(IndexShard shard, boolean served) {
        unwanted.keySet().removeIf(other -> registry.find(other.key()) != other);
        long since = unwanted.computeIfAbsent(shard, now -> System.nanoTime());
        return served && System.nanoTime() - since < STAYS_OPEN_NANOS;
    }

    private void delete(ShardKey key) {
        if (confirmed && !busy.contains(key) && registry.find(key) == null && mayDelete.test(key)) {
            inBackground(key, executor, () -> {
                if (!AssignmentPlan.isObsolete(state.current(), nodeId, key)) {
                    return; // other copies have failed while this task waited
                }
                store.delete(key);
                forget(key);
                LOG.info("shard deleted [{}][{}]", key.indexUuid(), key.number());
            });
        }
    }

    private synchronized void forget(ShardKey key) {
        losses.remove(key);
        delays.forget(key);
    }

    private void inBackground(ShardKey key, Executor threads, Runnable work) {
        String owner = state.current()
                .indexByUuid(key.indexUuid())
                .map(IndexMetadata::getOwner)
                .orElse(FairShare.NO_USER);
        inBackground(key, owner, threads, work);
    }

    private void inBackground(ShardKey key, String owner, Executor threads, Runnable work) {
        busy.add(key);
        try {
            CurrentUser.inQueueOf(owner, threads).execute(() -> {
                try {
                    work.run();
                } catch (RuntimeException e) {
                    LOG.error("work on a shard failed [{}]", key, e);
                } finally {
                    busy.remove(key);
                    reconcile(Set.of(key));
                }
            });
        } catch (RuntimeException e) {
            busy.remove(key);
            throw e;
        }
    }

    @Override
    public void failed(IndexShard shard, Throwable cause) {
        synchronized (this) {
            delays.failed(shard.key(), shard.assignment().allocationId(), System.nanoTime());
        }
        reports.failed(shard.id(), shard.assignment(), cause);
    }
}
