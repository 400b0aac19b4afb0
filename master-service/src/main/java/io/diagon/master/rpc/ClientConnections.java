package io.diagon.master.rpc;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the handler of a gRPC call observe whether the client's connection is still open, even after the call has ended.
 */
public final class ClientConnections extends ServerTransportFilter implements ServerInterceptor {
    private static final Attributes.Key<AtomicBoolean> OPEN = Attributes.Key.create("diagon-connection-open");
    private static final Context.Key<AtomicBoolean> CURRENT = Context.key("diagon-connection-open");

    /** The connection of the current call. In-process calls have none, so they always count as connected. */
    static BooleanSupplier current() {
        AtomicBoolean open = CURRENT.get();
        return open == null ? () -> true : open::get;
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        return attributes.toBuilder().set(OPEN, new AtomicBoolean(true)).build();
    }

    @Override
    public void transportTerminated(@Nullable Attributes attributes) {
        AtomicBoolean open = attributes == null ? null : attributes.get(OPEN);
        if (open != null) {
            open.set(false);
        }
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        AtomicBoolean open = call.getAttributes().get(OPEN);
        return open == null
                ? next.startCall(call, headers)
                : Contexts.interceptCall(Context.current().withValue(CURRENT, open), call, headers, next);
    }
}
