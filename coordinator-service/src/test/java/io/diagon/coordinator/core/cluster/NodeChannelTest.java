package io.diagon.coordinator.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.cluster.StreamedMethods;
import io.diagon.protocol.node.NodeGetRequest;
import io.diagon.protocol.node.NodeResponse;
import io.diagon.protocol.node.ShardWriteServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NodeChannelTest {
    private static final MethodDescriptor<NodeGetRequest, NodeResponse> GET = ShardWriteServiceGrpc.getGetMethod();

    private final String name = InProcessServerBuilder.generateName();
    private final ManagedChannel connection =
            InProcessChannelBuilder.forName(name).directExecutor().build();
    private final NodeChannel channel = new NodeChannel(connection);
    /** The streams and unary calls that the node has got. */
    private final List<ServerCall<NodeGetRequest, NodeResponse>> opened = new CopyOnWriteArrayList<>();

    private Server server;

    @BeforeEach
    void start() throws IOException {
        ServerCallHandler<NodeGetRequest, NodeResponse> handler = (call, _) -> {
            opened.add(call);
            call.sendHeaders(new Metadata());
            return new ServerCall.Listener<>() {};
        };
        server = InProcessServerBuilder.forName(name)
                .directExecutor()
                .addService(ServerServiceDefinition.builder(ShardWriteServiceGrpc.SERVICE_NAME)
                        .addMethod(GET, handler)
                        .addMethod(StreamedMethods.streamOf(GET), handler)
                        .build())
                .build()
                .start();
    }

    @AfterEach
    void stop() {
        connection.shutdownNow();
        server.shutdownNow();
    }

    private NodeCall<NodeResponse> call(@Nullable Duration limit) {
        return channel.call(GET, NodeGetRequest.getDefaultInstance(), limit);
    }

    private void expectOn(int stream, NodeCall<NodeResponse> call) {
        assertThat(call.response()).isNotDone();
        opened.get(stream).sendMessage(NodeResponse.getDefaultInstance());
        assertThat(call.response()).isCompleted();
    }

    @Test
    void aStreamCarriesOneCallAtATimeAndOnlyThatCallCancelsIt() {
        NodeCall<NodeResponse> slow = call(null);
        NodeCall<NodeResponse> answered = call(null);
        expectOn(1, answered);
        NodeCall<NodeResponse> next = call(null);
        answered.cancel();
        slow.cancel();

        expectOn(1, next);
        assertThat(slow.response()).isCompletedExceptionally();
        assertThat(opened).map(ServerCall::isCancelled).containsExactly(true, false);
    }

    @Test
    void aCallKeepsItsOwnTimeLimit() {
        expectOn(0, call(Duration.ofDays(1)));
        expectOn(0, call(Duration.ofDays(1)));
        expectOn(1, call(null));
        assertThatThrownBy(call(Duration.ofMillis(1)).response()::join).hasMessageContaining("DEADLINE_EXCEEDED");
    }

    @Test
    void aRequestIsSentAgainOnlyIfTheNodeHasNotBegunIt() {
        NodeCall<NodeResponse> lost = call(null);
        opened.getLast().close(Status.UNAVAILABLE, new Metadata());
        assertThat(lost.response()).isCompletedExceptionally();
        for (Status status : List.of(Status.OK, Status.UNIMPLEMENTED)) {
            NodeCall<NodeResponse> call = call(null);
            opened.getLast().close(status, new Metadata());
            expectOn(opened.size() - 1, call);
        }
        call(null);

        assertThat(opened)
                .map(call -> call.getMethodDescriptor().getBareMethodName())
                .containsExactly("GetStream", "GetStream", "Get", "GetStream", "Get", "Get");
    }
}
