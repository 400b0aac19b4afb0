package io.diagon.cluster.simulation;

import io.diagon.cluster.ClusterState;
import io.diagon.protocol.cluster.IndexRouting;
import io.diagon.protocol.cluster.ShardRouting;
import java.util.HashSet;
import java.util.Set;

/** A node never has two copies of a shard. */
final class NeverTwoCopiesOnANode implements Invariant {
    private record Place(int shard, String node) {}

    @Override
    public void committed(ClusterState before, ClusterState after) {
        for (IndexRouting index : after.table().routing().values()) {
            Set<Place> places = new HashSet<>();
            for (ShardRouting copy : index.getShardsList()) {
                Invariant.require(
                        copy.getNodeId().isEmpty() || places.add(new Place(copy.getShard(), copy.getNodeId())),
                        "two copies on a node",
                        copy);
            }
        }
    }
}
