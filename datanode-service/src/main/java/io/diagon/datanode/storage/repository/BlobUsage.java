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

/** Finds the blobs that the snapshots of a repository use, to delete the others or to verify these. */
public final class BlobUsage {
    private static final int MAX_ANOMALIES = 1000;
    private static final List<String> DIRECTORIES =
            List.of(BlobRepository.SHARDS, BlobRepository.METADATA, BlobRepository.SNAPSHOTS);

    private final BlobRepository repository;
    private final List<BlobStore.Blob> present = new ArrayList<>();
    private final Set<String> used = new HashSet<>();
    private final Set<String> manifests = new HashSet<>();
    private final Map<BlobLocation, ViewFile> files = new HashMap<>();
    /** Prefixes of the blobs that a damaged snapshot or manifest may use. */
    private final Set<String> uncertain = new HashSet<>();

    private final List<String> anomalies = new ArrayList<>();
    private final List<String> snapshotUuids = new ArrayList<>();

    /** Lists the blobs before the snapshots. So a snapshot that ends in between loses no blob. */
    private BlobUsage(BlobRepository repository) {
        this.repository = repository;
        for (String directory : DIRECTORIES) {
            present.addAll(repository.blobs(directory));
        }
        repository.call(BlobRepository.SHARDS, BlobStore::listUploads).stream()
                .filter(upload -> DIRECTORIES.stream().anyMatch(upload.name()::startsWith))
                .filter(upload -> !BlobRepository.isNested(upload.name()))
                .forEach(present::add);
        repository.forEachSnapshot(this::add);
    }

    private void add(Snapshot snapshot) {
        snapshotUuids.add(snapshot.getUuid());
        used.add(BlobRepository.SNAPSHOTS + "/" + snapshot.getUuid());
        used.add(BlobRepository.METADATA + "/" + snapshot.getUuid());
        if (snapshot.getState() == Snapshot.State.FAILED) {
            uncertain.add(BlobRepository.SHARDS);
        }
        Snapshots.shards(snapshot)
                .map(ShardSnapshot::getManifest)
                .filter(name -> !name.isEmpty() && manifests.add(name))
                .forEach(name -> {
                    try {
                        Manifest manifest = repository.files().manifest(name);
                        manifest.blobs().forEach(used::add);
                        ViewFiles.all(manifest.view()).forEach(file -> files.put(file.getLocation(), file));
                    } catch (SearchException damaged) {
                        anomalies.add(damaged.toFailure().getReason());
                        uncertain.add(
                                damaged.code() == ErrorCode.UNSUPPORTED_FORMAT
                                        ? BlobRepository.SHARDS
                                        : name.substring(0, name.lastIndexOf('/') + 1));
                    }
                });
    }

    private List<BlobStore.Blob> unused() {
        return present.stream()
                .filter(blob -> !blob.uploadId().isEmpty()
                        || (!used.contains(blob.name()) && uncertain.stream().noneMatch(blob.name()::startsWith)))
                .toList();
    }

    /** Deletes snapshots, and then all blobs that no snapshot and no index uses. */
    public static OperationResult delete(
            BlobRepository repository, SnapshotDeletion deletion, UploadSweep.Cluster cluster) {
        repository.delete(deletion.getUuidsList().stream()
                .map(uuid -> new BlobStore.Blob(BlobRepository.SNAPSHOTS + "/" + uuid, 0, ""))
                .toList());
        List<BlobStore.Blob> unused = deletion.getOnlyUploads() ? List.of() : new BlobUsage(repository).unused();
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
        BlobUsage usage = new BlobUsage(repository);
        for (String uuid : usage.snapshotUuids) {
            usage.check(() -> repository.snapshot(uuid));
            usage.check(() -> repository.metadata(uuid));
        }
        for (ViewFile file : usage.files.values()) {
            try {
                usage.check(() -> repository.files().download(file, directory, _ -> {}));
            } finally {
                var _ = directory.resolve(file.getName()).toFile().delete();
            }
        }
        return IntegrityResponse.newBuilder()
                .setSnapshots(usage.snapshotUuids.size())
                .setBlobs(usage.used.size())
                .setBytes(usage.files.values().stream()
                        .mapToLong(ViewFile::getBytes)
                        .sum())
                .addAllAnomalies(usage.anomalies.stream().limit(MAX_ANOMALIES).toList())
                .setUnusedBlobs(usage.unused().size())
                .build();
    }

    private void check(Runnable read) {
        try {
            read.run();
        } catch (SearchException damaged) {
            if (damaged.code() != ErrorCode.REPOSITORY) {
                throw damaged;
            }
            anomalies.add(damaged.toFailure().getReason());
        }
    }
}
