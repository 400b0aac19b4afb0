package io.diagon.master.allocation;

import com.google.common.collect.Multimaps;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Uploads;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.InSyncCopies;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardFailedCommand;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.cluster.ShardStartedCommand;
import io.diagon.protocol.cluster.ShardsStartedCommand;
import io.diagon.protocol.record.ClusterRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Decides the routing changes after a data node reports that a copy has started or failed. A late report about a copy
 * that is no longer assigned is ignored.
 */
public final class ShardEvents {
    private ShardEvents() {}

    /** Applies the reports in order, and returns one metadata and one routing record for each changed index. */
    public static Decision started(ClusterState state, ShardsStartedCommand command) {
        List<ClusterRecord> records = new ArrayList<>();
        Multimaps.index(command.getShardsList(), report -> report.getShard().getIndexUuid())
                .asMap()
                .forEach((uuid, reports) ->
                        state.indexByUuid(uuid).ifPresent(index -> records.addAll(started(state, index, reports))));
        return new Decision(records);
    }

    /** All reports share one builder, because each one copies the maps of the index. */
    private static List<ClusterRecord> started(
            ClusterState state, IndexMetadata index, Collection<ShardStartedCommand> reports) {
        IndexMetadata.Builder changed = index.toBuilder();
        List<ShardRouting> routing = state.shards(index.getUuid());
        for (ShardStartedCommand report : reports) {
            routing = started(index, changed, routing, report);
        }
        return changed.getInSyncList().equals(index.getInSyncList()) && routing.equals(state.shards(index.getUuid()))
                ? List.of()
                : List.of(Decision.put(changed.build()), Decision.put(RoutingChanges.routing(index, routing)));
    }

    /**
     * Returns the new routing. A replica joins the in-sync set only if the primary that recovered it is still the
     * primary.
     */
    private static List<ShardRouting> started(
            IndexMetadata index,
            IndexMetadata.Builder changed,
            List<ShardRouting> shards,
            ShardStartedCommand command) {
        int number = command.getShard().getNumber();
        ShardRouting copy = findCopy(shards, number, command.getAllocationId())
                .filter(held -> held.getNodeId().equals(command.getNodeId()))
                .filter(held -> held.getState() == ShardRouting.State.INITIALIZING)
                .orElse(null);
        if (copy == null) {
            return shards;
        }
        if (!copy.getPrimary() && command.getPrimaryTerm() != index.getPrimaryTerms(number)) {
            return shards;
        }
        InSyncCopies before = copy.getCreateEmpty() ? InSyncCopies.getDefaultInstance() : changed.getInSync(number);
        InSyncCopies after =
                copy.getSearchOnly() ? before : RoutingChanges.addInSync(before, command.getAllocationId());
        Optional<ShardRouting> source = ShardCopies.relocationPartner(shards, copy);
        List<ShardRouting> routing;
        if (source.isEmpty()) {
            routing = new ArrayList<>(shards);
            ShardRouting.Builder started = startedCopy(copy).toBuilder();
            if (Uploads.isIdle(index, number) && !copy.getLastNodeId().equals(command.getNodeId())) {
                // The shard has no replica that tells ShutdownDecider of the node that may come back.
                started.setLastNodeId(copy.getLastNodeId());
            }
            routing.set(shards.indexOf(copy), started.build());
        } else if (source.get().getPrimary()) {
            // The target is in sync now. It becomes the primary by the handoff of the source.
            routing = shards;
        } else {
            after = RoutingChanges.removeInSync(after, source.get().getAllocationId());
            routing = RoutingChanges.completeRelocation(shards, source.get(), copy, ShardEvents::startedCopy);
        }
        RoutingChanges.removeFromRecoverySource(changed.setInSync(number, after), number);
        return routing;
    }

    private static ShardRouting startedCopy(ShardRouting copy) {
        return copy.toBuilder()
                .setState(ShardRouting.State.STARTED)
                .clearUnassignedReason()
                .clearUnassignedDetails()
                .clearUnassignedMillis()
                .clearFailedAllocations()
                .clearLastNodeId()
                .setCreateEmpty(false)
                .clearSalvage()
                .build();
    }

