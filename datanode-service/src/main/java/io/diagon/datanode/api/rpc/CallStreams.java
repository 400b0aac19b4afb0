package io.diagon.datanode.api.rpc;

import io.diagon.cluster.StreamedMethods;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Serves {@link StreamedMethods}: each request of a stream becomes a call of the unary handler. Thread-safe. */
public final class CallStreams {
    private final Executor blocking;
    private final Set<CallStream<?, ?>> open = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosing;

    /** @param blocking runs the handlers that may block */
    public CallStreams(Executor blocking) {
        this.blocking = blocking;
    }

    /** Returns the service with the streams of its methods. */
    public BindableService addTo(BindableService service) {
        ServerServiceDefinition plain = service.bindService();
        ServerServiceDefinition.Builder all =
                ServerServiceDefinition.builder(plain.getServiceDescriptor().getName());
        for (ServerMethodDefinition<?, ?> method : plain.getMethods()) {
            all.addMethod(method);
            if (StreamedMethods.hasStream(method.getMethodDescriptor())) {
                all.addMethod(streamOf(method));
            }
        }
        return all::build;
    }

    private <Q, R> ServerMethodDefinition<Q, R> streamOf(ServerMethodDefinition<Q, R> unary) {
        return ServerMethodDefinition.create(StreamedMethods.streamOf(unary.getMethodDescriptor()), (call, headers) -> {
            call.sendHeaders(new Metadata());
            call.request(2); // with one, a stream within the process would report its readiness for each call
            CallStream<Q, R> stream = new CallStream<>(unary, call, headers);
            if (isClosing) {
                stream.closeIfIdle();
            }
            return stream;
        });
    }

    /** Ends each stream after its running call, because a server that stops waits for them. */
    public void close() {
        isClosing = true;
        open.forEach(CallStream::closeIfIdle);
    }

    private final class CallStream<Q, R> extends ServerCall.Listener<Q> {
        private final ServerMethodDefinition<Q, R> unary;
        private final ServerCall<Q, R> stream;
        private final Metadata headers;
        private final Executor executor;
        private boolean isBusy;
        private boolean isClosed;
        private final Context ofStream = Context.current();
        /** Of the last call. It is no child of the stream's context, because gRPC would keep a listener for each. */
        private volatile Context.@Nullable CancellableContext last;
        /** As in a unary call, the context ends when the response has left the network buffers. */
        private volatile Context.@Nullable CancellableContext answered;

        CallStream(ServerMethodDefinition<Q, R> unary, ServerCall<Q, R> stream, Metadata headers) {
            this.unary = unary;
            this.stream = stream;
            this.headers = headers;
            this.executor = HandlerExecutors.mayBlock(unary.getMethodDescriptor()) ? blocking : Runnable::run;
            open.add(this);
            ofStream.addListener(
                    _ -> {
                        open.remove(this);
                        cancel(last);
                    },
                    Runnable::run);
        }

        @Override
        public void onMessage(Q request) {
            synchronized (this) {
                if (isClosed) {
                    return;
                }
                isBusy = true;
            }
            cancel(last);
            stream.request(1);
            Call call = new Call();
            last = call.context;
            if (ofStream.isCancelled()) {
                return;
            }
            executor.execute(call.context.wrap(() -> {
                ServerCall.Listener<Q> handler = unary.getServerCallHandler().startCall(call, headers);
                handler.onMessage(request);
                handler.onHalfClose();
            }));
        }

        @Override
        public void onReady() {
            cancel(answered);
        }

        private static void cancel(Context.@Nullable CancellableContext context) {
            if (context != null) {
                context.close();
            }
        }

        @Override
        public void onHalfClose() {
            closeIfIdle();
        }

        synchronized void closeIfIdle() {
            if (!isBusy && !isClosed) {
                end(Status.OK, new Metadata());
            }
        }

        private synchronized void end(Status status, Metadata trailers) {
            isClosed = true;
            stream.close(status, trailers);
        }

        private synchronized void answer(R response, Context.CancellableContext context) {
            isBusy = false;
            answered = context;
            stream.sendMessage(response);
            if (stream.isReady()) {
                context.close();
            }
            if (isClosing) {
                closeIfIdle();
            }
        }

        /** The handler's view of one call. */
        private final class Call extends SimpleForwardingServerCall<Q, R> {
            private final Context.CancellableContext context = Context.ROOT.withCancellation();

            Call() {
                super(stream);
            }

            @Override
            public MethodDescriptor<Q, R> getMethodDescriptor() {
                return unary.getMethodDescriptor();
            }

            @Override
            public void request(int messages) {}

            @Override
            public void sendHeaders(Metadata none) {}

            @Override
            public void sendMessage(R response) {
                answer(response, context);
            }

            @Override
            public void close(Status status, Metadata trailers) {
                if (!status.isOk()) {
                    end(status, trailers);
                }
            }
        }
    }
}
