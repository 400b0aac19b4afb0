package io.diagon.master.allocation;

import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Snapshots;
import io.diagon.cluster.Uploads;
import io.diagon.protocol.cluster.AllocationDecision.Verdict;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Assigns unassigned primaries. A shard that was never started gets a new, empty primary. A shard with data gets an
 * in-sync copy: one that is assigned already, or one on the disk of a node. A copy that is not in sync never becomes
 * the primary here. An idle shard without such a copy starts from its manifest on any node.
 */
final class PrimaryShardAllocator {
    private PrimaryShardAllocator() {}

    /** A copy in the data directory of a node. */
    record CopyOnDisk(String allocationId, String nodeId) {}

    static void run(AllocationRound round) {
        round.forEachIndex(
                index -> unassignedPrimaries(index.shards()).forEach(primary -> allocate(round, index, primary)));
    }

    /** Replaces each lost primary that has an assigned in-sync replica. */
    static void promoteReplicas(MutableIndexRouting index) {
        unassignedPrimaries(index.shards()).forEach(primary -> promoteReplica(index, primary));
    }

    static List<ShardRouting> unassignedPrimaries(List<ShardRouting> shards) {
        return shards.stream()
                .filter(copy -> copy.getPrimary() && copy.getState() == ShardRouting.State.UNASSIGNED)
                .toList();
    }

    private static void allocate(AllocationRound round, MutableIndexRouting index, ShardRouting primary) {
        // The entry of a loss has promoted the replica already, unless a master of version 1.0 wrote it.
        if (promoteReplica(index, primary) || Snapshots.awaitsScan(round.state(), index.metadata())) {
            return;
        }
        Optional<CopyOnDisk> onDisk = findOnDisk(round, index, primary);
        boolean isIdle = Uploads.isIdle(index.metadata(), primary.getShard());
        if (onDisk.isPresent() && !(isIdle && primary.getFailedAllocations() > 0)) {
            openExisting(index, primary, onDisk.get());
        } else if (isIdle || index.isNewPrimary(primary)) {
            ShardBalancer.lightestNode(round, index, primary)
                    .ifPresent(node -> createEmpty(round, index, primary, node.getId()));
        }
    }

    static void openExisting(MutableIndexRouting index, ShardRouting primary, CopyOnDisk copy) {
        index.incrementPrimaryTerm(primary.getShard());
        index.initialize(primary, copy.nodeId(), copy.allocationId(), false);
    }

    static void createEmpty(AllocationRound round, MutableIndexRouting index, ShardRouting primary, String nodeId) {
        if (!index.isNewPrimary(primary) && round.state().featureLevel() >= FeatureLevels.VERSION_1_1) {
            index.requestBlobCheck(primary.getShard());
        }
        index.incrementPrimaryTerm(primary.getShard());
        index.initialize(primary, nodeId, round.allocationIds().get(), true);
    }

    /** Promotes an assigned in-sync replica, preferably a started one. Returns whether there was one. */
    private static boolean promoteReplica(MutableIndexRouting index, ShardRouting lostPrimary) {
        List<String> inSync = index.inSync(lostPrimary.getShard());
        Optional<ShardRouting> promoted = index.copies(lostPrimary.getShard())
                .filter(copy -> !copy.getPrimary()
                        && !copy.getNodeId().isEmpty()
                        && !ShardCopies.isRelocationTarget(copy)
                        && inSync.contains(copy.getAllocationId()))
                .min(Comparator.comparing((ShardRouting copy) -> copy.getState() != ShardRouting.State.STARTED)
                        .thenComparing(copy -> !ShardCopies.isActive(copy))
                        .thenComparing(ShardRouting::getNodeId));
        promoted.ifPresent(copy -> {
            index.incrementPrimaryTerm(lostPrimary.getShard());
            index.replace(copy, copy.toBuilder().setPrimary(true).build());
            index.replace(lostPrimary, lostPrimary.toBuilder().setPrimary(false).build());
        });
        return promoted.isPresent();
    }

    /** An in-sync copy on the disk of a node that holds no other copy of the shard. */
    static Optional<CopyOnDisk> findOnDisk(AllocationRound round, MutableIndexRouting index, ShardRouting copy) {
        return index.inSync(copy.getShard()).stream()
                .flatMap(id -> round.reports().nodeOf(id).map(node -> new CopyOnDisk(id, node)).stream())
                .filter(found -> index.copies(copy.getShard())
                        .noneMatch(other -> other.getNodeId().equals(found.nodeId())))
                .filter(found -> round.node(found.nodeId())
                        .filter(node ->
                                !node.getSearchOnly() && !copy.getSearchOnly() && isEnabled(round, index, copy, node))
                        .isPresent())
                .findFirst();
    }

    private static boolean isEnabled(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
        return new AllocationDeciders.EnableDecider()
                        .canAllocate(round, index, copy, node)
                        .getVerdict()
                == Verdict.YES;
    }
}