    /**
     * Removes the copy from its node and from the in-sync set in one step. Rejects the report of a primary whose term
     * is over.
     */
    public static Decision failed(ClusterState state, ShardFailedCommand command, long nowMillis) {
        Optional<IndexMetadata> found = state.indexByUuid(command.getShard().getIndexUuid());
        if (found.isEmpty()) {
            return Decision.NOTHING;
        }
        IndexMetadata index = found.get();
        int number = command.getShard().getNumber();
        Optional<ShardRouting> copy = findCopy(state.shards(index.getUuid()), number, command.getAllocationId());
        boolean reportedByOwnNode = command.getPrimaryTerm() == 0;
        if (reportedByOwnNode
                && copy.filter(held -> held.getNodeId().equals(command.getNodeId()))
                        .isEmpty()) {
            return Decision.NOTHING;
        }
        if (!reportedByOwnNode) {
            requirePrimary(state, index, number, command.getPrimaryTerm());
        }
        boolean hasOtherActiveCopy = state.copies(index.getUuid(), number)
                .anyMatch(other -> ShardCopies.isActive(other)
                        && !other.getAllocationId().equals(command.getAllocationId())
                        && ShardCopies.isInSync(index, other));
        InSyncCopies inSync = index.getInSync(number);
        // Without another active in-sync copy, this one may be the only copy with the data: it stays in the set.
        InSyncCopies remaining =
                hasOtherActiveCopy ? RoutingChanges.removeInSync(inSync, command.getAllocationId()) : inSync;
        if (!reportedByOwnNode && remaining.getAllocationIdsList().contains(command.getAllocationId())) {
            remaining = RoutingChanges.removeInSync(inSync, command.getAllocationId());
            if (remaining.getAllocationIdsList().contains(command.getAllocationId())) {
                throw SearchException.invalid(
                        "the only in-sync copy cannot be removed [" + command.getAllocationId() + "]");
            }
        }
        IndexMetadata after = index.toBuilder().setInSync(number, remaining).build();
        if (copy.isEmpty()) {
            return remaining.equals(inSync) ? Decision.NOTHING : Decision.of(Decision.put(after));
        }
        List<ShardRouting> shards = removeFailed(state.shards(index.getUuid()), copy.get(), command, nowMillis);
        return new Decision(Allocator.afterLoss(index, after, shards));
    }

    private static void requirePrimary(ClusterState state, IndexMetadata index, int number, long term) {
        boolean assigned = state.primary(index.getUuid(), number)
                .filter(primary -> primary.getState() != ShardRouting.State.UNASSIGNED)
                .isPresent();
        if (!assigned || index.getPrimaryTerms(number) != term) {
            throw new SearchException(
                    ErrorCode.STALE_PRIMARY,
                    "stale primary of term [" + term + "], the shard is in term [" + index.getPrimaryTerms(number)
                            + "]");
        }
    }

    private static Optional<ShardRouting> findCopy(List<ShardRouting> shards, int number, String allocationId) {
        return shards.stream()
                .filter(shard -> shard.getShard() == number)
                .filter(shard ->
                        !allocationId.isEmpty() && shard.getAllocationId().equals(allocationId))
                .findFirst();
    }

    /** A failed relocation counts as a failed allocation of the source. */
    private static List<ShardRouting> removeFailed(
            List<ShardRouting> shards, ShardRouting copy, ShardFailedCommand command, long nowMillis) {
        List<ShardRouting> after = new ArrayList<>(RoutingChanges.removeCopy(
                shards,
                copy,
                lost -> countFailure(
                        RoutingChanges.unassign(lost, "ALLOCATION_FAILED", command.getReason(), nowMillis),
                        nowMillis)));
        if (ShardCopies.isRelocationTarget(copy)) {
            after.replaceAll(other ->
                    other.getShard() == copy.getShard() && other.getNodeId().equals(copy.getRelocatingNodeId())
                            ? countFailure(other, nowMillis)
                            : other);
        }
        return after;
    }

    private static ShardRouting countFailure(ShardRouting copy, long nowMillis) {
        return copy.toBuilder()
                .setFailedAllocations(copy.getFailedAllocations() + 1)
                .setUnassignedMillis(nowMillis)
                .build();
    }
}
