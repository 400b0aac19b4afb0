package io.diagon.master.allocation;

import static io.diagon.error.SearchException.invalid;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.PrimaryHandoffCommand;
import io.diagon.protocol.cluster.ShardRouting;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides whether a primary may hand its role to another in-sync copy. The target becomes the primary in a new term,
 * and the master rejects everything that the previous primary still reports.
 */
public final class HandoffDecider {
    private HandoffDecider() {}

    /** A repeated command changes nothing. Fails with {@code STALE_PRIMARY} for an outdated primary or term. */
    public static Decision decide(ClusterState state, PrimaryHandoffCommand command, long nowMillis) {
        IndexMetadata index = state.indexByUuid(command.getShard().getIndexUuid())
                .orElseThrow(
                        () -> SearchException.noSuchIndex(command.getShard().getIndexName()));
        int number = command.getShard().getNumber();
        List<ShardRouting> shards = state.shards(index.getUuid());
        long term = index.getPrimaryTerms(number);
        ShardRouting primary = state.primary(index.getUuid(), number).orElseThrow();
        if (primary.getAllocationId().equals(command.getTargetAllocationId()) && term == command.getPrimaryTerm() + 1) {
            return Decision.NOTHING;
        }
        if (!primary.getAllocationId().equals(command.getAllocationId()) || term != command.getPrimaryTerm()) {
            throw new SearchException(
                    ErrorCode.STALE_PRIMARY,
                    "stale primary of term [" + command.getPrimaryTerm() + "], the shard is in term [" + term + "]");
        }
        ShardRouting target = shards.stream()
                .filter(copy -> copy.getShard() == number
                        && copy.getAllocationId().equals(command.getTargetAllocationId())
                        && canTakeOver(primary, copy)
                        && ShardCopies.isInSync(index, copy))
                .findFirst()
                .orElseThrow(() -> invalid(
                        "the target of the handoff is not an in-sync copy [" + command.getTargetAllocationId() + "]"));
        IndexMetadata.Builder after = index.toBuilder()
                .setPrimaryTerms(number, term + 1)
                .setInSync(number, RoutingChanges.removeInSync(index.getInSync(number), primary.getAllocationId()));
        List<ShardRouting> routing = ShardCopies.isRelocationTarget(target)
                ? RoutingChanges.completeRelocation(
                        shards,
                        primary,
                        target,
                        started -> started.toBuilder()
                                .setPrimary(true)
                                .setState(ShardRouting.State.STARTED)
                                .build())
                : promoteReplica(shards, primary, target, command.getRequiredFreeBytes() > 0, nowMillis);
        return Decision.of(Decision.put(after.build()), Decision.put(RoutingChanges.routing(index, routing)));
    }

    /**
     * @throws SearchException ILLEGAL_ARGUMENT if the primary asks because its disk is full, and the target's is too
     */
    public static void requireSpace(ClusterReports reports, PrimaryHandoffCommand command) {
        long free = reports.nodeOf(command.getTargetAllocationId())
                .map(node -> reports.disk(node).free())
                .orElse(0L);
        if (free < command.getRequiredFreeBytes()) {
            throw invalid("the disk of the target is full [" + command.getTargetAllocationId() + "]");
        }
    }

    private static boolean canTakeOver(ShardRouting primary, ShardRouting copy) {
        return ShardCopies.isRelocationTarget(copy)
                ? copy.getRelocatingNodeId().equals(primary.getNodeId())
                : !copy.getPrimary() && ShardCopies.isActive(copy);
    }

    /**
     * The node of the previous primary is shutting down, or its disk is full: its copy becomes an unassigned replica.
     */
    private static List<ShardRouting> promoteReplica(
            List<ShardRouting> shards, ShardRouting primary, ShardRouting target, boolean isDiskFull, long nowMillis) {
        List<ShardRouting> after = new ArrayList<>(shards);
        after.set(shards.indexOf(target), target.toBuilder().setPrimary(true).build());
        return RoutingChanges.removeCopy(
                after,
                primary,
                previous -> RoutingChanges.unassign(
                        previous.toBuilder().setPrimary(false).build(),
                        isDiskFull ? "ALLOCATION_FAILED" : ShardCopies.NODE_LEFT,
                        "node [" + primary.getNodeId() + (isDiskFull ? "] has a full disk" : "] is shutting down"),
                        nowMillis));
    }
}
