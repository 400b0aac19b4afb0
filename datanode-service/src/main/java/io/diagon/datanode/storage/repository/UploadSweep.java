package io.diagon.datanode.storage.repository;

import com.google.protobuf.Empty;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Incarnations;
import io.diagon.cluster.ShardKey;
import io.diagon.cluster.Snapshots;
import io.diagon.cluster.Uploads;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.RecoverySource;
import io.diagon.protocol.snapshot.OperationResult;
import io.diagon.protocol.snapshot.Snapshot;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.storage.BlobStore;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the uploaded blobs that a record calls garbage. The record is the tombstone of the index, or a later upload
 * or term of the shard in this incarnation. A blob without such a record is unknown, and stays.
 *
 * <p>The sweep lists the blobs first, and then reads the roots: the blobs that nodes have open, the recorded manifests,
 * the snapshots, and the manifests of dangling indices. Garbage that has left all roots is never named again.
 */
public final class UploadSweep {
    private static final Logger LOG = LoggerFactory.getLogger(UploadSweep.class);
    private static final String DELETED = "deleted";

    /** The cluster, as one operation on a repository sees it. */
    public interface Cluster {
        /**
         * Returns a state that is newer than the call. Throws unless it is still the turn of the operation, so no
         * snapshot runs meanwhile.
         */
        ClusterState claim();

        /** The blobs that shards, scrolls and points in time read. Throws if a node does not answer. */
        Set<String> openBlobs(String prefix);
    }

    private enum Verdict {
        GARBAGE,
        IN_USE,
        UNKNOWN
    }

    private final BlobRepository repository;
    /** Without their indices. */
    private final List<Snapshot> snapshots = new ArrayList<>();

    private final Set<String> manifestsOfSnapshots = new HashSet<>();
    /** The shards that have a blob. */
    private final Set<ShardKey> uploaded = new HashSet<>();

    private final Set<String> tombstones;

    private UploadSweep(BlobRepository repository) {
        this.repository = repository;
        repository.forEachSnapshot(_ -> true, snapshot -> {
            snapshots.add(SnapshotCache.headerOf(snapshot));
            Snapshots.shards(snapshot).forEach(shard -> manifestsOfSnapshots.add(shard.getManifest()));
        });
        this.tombstones = tombstones(repository);
    }

    /**
     * @param nowMillis since the epoch
     * @throws SearchException if a root cannot be read, or the cluster is not the owner. No upload is deleted then.
     */
    public static OperationResult run(BlobRepository repository, Cluster cluster, long nowMillis) {
        ClusterState before = cluster.claim();
        return new UploadSweep(repository).sweep(before, cluster, nowMillis);
    }

