package io.diagon.master.allocation;

import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.ShardKey;
import io.diagon.cluster.Snapshots;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.AllocationDecision;
import io.diagon.protocol.cluster.AllocationDecision.Verdict;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.RerouteCommand;
import io.diagon.protocol.cluster.RerouteCommand.Step;
import io.diagon.protocol.cluster.RerouteResponse;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.text.LowerCase;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Runs the commands of the reroute API. A command is rejected, or explained, if a decider says NO. A decider that says
 * THROTTLE does not stop an operator.
 */
final class RerouteCommands {
    /** All other changes of the cluster wait for them. */
    private static final int MAX_STEPS = 10_000;
    /** Each explanation may quote long settings. */
    private static final int MAX_EXPLANATION_BYTES = 8 << 20;

    private final AllocationRound round;

    private RerouteCommands(AllocationRound round) {
        this.round = round;
    }

    /**
     * @throws SearchException ILLEGAL_ARGUMENT if a command cannot be done, unless the request asks for explanations
     */
    static List<RerouteResponse.Explanation> run(AllocationRound round, RerouteCommand command) {
        if (command.getStepsCount() > MAX_STEPS) {
            throw SearchException.invalid("a reroute may have at most [" + MAX_STEPS + "] commands");
        }
        if (command.getRetryFailed()) {
            resetFailedAllocations(round);
        }
        RerouteCommands commands = new RerouteCommands(round);
        List<RerouteResponse.Explanation> explanations = new ArrayList<>();
        long bytes = 0;
        for (int at = 0; at < command.getStepsCount(); at++) {
            List<AllocationDecision> decisions = commands.run(command.getSteps(at), command.getExplain());
            if (command.getExplain()) {
                explanations.add(RerouteResponse.Explanation.newBuilder()
                        .setStep(at)
                        .addAllDecisions(decisions)
                        .build());
                bytes += explanations.getLast().getSerializedSize();
                if (bytes > MAX_EXPLANATION_BYTES) {
                    throw SearchException.invalid(
                            "the explanations of a reroute may have at most [" + MAX_EXPLANATION_BYTES + "] bytes");
                }
            }
        }
        return explanations;
    }

    private static void resetFailedAllocations(AllocationRound round) {
        for (MutableIndexRouting index : round.indices().values()) {
            for (ShardRouting copy : List.copyOf(index.shards())) {
                if (copy.getFailedAllocations() > 0) {
                    index.replace(
                            copy, copy.toBuilder().clearFailedAllocations().build());
                }
            }
        }
    }

    private List<AllocationDecision> run(Step step, boolean explain) {
        try {
            return run(step);
        } catch (SearchException rejected) {
            if (!explain) {
                throw rejected;
            }
            return List.of(AllocationDecision.newBuilder()
                    .setDecider(name(step) + "_allocation_command")
                    .setVerdict(Verdict.NO)
                    .setExplanation(rejected.getMessage())
                    .build());
        }
    }

    private List<AllocationDecision> run(Step step) {
        MutableIndexRouting index = round.indices().get(step.getShard().getIndexUuid());
        if (index == null) {
            throw SearchException.noSuchIndex(step.getShard().getIndexName());
        }
        if (index.copies(step.getShard().getNumber()).findAny().isEmpty()) {
            throw rejected(step, "no such shard");
        }
        Node node = round.node(step.getNodeId())
                .orElseThrow(() -> rejected(step, "no data node [" + step.getNodeId() + "]"));
        return switch (step.getType()) {
            case MOVE -> move(step, index, node);
            case CANCEL -> cancel(step, index, node);
            case ALLOCATE_REPLICA -> allocateReplica(step, index, node);
            case ALLOCATE_STALE_PRIMARY -> allocateStalePrimary(step, index, node);
            case ALLOCATE_EMPTY_PRIMARY -> allocateEmptyPrimary(step, index, node);
            case UNRECOGNIZED -> throw rejected(step, "unknown command");
        };
    }

    private List<AllocationDecision> move(Step step, MutableIndexRouting index, Node node) {
        ShardRouting copy = copyOn(step, index, step.getFromNodeId());
        if (copy.getState() != ShardRouting.State.STARTED) {
            throw rejected(step, "shard is not started (state = " + copy.getState() + ")");
        }
        List<AllocationDecision> decisions = requireAllowed(step, index, copy, node);
        index.relocate(copy, node.getId(), round.allocationIds().get());
        return decisions;
    }

    /** Leaves the copy in the in-sync set. The primary removes it when a write does not reach it. */
    private List<AllocationDecision> cancel(Step step, MutableIndexRouting index, Node node) {
        ShardRouting copy = copyOn(step, index, node.getId());
        if (copy.getPrimary() && !step.getAllowPrimary()) {
            throw rejected(step, "shard is primary and [allow_primary] is not set");
        }
        index.replaceAll(RoutingChanges.removeCopy(
                index.shards(),
                copy,
                lost -> RoutingChanges.unassign(
                        lost, "REROUTE_CANCELLED", "node [" + node.getName() + "]", round.nowMillis())));
        PrimaryShardAllocator.promoteReplicas(index);
        return List.of(done(step, "the allocation of shard " + copy.getShard() + " is cancelled"));
    }

