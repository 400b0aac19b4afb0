package io.diagon.datanode.lifecycle.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Replacements;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Tells whether a restarted node is ready: it is in the cluster, and every copy from its disk serves, has failed, or is
 * not assigned to it. New copies do not count. Copies that wait for other nodes do not count either; otherwise no node
 * of a restarted cluster could become ready first. Once ready, a node stays ready.
 */
public final class StartupReadiness {
    /** How long to wait for a copy that the master has assigned here. It may have a long log to replay. */
    private static final Duration OPENING = Duration.ofMinutes(10);
    /** How long to wait for the master to assign a copy here. Allocation may be disabled. */
    private static final Duration PLACING = Duration.ofMinutes(1);

    private final String nodeId;
    private final String ephemeralId;
    private final Map<ShardKey, String> onDisk;
    private final Function<ShardKey, ShardState> local;
    private final LongSupplier nanos;
    private boolean joined;
    private long joinedNanos;
    private boolean done;

    /**
     * @param onDisk allocation ids of the copies that were on the disk at the start
     * @param local the state of a shard on this node, {@link ShardState#CLOSED} if it is not open
     */
    public StartupReadiness(
            String nodeId,
            String ephemeralId,
            Map<ShardKey, String> onDisk,
            Function<ShardKey, ShardState> local,
            LongSupplier nanos) {
        this.nodeId = nodeId;
        this.ephemeralId = ephemeralId;
        this.onDisk = Map.copyOf(onDisk);
        this.local = local;
        this.nanos = nanos;
    }

    /** @param state the newest known state; a state from before the start does not count */
    public synchronized boolean isReady(ClusterState state) {
        Node self = state.node(nodeId);
        if (done || self == null || !self.getEphemeralId().equals(ephemeralId)) {
            return done;
        }
        if (!joined) {
            joined = true;
            joinedNanos = nanos.getAsLong();
        }
        long waited = nanos.getAsLong() - joinedNanos;
        done = onDisk.keySet().stream()
                .noneMatch(key -> waited < maxWait(state, key).toNanos());
        return done;
    }

    /** How long to wait for the copy; zero: do not wait. */
    private Duration maxWait(ClusterState state, ShardKey key) {
        Optional<IndexMetadata> index = state.indexByUuid(key.indexUuid());
        List<ShardRouting> copies = state.copies(key.indexUuid(), key.number()).toList();
        for (ShardRouting copy : copies) {
            if (copy.getNodeId().equals(nodeId)) {
                return opens(copy, local.apply(key)) ? OPENING : Duration.ZERO;
            }
        }
        if (index.filter(Replacements::isReplaced).isPresent()) {
            return Duration.ZERO;
        }
        boolean mayOpen = copies.stream()
                        .anyMatch(copy -> copy.getPrimary() && !copy.getNodeId().isEmpty())
                || (index.isPresent()
                        && ShardCopies.inSyncIds(index.get(), key.number()).contains(onDisk.get(key)));
        return mayOpen && copies.stream().anyMatch(this::comesBack) ? PLACING : Duration.ZERO;
    }

    private static boolean opens(ShardRouting copy, ShardState state) {
        boolean moves = !copy.getRelocatingNodeId().isEmpty();
        return !moves
                && state != ShardState.FAILED
                && (state != ShardState.STARTED || copy.getState() == ShardRouting.State.INITIALIZING);
    }

    private boolean comesBack(ShardRouting copy) {
        return copy.getState() == ShardRouting.State.UNASSIGNED
                && copy.getLastNodeId().equals(nodeId)
                && copy.getFailedAllocations() == 0
                && (copy.getUnassignedReason().equals(ShardCopies.NODE_LEFT)
                        || copy.getUnassignedReason().equals(ShardCopies.NODE_RESTARTED));
    }
}
