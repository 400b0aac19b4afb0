package io.diagon.datanode.api.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.StreamedMethods;
import io.diagon.protocol.node.NodeGetRequest;
import io.diagon.protocol.node.NodeResponse;
import io.diagon.protocol.node.ShardWriteServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CallStreamsTest {
    private record Running(Context context, StreamObserver<NodeResponse> observer) {
        void answer() {
            Calls.answer(observer, NodeResponse::getDefaultInstance);
        }
    }

    private final String name = InProcessServerBuilder.generateName();
    private final ManagedChannel channel =
            InProcessChannelBuilder.forName(name).directExecutor().build();
    private final CallStreams streams = new CallStreams(Runnable::run);
    private final List<Running> calls = new ArrayList<>();
    private final List<String> received = new ArrayList<>();
    private ClientCall<NodeGetRequest, NodeResponse> stream;
    private Server server;

    @BeforeEach
    void start() throws IOException {
        server = InProcessServerBuilder.forName(name)
                .directExecutor()
                .addService(streams.addTo(new ShardWriteServiceGrpc.ShardWriteServiceImplBase() {
                    @Override
                    public void get(NodeGetRequest request, StreamObserver<NodeResponse> observer) {
                        calls.add(new Running(Context.current(), observer));
                    }
                }))
                .build()
                .start();
        stream = channel.newCall(StreamedMethods.streamOf(ShardWriteServiceGrpc.getGetMethod()), CallOptions.DEFAULT);
        stream.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(NodeResponse response) {
                        received.add("response");
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        received.add(status.getCode().name());
                    }
                },
                new Metadata());
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    private Running send() {
        stream.sendMessage(NodeGetRequest.getDefaultInstance());
        return calls.getLast();
    }

    @Test
    void theContextOfACallEndsWhenItsResponseIsReadOrItIsCancelled() {
        Running first = send();
        first.answer();
        assertThat(first.context.isCancelled()).isFalse();
        stream.request(9);
        assertThat(first.context.isCancelled()).isTrue();

        Running second = send();
        assertThat(second.context.isCancelled()).isFalse();
        stream.cancel("", null);
        assertThat(second.context.isCancelled()).isTrue();
    }

    @Test
    void aNodeThatStopsAnswersTheRunningCallAndBeginsNoOther() {
        stream.request(9);
        Running running = send();
        streams.close();
        assertThat(received).isEmpty();
        running.answer();
        send();

        assertThat(received).containsExactly("response", "OK");
        assertThat(calls).hasSize(1);
    }

    @Test
    void aFailureEndsTheStream() {
        send().observer.onError(Status.NOT_FOUND.asRuntimeException());
        assertThat(received).containsExactly("NOT_FOUND");
    }
}
