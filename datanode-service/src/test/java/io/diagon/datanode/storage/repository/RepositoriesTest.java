package io.diagon.datanode.storage.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.cluster.ClusterState;
import io.diagon.datanode.base.settings.DataNodeSettings;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.repository.SnapshotMetadata;
import io.diagon.protocol.snapshot.Repository;
import io.diagon.protocol.snapshot.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RepositoriesTest {
    private static final Repository REGISTERED = definition("registered");

    private static Repository definition(String name) {
        return Repository.newBuilder()
                .setName(name)
                .setType("fs")
                .putSettings("location", name)
                .build();
    }

    private static Repositories open(Path directory) {
        ClusterStateMessage.Builder state = ClusterStateMessage.newBuilder();
        state.getSnapshotsBuilder().putRepositories(REGISTERED.getName(), REGISTERED);
        return new Repositories(
                new DataNodeSettings.SnapshotStorage(List.of(directory), List.of(), Map.of(), 0, false),
                () -> ClusterState.of(state.build()));
    }

    @Test
    void onlyTheLastUnregisteredRepositoriesStayOpen(@TempDir Path directory) {
        try (Repositories repositories = open(directory)) {
            BlobRepository registered = repositories.get(REGISTERED);
            List<BlobRepository> tried = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                tried.add(repositories.get(definition("tried" + i)));
            }

            assertThat(repositories.get(definition("tried98"))).isSameAs(tried.get(98));
            assertThat(repositories.get(definition("tried0"))).isNotSameAs(tried.getFirst());
            assertThat(repositories.get(REGISTERED)).isSameAs(registered);
        }
    }

    @Test
    void theSearchForUnusedBlobsFailsAboveItsHeap(@TempDir Path directory) {
        try (Repositories repositories = open(directory)) {
            BlobRepository repository = repositories.get(REGISTERED);
            for (int i = 0; i < 20; i++) {
                repository.write("metadata/" + i, Snapshot.getDefaultInstance());
            }

            assertThat(new BlobUsage(repository, 100_000, null).findUnused()).hasSize(20);
            assertThatThrownBy(() -> new BlobUsage(repository, 1000, null).findUnused())
                    .hasMessageContaining("too many blobs");
        }
    }

    @Test
    void metadataCostTheHeapOfTheirObjects(@TempDir Path directory) {
        SnapshotMetadata metadata = SnapshotMetadata.newBuilder()
                .addAllIndices(Collections.nCopies(1000, IndexMetadata.getDefaultInstance()))
                .build();
        try (Repositories repositories = open(directory)) {
            BlobRepository repository = repositories.get(REGISTERED);
            repository.write("metadata/u", metadata);

            assertThat(repository.metadata("u")).isEqualTo(metadata);
            assertThatThrownBy(() -> repository.metadata("u", MemoryAccount.upTo(10L * metadata.getSerializedSize())))
                    .hasMessageContaining("Data too large");
        }
    }

    @Test
    void aSnapshotAboveTheCacheIsReadAgainAndKeepsItsBlobsIfThatFails(@TempDir Path directory) throws IOException {
        Snapshot.Builder huge = Snapshot.newBuilder().setName("s").setUuid("u").setState(Snapshot.State.SUCCESS);
        huge.addIndicesBuilder().setName("i".repeat((int) (Runtime.getRuntime().maxMemory() / 50)));
        try (Repositories repositories = open(directory)) {
            BlobRepository repository = repositories.get(REGISTERED);
            repository.write("snapshots/u", huge.build());
            assertThat(repository.headers()).containsExactly(huge.clearIndices().build());

            Files.writeString(directory.resolve("registered/diagon/snapshots/u"), "damaged");

            List<Snapshot.State> forDeletion = new ArrayList<>();
            repository.forEachSnapshot(_ -> true, snapshot -> forDeletion.add(snapshot.getState()));
            assertThat(forDeletion).containsExactly(Snapshot.State.FAILED);
        }
    }
}
