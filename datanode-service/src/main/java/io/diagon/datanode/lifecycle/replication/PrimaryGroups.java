package io.diagon.datanode.lifecycle.replication;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.ShardKey;
import io.diagon.cluster.Uploads;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.lifecycle.cluster.MasterGateway;
import io.diagon.datanode.lifecycle.replication.PrimaryGroup.Follower;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.Monitors;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.lifecycle.Split;
import io.diagon.settings.ClusterSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The groups of the primaries on this node. Thread-safe.
 *
 * <p>An open primary gets only one group in each term. A second one would not know the copies that the first has marked
 * as in sync, and the masters may promote these. So a group is removed only when its shard and term can get no other.
 */
public final class PrimaryGroups {
    private static final long MAX_WAIT_MILLIS = 1_000;

    private final Supplier<ClusterState> state;
    private final ShardRegistry shards;
    private final PrimaryGroup.Context context;
    private final PrimaryHandoff handoff;
    private final Map<ShardKey, PrimaryGroup> groups = new HashMap<>();
    private boolean isClosed;

    /**
     * @param state the newest known cluster state
     * @param pool runs refreshes
     */
    public PrimaryGroups(
            String nodeId,
            Supplier<ClusterState> state,
            ShardRegistry shards,
            ReplicaConnections connections,
            MasterGateway master,
            WorkerPool pool) {
        this.state = state;
        this.shards = shards;
        this.context = new PrimaryGroup.Context(
                nodeId,
                connections,
                master,
                new RecoveryLimits(() -> Math.max(
                        0,
                        ClusterSettings.RECOVERY_BYTES_PER_SECOND.in(state.get().settings()))),
                pool,
                this::reconcile);
        this.handoff = new PrimaryHandoff(nodeId, master);
    }

    /** The group of a started primary; null: there is none yet. */
    public @Nullable PrimaryGroup find(IndexShard shard) {
        return await(shard, 0);
    }

    /**
     * The group of a started primary. Waits up to a second for the cluster state that makes the shard the primary.
     *
     * @throws SearchException SHARD_NOT_FOUND if the shard is not the primary in the term of the cluster state
     */
    public PrimaryGroup of(IndexShard shard, long timeoutMillis) {
        PrimaryGroup group = await(shard, 0);
        if (group == null) {
            reconcile(shard);
            group = await(shard, Math.min(timeoutMillis, MAX_WAIT_MILLIS));
        }
        if (group == null) {
            throw new SearchException(
                    ErrorCode.SHARD_NOT_FOUND, "shard is not a primary on this node " + ShardKey.describe(shard.id()));
        }
        return group;
    }

    private synchronized @Nullable PrimaryGroup await(IndexShard shard, long millis) {
        BooleanSupplier isCurrent = () -> {
            PrimaryGroup group = groupOf(shard);
            return group != null && group.term() == shard.assignment().primaryTerm() && group.knowsItsCopies();
        };
        return Monitors.await(this, Duration.ofMillis(millis), isCurrent) ? groupOf(shard) : null;
    }

    /** The shards that have a group. */
    public synchronized Set<ShardKey> keys() {
        return Set.copyOf(groups.keySet());
    }

    /** Called with the changed shards after each new cluster state, and with all shards periodically. */
    public void reconcile(Set<ShardKey> keys) {
        for (ShardKey key : keys) {
            IndexShard shard;
            synchronized (this) {
                shard = shards.find(key); // under the lock, or the group of a later opening could be removed
                PrimaryGroup group = groups.get(key);
                if (group != null
                        && (!group.shard().equals(shard) || group.shard().state() != ShardState.STARTED)) {
                    groups.remove(key);
                    group.stop("shard is closed");
                }
            }
            if (shard != null) {
                reconcile(shard);
            }
        }
    }

    private void reconcile(IndexShard shard) {
        if (shard.state() != ShardState.STARTED || !shard.assignment().primary()) {
            return;
        }
        ClusterState current = state.get();
        IndexMetadata index = current.indexByUuid(shard.id().getIndexUuid()).orElse(null);
        int number = shard.id().getNumber();
        long term = shard.assignment().primaryTerm();
        if (shard.replicationState().reopenedTerm() == term) {
            return; // the master starts a new term as soon as it hears that the shard was reopened
        }
        if (index == null || number >= index.getPrimaryTermsCount() || index.getPrimaryTerms(number) != term) {
            return; // the shard or the state is outdated
        }
        if (index.getSplit().getPhase() == Split.Phase.RETIRED) {
            return; // its writes go to the index that has replaced it
        }
        List<String> inSync = ShardCopies.inSyncIds(index, number);
        if (!inSync.contains(shard.assignment().allocationId())) {
            return; // the master may still replace a copy that is not in its in-sync set by an empty one
        }
        PrimaryGroup group = group(shard, term, inSync);
        if (group != null) {
            group.apply(
                    current,
                    followers(current, shard, inSync, Uploads.isIdle(index, number)),
                    inSync,
                    started(current, shard),
                    index.getNumberOfReplicas() + 1);
            synchronized (this) {
                notifyAll();
            }
            group.signalSenders();
            PrimaryHandoff.relocationTarget(
                            current, shard.id(), shard.assignment().allocationId(), inSync)
                    .ifPresent(target -> {
                        var _ = handoff.start(group, target);
                    });
        }
    }

