package io.diagon.master.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.Snapshots;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.snapshot.Repository;
import org.junit.jupiter.api.Test;

class RepositoryChangesTest {
    private static Repository repository(String type, String setting, String value) {
        return Repository.newBuilder()
                .setName("r")
                .setType(type)
                .putSettings(setting, value)
                .build();
    }

    @Test
    void aTypeOfAModuleWaitsForTheEndOfTheUpgrade() {
        ClusterState old = ClusterState.of(ClusterStateMessage.newBuilder()
                .setClusterUuid("c")
                .setVersion(1)
                .setFeatureLevel(FeatureLevels.OLDEST)
                .build());
        assertThatThrownBy(() -> RepositoryChanges.put(old, repository("gcs", "bucket", "a")))
                .hasMessageContaining("finish the upgrade first");
    }

    @Test
    void anotherCloudOrContainerIsAnotherLocation() {
        assertThat(Snapshots.location(repository("gcs", "bucket", "a")))
                .isNotEqualTo(Snapshots.location(repository("s3", "bucket", "a")));
        assertThat(Snapshots.location(repository("azure", "container", "a")))
                .isNotEqualTo(Snapshots.location(repository("azure", "container", "b")));
    }
}
