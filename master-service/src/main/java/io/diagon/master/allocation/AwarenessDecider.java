package io.diagon.master.allocation;

import io.diagon.cluster.ClusterState;
import io.diagon.protocol.cluster.AllocationDecision;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.settings.ClusterSettings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Spreads the copies of a shard over the values of an attribute such as the zone. No value gets more than its even
 * share, rounded up.
 *
 * <p>Forced values count even if no node has them, so that after the loss of a zone its copies are not all placed in
 * the other zones. Nodes that are being drained do not count: the copies of the last node of a zone must move to
 * another zone.
 */
final class AwarenessDecider extends AllocationDecider {
    AwarenessDecider() {
        super("awareness");
    }

    @Override
    AllocationDecision canAllocate(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
        return checkSpread(round, index, copy, node);
    }

    @Override
    AllocationDecision canRemain(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
        return checkSpread(round, index, copy, node);
    }

    /** The number of different values of each awareness attribute. */
    static Map<String, Integer> values(ClusterState state, AllocationSettings settings) {
        Map<String, Integer> counts = new HashMap<>();
        for (String attribute : settings.get(ClusterSettings.AWARENESS)) {
            Set<String> values = new HashSet<>(settings.get(ClusterSettings.forcedAwareness(attribute)));
            state.dataNodes(false).forEach(node -> values.add(node.getAttributesOrDefault(attribute, "")));
            values.remove("");
            counts.put(attribute, values.size());
        }
        return counts;
    }

    private AllocationDecision checkSpread(
            AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
        if (copy.getSearchOnly()) {
            return yes(); // its loss loses no data, and pods of a Deployment may all be in one zone
        }
        for (String attribute : round.settings().get(ClusterSettings.AWARENESS)) {
            String value = node.getAttributesOrDefault(attribute, "");
            if (value.isEmpty()) {
                return no("node does not contain the awareness attribute [" + attribute + "]");
            }
            int values = round.awarenessValues().getOrDefault(attribute, 0);
            int copies = index.metadata().getNumberOfReplicas() + 1;
            int limit = (copies + values - 1) / Math.max(1, values);
            long count = 1
                    + index.copies(copy.getShard())
                            .filter(other -> isOtherCopy(other, copy))
                            .filter(other -> value.equals(attribute(round, other.getNodeId(), attribute)))
                            .count();
            if (count > limit) {
                return no("there are [" + copies + "] copies of this shard and [" + values
                        + "] values for attribute [" + attribute + "] and so there may be at most [" + limit
                        + "] copies with the value [" + value + "], and this would be [" + count + "]");
            }
        }
        return yes();
    }

    /** Excludes the copy itself, the other end of its relocation, and relocation sources: those leave their node. */
    private static boolean isOtherCopy(ShardRouting other, ShardRouting copy) {
        boolean itself = !copy.getAllocationId().isEmpty()
                && (other.getAllocationId().equals(copy.getAllocationId())
                        || (!copy.getRelocatingNodeId().isEmpty()
                                && other.getNodeId().equals(copy.getRelocatingNodeId())));
        return !itself
                && !other.getSearchOnly()
                && !other.getNodeId().isEmpty()
                && other.getState() != ShardRouting.State.RELOCATING;
    }

    private static String attribute(AllocationRound round, String nodeId, String attribute) {
        Node node = round.state().node(nodeId);
        return node == null ? "" : node.getAttributesOrDefault(attribute, "");
    }
}
