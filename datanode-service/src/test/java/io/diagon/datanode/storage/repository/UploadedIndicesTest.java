package io.diagon.datanode.storage.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Incarnations;
import io.diagon.cluster.Uploads;
import io.diagon.datanode.base.settings.DataNodeSettings;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.snapshot.Repository;
import io.diagon.protocol.snapshot.RepositoryScan;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.protocol.upload.ViewSummary;
import io.diagon.settings.IndexSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UploadedIndicesTest {
    private static final String UPLOADS = "indices/old/bucket/logs/0/";

    @Test
    void aRepeatedScanIgnoresTheUploadsBeforeItsFirstResult(@TempDir Path bucket) throws IOException {
        Path shard = Files.createDirectories(bucket.resolve("diagon/" + UPLOADS));
        Files.createFile(shard.resolve("1-5-manifest-0"));
        Files.createFile(shard.resolve("1-6-manifest-0"));
        IndexMetadata.Builder index = IndexMetadata.newBuilder()
                .setName("logs")
                .setUuid("logs")
                .setNumberOfShards(1)
                .putSettings(IndexSettings.REPOSITORY.name(), "bucket")
                .addPrimaryTerms(1 + Incarnations.SKIPPED_TERMS)
                .putUploads(
                        0,
                        Uploads.idle(
                                Manifest.name(UPLOADS + "1-6-manifest-0", 0, 0), ViewSummary.getDefaultInstance()));
        ClusterState state = ClusterState.of(ClusterStateMessage.newBuilder()
                .setClusterUuid("new")
                .setAdoptedUuid("old")
                .addIndices(index)
                .build());
        Repository definition = Repository.newBuilder()
                .setName("bucket")
                .setType("fs")
                .putSettings("location", bucket.toString())
                .build();
        RepositoryScan scan = RepositoryScan.newBuilder()
                .setSkippedTerms(Incarnations.SKIPPED_TERMS)
                .build();

        try (Repositories repositories = new Repositories(
                new DataNodeSettings.SnapshotStorage(List.of(bucket), List.of(), Map.of(), 0, false), () -> state)) {
            assertThat(UploadedIndices.scan(repositories.get(definition), state, scan))
                    .isEmpty();
        }
    }

    @Test
    void aBucketWithUploadsNeedsItsDirectoryAtTheFirstFeatureLevelToo(@TempDir Path mountPoint) {
        Repository definition = Repository.newBuilder()
                .setName("bucket")
                .setType("fs")
                .putSettings("location", mountPoint.toString())
                .build();
        ClusterState state = ClusterState.of(ClusterStateMessage.newBuilder()
                .setFeatureLevel(1)
                .addIndices(IndexMetadata.newBuilder()
                        .setName("logs")
                        .setUuid("logs")
                        .putSettings(IndexSettings.REPOSITORY.name(), "bucket")
                        .putUploads(0, ShardUpload.getDefaultInstance()))
                .build());

        try (Repositories repositories = new Repositories(
                new DataNodeSettings.SnapshotStorage(List.of(mountPoint), List.of(), Map.of(), 0, false),
                () -> state)) {
            BlobRepository bucket = repositories.get(definition);
            assertThatThrownBy(bucket.ownership()::require).hasMessageContaining("is missing");
            assertThatThrownBy(() -> UploadedIndices.scan(bucket, state, RepositoryScan.getDefaultInstance()))
                    .hasMessageContaining("is missing");
        }
    }
}
