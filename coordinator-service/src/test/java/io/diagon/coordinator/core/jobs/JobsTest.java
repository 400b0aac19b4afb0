package io.diagon.coordinator.core.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.ClusterState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JobsTest {
    private final List<String> started = new ArrayList<>();
    private Instant now = Instant.EPOCH;
    private String oldest = "self";
    private final Jobs jobs = new Jobs(this::state, "self", () -> now, Runnable::run);

    @Test
    void aJobRunsOnceInEachIntervalAlsoAfterAFailure() {
        schedule(object -> {
            started.add(object);
            throw new SearchException(ErrorCode.VERSION_CONFLICT, "");
        });
        for (int hour = 0; hour < 49; hour++) {
            jobs.tick();
            now = now.plus(Duration.ofHours(1));
        }

        assertThat(started).hasSize(3);
    }

    @Test
    void onlyTheOldestCoordinatorRunsTheJobsOfTheCluster() {
        schedule(started::add);
        jobs.scheduleLocally("local", Duration.ofDays(1), _ -> started.add("local"));
        oldest = "other";
        jobs.tick();
        assertThat(started).containsExactly("local");

        oldest = "self";
        jobs.tick();
        assertThat(started).containsExactly("local", "a");
    }

    private void schedule(Consumer<String> work) {
        jobs.schedule("daily", _ -> Duration.ofDays(1), _ -> Stream.of("a"), work);
    }

    private ClusterState state() {
        return ClusterState.of(ClusterStateMessage.newBuilder()
                .addNodes(Node.newBuilder().setId(oldest).addRoles(NodeRole.COORDINATOR))
                .build());
    }
}
