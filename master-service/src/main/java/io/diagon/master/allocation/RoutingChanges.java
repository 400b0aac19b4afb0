package io.diagon.master.allocation;

import io.diagon.cluster.ShardCopies;
import io.diagon.protocol.cluster.InSyncCopies;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexRouting;
import io.diagon.protocol.cluster.ShardRouting;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Pure functions that change the copies and the in-sync set of a shard.
 *
 * <p>A relocation is two routing entries. The source is RELOCATING and still serves; the target is INITIALIZING,
 * recovers like a replica and then replaces the source.
 */
public final class RoutingChanges {

    private RoutingChanges() {}

    /** Builds the routing of the whole index, so the list must have the copies of all its shards. */
    public static IndexRouting routing(IndexMetadata index, List<ShardRouting> shards) {
        return IndexRouting.newBuilder()
                .setIndexUuid(index.getUuid())
                .addAllShards(shards)
                .build();
    }

    /** Replaces the entry of the copy by a source and a target. */
    static void startRelocation(List<ShardRouting> shards, ShardRouting copy, String nodeId, String allocationId) {
        shards.set(
                shards.indexOf(copy),
                copy.toBuilder()
                        .setState(ShardRouting.State.RELOCATING)
                        .setRelocatingNodeId(nodeId)
                        .build());
        shards.add(ShardRouting.newBuilder()
                .setShard(copy.getShard())
                .setSearchOnly(copy.getSearchOnly())
                .setState(ShardRouting.State.INITIALIZING)
                .setNodeId(nodeId)
                .setRelocatingNodeId(copy.getNodeId())
                .setAllocationId(allocationId)
                .build());
    }

    /** The routing after the target has replaced the source. */
    static List<ShardRouting> completeRelocation(
            List<ShardRouting> shards, ShardRouting source, ShardRouting target, UnaryOperator<ShardRouting> change) {
        return replace(replace(shards, source, change.apply(withoutRelocation(target))), target, null);
    }

    /**
     * The routing after a copy was lost.
     *
     * <ul>
     *   <li>A lost target ends the relocation: the source is an ordinary started copy again.
     *   <li>A lost source of a replica leaves the target as an ordinary initializing copy.
     *   <li>A lost source of a primary removes the target too. The target's files may still become the primary if they
     *       are in sync.
     * </ul>
     *
     * @param unassign makes the unassigned entry of the lost copy
     */
    public static List<ShardRouting> removeCopy(
            List<ShardRouting> shards, ShardRouting copy, UnaryOperator<ShardRouting> unassign) {
        Optional<ShardRouting> partner = ShardCopies.relocationPartner(shards, copy);
        if (partner.isEmpty()) {
            return replace(shards, copy, unassign.apply(copy));
        }
        if (ShardCopies.isRelocationTarget(copy)) {
            return replace(replace(shards, partner.get(), withoutRelocation(partner.get())), copy, null);
        }
        if (copy.getPrimary()) {
            return replace(replace(shards, copy, unassign.apply(copy)), partner.get(), null);
        }
        return completeRelocation(shards, copy, partner.get(), UnaryOperator.identity());
    }

    private static ShardRouting withoutRelocation(ShardRouting copy) {
        ShardRouting.State state =
                copy.getState() == ShardRouting.State.RELOCATING ? ShardRouting.State.STARTED : copy.getState();
        return copy.toBuilder().setState(state).clearRelocatingNodeId().build();
    }

    private static List<ShardRouting> replace(
            List<ShardRouting> shards, ShardRouting before, @Nullable ShardRouting after) {
        List<ShardRouting> result = new ArrayList<>(shards);
        int at = result.indexOf(before);
        if (after == null) {
            result.remove(at);
        } else {
            result.set(at, after);
        }
        return result;
    }

    /** The unassigned entry of a copy that lost its node. The in-sync set still names the copies that hold its data. */
    public static ShardRouting unassign(ShardRouting copy, String reason, String details, long nowMillis) {
        ShardRouting.Builder unassigned = copy.toBuilder()
                .setState(ShardRouting.State.UNASSIGNED)
                .clearNodeId()
                .setLastNodeId(copy.getNodeId())
                .clearAllocationId()
                .clearRelocatingNodeId()
                .clearCreateEmpty()
                .clearSalvage()
                .setUnassignedReason(reason)
                .setUnassignedDetails(details)
                .setUnassignedMillis(nowMillis);
        // The failures of a started copy were failed relocations. They do not count for its next allocation.
        return copy.getState() == ShardRouting.State.INITIALIZING
                ? unassigned.build()
                : unassigned.clearFailedAllocations().build();
    }

    /** Returns the same instance if it has the allocation id already. */
    public static InSyncCopies addInSync(InSyncCopies copies, String allocationId) {
        return copies.getAllocationIdsList().contains(allocationId)
                ? copies
                : copies.toBuilder().addAllocationIds(allocationId).build();
    }

    /** Never removes the last in-sync copy: without it the master would not know which node has the data. */
    public static InSyncCopies removeInSync(InSyncCopies copies, String allocationId) {
        if (copies.getAllocationIdsCount() <= 1) {
            return copies;
        }
        return InSyncCopies.newBuilder()
                .addAllAllocationIds(copies.getAllocationIdsList().stream()
                        .filter(id -> !id.equals(allocationId))
                        .toList())
                .build();
    }

    /** The shard does not need the snapshot or the source index any more. */
    static void removeFromRecoverySource(IndexMetadata.Builder index, int shard) {
        List<Integer> others = index.getRecoverySource().getShardsList().stream()
                .filter(other -> other != shard)
                .toList();
        if (others.isEmpty() && !index.getRecoverySource().getSnapshot().getRemote()) {
            index.clearRecoverySource();
        } else {
            index.getRecoverySourceBuilder().clearShards().addAllShards(others);
        }
    }
}
