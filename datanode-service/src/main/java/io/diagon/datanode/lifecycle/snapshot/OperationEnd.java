package io.diagon.datanode.lifecycle.snapshot;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.Snapshots;
import io.diagon.datanode.storage.repository.BlobRanges;
import io.diagon.datanode.storage.repository.BlobRepository;
import io.diagon.datanode.storage.repository.BlobUsage;
import io.diagon.datanode.storage.repository.Manifest;
import io.diagon.datanode.storage.repository.UploadSweep;
import io.diagon.datanode.storage.repository.UploadedIndices;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.GlobalState;
import io.diagon.protocol.repository.SnapshotMetadata;
import io.diagon.protocol.snapshot.OperationResult;
import io.diagon.protocol.snapshot.RepositoryOperation;
import io.diagon.protocol.snapshot.ShardSnapshot;
import io.diagon.protocol.snapshot.Snapshot;
import io.diagon.protocol.snapshot.SnapshotClone;
import io.diagon.protocol.snapshot.SnapshotCreation;
import io.diagon.protocol.view.ViewFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/** The last step of an operation on a repository, which one node does. A second node may repeat it. */
final class OperationEnd {
    private static final int PARALLEL_READS = 16;
    private static final int READ_ATTEMPTS = 6;

    private static final String BLOB_IS_MISSING = "a blob of the snapshot is missing";

    private OperationEnd() {}

    static OperationResult run(
            ClusterState state, RepositoryOperation operation, BlobRepository repository, UploadSweep.Cluster cluster) {
        if (operation.hasDelete()) {
            return BlobUsage.delete(repository, operation.getDelete(), cluster);
        }
        if (operation.hasTakeOver()) {
            ClusterState claimed = cluster.claim();
            if (!operation.getTakeOver().getAcceptDataLoss()) {
                UploadedIndices.requireUpToDate(repository, claimed);
            }
            repository.ownership().takeOver();
            return OperationResult.getDefaultInstance();
        }
        List<Snapshot> existing = repository.headers();
        if (existing.stream().noneMatch(other -> other.getUuid().equals(operation.getId()))) {
            Snapshot.Builder snapshot;
            SnapshotMetadata metadata;
            if (operation.hasCreate()) {
                snapshot = operation.getCreate().getSnapshot().toBuilder();
                metadata = metadata(state, operation.getCreate());
            } else {
                SnapshotClone clone = operation.getClone();
                Snapshot source = existing.stream()
                        .filter(other -> other.getUuid().equals(clone.getSourceUuid()))
                        .findFirst()
                        .map(header -> repository.snapshot(header.getUuid()))
                        .orElseThrow(() -> Snapshots.missing(operation.getRepository(), clone.getSourceUuid()));
                Set<String> names = Set.copyOf(clone.getIndicesList());
                snapshot = source.toBuilder()
                        .setName(clone.getName())
                        .clearMetadata() // the policy of the source must not delete the clone
                        .setUuid(operation.getId())
                        .clearIndices()
                        .addAllIndices(source.getIndicesList().stream()
                                .filter(index -> names.contains(index.getName()))
                                .toList());

                SnapshotMetadata all = repository.metadata(source.getUuid());
                metadata = all.toBuilder()
                        .clearIndices()
                        .addAllIndices(all.getIndicesList().stream()
                                .filter(index -> names.contains(index.getName()))
                                .toList())
                        .build();
            }
            if (existing.stream().anyMatch(other -> other.getName().equals(snapshot.getName()))) {
                throw Snapshots.duplicate(operation.getRepository(), snapshot.getName());
            }
            failIncompleteShards(repository, snapshot);
            boolean isWhole = Snapshots.shards(snapshot.build())
                    .allMatch(shard -> shard.getFailure().isEmpty());
            if (operation.hasClone()
                    && Snapshots.shards(snapshot.build())
                            .anyMatch(shard -> shard.getFailure().equals(BLOB_IS_MISSING))) {
                throw new SearchException(ErrorCode.REPOSITORY, BLOB_IS_MISSING);
            }
            cluster.claim();
            repository.add(
                    snapshot.setState(isWhole ? Snapshot.State.SUCCESS : Snapshot.State.PARTIAL)
                            .setEndMillis(System.currentTimeMillis())
                            .build(),
                    metadata);
        }
        return OperationResult.getDefaultInstance();
    }

    /** A node without the shared volume writes into a directory of its own, and finds its blobs there. */
    private static void failIncompleteShards(BlobRepository repository, Snapshot.Builder snapshot) {
        Set<String> complete = Snapshots.shards(snapshot.build())
                .map(ShardSnapshot::getManifest)
                .gather(Gatherers.mapConcurrent(
                        PARALLEL_READS,
                        name -> !name.isEmpty() && Manifest.inTurn(name, () -> isComplete(repository, name))
                                ? name
                                : ""))
                .collect(Collectors.toSet());
        snapshot.getIndicesBuilderList().stream()
                .flatMap(index -> index.getShardsBuilderList().stream())
                .filter(shard -> !complete.contains(shard.getManifest()))
                .forEach(shard -> shard.clearManifest().setFailure(BLOB_IS_MISSING));
    }

    /** An outage is no damage, so a long one fails the operation, and not the shard. */
    private static boolean isComplete(BlobRepository repository, String manifest) {
        ViewFile file = Manifest.file(manifest);
        for (int attempt = 1; ; attempt++) {
            try {
                Optional<byte[]> bytes = new BlobRanges(repository, () -> {}, _ -> {}).read(file);
                return bytes.isPresent()
                        && repository.files().isComplete(repository.files().parse(manifest, bytes.get()));
            } catch (IOException damaged) {
                return false;
            } catch (SearchException e) {
                if (e.code() != ErrorCode.REPOSITORY || attempt == READ_ATTEMPTS) {
                    throw e;
                }
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(attempt));
            }
        }
    }

    /** The state is newer than all commits, so its mappings have all their fields, and its level all their formats. */
    private static SnapshotMetadata metadata(ClusterState state, SnapshotCreation creation) {
        SnapshotMetadata.Builder metadata = SnapshotMetadata.newBuilder()
                .addAllSecurity(creation.getSecurityList())
                .setFeatureLevel(FeatureLevels.inBlob(state.featureLevel()));
        creation.getSnapshot()
                .getIndicesList()
                .forEach(index -> metadata.addIndices(state.indexByUuid(index.getUuid()).orElseThrow().toBuilder()
                        .clearUploads()));
        if (creation.getSnapshot().getIncludeGlobalState()) {
            GlobalState.Builder global =
                    metadata.getGlobalBuilder().putAllPersistentSettings(state.persistentSettings());
            state.objects().all().forEach(object -> object.addTo(global));
        }
        return metadata.build();
    }
}
