package io.diagon.coordinator.core.cluster;

import com.google.protobuf.MessageLite;
import io.diagon.cluster.StreamedMethods;
import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.node.NodeFetchRequest;
import io.diagon.protocol.node.ShardSearchServiceGrpc;
import io.diagon.tracing.Trace;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Makes the calls on one connection to a node. Small calls of {@link StreamedMethods} reuse an idle stream, as HTTP
 * clients reuse a connection. Responses complete on the event loop, so dependent actions must not block. Thread-safe.
 */
final class NodeChannel {
    private static final int MAX_IDLE_STREAMS = 128;
    /** A data node parses the requests of streams on its event loop. Larger requests gain nothing from a stream. */
    private static final int MAX_STREAMED_BYTES = 16 << 10;
    /**
     * A stream has one deadline for all of its calls. It takes calls during this fraction of their time limit, and
     * lasts that much longer than the limit.
     */
    private static final int REUSE_DIVISOR = 10;
    /** gRPC refuses a larger response at its first bytes, and the request moves to the worker. */
    private static final CallOptions IN_FRONT = CallOptions.DEFAULT.withMaxInboundMessageSize(1 << 20);

    private final Channel channel;
    /** The last used one is at the end. This is also the lock for the state of all streams. */
    private final List<CallStream<?, ?>> idle = new ArrayList<>();

    private final AtomicLong responses = new AtomicLong();
    private final AtomicBoolean isSilent = new AtomicBoolean();
    private volatile boolean hasStreams = true;

    NodeChannel(Channel channel) {
        this.channel = channel;
    }

    /** @param limit null: none */
    <Q, R> NodeCall<R> call(MethodDescriptor<Q, R> method, Q request, @Nullable Duration limit) {
        Call<Q, R> call = new Call<>(method, request, limit);
        if (hasStreams
                && StreamedMethods.hasStream(method)
                && ((MessageLite) request).getSerializedSize() <= MAX_STREAMED_BYTES
                && Trace.current().isEmpty()) { // a trace travels in the headers of its call
            CallStream<Q, R> stream = takeIdle(call);
            (stream == null ? new CallStream<>(call).open() : stream).send(request);
        } else {
            call.sendUnary();
        }
        return new NodeCall<>(call.response, call::cancel);
    }

    /** Data nodes of all versions answer an empty fetch on their event loop. */
    CompletableFuture<?> ping(@Nullable Duration limit) {
        return call(ShardSearchServiceGrpc.getFetchMethod(), NodeFetchRequest.getDefaultInstance(), limit)
                .response();
    }

    long responses() {
        return responses.get();
    }

    /** The mark stays until the node answers a ping, or gRPC's keepalive ends the connection. */
    void markSilent() {
        if (isSilent.compareAndSet(false, true)) {
            var _ = ping(null).whenComplete((_, _) -> isSilent.set(false));
        }
    }

    boolean isSilent() {
        return isSilent.get();
    }

    @SuppressWarnings("unchecked") // the stream has the same method
    private <Q, R> @Nullable CallStream<Q, R> takeIdle(Call<Q, R> call) {
        synchronized (idle) {
            for (int i = idle.size() - 1; i >= 0; i--) {
                if (idle.get(i).fits(call)) {
                    CallStream<Q, R> stream = (CallStream<Q, R>) idle.remove(i);
                    stream.assign(call);
                    return stream;
                }
            }
            return null;
        }
    }

