package io.diagon.datanode.lifecycle.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.storage.shard.ShardAssignment;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.common.ShardId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Compares the shards that the cluster state assigns to a node with the shards that are on the node. A pure function.
 */
public final class AssignmentPlan {
    /**
     * A shard as it is on this node.
     *
     * @param state CLOSED: only its files are here
     * @param primary whether it is open as the primary
     * @param inSyncTerm term of the primary that marked this replica as in sync; 0: none
     * @param reopenedTerm term in which it is the primary, if it was reopened in that term; 0: none
     * @param term of its assignment; 0: it is closed
     * @param clusterUuid cluster that the files belong to; empty: there are no files yet
     */
    public record LocalCopy(
            ShardState state,
            String allocationId,
            String clusterUuid,
            boolean primary,
            long inSyncTerm,
            long reopenedTerm,
            long term) {}

    private final ClusterState state;
    private final String nodeId;
    private final Map<ShardKey, LocalCopy> local;
    private final List<ShardAction> actions = new ArrayList<>();
    private final Set<ShardKey> wanted = new HashSet<>();

    private AssignmentPlan(ClusterState state, String nodeId, Map<ShardKey, LocalCopy> local) {
        this.state = state;
        this.nodeId = nodeId;
        this.local = local;
    }

    /**
     * @param keys the shards to plan for
     * @param local those of them that are on the node
     */
    public static List<ShardAction> of(
            ClusterState state, String nodeId, Set<ShardKey> keys, Map<ShardKey, LocalCopy> local) {
        if (!state.known()) {
            return List.of();
        }
        AssignmentPlan plan = new AssignmentPlan(state, nodeId, local);
        keys.stream()
                .map(ShardKey::indexUuid)
                .distinct()
                .flatMap(uuid -> state.indexByUuid(uuid).stream())
                .forEach(index -> plan.planWanted(index, keys));
        local.forEach(plan::planUnwanted);
        return plan.actions;
    }

    private void planWanted(IndexMetadata index, Set<ShardKey> keys) {
        for (ShardRouting copy : state.shards(index.getUuid())) {
            boolean here = copy.getNodeId().equals(nodeId)
                    && (copy.getState() == ShardRouting.State.INITIALIZING || ShardCopies.isActive(copy));
            if (here && keys.contains(new ShardKey(index.getUuid(), copy.getShard()))) {
                planCopy(index, copy);
            }
        }
    }

    private void planCopy(IndexMetadata index, ShardRouting copy) {
        ShardId id = ShardKey.id(index, copy.getShard());
        ShardKey key = ShardKey.of(id);
        wanted.add(key);
        ShardAssignment assignment = new ShardAssignment(
                copy.getAllocationId(),
                term(index, copy.getShard()),
                state.clusterUuid(),
                copy.getPrimary(),
                ShardCopies.isInSync(index, copy),
                copy.getSearchOnly(),
                copy.getUnassignedReason().equals(ShardCopies.FORCED_EMPTY_PRIMARY));
        LocalCopy view = local.get(key);
        if (view == null || view.state().isClosedOrFailed()) {
            actions.add(new ShardAction.Open(id, index, assignment, copy.getCreateEmpty(), copy.getSalvage()));
            return;
        }
        // A primary may have opened by an old record, or another one may have uploaded since. Then the sweep deletes
        // blobs of its view.
        boolean mayHaveOldBlobs =
                view.primary() && view.term() != assignment.primaryTerm() && index.containsUploads(copy.getShard());
        if (mayHaveOldBlobs || mustReopen(view, copy)) {
            actions.add(new ShardAction.Close(key, false));
            return;
        }
        actions.add(new ShardAction.Update(id, index, assignment));
        boolean ready = view.state() == ShardState.STARTED
                && (copy.getPrimary()
                        ? view.primary()
                        : copy.getSearchOnly() || view.inSyncTerm() == assignment.primaryTerm());
        if (ready && copy.getState() == ShardRouting.State.INITIALIZING) {
            actions.add(new ShardAction.ReportStarted(id, assignment));
        } else if (copy.getPrimary() && view.reopenedTerm() == assignment.primaryTerm()) {
            actions.add(new ShardAction.ReportReopened(id, assignment));
        }
    }

    /**
     * An open primary never becomes a replica, and no open copy becomes another one. Only an opening checks that the
     * files are those of the assigned copy.
     */
    private static boolean mustReopen(LocalCopy view, ShardRouting copy) {
        return !view.allocationId().equals(copy.getAllocationId()) || (view.primary() && !copy.getPrimary());
    }

    private static long term(IndexMetadata index, int shard) {
        return shard < index.getPrimaryTermsCount() ? index.getPrimaryTerms(shard) : 1;
    }

    private void planUnwanted(ShardKey key, LocalCopy view) {
        if (wanted.contains(key)) {
            return;
        }
        Optional<ShardRouting> primary = state.primary(key.indexUuid(), key.number());
        boolean open = view.state() != ShardState.CLOSED;
        if (primary.isPresent() && primary.get().getState() == ShardRouting.State.UNASSIGNED) {
            // The master will most likely assign the shard to this node again: open readers serve searches until
            // then. A failed shard is closed, so that the master can retry it.
            if (view.state() == ShardState.FAILED) {
                actions.add(new ShardAction.Close(key, false));
            }
            return;
        }
        if (open) {
            actions.add(new ShardAction.Close(key, view.state() == ShardState.STARTED && primary.isPresent()));
        }
        if (view.clusterUuid().equals(state.clusterUuid()) && isObsolete(state, nodeId, key)) {
            actions.add(new ShardAction.Delete(key));
        }
    }

    /** Files are kept while a copy of the shard is missing: they may save a copy of all files. */
    static boolean isObsolete(ClusterState state, String nodeId, ShardKey key) {
        List<ShardRouting> copies = state.copies(key.indexUuid(), key.number())
                .filter(copy -> !copy.getSearchOnly())
                .toList();
        boolean indexDeleted = state.indexByUuid(key.indexUuid()).isEmpty();
        boolean startedElsewhere = !copies.isEmpty()
                && copies.stream()
                        .allMatch(copy -> copy.getState() == ShardRouting.State.STARTED
                                && !copy.getNodeId().equals(nodeId));
        return indexDeleted || startedElsewhere;
    }
}
