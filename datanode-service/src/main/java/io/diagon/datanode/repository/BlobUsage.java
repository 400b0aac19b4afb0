package io.diagon.datanode.repository;

import io.diagon.cluster.Snapshots;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.repository.IntegrityResponse;
import io.diagon.protocol.repository.ShardManifest;
import io.diagon.protocol.snapshot.OperationResult;
import io.diagon.protocol.snapshot.ShardSnapshot;
import io.diagon.protocol.snapshot.Snapshot;
import io.diagon.storage.BlobStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the blobs that the snapshots of a repository use, to delete the others or to verify these. */
public final class BlobUsage {
    private static final int MAX_ANOMALIES = 1000;

    private final BlobRepository repository;
    private final List<BlobStore.Blob> present = new ArrayList<>();
    private final Set<String> used = new HashSet<>();
    private final Map<String, ShardManifest.File> files = new HashMap<>();
    /** Prefixes of the blobs that a damaged snapshot or manifest may use. */
    private final Set<String> uncertain = new HashSet<>();

    private final List<String> anomalies = new ArrayList<>();
    private final List<Snapshot> snapshots;

    /** Lists the blobs before the snapshots. So a snapshot that ends in between loses no blob. */
    private BlobUsage(BlobRepository repository) {
        this.repository = repository;
        for (String directory : List.of(BlobRepository.SHARDS, BlobRepository.METADATA, BlobRepository.SNAPSHOTS)) {
            present.addAll(repository.call(directory, store -> store.list(directory)));
        }
        present.addAll(repository.call(BlobRepository.SHARDS, BlobStore::listUploads));
        snapshots = repository.list();
        snapshots.forEach(this::add);
    }

    private void add(Snapshot snapshot) {
        used.add(BlobRepository.SNAPSHOTS + "/" + snapshot.getUuid());
        used.add(BlobRepository.METADATA + "/" + snapshot.getUuid());
        if (snapshot.getState() == Snapshot.State.FAILED) {
            uncertain.add(BlobRepository.SHARDS);
        }
        Snapshots.shards(snapshot)
                .map(ShardSnapshot::getManifest)
                .filter(name -> !name.isEmpty() && used.add(name))
                .forEach(name -> {
                    try {
                        repository.manifest(name).getFilesList().forEach(file -> files.put(file.getBlob(), file));
                    } catch (SearchException damaged) {
                        anomalies.add(damaged.toFailure().getReason());
                        uncertain.add(name.substring(0, name.lastIndexOf('/') + 1));
                    }
                });
    }

    private List<BlobStore.Blob> unused() {
        return present.stream()
                .filter(blob -> !blob.uploadId().isEmpty()
                        || (!used.contains(blob.name())
                                && !files.containsKey(blob.name())
                                && uncertain.stream().noneMatch(blob.name()::startsWith)))
                .toList();
    }

    /**
     * Deletes snapshots, and then all blobs that no snapshot uses.
     *
     * @param claim throws unless it is still the turn of this deletion. It runs after the listing, so the list has no blob of a later snapshot.
     */
    public static OperationResult delete(BlobRepository repository, List<String> uuids, Runnable claim) {
        repository.delete(uuids.stream()
                .map(uuid -> new BlobStore.Blob(BlobRepository.SNAPSHOTS + "/" + uuid, 0, ""))
                .toList());
        List<BlobStore.Blob> unused = new BlobUsage(repository).unused();
        claim.run();
        repository.delete(unused);
        return OperationResult.newBuilder()
                .setDeletedBlobs(unused.size())
                .setDeletedBytes(
                        unused.stream().mapToLong(BlobStore.Blob::bytes).sum())
                .build();
    }

    /** Reads every blob that a snapshot uses. */
    public static IntegrityResponse verify(BlobRepository repository) {
        BlobUsage usage = new BlobUsage(repository);
        for (Snapshot snapshot : usage.snapshots) {
            usage.check(() -> repository.snapshot(snapshot.getUuid()));
            usage.check(() -> repository.metadata(snapshot.getUuid()));
        }
        usage.files
                .values()
                .forEach(file -> usage.check(() ->
                        repository.files().read(file, 0, file.getChecksumsCount(), (_, _) -> repository.pause(0))));
        return IntegrityResponse.newBuilder()
                .setSnapshots(usage.snapshots.size())
                .setBlobs((long) usage.used.size() + usage.files.size())
                .setBytes(usage.files.values().stream()
                        .mapToLong(ShardManifest.File::getBytes)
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
