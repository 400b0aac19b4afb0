package io.diagon.master.index;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.DataStreams;
import io.diagon.cluster.Snapshots;
import io.diagon.error.SearchException;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.DeleteIndexCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.Split;
import io.diagon.protocol.record.ClusterRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides the removal of indices: by a deletion, an alias action, or a restore that replaces them. */
public final class IndexDeletion {
    private IndexDeletion() {}

    /** The deletion of an unfinished restore brings back the index that it was to replace. */
    public static Decision delete(ClusterState state, DeleteIndexCommand command) {
        List<IndexMetadata> indices = new ArrayList<>();
        command.getIndexUuidsList().forEach(uuid -> state.indexByUuid(uuid).ifPresent(indices::add));
        indices.forEach(index -> DataStreamChanges.checkNotWriteIndex(state, index));
        if (command.hasManagedRevision()) {
            indices.forEach(index -> StoredObjectChanges.checkRevision(
                    index.getName(), index.getManaged().getRevision(), command.getManagedRevision()));
        }
        List<Decision.Decider> steps = new ArrayList<>();
        command.getDataStreamsList().forEach(name -> indices.addAll(DataStreams.backingIndices(state, name)));
        indices.forEach(index -> Snapshots.replacedBy(state, index)
                .filter(earlier -> !command.getDataStreamsList()
                        .contains(earlier.getBacking().getDataStream()))
                .ifPresent(earlier -> steps.add(next -> bringBack(next, earlier))));
        checkRemovable(state, indices, "delete");
        steps.addFirst(_ -> new Decision(indices.stream().map(Decision::remove).toList()));
        return Decision.inSequence(state, steps);
    }

    /**
     * Frees the name of a closed index for a restore. The index stays, like the source of a split in place, until all
     * restored primaries have started. That needs space for both, but a damaged snapshot destroys nothing.
     */
    public static Decision replace(ClusterState state, IndexMetadata index, String successorUuid) {
        checkRemovable(state, List.of(index), "replace");
        InPlaceSplit.checkNotRunning(index);
        Optional<IndexMetadata> earlier = Snapshots.replacedBy(state, index);
        ClusterRecord retired = Decision.put(earlier.orElse(index).toBuilder()
                .setSplit(Split.newBuilder().setPhase(Split.Phase.RETIRED).setPartnerUuid(successorUuid))
                .build());
        return earlier.isPresent() ? Decision.of(Decision.remove(index), retired) : Decision.of(retired);
    }

    /** Undoes {@link #replace}. Another index may have taken the name of an alias, or its writes. */
    public static Decision bringBack(ClusterState state, IndexMetadata index) {
        IndexMetadata.Builder listed = index.toBuilder().clearSplit();
        index.getAliasesMap().forEach((alias, metadata) -> {
            try {
                AliasChanges.checkNew(state, alias, metadata, index.getName());
            } catch (SearchException taken) {
                listed.removeAliases(alias);
            }
        });
        return Decision.of(Decision.put(listed.build()));
    }

    /** @throws SearchException if a snapshot, or the target of a resize that stays, still has to read an index */
    static void checkRemovable(ClusterState state, List<IndexMetadata> indices, String verb) {
        IndexCreation.checkNotInSnapshot(state, indices, verb);
        Set<String> uuids = indices.stream().map(IndexMetadata::getUuid).collect(Collectors.toSet());
        long targets = state.table().recovering().stream()
                .filter(uuid -> !uuids.contains(uuid))
                .flatMap(uuid -> state.indexByUuid(uuid).stream())
                .filter(index -> !index.hasSplit()
                        && uuids.contains(index.getRecoverySource().getIndexUuid()))
                .count();
        if (targets > 0) { // their names may be hidden from the user
            throw Resize.illegalState("cannot " + verb
                    + " the source of an unfinished resize; wait for its targets or delete them, targets [" + targets
                    + "]");
        }
    }
}
