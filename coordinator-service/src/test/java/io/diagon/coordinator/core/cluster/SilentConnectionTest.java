package io.diagon.coordinator.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.coordinator.core.cluster.NodeClient.CallLimits;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.node.NodeFetchRequest;
import io.diagon.protocol.node.NodeResponse;
import io.diagon.protocol.node.ShardSearchServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node answers on the connection of one event loop, and not on that of the other. */
class SilentConnectionTest {
    private final List<Server> servers = new ArrayList<>();
    private int loop;

    private ManagedChannel connect(boolean answers) throws IOException {
        String name = InProcessServerBuilder.generateName();
        servers.add(InProcessServerBuilder.forName(name)
                .directExecutor()
                .addService(new ShardSearchServiceGrpc.ShardSearchServiceImplBase() {
                    @Override
                    public void fetch(NodeFetchRequest request, StreamObserver<NodeResponse> observer) {
                        if (answers) {
                            observer.onNext(NodeResponse.getDefaultInstance());
                            observer.onCompleted();
                        }
                    }
                })
                .build()
                .start());
        return InProcessChannelBuilder.forName(name).directExecutor().build();
    }

    @AfterEach
    void stop() {
        servers.forEach(Server::shutdownNow);
    }

    private CompletableFuture<?> fetch(NodeClient client, int onLoop, boolean hasOtherCopies) {
        loop = onLoop;
        return client.fetch(Node.getDefaultInstance(), NodeFetchRequest.getDefaultInstance(), hasOtherCopies)
                .response();
    }

    @Test
    @Timeout(60)
    void itsCallsFailOverAndLaterOnesAvoidIt() throws Exception {
        ManagedChannel silent = connect(false);
        ManagedChannel healthy = connect(true);
        Duration hour = Duration.ofHours(1);
        try (NodeConnections connections = new NodeConnections(List.of(_ -> silent, _ -> healthy), () -> loop)) {
            NodeClient client = new NodeClient(
                    connections,
                    new CallLimits(hour, Duration.ofMillis(40), 10, 10, 20, 5, 50, hour),
                    new NodeLoad(),
                    new NodeCallMetrics(new SimpleMeterRegistry()));
            CompletableFuture<?> lost = fetch(client, 0, true);
            while (!lost.isDone() && !Thread.currentThread().isInterrupted()) {
                fetch(client, 1, false).get();
            }
            assertThatThrownBy(lost::get).hasMessageContaining("no ping");
            assertThat(fetch(client, 0, false).get()).isNotNull();
        }
    }
}
