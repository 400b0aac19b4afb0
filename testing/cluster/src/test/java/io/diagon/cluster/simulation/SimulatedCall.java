package io.diagon.cluster.simulation;

import com.google.common.util.concurrent.MoreExecutors;
import io.diagon.cluster.simulation.jvm.Scheduler;
import io.diagon.cluster.simulation.jvm.SimulatedProcess;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.node.NodeBulkRequest;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.net.ConnectException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC call. Its messages arrive in order until one is lost. A request may arrive after its caller has given up.
 */
final class SimulatedCall<Q, R> extends ClientCall<Q, R> {
    private static final int KEEPALIVE_MILLIS = 15_000;

    private final Scheduler time = Scheduler.current();
    private final SimulatedProcess client = SimulatedProcess.current();
    private final SimulatedNetwork network;
    private final SimulatedNetwork.@Nullable Server server;
    private final MethodDescriptor<Q, R> method;
    private final CallOptions options;
    private final Direction requests;
    private final Direction responses;
    private Listener<R> caller;
    private ServerCall.@Nullable Listener<Q> handler;
    private boolean isBroken;

    /** @param server null: nobody listens */
    SimulatedCall(
            SimulatedNetwork network,
            SimulatedNetwork.@Nullable Server server,
            MethodDescriptor<Q, R> method,
            CallOptions options) {
        this.network = network;
        this.server = server;
        this.method = method;
        this.options = options;
        SimulatedProcess peer = server == null ? client : server.process();
        this.requests = new Direction(client, peer, Thread::startVirtualThread);
        this.responses = new Direction(
                peer, client, Objects.requireNonNullElse(options.getExecutor(), Thread::startVirtualThread));
    }

    private final class Direction {
        private final SimulatedNetwork.Link link;
        private final SimulatedProcess to;
        private final Executor receiver;
        private final Queue<Runnable> underWay = new ArrayDeque<>();
        private final int usualMillis = network.usualMillis(method);
        private long lastArrival;
        private boolean hasEnded;

        Direction(SimulatedProcess from, SimulatedProcess to, Executor threads) {
            this.link = new SimulatedNetwork.Link(from.name(), to.name());
            this.to = to;
            this.receiver = MoreExecutors.newSequentialExecutor(threads);
        }

        void send(Runnable message, boolean isLast) {
            if (isBroken || network.loses(link)) {
                disconnect();
                return;
            }
            underWay.add(() -> deliver(message, isLast));
            lastArrival = Math.max(lastArrival, time.millis() + network.delayMillis(link, usualMillis));
            to.after(lastArrival - time.millis(), () -> underWay.remove().run());
        }

        void end(long millis, Runnable message) {
            if (!hasEnded) {
                to.after(millis, () -> deliver(message, true));
            }
        }

        private void deliver(Runnable message, boolean isLast) {
            if (!hasEnded) {
                hasEnded = isLast;
                try {
                    receiver.execute(() -> {
                        try {
                            message.run();
                        } catch (RejectedExecutionException stopping) {
                            disconnect();
                        }
                    });
                } catch (RejectedExecutionException stopping) {
                    hasEnded = true;
                }
            }
        }
    }

    /** Each side notices it at once, or by its keepalive. */
    private void disconnect() {
        if (!isBroken) {
            isBroken = true;
            fail(time.draw(time.chance(800) ? 5 : KEEPALIVE_MILLIS), Status.UNAVAILABLE);
            requests.end(
                    time.draw(KEEPALIVE_MILLIS),
                    () -> Optional.ofNullable(handler).ifPresent(ServerCall.Listener::onCancel));
        }
    }

    private void fail(long millis, Status status) {
        responses.end(millis, () -> caller.onClose(status, new Metadata()));
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
        caller = listener;
        if (server == null) {
            isBroken = true;
            fail(1, Status.UNAVAILABLE.withCause(new ConnectException()));
            return;
        }
        client.own(this::disconnect);
        server.process().own(this::disconnect);
        if (options.getDeadline() != null) {
            fail(options.getDeadline().timeRemaining(TimeUnit.MILLISECONDS), Status.DEADLINE_EXCEEDED);
        }
    }

    @Override
    @SuppressWarnings("unchecked")
    public void sendMessage(Q message) {
        if (message instanceof ClusterCommand && client instanceof SimulatedNode.NodeProcess sender) {
            requests.lastArrival = time.millis() + sender.node().cluster.faults.onCommand(sender.node());
        }
        if (message instanceof NodeBulkRequest && client instanceof SimulatedCoordinator sender) {
            requests.lastArrival = Math.max(requests.lastArrival, time.millis() + sender.cluster.faults.onCopy());
        }
        requests.send(
                () -> {
                    if (handler == null) {
                        handler = server.services().stream()
                                .map(service ->
                                        (ServerMethodDefinition<Q, R>) service.getMethod(method.getFullMethodName()))
                                .filter(Objects::nonNull)
                                .findFirst()
                                .orElseThrow()
                                .getServerCallHandler()
                                .startCall(new ServerSide(), new Metadata());
                    }
                    Simulation.note(method.getBareMethodName(), client.name(), message);
                    handler.onMessage(message);
                    if (method.getType().clientSendsOneMessage()) {
                        handler.onHalfClose();
                    }
                },
                method.getType().clientSendsOneMessage());
    }

    @Override
    public void halfClose() {
        if (!method.getType().clientSendsOneMessage()) {
            requests.send(() -> Optional.ofNullable(handler).ifPresent(ServerCall.Listener::onHalfClose), true);
        }
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        fail(0, Status.UNAVAILABLE.withDescription(message));
        disconnect();
    }

    @Override
    public void request(int messages) {}

    private final class ServerSide extends ServerCall<Q, R> {
        @Override
        public void sendMessage(R message) {
            responses.send(() -> caller.onMessage(message), false);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            requests.hasEnded = true;
            responses.send(() -> caller.onClose(status, trailers), true);
        }

        @Override
        public Attributes getAttributes() {
            return server.connections().apply(client);
        }

        @Override
        public MethodDescriptor<Q, R> getMethodDescriptor() {
            return method;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}
    }
}