    private List<AllocationDecision> allocateReplica(Step step, MutableIndexRouting index, Node node) {
        int number = step.getShard().getNumber();
        if (!ShardCopies.isActive(index.primary(number))) {
            throw rejected(step, "the primary is not active");
        }
        ShardRouting copy = index.copies(number)
                .filter(other -> !other.getPrimary()
                        && other.getSearchOnly() == node.getSearchOnly()
                        && other.getState() == ShardRouting.State.UNASSIGNED)
                .findFirst()
                .orElseThrow(() -> rejected(step, "all copies are already assigned"));
        List<AllocationDecision> decisions = requireAllowed(step, index, copy, node);
        index.initialize(copy, node.getId(), round.allocationIds().get(), false);
        return decisions;
    }

    private List<AllocationDecision> allocateStalePrimary(Step step, MutableIndexRouting index, Node node) {
        ShardRouting primary = unassignedPrimary(step, index);
        String allocationId = round.reports()
                .allocationId(index.uuid(), primary.getShard(), node.getId())
                .orElseThrow(() -> rejected(step, "node [" + node.getName() + "] has no copy of the shard"));
        index.setInSync(primary.getShard(), List.of(allocationId));
        acceptLoss(index, primary);
        PrimaryShardAllocator.openExisting(
                index, primary, new PrimaryShardAllocator.CopyOnDisk(allocationId, node.getId()));
        ShardRouting assigned = index.primary(primary.getShard());
        index.replace(assigned, assigned.toBuilder().setSalvage(true).build());
        return List.of(done(
                step,
                "operations that the copy on [" + node.getName() + "] does not have, and its damaged parts, are lost"));
    }

    private List<AllocationDecision> allocateEmptyPrimary(Step step, MutableIndexRouting index, Node node) {
        ShardRouting primary = unassignedPrimary(step, index);
        index.setInSync(primary.getShard(), List.of());
        index.removeFromRecoverySource(step.getShard().getNumber());
        acceptLoss(index, primary);
        PrimaryShardAllocator.createEmpty(round, index, primary, node.getId());
        ShardRouting assigned = index.primary(primary.getShard());
        index.replace(
                assigned,
                assigned.toBuilder()
                        .setUnassignedReason(ShardCopies.FORCED_EMPTY_PRIMARY)
                        .build());
        return List.of(done(
                step,
                index.metadata().containsUploads(primary.getShard())
                        ? "the operations after the last upload are lost"
                        : "all documents of the shard are lost"));
    }

    /** Search replicas and the readers of the change feed may have operations that are now lost. */
    private void acceptLoss(MutableIndexRouting index, ShardRouting primary) {
        if (round.state().featureLevel() >= FeatureLevels.VERSION_1_1) {
            index.beginEpoch();
        }
        for (ShardRouting copy : index.copies(primary.getShard()).toList()) {
            if (copy.getSearchOnly() && ShardCopies.isActive(copy)) {
                index.replaceAll(RoutingChanges.removeCopy(
                        index.shards(),
                        copy,
                        stale -> RoutingChanges.unassign(stale, "REROUTE_CANCELLED", "", round.nowMillis())));
            }
        }
    }

    private ShardRouting unassignedPrimary(Step step, MutableIndexRouting index) {
        if (!step.getAcceptDataLoss()) {
            throw rejected(step, "[accept_data_loss] is not set to true");
        }
        ShardRouting primary = index.primary(step.getShard().getNumber());
        if (primary.getState() != ShardRouting.State.UNASSIGNED) {
            throw rejected(step, "primary is already assigned");
        }
        if (Snapshots.replacedBy(round.state(), index.metadata()).isPresent()) {
            throw rejected(step, "the restore would replace a closed index; delete the index to get that one back");
        }

        if (round.node(step.getNodeId()).orElseThrow().getSearchOnly()) {
            throw rejected(step, "a search node has only search replicas");
        }
        if (index.copies(primary.getShard()).anyMatch(copy -> copy.getNodeId().equals(step.getNodeId()))) {
            throw rejected(step, "a copy of this shard is already allocated to this node");
        }
        return primary;
    }

    private List<AllocationDecision> requireAllowed(
            Step step, MutableIndexRouting index, ShardRouting copy, Node node) {
        List<AllocationDecision> decisions = AllocationDeciders.explainAllocate(round, index, copy, node);
        if (AllocationDeciders.worst(decisions) == Verdict.NO) {
            throw rejected(
                    step,
                    "it is not allowed to be on [" + node.getName() + "], reason: "
                            + decisions.stream()
                                    .filter(decision -> decision.getVerdict() == Verdict.NO)
                                    .map(decision ->
                                            "[NO(" + decision.getDecider() + ": " + decision.getExplanation() + ")]")
                                    .collect(Collectors.joining()));
        }
        return decisions;
    }

    private static ShardRouting copyOn(Step step, MutableIndexRouting index, String nodeId) {
        return index.copies(step.getShard().getNumber())
                .filter(copy -> copy.getNodeId().equals(nodeId))
                .findFirst()
                .orElseThrow(() -> rejected(step, "failed to find it on node [" + nodeId + "]"));
    }

    private static AllocationDecision done(Step step, String explanation) {
        return AllocationDecision.newBuilder()
                .setDecider(name(step) + "_allocation_command")
                .setVerdict(Verdict.YES)
                .setExplanation(explanation)
                .build();
    }

    private static String name(Step step) {
        return LowerCase.of(step.getType().name());
    }

    private static SearchException rejected(Step step, String reason) {
        return SearchException.invalid(
                "[" + name(step) + "] of shard " + ShardKey.describe(step.getShard()) + ": " + reason);
    }
}
