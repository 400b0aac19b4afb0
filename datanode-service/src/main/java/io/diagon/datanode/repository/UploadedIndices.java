package io.diagon.datanode.repository;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Uploads;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.DanglingIndicesResponse;
import io.diagon.protocol.cluster.InSyncCopies;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.settings.IndexSettings;
import io.diagon.storage.BlobStore;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the indices that other clusters have uploaded to a repository, for a cluster that has lost all its disks. */
public final class UploadedIndices {
    private static final Logger LOG = LoggerFactory.getLogger(UploadedIndices.class);
    private static final int PARALLEL_READS = 16;

    private record Listed(UploadName name, BlobStore.Blob blob) {}

    private UploadedIndices() {}

    /** Each shard is idle, with its highest manifest. A shard without one starts empty. */
    public static DanglingIndicesResponse list(BlobRepository repository, ClusterState state) {
        Map<String, Map<Integer, List<Listed>>> byIndex = repository
                .call(
                        UploadName.INDICES,
                        store -> store.list(
                                UploadName.INDICES, blob -> blob.name().contains("-" + ShardFiles.MANIFEST + "-")))
                .stream()
                .flatMap(blob -> UploadName.of(blob.name()).map(name -> new Listed(name, blob)).stream())
                // The sweep may be deleting the blobs of an index that this cluster has deleted.
                .filter(listed -> !listed.name.root().startsWith(UploadName.INDICES + "/" + state.clusterUuid() + "/")
                        && state.indexByUuid(listed.name.shard().indexUuid()).isEmpty())
                .sorted(Comparator.comparingLong((Listed listed) -> listed.name.term())
                        .thenComparingLong(listed -> listed.name.number())
                        .reversed())
                .collect(Collectors.groupingBy(
                        listed -> listed.name.shard().indexUuid(),
                        Collectors.groupingBy(listed -> listed.name.shard().number())));
        DanglingIndicesResponse.Builder response = DanglingIndicesResponse.newBuilder();
        byIndex.values().stream()
                .gather(Gatherers.mapConcurrent(PARALLEL_READS, shards -> index(repository, shards)))
                .flatMap(Optional::stream)
                .forEach(index -> response.addIndicesBuilder().setMetadata(index));
        return response.build();
    }

    private static Optional<IndexMetadata> index(BlobRepository repository, Map<Integer, List<Listed>> shards) {
        Map<Integer, Manifest> manifests = new HashMap<>();
        try {
            shards.forEach(
                    (shard, listed) -> manifests.put(shard, repository.files().manifest(listed.getFirst().blob)));
        } catch (SearchException e) {
            LOG.warn(
                    "uploaded index can not be read; delete a damaged blob to get the upload before it: {}",
                    e.getMessage());
            return Optional.empty();
        }
        IndexMetadata.Builder index = manifests.values().stream()
                .map(manifest -> manifest.content().getIndex())
                .max(Comparator.comparingLong(IndexMetadata::getMappingVersion)
                        .thenComparingLong(IndexMetadata::getSettingsVersion)
                        .thenComparingLong(IndexMetadata::getAliasesVersion))
                .orElseThrow()
                .toBuilder()
                .putSettings(IndexSettings.REPOSITORY.name(), repository.name());
        manifests.forEach((shard, manifest) -> index.putUploads(
                shard, Uploads.idle(manifest.name(), manifest.content().getSummary())));
        for (int shard = 0; shard < IndexSettings.SHARDS.in(index.getSettingsMap()); shard++) {
            List<Listed> listed = shards.get(shard);
            index.addPrimaryTerms(listed == null ? 0 : listed.getFirst().name.term())
                    .addInSync(InSyncCopies.getDefaultInstance());
        }
        return Optional.of(index.build());
    }
}
