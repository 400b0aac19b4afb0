package io.diagon.master.allocation;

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
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides the routing changes after a data node reports that a copy has started or failed. A late report about a copy
 * that is no longer assigned is ignored.
 */
public final class ShardEvents {
    private ShardEvents() {}

    /** Applies the reports in order, and returns one metadata and one routing record for each changed index. */
    public static Decision started(ClusterState state, ShardsStartedCommand command) {
        Decision steps = Decision.inSequence(
                state,
                command.getShardsList().stream()
                        .<Decision.Decider>map(shard -> before -> started(before, shard))
                        .toList());
        // Only the last records of an index count, and those of an index with many shards are large.
        ClusterState after = steps.applyTo(state);
        return new Decision(steps.records().stream()
                .filter(ClusterRecord::hasIndexPut)
                .map(record -> record.getIndexPut().getUuid())
                .distinct()
                .map(uuid -> after.indexByUuid(uuid).orElseThrow())
                .flatMap(index -> Stream.of(
                        Decision.put(index),
                        Decision.put(RoutingChanges.routing(index, after.shards(index.getUuid())))))
                .toList());
    }

    /** A replica joins the in-sync set only if the primary that recovered it is still the primary. */
    public static Decision started(ClusterState state, ShardStartedCommand command) {
        Optional<IndexMetadata> index = state.indexByUuid(command.getShard().getIndexUuid());
        int number = command.getShard().getNumber();
        Optional<ShardRouting> copy = index.flatMap(known -> findCopy(state, known, number, command.getAllocationId())
                .filter(held -> held.getNodeId().equals(command.getNodeId())));
        if (copy.isEmpty() || copy.get().getState() != ShardRouting.State.INITIALIZING) {
            return Decision.NOTHING;
        }
        if (!copy.get().getPrimary() && command.getPrimaryTerm() != index.get().getPrimaryTerms(number)) {
            return Decision.NOTHING;
        }
        InSyncCopies before = copy.get().getCreateEmpty()
                ? InSyncCopies.getDefaultInstance()
                : index.get().getInSync(number);
        InSyncCopies after =
                copy.get().getSearchOnly() ? before : RoutingChanges.addInSync(before, command.getAllocationId());
        List<ShardRouting> shards = state.shards(index.get().getUuid());
        Optional<ShardRouting> source = ShardCopies.relocationPartner(shards, copy.get());
        List<ShardRouting> routing;
        if (source.isEmpty()) {
            routing = new ArrayList<>(shards);
            ShardRouting.Builder started = startedCopy(copy.get()).toBuilder();
            if (Uploads.isIdle(index.get(), number)
                    && !copy.get().getLastNodeId().equals(command.getNodeId())) {
                // The shard has no replica that tells ShutdownDecider of the node that may come back.
                started.setLastNodeId(copy.get().getLastNodeId());
            }
            routing.set(shards.indexOf(copy.get()), started.build());
        } else if (source.get().getPrimary()) {
            // The target is in sync now. It becomes the primary by the handoff of the source.
            routing = shards;
        } else {
            after = RoutingChanges.removeInSync(after, source.get().getAllocationId());
            routing = RoutingChanges.completeRelocation(shards, source.get(), copy.get(), ShardEvents::startedCopy);
        }
        if (after.equals(index.get().getInSync(number)) && routing.equals(shards)) {
            return Decision.NOTHING;
        }
        IndexMetadata.Builder changed = index.get().toBuilder().setInSync(number, after);
        RoutingChanges.removeFromRecoverySource(changed, number);
        return Decision.of(Decision.put(changed.build()), Decision.put(RoutingChanges.routing(index.get(), routing)));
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
        Optional<ShardRouting> copy = findCopy(state, index, number, command.getAllocationId());
        boolean reportedByOwnNode = command.getPrimaryTerm() == 0;
        if (reportedByOwnNode
                && copy.filter(held -> held.getNodeId().equals(command.getNodeId()))
                        .isEmpty()) {
            return Decision.NOTHING;
        }
        if (!reportedByOwnNode) {
            requirePrimary(state, index, number, command.getPrimaryTerm());
        }
        List<ClusterRecord> records = new ArrayList<>();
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
        if (!remaining.equals(inSync)) {
            records.add(
                    Decision.put(index.toBuilder().setInSync(number, remaining).build()));
        }
        if (copy.isPresent()) {
            records.add(Decision.put(RoutingChanges.routing(
                    index, removeFailed(state.shards(index.getUuid()), copy.get(), command, nowMillis))));
        }
        return new Decision(records);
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

    private static Optional<ShardRouting> findCopy(
            ClusterState state, IndexMetadata index, int number, String allocationId) {
        return state.copies(index.getUuid(), number)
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
