package io.diagon.master.snapshot;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.DataStreams;
import io.diagon.cluster.Snapshots;
import io.diagon.cluster.StoredObject;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.index.ClusterSettingsChange;
import io.diagon.master.index.IndexCreation;
import io.diagon.master.index.IndexDeletion;
import io.diagon.master.index.MappingRules;
import io.diagon.master.index.StoredObjectChanges;
import io.diagon.master.index.TemplateChanges;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.GlobalState;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.cluster.PutTemplateCommand;
import io.diagon.protocol.cluster.RestoreCommand;
import io.diagon.protocol.cluster.UpdateClusterSettingsCommand;
import io.diagon.protocol.lifecycle.Policy;
import io.diagon.protocol.lifecycle.RecoverySource;
import io.diagon.settings.ClusterSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Decides a restore. The indices and the global state enter the cluster state together; then the primaries read their
 * files.
 */
public final class Restore {
    private Restore() {}

    /** @param uuids one for each index */
    public static Decision decide(ClusterState state, RestoreCommand command, List<String> uuids, long nowMillis) {
        List<Decision.Decider> steps = new ArrayList<>(globalState(command.getGlobal(), nowMillis));
        for (int i = 0; i < uuids.size(); i++) {
            IndexMetadata index = command.getIndices(i).toBuilder()
                    .setUuid(uuids.get(i))
                    .addPrimaryTerms(highestUsedTerm(state, command.getIndices(i)))
                    .build();
            steps.add(next -> removeClosed(next, index));
            steps.add(next -> add(next, index, nowMillis));
        }
        return Decision.inSequence(state, steps);
    }

    /**
     * A restore uses sequence numbers again, so it needs a new term. A deleted index has left no terms, but each one
     * after the snapshot took a version of the state.
     */
    private static long highestUsedTerm(ClusterState state, IndexMetadata saved) {
        return Math.max(
                IndexCreation.highestTerm(saved) + state.version(),
                IndexCreation.highestTerm(state.indices().getOrDefault(saved.getName(), saved)));
    }

    private static Decision removeClosed(ClusterState state, IndexMetadata index) {
        IndexMetadata existing = state.indices().get(index.getName());
        if (existing == null) {
            return Decision.NOTHING;
        }
        if (existing.getState() == IndexMetadata.State.OPEN) {
            throw refused(
                    index,
                    "cannot restore index [" + index.getName()
                            + "] because an open index with same name already exists in the cluster. "
                            + "Either close or delete the existing index or restore the index under a different name "
                            + "by providing a rename pattern and replacement name");
        }
        if (Snapshots.isRemote(index)) {
            throw refused(index, "a remote snapshot cannot replace the closed index [" + index.getName() + "]");
        }
        if (index.getRecoverySource().getShardsCount() < index.getNumberOfShards()) {
            throw refused(
                    index, "cannot restore partial index [" + index.getName() + "] because such index already exists");
        }
        return IndexDeletion.replace(state, existing, index.getUuid());
    }

    private static Decision add(ClusterState state, IndexMetadata index, long nowMillis) {
        RecoverySource.Snapshot source = index.getRecoverySource().getSnapshot();
        var _ = Snapshots.repository(state, source.getRepository());
        if (state.snapshots().getOperationsList().stream()
                .anyMatch(operation -> operation.getDelete().getUuidsList().contains(source.getUuid()))) {
            throw refused(index, "cannot restore a snapshot while it is being deleted");
        }
        IndexCreation.checkFreeName(state, index.getName());
        if (index.hasBacking()
                && DataStreams.backingIndices(state, index.getBacking().getDataStream())
                        .isEmpty()) {
            IndexCreation.checkFreeName(state, index.getBacking().getDataStream());
        }
        MappingRules.checkRestored(index.getMapping()); // whoever can write to the repository can craft it
        IndexMetadata.Builder restored = index.toBuilder();
        if (restored.getRecoverySource().getShardsCount() == 0 && !source.getRemote()) {
            restored.clearRecoverySource();
        }
        if (restored.hasRestorePoint()) {
            restored.getRestorePointBuilder()
                    .setUuid(index.getUuid())
                    .setEpoch(index.getEpoch())
                    .setMillis(nowMillis);
        }
        return IndexCreation.add(state, restored, "NEW_INDEX_RESTORED", nowMillis);
    }

    /** Entries of the cluster with other names stay. */
    private static List<Decision.Decider> globalState(GlobalState global, long nowMillis) {
        List<Decision.Decider> steps = new ArrayList<>();
        steps.add(state -> ClusterSettingsChange.update(
                state,
                UpdateClusterSettingsCommand.newBuilder()
                        .putAllPersistent(ClusterSettings.portable(global.getPersistentSettingsMap()))
                        .build()));
        // The kind of the component templates sorts first, and composable templates need them.
        StoredObject.allOf(global)
                .sorted(Comparator.comparing(StoredObject::kind))
                .forEach(object -> steps.add(state -> put(state, object, nowMillis)));
        return steps;
    }

    private static Decision put(ClusterState state, StoredObject object, long nowMillis) {
        if (object.value() instanceof IndexTemplate template) {
            return TemplateChanges.put(
                    state, PutTemplateCommand.newBuilder().setTemplate(template).build());
        }
        // The templates of a policy apply to the indices that are created from now on, as after any other change.
        return StoredObjectChanges.put(
                state,
                object.value() instanceof Policy policy && policy.getKind() == Policy.Kind.INDEX
                        ? StoredObject.of(
                                policy.toBuilder().setUpdatedMillis(nowMillis).build())
                        : object);
    }

    private static SearchException refused(IndexMetadata index, String reason) {
        RecoverySource.Snapshot source = index.getRecoverySource().getSnapshot();
        return new SearchException(
                ErrorCode.SNAPSHOT_RESTORE,
                "[" + source.getRepository() + ":" + source.getName() + "/" + source.getUuid() + "] " + reason);
    }
}