    /** The uuids of the deleted indices, as the repository has them. */
    static Set<String> tombstones(BlobRepository repository) {
        return repository.blobs(DELETED).stream()
                .map(blob -> blob.name().substring(DELETED.length() + 1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private OperationResult sweep(ClusterState before, Cluster cluster, long nowMillis) {
        repository.ownership().require();
        OperationResult.Builder result = OperationResult.newBuilder().addAllStoredTombstones(storeTombstones(before));
        List<BlobStore.Blob> candidates = candidates(before);
        if (uploaded.isEmpty() && tombstones.isEmpty()) {
            return result.build();
        }
        Set<String> open = cluster.openBlobs(UploadName.INDICES);
        ClusterState state = cluster.claim();
        requireKnownRoots(state);
        candidates.removeIf(roots(state).or(blob -> open.contains(blob.name())));

        Map<Verdict, List<BlobStore.Blob>> judged =
                candidates.stream().collect(Collectors.groupingBy(blob -> judge(state, blob)));
        List<BlobStore.Blob> garbage = new ArrayList<>(judged.getOrDefault(Verdict.GARBAGE, List.of()));
        Predicate<ShardKey> isDangling = shard -> !hasRoot(state, shard) && !isDeleted(state, shard.indexUuid());
        Predicate<ShardKey> isDamaged = shard -> state.indexByUuid(shard.indexUuid())
                .filter(index -> Uploads.of(index, shard.number()).getCheck().getDamagedCount() > 0)
                .isPresent();
        if (!garbage.isEmpty() && uploaded.stream().anyMatch(isDangling.or(isDamaged))) {
            // The clone of a deleted index may be dangling.
            Set<String> shared = UploadedIndices.blobs(repository, isDangling, isDamaged);
            garbage.removeIf(blob -> shared.contains(blob.name()));
        }
        Set<String> withBlobs = uploaded.stream().map(ShardKey::indexUuid).collect(Collectors.toSet());
        tombstones.stream()
                .filter(uuid -> !withBlobs.contains(uuid) || !isDeleted(state, uuid))
                .forEach(uuid -> garbage.add(new BlobStore.Blob(DELETED + "/" + uuid, 0, "")));
        List<BlobStore.Blob> due = GarbageRecords.update(repository, state, garbage, nowMillis);
        repository.delete(due);

        List<BlobStore.Blob> unknown = judged.getOrDefault(Verdict.UNKNOWN, List.of());
        if (!unknown.isEmpty()) {
            LOG.warn(
                    "repository [{}] keeps [{}] unknown blobs, such as [{}]",
                    repository.name(),
                    unknown.size(),
                    unknown.getFirst().name());
        }
        return BlobUsage.withDeleted(
                result.setWaitingBlobs(garbage.size() - due.size()).setUnknownBlobs(unknown.size()), due);
    }

    private List<String> storeTombstones(ClusterState state) {
        List<String> uuids = state.snapshots().getTombstonesMap().entrySet().stream()
                .filter(tombstone -> tombstone.getValue().equals(repository.name()))
                .map(Map.Entry::getKey)
                .toList();
        for (String uuid : uuids) {
            if (state.indexByUuid(uuid).isEmpty() && tombstones.add(uuid)) {
                repository.write(DELETED + "/" + uuid, Empty.getDefaultInstance());
            }
        }
        return uuids;
    }

    /** This first look at the roots only keeps the list short. */
    private List<BlobStore.Blob> candidates(ClusterState state) {
        Predicate<BlobStore.Blob> isNamed = roots(state);
        Predicate<BlobStore.Blob> isCandidate = blob -> {
            UploadName.of(blob.name()).ifPresent(name -> uploaded.add(name.shard()));
            return blob.name().startsWith(UploadName.INDICES + "/") && !isNamed.test(blob);
        };
        List<BlobStore.Blob> candidates = new ArrayList<>(
                repository.call(UploadName.INDICES, store -> store.list(UploadName.INDICES, isCandidate)));
        repository.call(UploadName.INDICES, BlobStore::listUploads).stream()
                .filter(isCandidate)
                .forEach(candidates::add);
        return candidates;
    }

    /** The terms of another incarnation say nothing: it may have acknowledged writes that this one never got. */
    private Verdict judge(ClusterState state, BlobStore.Blob blob) {
        UploadName name = UploadName.of(blob.name()).orElse(null);
        if (name == null) {
            return Verdict.UNKNOWN;
        }
        String uuid = name.shard().indexUuid();
        if (isDeleted(state, uuid)) {
            return Verdict.GARBAGE;
        }
        if (!name.clusterUuid().equals(state.clusterUuid())
                || (state.indexByUuid(uuid).isEmpty() && !state.snapshots().containsTombstones(uuid))) {
            return Verdict.UNKNOWN;
        }
        return isOwn(state, uuid) && name.isFinished(state, 0) ? Verdict.GARBAGE : Verdict.IN_USE;
    }

    /** A restore of the masters or an import may have brought a deleted index back. */
    private boolean isDeleted(ClusterState state, String uuid) {
        return tombstones.contains(uuid) && state.indexByUuid(uuid).isEmpty();
    }

    /** A repository with another name may have the same location. */
    private boolean isOwn(ClusterState state, String uuid) {
        return state.indexByUuid(uuid)
                .map(Uploads::repository)
                .filter(repository.name()::equals)
                .isPresent();
    }

    /** An imported shard has none if all its uploads are damaged. */
    private boolean hasRoot(ClusterState state, ShardKey shard) {
        return isOwn(state, shard.indexUuid())
                && state.indexByUuid(shard.indexUuid()).orElseThrow().containsUploads(shard.number());
    }

    private void requireKnownRoots(ClusterState state) {
        if (!Incarnations.isRecorded(state)) {
            throw blocked("finish the upgrade first");
        }
        for (Snapshot snapshot : snapshots) {
            if (snapshot.getState() == Snapshot.State.FAILED) {
                throw blocked("a snapshot cannot be read [" + snapshot.getName() + "]");
            }
        }
        indices(state).filter(index -> isInheriting(state, index)).findFirst().ifPresent(index -> {
            throw blocked("an index is being filled from its source [" + index.getName() + "]");
        });
    }

    /** A restored or resized shard names the blobs of its source, and records its first manifest before it starts. */
    private boolean isInheriting(ClusterState state, IndexMetadata index) {
        RecoverySource source = index.getRecoverySource();
        boolean isSourceSafe = source.hasSnapshot()
                && (!source.getSnapshot().getRepository().equals(repository.name())
                        || snapshots.stream()
                                .map(Snapshot::getUuid)
                                .anyMatch(source.getSnapshot().getUuid()::equals));
        return !isSourceSafe
                && source.getShardsList().stream()
                        .flatMap(shard -> state.primary(index.getUuid(), shard).stream())
                        .anyMatch(primary -> !primary.getNodeId().isEmpty());
    }

    private SearchException blocked(String reason) {
        return new SearchException(ErrorCode.SNAPSHOT, "[" + repository.name() + "] cannot sweep uploads: " + reason);
    }

    private Stream<IndexMetadata> indices(ClusterState state) {
        return state.allIndices().stream().filter(index -> isOwn(state, index.getUuid()));
    }

    private Predicate<BlobStore.Blob> roots(ClusterState state) {
        Predicate<String> isNamed = repository.manifestBlobs.namedBy(
                repository.files(),
                Stream.concat(
                                indices(state)
                                        .flatMap(index -> index.getUploadsMap().values().stream())
                                        .map(ShardUpload::getManifest),
                                manifestsOfSnapshots.stream())
                        .filter(name -> name.startsWith(UploadName.INDICES + "/"))
                        .collect(Collectors.toSet()));
        return blob -> isNamed.test(blob.name());
    }
}
