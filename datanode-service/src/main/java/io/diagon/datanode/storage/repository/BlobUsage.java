package io.diagon.datanode.storage.repository;

import io.diagon.cluster.Snapshots;
import io.diagon.engine.ViewFiles;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.repository.IntegrityResponse;
import io.diagon.protocol.snapshot.OperationResult;
import io.diagon.protocol.snapshot.ShardSnapshot;
import io.diagon.protocol.snapshot.Snapshot;
import io.diagon.protocol.snapshot.SnapshotDeletion;
import io.diagon.protocol.view.BlobLocation;
import io.diagon.protocol.view.ViewFile;
import io.diagon.storage.BlobStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the blobs that the snapshots of a repository use, to delete the others or to verify these. It holds a hash of
 * each used blob, and the names of the manifests and of the unused blobs. A collision only keeps a blob.
 */
public final class BlobUsage {
    private static final int MAX_ANOMALIES = 1000;
    private static final List<String> DIRECTORIES =
            List.of(BlobRepository.SHARDS, BlobRepository.METADATA, BlobRepository.SNAPSHOTS);
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 3;
    /** The heap of an entry of a set with a number, and of one with a name. */
    private static final int HASH_BYTES = 64;

    private static final int NAME_BYTES = 200;

    private final BlobRepository repository;
    /** Null unless they are verified. */
    private final @Nullable Map<BlobLocation, ViewFile> files;

    private final Set<Long> used = new HashSet<>();
    private final Set<String> manifests = new HashSet<>();
    /** Prefixes of the blobs that a damaged snapshot or manifest may use. */
    private final Set<String> uncertain = new HashSet<>();

    private final List<String> anomalies = new ArrayList<>();
    private final Set<String> snapshotUuids = new HashSet<>();
    private long freeBytes;

    /** @param maxBytes of heap. Above that, {@link #findUnused} fails with SNAPSHOT */
    BlobUsage(BlobRepository repository, long maxBytes, @Nullable Map<BlobLocation, ViewFile> files) {
        this.repository = repository;
        this.freeBytes = maxBytes;
        this.files = files;
    }

    /** Reads the snapshots again after the listing, so one that ends meanwhile loses no blob. */
    List<BlobStore.Blob> findUnused() {
        addNewSnapshots(); // only keeps the list short
        List<BlobStore.Blob> unused = new ArrayList<>();
        for (String directory : DIRECTORIES) {
            unused.addAll(repository.blobs(directory, blob -> {
                boolean isUnused = !mayBeUsed(blob);
                take(isUnused ? NAME_BYTES : 0);
                return isUnused;
            }));
        }
        List<BlobStore.Blob> uploads = repository.call(BlobRepository.SHARDS, BlobStore::listUploads);
        addNewSnapshots();
        unused.removeIf(this::mayBeUsed);
        uploads.stream()
                .filter(upload -> DIRECTORIES.stream().anyMatch(upload.name()::startsWith))
                .filter(upload -> !BlobRepository.isNested(upload.name()))
                .forEach(unused::add);
        return unused;
    }

    private boolean mayBeUsed(BlobStore.Blob blob) {
        return used.contains(ManifestBlobs.hash(blob.name()))
                || uncertain.stream().anyMatch(blob.name()::startsWith);
    }

    private void addNewSnapshots() {
        repository.forEachSnapshot(uuid -> !snapshotUuids.contains(uuid), this::add);
    }

    private void add(Snapshot snapshot) {
        snapshotUuids.add(snapshot.getUuid());
        use(BlobRepository.SNAPSHOTS + "/" + snapshot.getUuid());
        use(BlobRepository.METADATA + "/" + snapshot.getUuid());
        if (snapshot.getState() == Snapshot.State.FAILED) {
            uncertain.add(BlobRepository.SHARDS);
        }
        Snapshots.shards(snapshot)
                .map(ShardSnapshot::getManifest)
                .filter(name -> !name.isEmpty() && manifests.add(name))
                .forEach(this::addManifest);
    }

