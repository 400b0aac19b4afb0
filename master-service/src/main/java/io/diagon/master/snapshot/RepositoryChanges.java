package io.diagon.master.snapshot;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Snapshots;
import io.diagon.cluster.Uploads;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.master.index.ClusterSettingsChange;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.UpdateClusterSettingsCommand;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.protocol.snapshot.Repository;
import io.diagon.protocol.snapshot.SnapshotState;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.RepositorySettings;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Decides the registration and removal of repositories. The blobs of a repository stay when it is removed. */
public final class RepositoryChanges {
    private RepositoryChanges() {}

    /** Rejects a change of a repository in use. One with uploads cannot move or become read-only. */
    public static Decision put(ClusterState state, Repository repository) {
        RepositorySettings.check(repository);
        if (RepositorySettings.needsModule(repository) && state.featureLevel() < FeatureLevels.VERSION_1_1) {
            throw RepositorySettings.invalid(
                    repository, "finish the upgrade first: version 1.0 lacks the type [" + repository.getType() + "]");
        }
        Repository known = state.snapshots().getRepositoriesMap().get(repository.getName());
        if (repository.equals(known)) {
            return Decision.NOTHING;
        }
        checkUnused(state, repository.getName());
        if (known != null
                && (!Snapshots.location(known).equals(Snapshots.location(repository))
                        || RepositorySettings.READONLY.in(repository.getSettingsMap()))) {
            checkNoUploads(state, repository.getName());
        }
        return decision(state.snapshots().toBuilder().putRepositories(repository.getName(), repository));
    }

    /**
     * Registers the repository of the masters' configuration. A cluster that has no setting for it uploads its new
     * indices there.
     */
    public static Decision putDefault(ClusterState state, Repository repository) {
        String setting = ClusterSettings.DEFAULT_REPOSITORY.name();
        UpdateClusterSettingsCommand command = UpdateClusterSettingsCommand.newBuilder()
                .putPersistent(setting, repository.getName())
                .build();
        return state.settings().containsKey(setting)
                ? put(state, repository)
                : Decision.inSequence(
                        state,
                        List.of(
                                before -> put(before, repository),
                                next -> ClusterSettingsChange.update(next, command)));
    }

    /** Fails if a matching repository is in use or has uploads. A pattern may match nothing; a name must exist. */
    public static Decision delete(ClusterState state, String pattern) {
        if (!Wildcards.isPattern(pattern)) {
            var _ = Snapshots.repository(state, pattern);
        }
        SnapshotState.Builder next = state.snapshots().toBuilder();
        for (String name : state.snapshots().getRepositoriesMap().keySet()) {
            if (Wildcards.matches(pattern, name)) {
                checkUnused(state, name);
                checkNoUploads(state, name);
                next.removeRepositories(name)
                        .removeSweptMillis(name)
                        .removeInheritedFrom(name)
                        .removeUsedLocations(name);
                removeTombstones(next, name);
            }
        }
        return decision(next);
    }

    /** Gives a dangling index of a repository a tombstone, so that the sweep deletes its blobs. */
    public static Decision deleteUploads(ClusterState state, IndexMetadata index) {
        return decision(state.snapshots().toBuilder()
                .putTombstones(
                        index.getUuid(),
                        Snapshots.repository(state, Uploads.repository(index)).getName()));
    }

    static void removeTombstones(SnapshotState.Builder state, String repository) {
        Map.copyOf(state.getTombstonesMap()).forEach((uuid, name) -> {
            if (name.equals(repository)) {
                state.removeTombstones(uuid);
            }
        });
    }

    private static void checkUnused(ClusterState state, String name) {
        if (state.snapshots().getOperationsList().stream()
                        .anyMatch(operation -> operation.getRepository().equals(name) && !operation.hasScan())
                || readers(state)
                        .anyMatch(index -> index.getRecoverySource()
                                .getSnapshot()
                                .getRepository()
                                .equals(name))) {
            throw inUse(name);
        }
    }

    private static void checkNoUploads(ClusterState state, String name) {
        if (ClusterSettings.DEFAULT_REPOSITORY.in(state.settings()).equals(name)
                || state.snapshots().getOperationsList().stream()
                        .anyMatch(operation -> operation.getRepository().equals(name))
                || state.allIndices().stream().map(Uploads::repository).anyMatch(name::equals)) {
            throw inUse(name);
        }
    }

    private static SearchException inUse(String name) {
        return new SearchException(
                ErrorCode.ILLEGAL_INDEX_STATE,
                "trying to modify or unregister repository that is currently used [" + name + "]");
    }

    /** The indices that are being restored, and those that search a snapshot. */
    static Stream<IndexMetadata> readers(ClusterState state) {
        return state.allIndices().stream()
                .filter(index -> index.getRecoverySource().hasSnapshot())
                .filter(index -> Snapshots.isRemote(index)
                        || state.shards(index.getUuid()).stream()
                                .anyMatch(copy -> copy.getPrimary()
                                        && !ShardCopies.isActive(copy)
                                        && !Snapshots.hasFailedForGood(index, copy)));
    }

    static Decision decision(SnapshotState.Builder next) {
        return Decision.of(ClusterRecord.newBuilder().setSnapshotsPut(next).build());
    }
}
