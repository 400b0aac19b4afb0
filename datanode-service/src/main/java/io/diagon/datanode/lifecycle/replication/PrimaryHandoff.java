package io.diagon.datanode.lifecycle.replication;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.datanode.lifecycle.cluster.MasterGateway;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.common.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes an in-sync copy the primary in place of the copy on this node, when the primary relocates, its node shuts down
 * or its disk is full. Thread-safe.
 *
 * <p>A handoff takes the write lock of the shard, waits until all operations are acknowledged, and asks the master.
 * Writes wait meanwhile. After a handoff they are rejected before they change anything, and the coordinator retries
 * them on the new primary. Without a handoff they continue. A lost answer of the master counts as no handoff: if there
 * is a new primary, the copies reject the operations of this one.
 */
public final class PrimaryHandoff {
    private static final Logger LOG = LoggerFactory.getLogger(PrimaryHandoff.class);
    private static final long TIMEOUT_MILLIS = 5_000;
    /** Between two attempts to hand off the remaining primaries. */
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private final String nodeId;
    private final MasterGateway master;
    private final Set<PrimaryGroup> underWay = ConcurrentHashMap.newKeySet();
    private final Map<PrimaryGroup, CompletableFuture<Boolean>> attemptsOnFullDisk = new ConcurrentHashMap<>();

    PrimaryHandoff(String nodeId, MasterGateway master) {
        this.nodeId = nodeId;
        this.master = master;
    }

    /** The copy to which a relocating primary moves, when it is in the master's in-sync set. */
    public static Optional<String> relocationTarget(
            ClusterState state, ShardId shard, String primary, Collection<String> inSync) {
        List<ShardRouting> copies = copies(state, shard);
        return copies.stream()
                .filter(copy ->
                        copy.getAllocationId().equals(primary) && copy.getState() == ShardRouting.State.RELOCATING)
                .flatMap(source -> copies.stream()
                        .filter(copy -> copy.getNodeId().equals(source.getRelocatingNodeId())
                                && copy.getRelocatingNodeId().equals(source.getNodeId())))
                .map(ShardRouting::getAllocationId)
                .filter(inSync::contains)
                .findFirst();
    }

    /** A started in-sync copy on another node, if that node is not shutting down. */
    public static Optional<String> shutdownTarget(ClusterState state, ShardId shard, String nodeId) {
        return targets(state, shard, nodeId).findFirst();
    }

    private static Stream<String> targets(ClusterState state, ShardId shard, String nodeId) {
        Optional<IndexMetadata> index = state.indexByUuid(shard.getIndexUuid());
        return copies(state, shard).stream()
                .filter(ShardCopies::isActive)
                .filter(copy -> !copy.getNodeId().equals(nodeId) && stays(state.node(copy.getNodeId())))
                .map(ShardRouting::getAllocationId)
                .filter(id -> index.isPresent()
                        && ShardCopies.inSyncIds(index.get(), shard.getNumber()).contains(id));
    }

    /** Whether a copy is recovering on another node that is not shutting down. */
    private static boolean recoversElsewhere(ClusterState state, ShardId shard, String nodeId) {
        return copies(state, shard).stream()
                .anyMatch(copy -> copy.getState() == ShardRouting.State.INITIALIZING
                        && !copy.getNodeId().equals(nodeId)
                        && stays(state.node(copy.getNodeId())));
    }

    private static boolean stays(@Nullable Node node) {
        return node != null && !node.getLeaving();
    }

    private static List<ShardRouting> copies(ClusterState state, ShardId shard) {
        return state.copies(shard.getIndexUuid(), shard.getNumber())
                .filter(copy -> !copy.getSearchOnly())
                .toList();
    }

    /**
     * Starts a handoff in the background, unless one is under way. The result tells whether the copy here is no longer
     * the primary.
     */
    CompletableFuture<Boolean> start(PrimaryGroup group, String target) {
        return start(group, target, 0);
    }

