package io.diagon.master.allocation;

import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Snapshots;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.AllocationDecision;
import io.diagon.protocol.cluster.AllocationDecision.Verdict;
import io.diagon.protocol.cluster.ExplainAllocationRequest;
import io.diagon.protocol.cluster.ExplainAllocationResponse;
import io.diagon.protocol.cluster.ExplainAllocationResponse.NodeDecision;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.ShardRouting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The answer of the allocation explain API: the decisions of all deciders for each node. */
final class AllocationExplanation {
    private final AllocationRound round;
    private final MutableIndexRouting index;
    private final ShardRouting copy;

    private AllocationExplanation(AllocationRound round, MutableIndexRouting index, ShardRouting copy) {
        this.round = round;
        this.index = index;
        this.copy = copy;
    }

    /** @throws SearchException INDEX_NOT_FOUND; ILLEGAL_ARGUMENT if the shard has no such copy */
    static ExplainAllocationResponse of(AllocationRound round, ExplainAllocationRequest request) {
        MutableIndexRouting index = round.indices().get(request.getShard().getIndexUuid());
        if (index == null) {
            throw SearchException.noSuchIndex(request.getShard().getIndexName());
        }
        ShardRouting copy = index.copies(request.getShard().getNumber())
                .filter(other -> other.getPrimary() == request.getPrimary() && !ShardCopies.isRelocationTarget(other))
                .filter(other ->
                        request.getNodeId().isEmpty() || other.getNodeId().equals(request.getNodeId()))
                .min(Comparator.comparing(ShardRouting::getState))
                .orElseThrow(() -> SearchException.invalid("no such copy of the shard"));
        AllocationExplanation explanation = new AllocationExplanation(round, index, copy);
        List<Node> ranked = round.nodes().stream()
                .sorted(ShardBalancer.byWeight(round, index, 1))
                .toList();
        List<NodeDecision> nodes = explanation.nodeDecisions(ranked);
        ExplainAllocationResponse.Builder answer = ExplainAllocationResponse.newBuilder()
                .setCopy(copy)
                .setWeightRanking(ranked.stream().map(Node::getId).toList().indexOf(copy.getNodeId()) + 1);
        switch (copy.getState()) {
            case UNASSIGNED -> explanation.explainUnassigned(answer, nodes);
            case INITIALIZING ->
                answer.setExplanation(
                        copy.getFailedAllocations() == 0
                                ? "the shard is in the process of initializing on node [" + copy.getNodeId()
                                        + "], wait until initialization has completed"
                                : "the shard has failed to open [" + copy.getFailedAllocations()
                                        + "] times and is tried again on node [" + copy.getNodeId() + "], ["
                                        + copy.getUnassignedDetails() + "]");
            case RELOCATING ->
                answer.setExplanation("the shard is in the process of relocating from node ["
                        + copy.getNodeId() + "] to node [" + copy.getRelocatingNodeId()
                        + "], wait until relocation has completed");
            case STARTED, UNRECOGNIZED -> explanation.explainAssigned(answer, nodes);
        }
        nodes.forEach(node -> answer.addNodes(request.getIncludeYesDecisions() ? node : withoutYesDecisions(node)));
        return answer.build();
    }

    /** One decision for each node that does not hold the copy. The node with the lowest weight is first. */
    private List<NodeDecision> nodeDecisions(List<Node> ranked) {
        List<NodeDecision> decisions = new ArrayList<>();
        for (int rank = 1; rank <= ranked.size(); rank++) {
            Node node = ranked.get(rank - 1);
            if (node.getId().equals(copy.getNodeId())) {
                continue;
            }
            List<AllocationDecision> deciders = AllocationDeciders.explainAllocate(round, index, copy, node);
            Optional<String> onDisk = round.reports().allocationId(index.uuid(), copy.getShard(), node.getId());
            decisions.add(NodeDecision.newBuilder()
                    .setNodeId(node.getId())
                    .setVerdict(AllocationDeciders.worst(deciders))
                    .setWeightRanking(rank)
                    .addAllDeciders(deciders)
                    .setAllocationId(onDisk.orElse(""))
                    .setInSync(onDisk.filter(index.inSync(copy.getShard())::contains)
                            .isPresent())
                    .build());
        }
        return decisions;
    }

