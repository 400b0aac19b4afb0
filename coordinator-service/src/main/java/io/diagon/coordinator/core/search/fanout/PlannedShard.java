package io.diagon.coordinator.core.search.fanout;

import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.node.ShardTarget;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A shard that a request goes to.
 *
 * @param ordinal position among all shards of the request; breaks ties between equal hits
 * @param copies the nodes to try, in this order; empty: no copy is available
 * @param awaitsStart whether the shard soon starts on a node if it has no copy, or loses these. A node may have
 *     thousands of such shards, so their retries use the known cluster state and ask no master.
 * @param readerId the reader of a point in time; empty: the current reader
 * @param variant index into {@link SearchPlan#requests}
 */
public record PlannedShard(
        int ordinal, ShardId id, List<Node> copies, boolean awaitsStart, String readerId, int variant) {
    /** The shards that one call requests from one node. All of them get the same request. */
    public record NodeGroup(Node node, int variant, List<PlannedShard> shards) {
        /** The shards in their wire form, in the same order. */
        public List<ShardTarget> targets() {
            List<ShardTarget> targets = new ArrayList<>(shards.size());
            for (PlannedShard shard : shards) {
                targets.add(shard.target());
            }
            return targets;
        }

        /** Whether each shard has a further copy to try after this node. */
        public boolean hasOtherCopies() {
            for (PlannedShard shard : shards) {
                if (shard.copies.getLast().getId().equals(node.getId())) {
                    return false;
                }
            }
            return true;
        }

        Map<Integer, PlannedShard> byOrdinal() {
            Map<Integer, PlannedShard> byOrdinal = HashMap.newHashMap(shards.size());
            for (PlannedShard shard : shards) {
                byOrdinal.put(shard.ordinal, shard);
            }
            return byOrdinal;
        }
    }

    /** The wire form for a data node: shard id, ordinal and reader id. */
    public ShardTarget target() {
        return ShardTarget.newBuilder()
                .setShard(id)
                .setOrdinal(ordinal)
                .setReaderId(readerId)
                .build();
    }

    List<Node> copiesAfter(Node node) {
        return copies.subList(copies.indexOf(node) + 1, copies.size());
    }

    /** A copy for another position among the shards of a request. */
    public PlannedShard withOrdinal(int other) {
        return new PlannedShard(other, id, copies, awaitsStart, readerId, variant);
    }

    /** The same shard with other nodes to try; {@code awaits} replaces {@code awaitsStart}. */
    public PlannedShard withCopies(List<Node> other, boolean awaits) {
        return new PlannedShard(ordinal, id, other, awaits, readerId, variant);
    }
}
