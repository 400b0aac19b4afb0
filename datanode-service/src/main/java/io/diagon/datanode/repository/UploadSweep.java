package io.diagon.datanode.repository;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Snapshots;
import io.diagon.cluster.Uploads;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.snapshot.ShardSnapshot;
import io.diagon.protocol.snapshot.Snapshot;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.storage.BlobStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the unreferenced uploaded blobs. It lists the blobs first, and then reads the roots: the blobs that nodes have open, the recorded
 * manifests, and the snapshots. A blob of a finished upload that has left all roots is never named again. If a root is unknown, nothing is garbage.
 */
public final class UploadSweep {
    /** The cluster, as one operation on a repository sees it. */
    public interface Cluster {
        /** Returns a state that is newer than the call. Throws unless it is still the turn of the operation, so no snapshot runs meanwhile. */
        ClusterState claim();

        /** The blobs that shards, scrolls and points in time read. Throws if a node does not answer. */
        Set<String> openBlobs(String prefix);
    }

    private UploadSweep() {}

    static List<BlobStore.Blob> garbage(BlobRepository repository, Cluster cluster) {
        ClusterState before = cluster.claim();
        String root = UploadName.root(before, repository.name());
        List<Snapshot> snapshots = repository.list();
        // This first look at the roots only keeps the list short.
        Predicate<String> wasNamed = roots(repository, before, snapshots);
        List<BlobStore.Blob> candidates =
                new ArrayList<>(repository.call(root, store -> store.list(root, blob -> !wasNamed.test(blob.name()))));
        repository.call(root, BlobStore::listUploads).stream()
                .filter(upload -> upload.name().startsWith(root + "/"))
                .forEach(candidates::add);
        if (candidates.isEmpty()) {
            return List.of();
        }
        Set<String> open = cluster.openBlobs(root);
        ClusterState state = cluster.claim();
        // A restored or resized shard names the blobs of its source, and records its first manifest before it starts.
        if (indices(repository, state)
                        .anyMatch(index -> index.getRecoverySource().getShardsCount() > 0)
                || snapshots.stream().anyMatch(snapshot -> snapshot.getState() == Snapshot.State.FAILED)) {
            return List.of();
        }
        Predicate<String> isNamed = roots(repository, state, snapshots).or(open::contains);
        return candidates.stream()
                .filter(blob -> !isNamed.test(blob.name())
                        && UploadName.of(blob.name())
                                .filter(upload -> upload.isFinished(state))
                                .isPresent())
                .toList();
    }

    private static Stream<IndexMetadata> indices(BlobRepository repository, ClusterState state) {
        return state.allIndices().stream()
                .filter(index -> Uploads.repository(index).equals(repository.name()));
    }

    private static Predicate<String> roots(BlobRepository repository, ClusterState state, List<Snapshot> snapshots) {
        return repository.manifestBlobs.namedBy(
                repository.files(),
                Stream.concat(
                                indices(repository, state)
                                        .flatMap(index -> index.getUploadsMap().values().stream())
                                        .map(ShardUpload::getManifest),
                                snapshots.stream().flatMap(Snapshots::shards).map(ShardSnapshot::getManifest))
                        .filter(name -> name.startsWith(UploadName.root(state, repository.name()) + "/"))
                        .collect(Collectors.toSet()));
    }
}
