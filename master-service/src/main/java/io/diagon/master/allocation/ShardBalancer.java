package io.diagon.master.allocation;

import io.diagon.cluster.Uploads;
import io.diagon.protocol.cluster.AllocationDecision.Verdict;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.settings.ClusterSettings;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses nodes by weight: new copies go to the lightest allowed node, and copies move from heavy to light nodes.
 *
 * <p>The mass of a copy is 1 plus its load, see {@link ClusterReports#loads}. Every move lowers a sum of squares over
 * the nodes: of their masses, and of their numbers of copies of each index. So the moves end.
 */
final class ShardBalancer {
    /**
     * A move has to be worth this share of the loads involved. Loads change all the time, and copies must not follow
     * each change.
     */
    private static final double LOAD_MARGIN = 0.1;
    /**
     * An idle shard moves only to a node that has fewer copies by this share, and by this number. Nodes stay less even,
     * but idle shards keep their cached pages while the replicas of others come and go.
     */
    private static final double IDLE_MARGIN = 0.2;

    private static final int IDLE_MARGIN_COPIES = 10;

    private ShardBalancer() {}

    /** A copy and the node that it should move to. */
    record Move(ShardRouting copy, Node target) {}

    /**
     * Moves copies that may not stay on their node, for example because the node is drained or its disk is too full.
     */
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
        // Most copies wait for many rounds after the loss of a zone, so the throttle is asked before the nodes are
        // sorted.
        return AllocationDeciders.unthrottledNodes(round, index, copy)
                // A node on which the copy has just failed comes last.
                .sorted(Comparator.comparing((Node node) ->
                                copy.getFailedAllocations() > 0 && node.getId().equals(copy.getLastNodeId()))
                        .thenComparing(byWeight(round, index, mass(round, index, copy))))
                .filter(node -> AllocationDeciders.canAllocate(round, index, copy, node) == Verdict.YES)
                .findFirst();
    }

    private static Optional<Move> nextMove(AllocationRound round, MutableIndexRouting index) {
        return index.shards().stream()
                .filter(copy -> mayRebalance(round, index, copy))
                .map(ShardRouting::getNodeId)
                .distinct()
                .flatMap(id -> round.node(id).stream())
                .sorted(byWeight(round, index, 1).reversed())
                .flatMap(heavy -> index.shards().stream()
                        .filter(copy -> copy.getNodeId().equals(heavy.getId()))
                        .sorted(Comparator.comparing(ShardRouting::getPrimary)))
                .flatMap(copy -> improvingMove(round, index, copy).stream())
                .findFirst();
    }

    private static boolean mayRebalance(AllocationRound round, MutableIndexRouting index, ShardRouting copy) {
        return copy.getState() == ShardRouting.State.STARTED
                && AllocationDeciders.canRebalance(round, index, copy) == Verdict.YES;
    }

    /** The move of this copy that improves the balance most; empty if no allowed move improves it enough. */
    static Optional<Move> improvingMove(AllocationRound round, MutableIndexRouting index, ShardRouting copy) {
        if (!mayRebalance(round, index, copy)) {
            return Optional.empty();
        }
        double mass = mass(round, index, copy);
        double weight = weight(round, index, mass, copy.getNodeId());
        double threshold = threshold(round, mass, copy.getNodeId());
        int copies = round.counts().onNode(copy.getNodeId());
        double maxCopies = copy.getPrimary() && Uploads.isIdle(index.metadata(), copy.getShard())
                ? copies - Math.max(IDLE_MARGIN_COPIES, IDLE_MARGIN * copies)
                : Double.MAX_VALUE;
        return round.nodes().stream()
                .filter(node -> node.getSearchOnly() == copy.getSearchOnly()
                        && round.counts().onNode(node.getId()) < maxCopies
                        && weight - weight(round, index, mass, node.getId()) > threshold)
                .sorted(byWeight(round, index, mass))
                .filter(node -> AllocationDeciders.canAllocate(round, index, copy, node) == Verdict.YES)
                .findFirst()
                .map(node -> new Move(copy, node));
    }

    /**
     * The weight difference that a move must exceed. A move shifts weight from one node to the other. If the nodes
     * differ by less than that, the move makes the imbalance larger and the next move undoes it. The small additions
     * absorb rounding errors.
     */
    private static double threshold(AllocationRound round, double mass, String nodeId) {
        AllocationSettings settings = round.settings();
        double margin = LOAD_MARGIN
                * settings.get(ClusterSettings.BALANCE_LOAD)
                * round.counts().load(nodeId);
        double shifted = settings.get(ClusterSettings.BALANCE_SHARD) * mass * (mass + margin)
                + settings.get(ClusterSettings.BALANCE_INDEX);
        return Math.max(settings.get(ClusterSettings.BALANCE_THRESHOLD), shifted) * (1 + 1e-6) + 1e-6;
    }

    private static double mass(AllocationRound round, MutableIndexRouting index, ShardRouting copy) {
        return 1
                + round.settings().get(ClusterSettings.BALANCE_LOAD)
                        * round.reports().load(index.uuid(), copy.getShard());
    }

    /** @param mass of the copy that looks for a node */
    static Comparator<Node> byWeight(AllocationRound round, MutableIndexRouting index, double mass) {
        return Comparator.comparingDouble((Node node) -> weight(round, index, mass, node.getId()))
                .thenComparing(Node::getId);
    }

    /** How much the sum of squares grows with a copy of this index and mass on the node. */
    private static double weight(AllocationRound round, MutableIndexRouting index, double mass, String nodeId) {
        ShardCounts counts = round.counts();
        AllocationSettings settings = round.settings();
        double nodeMass = counts.onNode(nodeId) + settings.get(ClusterSettings.BALANCE_LOAD) * counts.load(nodeId);
        return settings.get(ClusterSettings.BALANCE_SHARD) * mass * nodeMass
                + (double) settings.get(ClusterSettings.BALANCE_INDEX) * counts.onNode(nodeId, index.uuid());
    }
}