    /** Hands off all primaries of this node that another copy can take over, before the node shuts down. */
    public void handOffAll(Duration timeout) {
        handoff.handOffAll(state, this::all, timeout);
    }

    /** See {@link PrimaryHandoff#handOffFull}. */
    public boolean handOffFull(PrimaryGroup group, long requiredFreeBytes) {
        return handoff.handOffFull(state.get(), group, requiredFreeBytes);
    }

    /** The largest number of operations that the in-sync copies of a primary lack. */
    public long maxLag() {
        return all().stream().mapToLong(PrimaryGroup::lag).max().orElse(0);
    }

    /** The missing in-sync copies, summed over the primaries of this node. Idle shards do not count. */
    public long copiesMissing() {
        return all().stream().mapToLong(PrimaryGroup::copiesMissing).sum();
    }

    /** The longest time for which an in-sync copy has lacked a view of its primary. */
    public double maxViewLagSeconds() {
        return all().stream()
                        .mapToLong(group -> group.views().maxLagMillis())
                        .max()
                        .orElse(0)
                / 1000.0;
    }

    /** A reopened shard does not inherit the group of its earlier opening. */
    private synchronized @Nullable PrimaryGroup groupOf(IndexShard shard) {
        PrimaryGroup group = groups.get(shard.key());
        return group != null && group.shard().equals(shard) ? group : null;
    }

    private synchronized List<PrimaryGroup> all() {
        return List.copyOf(groups.values());
    }

    private @Nullable PrimaryGroup group(IndexShard shard, long term, List<String> inSync) {
        synchronized (this) {
            PrimaryGroup known = groupOf(shard);
            if (known != null && known.term() == term) {
                return known;
            }
        }
        if (!locked(shard)) {
            return null; // the next run tries again
        }
        try {
            synchronized (this) {
                PrimaryGroup known = groupOf(shard);
                if (known != null && known.term() == term) {
                    return known;
                }
                if (!isCurrent(shard, term)) {
                    return null;
                }
                if (known != null) {
                    known.stop("its term is over");
                }
                PrimaryGroup group = new PrimaryGroup(shard, term, inSync, context);
                PrimaryGroup replaced = groups.put(shard.key(), group);
                if (replaced != null) {
                    replaced.stop("shard is closed");
                }
                return group;
            }
        } finally {
            shard.writeLock().unlock();
        }
    }

    /** A caller may have read the shard and its term long ago. Once false, it stays false. */
    private boolean isCurrent(IndexShard shard, long term) {
        assert Thread.holdsLock(this);
        return !isClosed
                && shard.equals(shards.find(shard.key()))
                && shard.state() == ShardState.STARTED
                && shard.assignment().primaryTerm() == term;
    }

    /** Waits one second at most: a write may hold the lock while it waits for the state that is being applied. */
    private static boolean locked(IndexShard shard) {
        try {
            return shard.writeLock().tryLock(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static int started(ClusterState state, IndexShard shard) {
        return (int) state.shards(shard.id().getIndexUuid()).stream()
                .filter(copy -> copy.getShard() == shard.id().getNumber())
                .filter(copy -> ShardCopies.isActive(copy) && !copy.getSearchOnly())
                .count();
    }

    /** The search replicas of an idle shard follow its manifest, so the primary can suspend its engine. */
    private static List<Follower> followers(ClusterState state, IndexShard shard, List<String> inSync, boolean isIdle) {
        String own = shard.assignment().allocationId();
        List<Follower> followers = new ArrayList<>();
        List<String> assigned = new ArrayList<>(List.of(own));
        for (ShardRouting copy : state.shards(shard.id().getIndexUuid())) {
            boolean follows = copy.getShard() == shard.id().getNumber()
                    && copy.getState() != ShardRouting.State.UNASSIGNED
                    && !copy.getAllocationId().equals(own)
                    && !(isIdle && copy.getSearchOnly());
            if (follows) {
                assigned.add(copy.getAllocationId());
                followers.add(new Follower(
                        copy.getAllocationId(),
                        state.node(copy.getNodeId()),
                        true,
                        copy.getSearchOnly(),
                        ShardCopies.isActive(copy)));
            }
        }
        inSync.stream()
                .filter(id -> !assigned.contains(id))
                .forEach(id -> followers.add(new Follower(id, null, false, false, false)));
        return followers;
    }

    /** Stops all groups. No write is acknowledged afterwards. */
    public synchronized void close() {
        isClosed = true;
        groups.values().forEach(group -> group.stop("node is stopping"));
        groups.clear();
    }
}
