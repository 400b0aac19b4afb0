package io.diagon.metrics;

import io.diagon.protocol.shard.JvmAndHost;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.ClientTransportFilter;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerStreamTracer;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts the gRPC connections and messages of this process on the network. All calls share two tracers.
 * Thread-safe.
 */
public final class TransportCounters {
    private static final LongAdder OPEN_INBOUND = new LongAdder();
    private static final LongAdder OUTBOUND = new LongAdder();
    private static final Messages RECEIVED = new Messages();
    private static final Messages SENT = new Messages();

    private TransportCounters() {}

    /** Counts the traffic of this server. */
    public static void watch(NettyServerBuilder server) {
        server.addStreamTracerFactory(new ServerCalls()).addTransportFilter(new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes attributes) {
                OPEN_INBOUND.increment();
                return attributes;
            }

            // A connection without attributes has failed in its handshake.
            @Override
            public void transportTerminated(@Nullable Attributes attributes) {
                if (attributes != null) {
                    OPEN_INBOUND.decrement();
                }
            }
        });
    }

    /** Counts the traffic of this channel. */
    public static void watch(NettyChannelBuilder channel) {
        channel.intercept(new ClientCalls()).addTransportFilter(new ClientTransportFilter() {
            @Override
            public Attributes transportReady(Attributes attributes) {
                OUTBOUND.increment();
                return attributes;
            }
        });
    }

    static JvmAndHost.Transport.Builder read() {
        return JvmAndHost.Transport.newBuilder()
                .setOpenInboundConnections(OPEN_INBOUND.sum())
                .setOutboundConnections(OUTBOUND.sum())
                .setReceivedMessages(RECEIVED.count.sum())
                .setReceivedBytes(RECEIVED.bytes.sum())
                .setSentMessages(SENT.count.sum())
                .setSentBytes(SENT.bytes.sum());
    }

    private static final class Messages {
        final LongAdder count = new LongAdder();
        final LongAdder bytes = new LongAdder();

        void add(long size) {
            count.increment();
            bytes.add(size);
        }
    }

    private static final class ServerCalls extends ServerStreamTracer.Factory {
        private static final ServerStreamTracer TRACER = new ServerStreamTracer() {
            @Override
            public void inboundMessageRead(int number, long wireBytes, long plainBytes) {
                RECEIVED.add(wireBytes);
            }

            @Override
            public void outboundMessageSent(int number, long wireBytes, long plainBytes) {
                SENT.add(wireBytes);
            }
        };

        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
            return TRACER;
        }
    }

    private static final class ClientCalls extends ClientStreamTracer.Factory implements ClientInterceptor {
        private static final ClientStreamTracer TRACER = new ClientStreamTracer() {
            @Override
            public void inboundMessageRead(int number, long wireBytes, long plainBytes) {
                RECEIVED.add(wireBytes);
            }

            @Override
            public void outboundMessageSent(int number, long wireBytes, long plainBytes) {
                SENT.add(wireBytes);
            }
        };

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return TRACER;
        }

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return next.newCall(method, options.withStreamTracerFactory(this));
        }
    }
}
