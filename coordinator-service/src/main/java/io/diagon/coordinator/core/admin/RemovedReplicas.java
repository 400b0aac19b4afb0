package io.diagon.coordinator.core.admin;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.coordinator.core.search.fanout.ShardFailure;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.shard.ShardsResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The replicas that this coordinator knows as active, although their primaries have removed them. A data node without
 * a master does not notice its removal, and would refresh an old copy. Not thread-safe.
 */
final class RemovedReplicas {
    /** By allocation id. */
    private final Map<String, ShardId> removed = new HashMap<>();

    /** @param sent the state from before the request. Each of its active replicas was in sync by then */
    void add(ClusterState sent, Node sender, ShardsResponse response) {
        Map<String, Map<Integer, List<ShardRouting>>> indices = new HashMap<>();
        for (ShardsResponse.ShardResult result : response.getShardsList()) {
            ShardId shard = result.getShard();
            List<ShardRouting> copies = indices.computeIfAbsent(
                            shard.getIndexUuid(),
                            uuid -> sent.shards(uuid).stream().collect(Collectors.groupingBy(ShardRouting::getShard)))
                    .getOrDefault(shard.getNumber(), List.of());
            if (result.getInSyncCount() > 0
                    && copies.stream()
                            .filter(ShardRouting::getPrimary)
                            .limit(1)
                            .anyMatch(primary -> primary.getNodeId().equals(sender.getId()))) {
                copies.stream()
                        .filter(copy ->
                                isActiveReplica(copy) && !result.getInSyncList().contains(copy.getAllocationId()))
                        .forEach(copy -> removed.put(copy.getAllocationId(), shard));
            }
        }
    }

    /** One for each of them that would get searches in this state. */
    List<ShardFailure> failures(ClusterState state) {
        return removed.entrySet().stream()
                .flatMap(entry -> state.shards(entry.getValue().getIndexUuid()).stream()
                        .filter(copy ->
                                isActiveReplica(copy) && copy.getAllocationId().equals(entry.getKey()))
                        .map(copy -> new ShardFailure(
                                entry.getValue(),
                                copy.getNodeId(),
                                new SearchException(ErrorCode.REPLICA_BEHIND, "replica is no longer in sync")
                                        .toFailure())))
                .toList();
    }

    private static boolean isActiveReplica(ShardRouting copy) {
        return ShardCopies.isActive(copy) && !copy.getPrimary() && !copy.getSearchOnly();
    }
}
