package io.diagon.master.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.cluster.ClusterState;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.snapshot.Repository;
import io.diagon.protocol.snapshot.RepositoryOperation;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RepositoryOperationsTest {
    private static RepositoryOperation snapshot(String id, int indices) {
        RepositoryOperation.Builder operation =
                RepositoryOperation.newBuilder().setId(id).setRepository("r");
        var snapshot = operation.getCreateBuilder().getSnapshotBuilder().setName(id);
        IntStream.range(0, indices).forEach(i -> snapshot.addIndicesBuilder().setName("i".repeat(250) + i));
        return operation.build();
    }

    private static ClusterState running(RepositoryOperation operation) {
        ClusterStateMessage.Builder state = ClusterStateMessage.newBuilder();
        state.getSnapshotsBuilder()
                .putRepositories("r", Repository.newBuilder().setName("r").build())
                .addOperations(operation);
        return ClusterState.of(state.build());
    }

    @Test
    void onlyADeletionJoinsALargeQueue() {
        RepositoryOperation.Builder abort =
                RepositoryOperation.newBuilder().setId("abort").setRepository("r");
        abort.getDeleteBuilder().addUuids("first");
        ClusterState large = running(snapshot("first", 10_000));

        assertThat(RepositoryOperations.start(running(snapshot("first", 1000)), snapshot("second", 0), 0)
                        .records())
                .hasSize(1);
        assertThatThrownBy(() -> RepositoryOperations.start(large, snapshot("second", 0), 0))
                .hasMessageContaining("too many indices");
        assertThat(RepositoryOperations.start(large, abort.build(), 0).records())
                .hasSize(1);
    }
}
