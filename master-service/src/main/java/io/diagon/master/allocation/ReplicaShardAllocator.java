package io.diagon.master.allocation;

import io.diagon.cluster.ShardCopies;
import io.diagon.protocol.cluster.AllocationDecision.Verdict;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.settings.ShardRuleSettings;
import java.util.List;
import java.util.Optional;

/**
 * Assigns unassigned replicas whose primary is active. A replica prefers a node that still has its files, so that it
 * recovers only the missing operations. If its node has left, it goes to another node after
 * {@code index.unassigned.node_left.delayed_timeout}.
 */
final class ReplicaShardAllocator {
    private ReplicaShardAllocator() {}

    static void run(AllocationRound round) {
        round.forEachIndex(index -> {
            for (ShardRouting copy : List.copyOf(index.shards())) {
                if (!copy.getPrimary()
                        && copy.getState() == ShardRouting.State.UNASSIGNED
                        && ShardCopies.isActive(index.primary(copy.getShard()))) {
                    allocate(round, index, copy);
                }
            }
        });
    }

    private static void allocate(AllocationRound round, MutableIndexRouting index, ShardRouting copy) {
        Optional<PrimaryShardAllocator.CopyOnDisk> onDisk = PrimaryShardAllocator.findOnDisk(round, index, copy);
        if (onDisk.isPresent()) {
            switch (canAllocate(round, index, copy, onDisk.get().nodeId())) {
                case YES -> {
                    index.initialize(copy, onDisk.get().nodeId(), onDisk.get().allocationId(), false);
                    return;
                }
                case THROTTLE -> {
                    return;
                }
                case NO, UNRECOGNIZED -> {}
            }
        }
        String lastNode = copy.getLastNodeId();
        // A copy that failed on its last node is not sent back there, unless the node has left since: it may have
        // restarted.
        boolean prefersLastNode = !lastNode.isEmpty()
                && (copy.getFailedAllocations() == 0
                        || copy.getUnassignedReason().equals(ShardCopies.NODE_LEFT));
        Verdict onLastNode = prefersLastNode ? canAllocate(round, index, copy, lastNode) : Verdict.NO;
        if (onLastNode == Verdict.YES) {
            index.initialize(copy, lastNode, round.allocationIds().get(), false);
        } else if (onLastNode == Verdict.NO && remainingDelayMillis(round, index.metadata(), copy) == 0) {
            ShardBalancer.lightestNode(round, index, copy)
                    .ifPresent(node -> index.initialize(
                            copy, node.getId(), round.allocationIds().get(), false));
        }
    }

    private static Verdict canAllocate(
            AllocationRound round, MutableIndexRouting index, ShardRouting copy, String nodeId) {
        return round.node(nodeId)
                .map(node -> AllocationDeciders.canAllocate(round, index, copy, node))
                .orElse(Verdict.NO);
    }

    /** How long the copy still waits for its node to come back. */
    static long remainingDelayMillis(AllocationRound round, IndexMetadata index, ShardRouting copy) {
        if (copy.getSearchOnly() || !copy.getUnassignedReason().equals(ShardCopies.NODE_LEFT)) {
            return 0;
        }
        long delayMillis =
                ShardRuleSettings.nodeLeftDelayMillis(index, round.settings().all());
        return Math.max(0, copy.getUnassignedMillis() + delayMillis - round.nowMillis());
    }
}
