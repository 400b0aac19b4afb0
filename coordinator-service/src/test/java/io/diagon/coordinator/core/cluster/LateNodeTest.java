package io.diagon.coordinator.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.error.ErrorCode;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.node.NodeBulkRequest;
import io.diagon.protocol.node.NodeBulkResponse;
import io.diagon.protocol.node.ShardWriteServiceGrpc;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node answers a bulk only after it has answered an empty one, or it answers nothing. */
class LateNodeTest {
    private static final Node NODE = Node.newBuilder().setId("late").build();
    private static final Map<Node, NodeBulkRequest> BULK = Map.of(
            NODE,
            NodeBulkRequest.newBuilder()
                    .setTimeoutMillis(1)
                    .setWriteTimeoutMillis(Duration.ofDays(1).toMillis())
                    .build());

    private final String name = InProcessServerBuilder.generateName();
    private final NodeConnections connections =
            new NodeConnections(_ -> InProcessChannelBuilder.forName(name).build());
    private final NodeClient client = TestClient.of(connections, new NodeLoad());
    private final CompletableFuture<NodeBulkResponse> answer = new CompletableFuture<>();
    private volatile boolean hangs = true;
    private Server server;

    @BeforeEach
    void start() throws IOException {
        server = InProcessServerBuilder.forName(name)
                .addService(new ShardWriteServiceGrpc.ShardWriteServiceImplBase() {
                    @Override
                    public void bulk(NodeBulkRequest request, StreamObserver<NodeBulkResponse> observer) {
                        var _ = answer.thenAccept(observer::onNext).thenRun(observer::onCompleted);
                        if (!hangs && request.getTimeoutMillis() == 0) {
                            answer.complete(NodeBulkResponse.getDefaultInstance());
                        }
                    }
                })
                .build()
                .start();
    }

    @AfterEach
    void stop() {
        connections.close();
        server.shutdownNow();
    }

    @Test
    void aShortTimeoutEndsTheWaitForANodeThatHangs() {
        assertTimeout(client.bulk(BULK, Duration.ofMillis(1)).finish());
    }

    @Test
    void aBusyNodeMayAnswerAfterTheTimeout() {
        hangs = false;
        assertThat(client.bulk(BULK, Duration.ofDays(1)).finish().get(NODE)).isInstanceOf(NodeClient.Answered.class);
    }

    @Test
    void aUserNeedNotWaitForANode() {
        assertTimeout(client.callAll(BULK, ShardWriteServiceGrpc.getBulkMethod(), Duration.ZERO));
    }

    private static void assertTimeout(Map<Node, ?> outcomes) {
        assertThat(outcomes.get(NODE))
                .isInstanceOfSatisfying(
                        NodeClient.Failed.class,
                        failed -> assertThat(failed.failure().code()).isEqualTo(ErrorCode.RECEIVE_TIMEOUT));
    }
}
