package io.diagon.tracing;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;

/**
 * Passes the {@link Trace} of a request on in the headers of its gRPC calls, with a span on each side. Calls without a
 * trace, such as heartbeats, pass unchanged. The observations of Spring gRPC would cost every call.
 */
public final class TracedCalls implements ClientInterceptor, ServerInterceptor {
    private static final Metadata.Key<String> PARENT = key("traceparent");
    private static final Metadata.Key<byte[]> OPAQUE_ID =
            Metadata.Key.of("x-opaque-id-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private final Tracing tracing;

    public TracedCalls(Tracing tracing) {
        this.tracing = tracing;
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        Trace parent = Trace.current();
        ClientCall<Q, R> call = next.newCall(method, options);
        if (parent.isEmpty() || method.getType() != MethodDescriptor.MethodType.UNARY) {
            return call;
        }
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(ClientCall.Listener<R> listener, Metadata headers) {
                Trace trace = parent.call(method.getFullMethodName());
                headers.put(OPAQUE_ID, trace.opaqueId().getBytes(StandardCharsets.UTF_8));
                trace.inject((name, value) -> headers.put(key(name), value));
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                end(trace, status);
                                super.onClose(status, trailers);
                            }
                        },
                        headers);
            }
        };
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        byte[] opaqueId = headers.get(OPAQUE_ID);
        if (opaqueId == null) {
            return next.startCall(call, headers);
        }
        // Only coordinators decide to sample.
        Trace trace = (headers.containsKey(PARENT) ? tracing : Tracing.OFF)
                .begin(
                        call.getMethodDescriptor()::getFullMethodName,
                        name -> name.equals(Tracing.OPAQUE_ID)
                                ? new String(opaqueId, StandardCharsets.UTF_8)
                                : headers.get(key(name)));
        ServerCall<Q, R> ending = new SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                end(trace, status);
                super.close(status, trailers);
            }
        };
        return Contexts.interceptCall(Context.current().withValue(Trace.KEY, trace), ending, headers, next);
    }

    /** A cancelled call is no error, because hedging cancels the slower one. */
    private static void end(Trace trace, Status status) {
        boolean hasFailed = !status.isOk() && status.getCode() != Status.Code.CANCELLED;
        (hasFailed ? trace.failed(status.getCode().name()) : trace)
                .tag("rpc.grpc.status_code", status.getCode().value())
                .end();
    }
}
