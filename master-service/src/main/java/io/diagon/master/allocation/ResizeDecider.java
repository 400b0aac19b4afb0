package io.diagon.master.allocation;

import io.diagon.cluster.Replacements;
import io.diagon.cluster.ShardCopies;
import io.diagon.index.DocumentRouter;
import io.diagon.protocol.cluster.AllocationDecision;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.lifecycle.RecoverySource;
import io.diagon.protocol.lifecycle.Split;
import java.util.Optional;

/**
 * Places the first primaries of a resized index beside their source shards, whose files they link, and keeps the shards
 * of a split in place.
 */
final class ResizeDecider extends AllocationDecider {
    ResizeDecider() {
        super("resize");
    }

    @Override
    AllocationDecision canAllocate(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
        IndexMetadata target = index.metadata();
        if (Replacements.isReplaced(target)) {
            return no("a split has replaced the index");
        }
        RecoverySource from = target.getRecoverySource();
        if (!from.hasIndexUuid() || !copy.getPrimary() || !from.getShardsList().contains(copy.getShard())) {
            return yes();
        }
        Optional<IndexMetadata> source = round.state().indexByUuid(from.getIndexUuid());
        if (source.isEmpty()) {
            return no("the source index is missing");
        }
        return ShardCopies.nodesWithAll(
                                round.state(),
                                source.get(),
                                DocumentRouter.overlapping(target, copy.getShard(), source.get()),
                                target.hasSplit())
                        .contains(node.getId())
                ? yes()
                : no("the source shards are not started on this node");
    }

    @Override
    AllocationDecision canRebalance(AllocationRound round, MutableIndexRouting index, ShardRouting copy) {
        IndexMetadata metadata = index.metadata();
        return metadata.hasSplit() && metadata.getSplit().getPhase() != Split.Phase.FAILED
                ? no("the index is being split or rebuilt")
                : yes();
    }
}
