package io.diagon.datanode.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.datanode.lifecycle.cluster.BackoffCountingChannel;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.replication.ReplicateResponse;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

class GrpcReplicaConnectionsTest {
    private final BackoffCountingChannel channel =
            new BackoffCountingChannel(InProcessChannelBuilder.forName("nobody").build());

    @Test
    void unreachableNodeIsRetriedWithoutDelay() throws Exception {
        Node node = Node.newBuilder().setHost("10.0.0.1").setGrpcPort(9400).build();
        try (GrpcReplicaConnections connections = new GrpcReplicaConnections(address -> channel, Runnable::run)) {
            replicate(connections, node);
            int before = channel.resets;
            replicate(connections, node);
            assertThat(channel.resets).isGreaterThan(before);
        }
    }

    /** Waits until the stream has failed. */
    private static void replicate(GrpcReplicaConnections connections, Node node) throws InterruptedException {
        CompletableFuture<Void> end = new CompletableFuture<>();
        connections.replicate(node, new StreamObserver<>() {
            @Override
            public void onNext(ReplicateResponse answer) {
                end.complete(null);
            }

            @Override
            public void onError(Throwable failure) {
                end.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                end.complete(null);
            }
        });
        try {
            end.get();
        } catch (ExecutionException unreachable) {
            return;
        }
        throw new AssertionError("nobody answered");
    }
}
