package io.diagon.coordinator.core.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC channels to data nodes, one for each event loop and node. A channel opens at first use and closes when the
 * node leaves the cluster or restarts. Thread-safe.
 */
public final class NodeConnections implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeConnections.class);
    /** gRPC's own back-off grows to two minutes, so a call resets it if the last reset is this long ago. */
    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long calls to a node that has left the cluster may go on. */
    private static final Duration CLOSE_DELAY = Duration.ofSeconds(2);

    /** A node that hangs delays the start of a worker by this long. */
    private static final Duration WARM_UP_LIMIT = Duration.ofSeconds(3);

    private final List<Function<Node, ManagedChannel>> channels;
    private final IntSupplier loop;
    private final ConcurrentHashMap<Route, Connection> connections = new ConcurrentHashMap<>();
    /** The ids of nodes whose connection has failed. */
    private final Set<String> unreachable = ConcurrentHashMap.newKeySet();

    private record Route(String nodeId, int loop) {}

    public NodeConnections(Function<Node, ManagedChannel> open) {
        this(List.of(open), () -> 0);
    }

    /** @param open opens a channel that the event loop serves */
    public NodeConnections(EventLoops loops, BiFunction<Node, EventLoop, ManagedChannel> open) {
        this(loops.each(loop -> node -> open.apply(node, loop)), loops::currentIndex);
    }

    /** @param loop selects the channel for the current thread */
    NodeConnections(List<Function<Node, ManagedChannel>> channels, IntSupplier loop) {
        this.channels = channels;
        this.loop = loop;
    }

    /** Returns the shared channel of the current event loop, or that of another one while it is silent. */
    NodeChannel channel(Node node) {
        int own = loop.getAsInt();
        NodeChannel channel = channel(node, own);
        for (int i = 1; i <= channels.size() && channel.isSilent(); i++) {
            channel = channel(node, (own + i) % channels.size());
        }
        return channel;
    }

    /** Closes and replaces a channel to an earlier process of the node. */
    private NodeChannel channel(Node node, int loopIndex) {
        Route route = new Route(node.getId(), loopIndex);
        Connection connection = connections.get(route);
        if (connection == null || !connection.isTo(node)) {
            connection = connections.compute(route, (key, existing) -> {
                if (existing != null && existing.isTo(node)) {
                    return existing;
                }
                if (existing != null) {
                    existing.close();
                }
                return new Connection(node, channels.get(key.loop()).apply(node));
            });
        }
        connection.resetBackoff();
        return connection.calls;
    }

    /**
     * Pings one data node, and waits for any outcome. The first connection of a process loads classes for 0.4 s of CPU.
     * At the low priority of a worker on a busy machine, that takes so long that the node would count as dead.
     */
    public void warmUp(ClusterState state) {
        state.nodesWith(NodeRole.DATA).stream()
                .findAny()
                .ifPresent(node ->
                        channel(node).ping(WARM_UP_LIMIT).handle((_, _) -> node).join());
    }

    /** Closes the channels to nodes that are not in the state. */
    public void retain(ClusterState state) {
        connections.forEach((route, connection) -> {
            Node node = state.node(route.nodeId());
            if ((node == null || !connection.isTo(node)) && connections.remove(route, connection)) {
                connection.close();
            }
        });
        unreachable.removeIf(id -> state.node(id) == null);
    }

    @Override
    public void close() {
        connections.values().forEach(connection -> connection.channel.shutdownNow());
        connections.clear();
    }

    private final class Connection {
        private final Node node;
        private final ManagedChannel channel;
        private final NodeChannel calls;
        private final AtomicLong lastReset = new AtomicLong(System.nanoTime());

        Connection(Node node, ManagedChannel channel) {
            this.node = node;
            this.channel = channel;
            this.calls = new NodeChannel(channel);
            watch(channel.getState(false));
        }

        boolean isTo(Node other) {
            return node.getEphemeralId().equals(other.getEphemeralId())
                    && node.getGrpcPort() == other.getGrpcPort()
                    && node.getHost().equals(other.getHost());
        }

        /**
         * Closes the channel after a delay. Calls in flight can finish in this time, and threads that have just got the
         * channel can still use it. Afterwards, calls to a node that hangs fail.
         */
        void close() {
            Thread.ofVirtual().name("channel-closing").start(() -> {
                try {
                    channel.awaitTermination(CLOSE_DELAY.toMillis(), TimeUnit.MILLISECONDS);
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                }
                channel.shutdownNow();
            });
        }

        void resetBackoff() {
            if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
                long last = lastReset.get();
                long now = System.nanoTime();
                if (now - last > RECONNECT_NANOS && lastReset.compareAndSet(last, now)) {
                    channel.resetConnectBackoff();
                }
            }
        }

        /** Logs connection failures. gRPC runs the callback once, so each call registers for the next state change. */
        private void watch(ConnectivityState state) {
            if (state == ConnectivityState.TRANSIENT_FAILURE && unreachable.add(node.getId())) {
                LOG.error(
                        "connection to node failed [{}] at [{}:{}]",
                        node.getName(),
                        node.getHost(),
                        node.getGrpcPort());
            } else if (state == ConnectivityState.READY && unreachable.remove(node.getId())) {
                LOG.info("connected to node again [{}]", node.getName());
            }
            if (state != ConnectivityState.SHUTDOWN) {
                channel.notifyWhenStateChanged(state, () -> watch(channel.getState(false)));
            }
        }
    }
}