    private void explainUnassigned(ExplainAllocationResponse.Builder answer, List<NodeDecision> nodes) {
        boolean hasData = copy.getPrimary() && !index.inSync(copy.getShard()).isEmpty();
        long delay = ReplicaShardAllocator.remainingDelayMillis(round, index.metadata(), copy);
        boolean allowed = nodes.stream().anyMatch(node -> node.getVerdict() == Verdict.YES);
        if (copy.getPrimary() && Snapshots.awaitsScan(round.state(), index.metadata())) {
            answer.setCanAllocate("awaiting_info")
                    .setExplanation("cannot allocate until a data node has scanned the repository for newer uploads");
        } else if (hasData && nodes.stream().noneMatch(NodeDecision::getInSync)) {
            boolean missingReports = round.state().nodesWith(NodeRole.DATA).stream()
                    .anyMatch(node -> !round.reports().disks().containsKey(node.getId()));
            if (missingReports) {
                answer.setCanAllocate("awaiting_info")
                        .setExplanation("cannot allocate because information about existing shard data is still being"
                                + " retrieved from some of the nodes");
            } else {
                answer.setCanAllocate("no_valid_shard_copy")
                        .setExplanation(
                                "cannot allocate because a previous copy of the primary shard existed but can no"
                                        + " longer be found on the nodes in the cluster");
            }
        } else if (allowed && delay > 0) {
            answer.setCanAllocate("allocation_delayed")
                    .setRemainingDelayMillis(delay)
                    .setExplanation(
                            "cannot allocate because the cluster is still waiting for the departed node holding a"
                                    + " replica to rejoin, despite being allowed to allocate the shard to at least "
                                    + "one other node");
        } else if (allowed) {
            answer.setCanAllocate("yes").setExplanation("can allocate the shard");
        } else if (nodes.stream().anyMatch(node -> node.getVerdict() == Verdict.THROTTLE)) {
            answer.setCanAllocate("throttled").setExplanation("allocation temporarily throttled");
        } else {
            answer.setCanAllocate("no")
                    .setExplanation("cannot allocate because allocation is not permitted to any of the nodes");
        }
    }

    private void explainAssigned(ExplainAllocationResponse.Builder answer, List<NodeDecision> nodes) {
        boolean remains = round.canRemain(index, copy);
        answer.setCanRemain(remains ? "yes" : "no");
        if (!remains) {
            boolean moves = nodes.stream().anyMatch(node -> node.getVerdict() == Verdict.YES);
            answer.setCanMove(moves ? "yes" : "no")
                    .setExplanation(
                            moves
                                    ? "shard cannot remain on this node and is force-moved to another node"
                                    : "cannot move shard to another node, even though it is not allowed to "
                                            + "remain on its" + " current node");
        } else if (AllocationDeciders.canRebalance(round, index, copy) != Verdict.YES) {
            answer.setCanMove("no").setRebalancingRefused(true).setExplanation("rebalancing is not allowed");
        } else if (ShardBalancer.improvingMove(round, index, copy).isPresent()) {
            answer.setCanMove("yes").setExplanation("can rebalance shard");
        } else {
            answer.setCanMove("no")
                    .setExplanation("cannot rebalance as no target node exists that can both allocate this shard and"
                            + " improve the cluster balance");
        }
    }

    private static NodeDecision withoutYesDecisions(NodeDecision node) {
        return node.toBuilder()
                .clearDeciders()
                .addAllDeciders(node.getDecidersList().stream()
                        .filter(decision -> decision.getVerdict() != Verdict.YES)
                        .toList())
                .build();
    }
}
