package io.diagon.coordinator.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.ClusterState;
import io.diagon.protocol.cluster.ClusterStateMessage;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterStateWatcherTest {
    @Test
    void aWaitReturnsTheStateThatMetItsConditionAndNoLaterOne() {
        try (ClusterStateWatcher watcher = new ClusterStateWatcher((_, _) -> Optional.empty(), Duration.ZERO, false)) {
            watcher.accept(state(1));
            Optional<ClusterState> met = watcher.awaitState(
                    state -> {
                        watcher.accept(state(2));
                        return state.version() == 1;
                    },
                    Duration.ZERO);

            assertThat(met.map(ClusterState::version)).contains(1L);
            assertThat(watcher.awaitState(state -> state.version() == 1, Duration.ZERO))
                    .isEmpty();
        }
    }

    private static ClusterState state(long version) {
        return ClusterState.of(ClusterStateMessage.newBuilder()
                .setClusterUuid("cluster")
                .setVersion(version)
                .build());
    }
}
