package io.diagon.coordinator.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.MasterClient;
import io.diagon.coordinator.http.RestCalls;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.dsl.json.Json;
import io.diagon.membership.MasterAddresses;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.CommandResponse;
import io.diagon.protocol.cluster.MasterServiceGrpc;
import io.diagon.protocol.cluster.PendingTask;
import io.diagon.protocol.cluster.PendingTasksRequest;
import io.diagon.protocol.cluster.PendingTasksResponse;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PendingTasksTest {
    private static final ClusterState STATE = ClusterState.of(ClusterStateMessage.newBuilder()
            .setClusterUuid("cluster")
            .setVersion(1)
            .build());

    /** A master with two commands in its queue, until a request waits for them. */
    private static final class BusyMaster extends MasterServiceGrpc.MasterServiceImplBase {
        private volatile List<PendingTask> tasks = List.of(
                PendingTask.newBuilder()
                        .setSource("create_index")
                        .setTimeInQueueMillis(1500)
                        .build(),
                PendingTask.newBuilder().setSource("put_mapping").build());

        @Override
        public void listPendingTasks(PendingTasksRequest request, StreamObserver<PendingTasksResponse> observer) {
            observer.onNext(PendingTasksResponse.newBuilder().addAllTasks(tasks).build());
            observer.onCompleted();
        }

        @Override
        public void execute(ClusterCommand command, StreamObserver<CommandResponse> observer) {
            tasks = List.of();
            observer.onNext(CommandResponse.getDefaultInstance());
            observer.onCompleted();
        }
    }

    private final ClusterStateWatcher watcher =
            new ClusterStateWatcher((_, _) -> Optional.of(STATE), Duration.ofMinutes(1), false);
    private final MasterClient master = new MasterClient(
            MasterAddresses.of(List.of("127.0.0.1:1")),
            _ -> InProcessChannelBuilder.forName("pending").directExecutor().build(),
            watcher);
    private final RestCalls calls = new RestCalls(new HealthEndpoint(watcher, master));
    private Server server;

    @BeforeEach
    void start() throws IOException {
        server = InProcessServerBuilder.forName("pending")
                .directExecutor()
                .addService(new BusyMaster())
                .build()
                .start();
        watcher.refresh();
    }

    @AfterEach
    void stop() {
        watcher.close();
        master.close();
        server.shutdownNow();
    }

    private long health(String query, String member) {
        return calls.json(RestMethod.GET, "/_cluster/health" + query, "")
                .required(member)
                .asLong();
    }

    private void connect() {
        watcher.start();
        while (!watcher.isConnected()) {
            Thread.yield();
        }
    }

    @Test
    void healthHasTheQueueOfTheMaster() {
        connect();
        assertThat(health("", "number_of_pending_tasks")).isEqualTo(2);
        assertThat(health("", "task_max_waiting_in_queue_millis")).isEqualTo(1500);
    }

    @Test
    void healthWaitsForTheQueue() {
        connect();
        assertThat(health("?wait_for_events=languid", "number_of_pending_tasks"))
                .isZero();
    }

    @Test
    void queueIsUnknownWithoutAMaster() {
        assertThat(health("", "number_of_pending_tasks")).isEqualTo(-1);
    }

    @Test
    void tasksAreListed() {
        assertThat(calls.json(RestMethod.GET, "/_cluster/pending_tasks", "").valuesAt("tasks.source"))
                .map(Json::asText)
                .containsExactly("create_index", "put_mapping");
    }
}
