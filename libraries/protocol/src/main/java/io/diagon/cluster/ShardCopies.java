package io.diagon.cluster;

import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexMetadataOrBuilder;
import io.diagon.protocol.cluster.ShardRouting;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Questions about the copies in a routing table. */
public final class ShardCopies {
    /** The reason of an unassigned copy whose node has left the cluster. It may come back with its files. */
    public static final String NODE_LEFT = "NODE_LEFT";

    /** The node of the copy has started again before the master missed it. */
    public static final String NODE_RESTARTED = "NODE_RESTARTED";

    /** The reason of a new primary for which an operator has given up all earlier copies. */
    public static final String FORCED_EMPTY_PRIMARY = "FORCED_EMPTY_PRIMARY";

    private ShardCopies() {}

    /** Whether the copy serves requests. A relocating copy serves until its target takes its place. */
    public static boolean isActive(ShardRouting copy) {
        return copy.getState() == ShardRouting.State.STARTED || copy.getState() == ShardRouting.State.RELOCATING;
    }

    /**
     * Whether the copy is the target of a relocation. It does not count as a copy of the index until it replaces the
     * source.
     */
    public static boolean isRelocationTarget(ShardRouting copy) {
        return copy.getState() == ShardRouting.State.INITIALIZING
                && !copy.getRelocatingNodeId().isEmpty();
    }

    /** The copies that the index should have, including unassigned ones. */
    public static List<ShardRouting> expected(ClusterState state, String indexUuid) {
        return state.shards(indexUuid).stream()
                .filter(copy -> !isRelocationTarget(copy))
                .toList();
    }

    /** Whether the copy is in the in-sync set of its shard. Only an in-sync copy may become the primary. */
    public static boolean isInSync(IndexMetadata index, ShardRouting copy) {
        return inSyncIds(index, copy.getShard()).contains(copy.getAllocationId());
    }

    /** The allocation ids of the shard's in-sync set; empty if the index has no such shard. */
    public static List<String> inSyncIds(IndexMetadataOrBuilder index, int shard) {
        return shard < index.getInSyncCount() ? index.getInSync(shard).getAllocationIdsList() : List.of();
    }

    /** The other end of a relocation: the target of a source, or the source of a target. */
    public static Optional<ShardRouting> relocationPartner(List<ShardRouting> shards, ShardRouting copy) {
        if (copy.getRelocatingNodeId().isEmpty()) {
            return Optional.empty();
        }
        return shards.stream()
                .filter(other -> other.getShard() == copy.getShard()
                        && other.getNodeId().equals(copy.getRelocatingNodeId())
                        && other.getRelocatingNodeId().equals(copy.getNodeId()))
                .findFirst();
    }

    /** The ids of the nodes that have an active copy of each of these shards. */
    public static Set<String> nodesWithAll(
            ClusterState state, IndexMetadata index, List<Integer> shards, boolean onlyPrimaries) {
        Map<String, BitSet> missing = new HashMap<>();
        BitSet wanted = new BitSet();
        shards.forEach(wanted::set);
        state.nodes().keySet().forEach(node -> missing.put(node, (BitSet) wanted.clone()));
        for (ShardRouting copy : state.shards(index.getUuid())) {
            BitSet ofNode = missing.get(copy.getNodeId());
            if (ofNode != null && isActive(copy) && !copy.getSearchOnly() && (copy.getPrimary() || !onlyPrimaries)) {
                ofNode.clear(copy.getShard());
            }
        }
        missing.values().removeIf(ofNode -> !ofNode.isEmpty());
        return missing.keySet();
    }

    /** Whether the shard still waits for its first primary. */
    public static boolean isNew(IndexMetadata index, int shard) {
        return inSyncIds(index, shard).isEmpty() && !Uploads.isIdle(index, shard);
    }

    /** Whether a shard of the index has ever started. If none has, the index has no document. */
    public static boolean hasStarted(IndexMetadata index) {
        return index.getUploadsCount() > 0
                || index.getInSyncList().stream().anyMatch(copies -> copies.getAllocationIdsCount() > 0);
    }
}
