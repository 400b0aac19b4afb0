package io.diagon.master.allocation;

import io.diagon.protocol.cluster.AllocationDecision.Verdict;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.settings.ClusterSettings;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Chooses nodes by weight: new copies go to the lightest allowed node, and copies move from heavy to light nodes. */
final class ShardBalancer {
    private ShardBalancer() {}

    /** A copy and the node that it should move to. */
    record Move(ShardRouting copy, Node target) {}

    /** Moves copies that may not stay on their node, for example because the node is drained or its disk is too full. */
    static void moveShards(AllocationRound round) {
        round.forEachIndex(index -> {
            for (ShardRouting copy : List.copyOf(index.shards())) {
                if (copy.getState() == ShardRouting.State.STARTED && !round.canRemain(index, copy)) {
                    lightestNode(round, index, copy)
                            .ifPresent(node -> index.relocate(
                                    copy, node.getId(), round.allocationIds().get()));
                }
            }
        });
    }

    /** Moves copies until no move improves the balance by more than the threshold. */
    static void balance(AllocationRound round) {
        round.forEachIndex(index -> {
            Optional<Move> move = nextMove(round, index);
            while (move.isPresent()) {
                index.relocate(
                        move.get().copy(),
                        move.get().target().getId(),
                        round.allocationIds().get());
                move = nextMove(round, index);
            }
        });
    }

    /** The allowed node with the lowest weight. */
    static Optional<Node> lightestNode(AllocationRound round, MutableIndexRouting index, ShardRouting copy) {
        return round.nodes().stream()
                .filter(node -> AllocationDeciders.canAllocate(round, index, copy, node) == Verdict.YES)
                // A node on which the copy has just failed comes last.
                .min(Comparator.comparing((Node node) ->
                                copy.getFailedAllocations() > 0 && node.getId().equals(copy.getLastNodeId()))
                        .thenComparing(byWeight(round, index)));
    }

    private static Optional<Move> nextMove(AllocationRound round, MutableIndexRouting index) {
        return round.nodes().stream()
                .sorted(byWeight(round, index).reversed())
                .flatMap(heavy -> index.shards().stream()
                        .filter(copy -> copy.getNodeId().equals(heavy.getId()))
                        .sorted(Comparator.comparing(ShardRouting::getPrimary)))
                .flatMap(copy -> improvingMove(round, index, copy).stream())
                .findFirst();
    }

    /** The move of this copy that improves the balance most; empty if no allowed move improves it enough. */
    static Optional<Move> improvingMove(AllocationRound round, MutableIndexRouting index, ShardRouting copy) {
        if (copy.getState() != ShardRouting.State.STARTED) {
            return Optional.empty();
        }
        double weight = weight(round, index, copy.getNodeId());
        double threshold = threshold(round.settings());
        List<Node> candidates = round.nodes().stream()
                .filter(node -> weight - weight(round, index, node.getId()) > threshold)
                .sorted(byWeight(round, index))
                .toList();
        if (candidates.isEmpty() || AllocationDeciders.canRebalance(round, index, copy) != Verdict.YES) {
            return Optional.empty();
        }
        return candidates.stream()
                .filter(node -> AllocationDeciders.canAllocate(round, index, copy, node) == Verdict.YES)
                .findFirst()
                .map(node -> new Move(copy, node));
    }

    /**
     * The weight difference that a move must exceed. A move takes the sum of both balance factors from one node to the other. If the nodes
     * differ by less than that sum, the move makes the imbalance larger and the next move undoes it. The small additions absorb rounding errors.
     */
    private static double threshold(AllocationSettings settings) {
        double shifted =
                (double) settings.get(ClusterSettings.BALANCE_SHARD) + settings.get(ClusterSettings.BALANCE_INDEX);
        return Math.max(settings.get(ClusterSettings.BALANCE_THRESHOLD), shifted) * (1 + 1e-6) + 1e-6;
    }

    static Comparator<Node> byWeight(AllocationRound round, MutableIndexRouting index) {
        return Comparator.comparingDouble((Node node) -> weight(round, index, node.getId()))
                .thenComparing(Node::getId);
    }

    /**
     * How many copies the node has above the average: of all indices and of this index, each multiplied by its balance factor. Weights are comparable
     * only for the same index.
     */
    private static double weight(AllocationRound round, MutableIndexRouting index, String nodeId) {
        int nodes = Math.max(1, round.nodes().size());
        ShardCounts counts = round.counts();
        double excess = counts.onNode(nodeId) - (double) counts.total() / nodes;
        double indexExcess = counts.onNode(nodeId, index.uuid()) - (double) counts.ofIndex(index.uuid()) / nodes;
        AllocationSettings settings = round.settings();
        return settings.get(ClusterSettings.BALANCE_SHARD) * excess
                + settings.get(ClusterSettings.BALANCE_INDEX) * indexExcess;
    }
}
