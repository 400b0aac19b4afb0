package io.diagon.coordinator.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.error.ConnectionLoss;
import io.diagon.protocol.node.NodeQueryRequest;
import io.diagon.protocol.node.ShardSearchServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks which gRPC errors count as a crash: those of connections that end during a call, not those of connections that
 * were never established.
 */
class ConnectionLossTest {
    private static final byte[] EMPTY_SETTINGS = {0, 0, 0, 4, 0, 0, 0, 0, 0};
    private static final int PREFACE_BYTES = 24;
    private static final int HEADERS = 1;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void distinguishesBrokenFromRefusedConnections(boolean reset) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread dying = Thread.ofVirtual().start(() -> dieInACall(server, reset));
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getLocalPort())
                    .usePlaintext()
                    .build();
            try {
                assertThat(ConnectionLoss.duringCall(call(channel)))
                        .as("broken")
                        .isTrue();
                dying.join();
                server.close();
                channel.resetConnectBackoff();
                assertThat(ConnectionLoss.duringCall(call(channel)))
                        .as("refused")
                        .isFalse();
            } finally {
                channel.shutdownNow();
            }
            assertThat(ConnectionLoss.duringCall(call(channel)))
                    .as("closed by us")
                    .isFalse();
        }
    }

    private static StatusRuntimeException call(ManagedChannel channel) {
        try {
            throw new AssertionError("answered: "
                    + ShardSearchServiceGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(1, TimeUnit.MINUTES)
                            .query(NodeQueryRequest.getDefaultInstance()));
        } catch (StatusRuntimeException failure) {
            return failure;
        }
    }

    /** Closes the connection with a RST or a FIN when the headers of a call have arrived. */
    private static void dieInACall(ServerSocket server, boolean reset) {
        try (Socket connection = server.accept()) {
            DataInputStream in = new DataInputStream(connection.getInputStream());
            in.skipNBytes(PREFACE_BYTES);
            connection.getOutputStream().write(EMPTY_SETTINGS);
            int type;
            do {
                int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
                type = in.readUnsignedByte();
                in.skipNBytes(5L + length);
            } while (type != HEADERS);
            if (reset) {
                connection.setSoLinger(true, 0);
            }
        } catch (IOException failure) {
            throw new IllegalStateException(failure);
        }
    }
}
