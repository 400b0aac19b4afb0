package io.diagon.cluster.simulation;

import io.diagon.cluster.simulation.jvm.Scheduler;
import io.diagon.cluster.simulation.jvm.SimulatedProcess;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Carries gRPC calls between processes. It delays and loses messages, and cuts links in one direction or both. */
final class SimulatedNetwork {
    /** @param connections gives the attributes of the connection from a client */
    record Server(
            SimulatedProcess process,
            List<ServerServiceDefinition> services,
            Function<SimulatedProcess, Attributes> connections) {}

    record Link(String from, String to) {}

    /** A link may be here several times. */
    final List<Link> cut = new ArrayList<>();
    /** Messages on these links take seconds. */
    final List<Link> congested = new ArrayList<>();

    private final Scheduler time = Scheduler.current();
    private final Map<String, Server> servers = new HashMap<>();
    private int lostInThousand;
    private int slowInThousand;
    /** Many calls of this method are slow, so that the other kinds overtake them. */
    private String slowMethod = "";

    void setFaulty(boolean isFaulty) {
        lostInThousand = isFaulty ? time.pick(List.of(0, 2, 10)) : 0;
        slowInThousand = isFaulty ? time.pick(List.of(0, 3, 20)) : 0;
        slowMethod = isFaulty ? time.pick(List.of("", "Execute", "Execute", "WatchState", "Replicate")) : "";
        cut.clear();
        congested.clear();
    }

    /** The name of the process is its host. */
    void listen(Server server) {
        servers.put(server.process.name(), server);
        server.process.own(() -> servers.remove(server.process.name()));
    }

    @Nullable
    Server find(String host) {
        return servers.get(host);
    }

    boolean loses(Link link) {
        return cut.contains(link) || time.chance(lostInThousand);
    }

    /** The usual delay of the messages of a new call, in one direction. */
    int usualMillis(MethodDescriptor<?, ?> method) {
        return method.getBareMethodName().equals(slowMethod) && time.chance(200)
                ? (method.getType().clientSendsOneMessage() ? 3000 : 700)
                : 5;
    }

    long delayMillis(Link link, int usualMillis) {
        return time.draw(congested.contains(link) || time.chance(slowInThousand) ? 3000 : usualMillis);
    }

    /** @param address {@code host:port} */
    ManagedChannel channel(String address) {
        return new ManagedChannel() {
            private final List<ClientCall<?, ?>> calls = new ArrayList<>();
            private boolean isShutdown;

            @Override
            public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
                ClientCall<Q, R> call = new SimulatedCall<>(
                        SimulatedNetwork.this, isShutdown ? null : find(address.split(":")[0]), method, options);
                calls.add(call);
                return call;
            }

            @Override
            public ConnectivityState getState(boolean connects) {
                return ConnectivityState.READY;
            }

            @Override
            public void notifyWhenStateChanged(ConnectivityState known, Runnable callback) {}

            @Override
            public ManagedChannel shutdown() {
                isShutdown = true;
                return this;
            }

            @Override
            public ManagedChannel shutdownNow() {
                calls.forEach(call -> call.cancel("channel is shut down", null));
                return shutdown();
            }

            @Override
            public boolean isShutdown() {
                return isShutdown;
            }

            @Override
            public boolean isTerminated() {
                return isShutdown;
            }

            @Override
            public boolean awaitTermination(long timeout, TimeUnit unit) {
                return isShutdown;
            }

            @Override
            public String authority() {
                return address;
            }
        };
    }
}
