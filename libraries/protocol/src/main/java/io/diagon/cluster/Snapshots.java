package io.diagon.cluster;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.snapshot.Repository;
import io.diagon.protocol.snapshot.RepositoryOperation;
import io.diagon.protocol.snapshot.ShardSnapshot;
import io.diagon.protocol.snapshot.Snapshot;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.RepositorySettings;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Questions about the repositories and the running snapshots in a cluster state. */
public final class Snapshots {
    private Snapshots() {}

    /** Fails with REPOSITORY_MISSING if no repository has this exact name. */
    public static Repository repository(ClusterState state, String name) {
        Repository repository = state.snapshots().getRepositoriesMap().get(name);
        if (repository == null) {
            throw new SearchException(ErrorCode.REPOSITORY_MISSING, "[" + name + "] missing");
        }
        return repository;
    }

    /** Creates a SNAPSHOT_MISSING error for the caller to throw. */
    public static SearchException missing(String repository, String snapshot) {
        return new SearchException(ErrorCode.SNAPSHOT_MISSING, "[" + repository + ":" + snapshot + "] is missing");
    }

    /** Creates the INVALID_SNAPSHOT_NAME error for a name that the repository has already. */
    public static SearchException duplicate(String repository, String snapshot) {
        return new SearchException(
                ErrorCode.INVALID_SNAPSHOT_NAME,
                "[" + repository + ":" + snapshot + "] Invalid snapshot name [" + snapshot
                        + "], snapshot with the same name already exists");
    }

    /** The first operation of each location. Repositories with different names may have the same location. */
    public static List<RepositoryOperation> running(ClusterState state) {
        Set<List<String>> busy = new HashSet<>();
        // A scan only reads, and may fail for long. So it holds up only its own repository.
        Set<String> scanned = new HashSet<>();
        return state.snapshots().getOperationsList().stream()
                .filter(operation -> operation.hasScan()
                        ? scanned.add(operation.getRepository())
                        : !scanned.contains(operation.getRepository())
                                && busy.add(queueOf(repository(state, operation.getRepository()))))
                .toList();
    }

    /** Whether the repository of the index may have newer uploads than the state, so that its primaries must wait. */
    public static boolean awaitsScan(ClusterState state, IndexMetadata index) {
        return ShardCopies.hasStarted(index)
                && state.snapshots().getOperationsList().stream()
                        .anyMatch(operation ->
                                operation.hasScan() && operation.getRepository().equals(Uploads.repository(index)));
    }

    /**
     * Repositories that may have the same blobs share a queue. Only data nodes can resolve a path, so all file
     * repositories do.
     */
    public static List<String> queueOf(Repository repository) {
        Map<String, String> settings = repository.getSettingsMap();
        return List.of(
                RepositorySettings.BUCKET.in(settings),
                RepositorySettings.CONTAINER.in(settings),
                RepositorySettings.BASE_PATH.in(settings).replace("/", ""));
    }

    /** Repositories with equal locations have the same blobs. */
    public static List<String> location(Repository repository) {
        Map<String, String> settings = repository.getSettingsMap();
        return List.of(
                repository.getType(),
                RepositorySettings.LOCATION.in(settings),
                RepositorySettings.BUCKET.in(settings),
                RepositorySettings.CONTAINER.in(settings),
                RepositorySettings.BASE_PATH.in(settings));
    }

    /** The snapshots that are being made or wait for their turn. */
    public static List<Snapshot> inProgress(ClusterState state, String repository) {
        return state.snapshots().getOperationsList().stream()
                .filter(operation ->
                        operation.hasCreate() && operation.getRepository().equals(repository))
                .map(operation -> operation.getCreate().getSnapshot())
                .toList();
    }

    /** Whether the shard has a manifest or has failed. */
    public static boolean isDone(ShardSnapshot shard) {
        return !shard.getManifest().isEmpty() || !shard.getFailure().isEmpty();
    }

    /** The shards of all indices of the snapshot, including unfinished and failed ones. */
    public static Stream<ShardSnapshot> shards(Snapshot snapshot) {
        return snapshot.getIndicesList().stream().flatMap(index -> index.getShardsList().stream());
    }

    /** The closed index that stays, unlisted, while the restore of this one is unfinished. */
    public static Optional<IndexMetadata> replacedBy(ClusterState state, IndexMetadata index) {
        return state.table().unlisted().values().stream()
                .filter(other -> index.getRecoverySource().getShardsCount() > 0
                        && other.getSplit().getPartnerUuid().equals(index.getUuid()))
                .findFirst();
    }

    /** Whether the index searches a snapshot without restoring it. */
    public static boolean isRemote(IndexMetadata index) {
        return index.getRecoverySource().getSnapshot().getRemote();
    }

    /** Whether the master has stopped trying to allocate the copy. */
    public static boolean hasFailedForGood(IndexMetadata index, ShardRouting copy) {
        return copy.getState() == ShardRouting.State.UNASSIGNED
                && copy.getFailedAllocations() >= Math.max(1, IndexSettings.MAX_RETRIES.in(index.getSettingsMap()));
    }
}
