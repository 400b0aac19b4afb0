package io.diagon.datanode.lifecycle.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ClusterStateBuilder;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.protocol.record.RecordBatch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateFileTest {
    @TempDir
    private Path data;

    private static ClusterState withIndex(ClusterState state, int number) {
        return ClusterStateBuilder.apply(
                state,
                RecordBatch.newBuilder()
                        .addRecords(ClusterRecord.newBuilder()
                                .setIndexPut(IndexMetadata.newBuilder()
                                        .setName("index-" + number)
                                        .setUuid("uuid-" + number)))
                        .build(),
                1);
    }

    private static ClusterState first() {
        return ClusterState.of(ClusterStateMessage.newBuilder()
                .setClusterUuid("cluster")
                .setTerm(1)
                .setVersion(1)
                .build());
    }

    @Test
    void everyWrittenStateIsReadBackAlsoIfSomeWereSkipped() {
        StateFile file = new StateFile(data.resolve("cluster-state"));
        ClusterState state = first();
        for (int number = 0; number < 100; number++) {
            state = withIndex(state, number);
            if (number % 3 != 0) {
                file.write(state);
                assertThat(new StateFile(data.resolve("cluster-state")).read()).isEqualTo(state);
            }
        }
    }

    @Test
    void aChangeIsAppendedAndATornOneIsIgnored() throws Exception {
        ClusterState before = first();
        for (int number = 0; number < 1000; number++) {
            before = withIndex(before, number);
        }
        StateFile file = new StateFile(data.resolve("cluster-state"));
        Path path = data.resolve("cluster-state");
        file.write(before);
        long size = Files.size(path);

        file.write(withIndex(before, 1000));

        byte[] content = Files.readAllBytes(path);
        assertThat(content.length - size).isBetween(1L, 100L);
        Files.write(path, Arrays.copyOf(content, content.length - 1));
        assertThat(new StateFile(data.resolve("cluster-state")).read()).isEqualTo(before);
    }

    @Test
    void aNodeThatIsFarBehindOrOfAnotherClusterGetsTheWholeState() {
        ClusterState state = first();
        for (int number = 0; number < 1500; number++) {
            state = withIndex(state, number);
        }
        assertThat(state.updateFor("cluster", state.version() - 2).getChangesList())
                .hasSize(2);
        assertThat(state.updateFor("cluster", 1).hasState()).isTrue();
        assertThat(state.updateFor("another", state.version() - 2).hasState()).isTrue();
    }
}