    private void addManifest(String name) {
        take(NAME_BYTES);
        Manifest manifest;
        try {
            manifest = repository.files().manifest(name);
        } catch (SearchException damaged) {
            report(damaged);
            uncertain.add(
                    damaged.code() == ErrorCode.UNSUPPORTED_FORMAT
                            ? BlobRepository.SHARDS
                            : name.substring(0, name.lastIndexOf('/') + 1));
            return;
        }
        manifest.blobs().forEach(this::use);
        for (ViewFile file : ViewFiles.all(manifest.view())) {
            if (files != null && files.put(file.getLocation(), file) == null) {
                take(3 * NAME_BYTES);
            }
        }
    }

    private void use(String blob) {
        take(used.add(ManifestBlobs.hash(blob)) ? HASH_BYTES : 0);
    }

    private void take(long bytes) {
        freeBytes -= bytes;
        if (freeBytes < 0) {
            throw new SearchException(
                    ErrorCode.SNAPSHOT,
                    "[" + repository.name() + "] has too many blobs for the heap of the oldest data node");
        }
    }

    private void report(SearchException damaged) {
        if (anomalies.size() < MAX_ANOMALIES) {
            anomalies.add(damaged.toFailure().getReason());
        }
    }

    /** Deletes snapshots, and then all blobs that no snapshot and no index uses. */
    public static OperationResult delete(
            BlobRepository repository, SnapshotDeletion deletion, UploadSweep.Cluster cluster) {
        repository.delete(deletion.getUuidsList().stream()
                .map(uuid -> new BlobStore.Blob(BlobRepository.SNAPSHOTS + "/" + uuid, 0, ""))
                .toList());
        List<BlobStore.Blob> unused =
                deletion.getOnlyUploads() ? List.of() : new BlobUsage(repository, MAX_BYTES, null).findUnused();
        cluster.claim(); // after the listing, so the list has no blob of a later snapshot
        repository.delete(unused);
        return withDeleted(
                deletion.getUuidsCount() == 0
                        ? UploadSweep.run(repository, cluster, System.currentTimeMillis()).toBuilder()
                        : OperationResult.newBuilder(),
                unused);
    }

    static OperationResult withDeleted(OperationResult.Builder result, List<BlobStore.Blob> blobs) {
        return result.setDeletedBlobs(result.getDeletedBlobs() + blobs.size())
                .setDeletedBytes(result.getDeletedBytes()
                        + blobs.stream().mapToLong(BlobStore.Blob::bytes).sum())
                .build();
    }

    /** Reads every blob that a snapshot uses. One file at a time is in the directory. */
    public static IntegrityResponse verify(BlobRepository repository, Path directory) {
        Map<BlobLocation, ViewFile> files = new HashMap<>();
        BlobUsage usage = new BlobUsage(repository, MAX_BYTES, files);
        int unused = usage.findUnused().size();
        for (String uuid : usage.snapshotUuids) {
            usage.check(() -> repository.snapshot(uuid));
            usage.check(() -> repository.metadata(uuid));
        }
        for (ViewFile file : files.values()) {
            try {
                usage.check(() -> repository.files().download(file, directory, _ -> {}));
            } finally {
                var _ = directory.resolve(file.getName()).toFile().delete();
            }
        }
        return IntegrityResponse.newBuilder()
                .setSnapshots(usage.snapshotUuids.size())
                .setBlobs(usage.used.size())
                .setBytes(files.values().stream().mapToLong(ViewFile::getBytes).sum())
                .addAllAnomalies(usage.anomalies)
                .setUnusedBlobs(unused)
                .build();
    }

    private void check(Runnable read) {
        try {
            read.run();
        } catch (SearchException damaged) {
            if (damaged.code() != ErrorCode.REPOSITORY) {
                throw damaged;
            }
            report(damaged);
        }
    }
}