    private static CallOptions within(@Nullable Duration limit, boolean isInFront) {
        CallOptions options = isInFront ? IN_FRONT : CallOptions.DEFAULT;
        return limit == null ? options : options.withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** One request and its response. */
    private final class Call<Q, R> implements StreamObserver<R> {
        private final MethodDescriptor<Q, R> method;
        private final Q request;
        private final RequestScope scope = RequestScope.current();
        private final boolean isInFront = scope.isInFront();
        private final @Nullable Duration limit;
        private final CompletableFuture<R> response = new CompletableFuture<>();
        /** Null after the response on a stream, which may then carry another call. Guarded by {@link #idle}. */
        private @Nullable ClientCall<Q, R> carrier;

        private volatile boolean isCancelled;

        Call(MethodDescriptor<Q, R> method, Q request, @Nullable Duration limit) {
            this.method = method;
            this.request = request;
            this.limit = limit;
        }

        void sendUnary() {
            ClientCall<Q, R> unary = channel.newCall(method, within(limit, isInFront));
            ClientCalls.asyncUnaryCall(unary, request, this);
            synchronized (idle) {
                carrier = unary;
            }
            if (isCancelled) {
                cancel();
            }
        }

        void cancel() {
            ClientCall<Q, R> running;
            synchronized (idle) {
                isCancelled = true;
                running = carrier;
            }
            if (running != null) {
                running.cancel("response is not needed any more", null);
            }
        }

        @Override
        public void onNext(R value) {
            responses.incrementAndGet();
            try {
                scope.onResponse((MessageLite) value);
                response.complete(value);
            } catch (SearchException refused) {
                response.completeExceptionally(GrpcFailures.toStatus(refused));
            }
        }

        @Override
        public void onError(Throwable error) {
            try {
                if (isInFront && GrpcFailures.isTooLarge(error)) {
                    scope.requireWorker();
                }
                response.completeExceptionally(error);
            } catch (SearchException moved) {
                response.completeExceptionally(Status.CANCELLED.asRuntimeException());
            }
        }

        @Override
        public void onCompleted() {}
    }

    /** Carries one call at a time. */
    private final class CallStream<Q, R> extends ClientCall.Listener<R> {
        private final MethodDescriptor<Q, R> method;
        private final @Nullable Duration limit;
        private final boolean isInFront;
        private final long openedNanos = System.nanoTime();
        private final ClientCall<Q, R> stream;
        private @Nullable Call<Q, R> current;
        /** The response may arrive while the sender is still in gRPC's code, which is not thread-safe. */
        private boolean isSending;

        private boolean isClosed;

        CallStream(Call<Q, R> first) {
            method = first.method;
            limit = first.limit;
            isInFront = first.isInFront;
            stream = channel.newCall(
                    StreamedMethods.streamOf(method),
                    within(limit == null ? null : limit.plusMillis(limit.toMillis() / REUSE_DIVISOR), isInFront));
            assign(first);
        }

        CallStream<Q, R> open() {
            stream.start(this, new Metadata());
            stream.request(2); // with one, a stream within the process would report its readiness for each call
            return this;
        }

        boolean fits(Call<?, ?> call) {
            return method.equals(call.method)
                    && Objects.equals(limit, call.limit)
                    && isInFront == call.isInFront
                    && (limit == null
                            || TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - openedNanos)
                                    < limit.toMillis() / REUSE_DIVISOR);
        }

        void assign(Call<Q, R> call) {
            current = call;
            isSending = true;
            call.carrier = stream;
        }

        void send(Q request) {
            stream.sendMessage(request);
            synchronized (idle) {
                isSending = false;
                releaseIfDone();
            }
        }

        @Override
        public void onMessage(R response) {
            stream.request(1);
            Call<Q, R> call;
            CallStream<?, ?> surplus;
            synchronized (idle) {
                call = Objects.requireNonNull(current);
                current = null;
                call.carrier = null;
                isClosed = call.isCancelled;
                releaseIfDone();
                surplus = idle.size() > MAX_IDLE_STREAMS ? idle.removeFirst() : null;
            }
            if (surplus != null) {
                surplus.stream.halfClose();
            }
            call.onNext(response);
        }

        private void releaseIfDone() {
            if (current == null && !isSending && !isClosed) {
                idle.add(this);
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            Call<Q, R> call;
            synchronized (idle) {
                isClosed = true;
                idle.remove(this);
                call = current;
            }
            if (call == null) {
                return;
            }
            if (status.getCode() == Status.Code.UNIMPLEMENTED && !trailers.containsKey(GrpcFailures.FAILURE)) {
                hasStreams = false;
                call.sendUnary();
            } else if (status.isOk()) {
                call.sendUnary();
            } else {
                call.onError(status.asRuntimeException(trailers));
            }
        }
    }
}