    private CompletableFuture<Boolean> start(PrimaryGroup group, String target, long requiredFreeBytes) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        if (!underWay.add(group)) {
            done.complete(false);
            return done;
        }
        Thread.ofVirtual().name("diagon-handoff").start(() -> {
            try {
                done.complete(handOff(group, target, requiredFreeBytes));
            } finally {
                underWay.remove(group);
                done.complete(false);
            }
        });
        return done;
    }

    private boolean handOff(PrimaryGroup group, String target, long requiredFreeBytes) {
        IndexShard shard = group.shard();
        group.views().tryRefresh(); // leaves little for the refresh under the lock
        try {
            if (!shard.writeLock().tryLock(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
                return false;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        try {
            return handOffLocked(shard, group, target, requiredFreeBytes);
        } catch (SearchException e) {
            LOG.info(
                    "primary is not handed off [{}][{}]: {}",
                    shard.id().getIndexName(),
                    shard.id().getNumber(),
                    e.getMessage());
            return false;
        } finally {
            shard.writeLock().unlock();
        }
    }

    private boolean handOffLocked(IndexShard shard, PrimaryGroup group, String target, long requiredFreeBytes) {
        assert shard.writeLock().isHeldByCurrentThread();
        if (!shard.assignment().primary() || shard.assignment().primaryTerm() != group.term()) {
            return true;
        }
        group.requirePrimary();
        group.awaitAcknowledged(shard.replicationState().maxSeqNo(), TIMEOUT_MILLIS);
        // The target then has nothing to replay, and writes that wait for a refresh are searchable on all copies.
        group.views().tryRefresh();
        group.views().awaitCopiesAtMost(TIMEOUT_MILLIS);
        if (!group.isInSync(target)) {
            return false;
        }
        boolean done = false;
        shard.replicaView().setHandingOff(true);
        try {
            done = master.handOffPrimary(
                    shard.id(), shard.assignment().allocationId(), nodeId, group.term(), target, requiredFreeBytes);
        } finally {
            shard.replicaView().setHandingOff(done);
        }
        if (done) {
            group.stop("another copy is the primary");
            LOG.info(
                    "primary handed off [{}][{}]",
                    shard.id().getIndexName(),
                    shard.id().getNumber());
        }
        return done;
    }

    /**
     * Hands off a primary whose disk is full, to a copy whose node has this many free bytes. Returns whether the copy
     * here is no longer the primary. Concurrent callers share an attempt, and a failed one is not repeated for a
     * second.
     */
    boolean handOffFull(ClusterState state, PrimaryGroup group, long requiredFreeBytes) {
        CompletableFuture<Boolean> own = new CompletableFuture<>();
        CompletableFuture<Boolean> other = attemptsOnFullDisk.putIfAbsent(group, own);
        if (other != null) {
            return other.join();
        }
        try {
            own.complete(targets(state, group.shard().id(), nodeId)
                    .anyMatch(target -> start(group, target, requiredFreeBytes).join()));
            return own.join();
        } finally {
            own.complete(false);
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(() -> attemptsOnFullDisk.remove(group));
        }
    }

    /**
     * Hands off all primaries of this node in parallel, before it shuts down. Waits for copies that are recovering on
     * other nodes, because they can take over when they are in sync. The master replaces the remaining primaries when
     * the node is gone.
     */
    void handOffAll(Supplier<ClusterState> state, Supplier<List<PrimaryGroup>> groups, Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        try {
            while (System.nanoTime() - end < 0 && handOffOnce(state.get(), groups.get(), end)) {
                await(new CompletableFuture<>(), RETRY_PAUSE.toNanos());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether there are primaries left that can be handed off later. */
    private boolean handOffOnce(ClusterState state, List<PrimaryGroup> groups, long end) throws InterruptedException {
        List<CompletableFuture<Boolean>> started = new ArrayList<>();
        boolean left = false;
        for (PrimaryGroup group : groups) {
            if (group.isStopped()) {
                continue;
            }
            ShardId shard = group.shard().id();
            Optional<String> target = shutdownTarget(state, shard, nodeId);
            if (target.isPresent()) {
                started.add(start(group, target.get()));
            } else {
                left |= recoversElsewhere(state, shard, nodeId);
            }
        }
        CompletableFuture<Void> all = CompletableFuture.allOf(started.toArray(CompletableFuture[]::new));
        return !await(all, end - System.nanoTime()) || left || started.stream().anyMatch(one -> !one.getNow(false));
    }

    private static boolean await(CompletableFuture<Void> future, long nanos) throws InterruptedException {
        try {
            future.get(nanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }
}
