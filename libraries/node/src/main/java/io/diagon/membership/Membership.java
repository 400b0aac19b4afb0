package io.diagon.membership;

import com.google.common.collect.Comparators;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Incarnations;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.HeartbeatRequest;
import io.diagon.protocol.cluster.HeartbeatResponse;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.RegisterRequest;
import io.diagon.protocol.cluster.RegisterResponse;
import io.diagon.protocol.cluster.StatePosition;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps a node in the cluster: registers it with the master and sends its heartbeats. Registers it again when its
 * description changes, or when the master does not know it any more.
 */
public final class Membership implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration MAX_RETRY_PAUSE = Duration.ofMillis(500);
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(6);

    private final LeaderClient master;
    private final Supplier<Node> node;
    private final Supplier<HeartbeatRequest.Builder> report;
    private final Duration interval;
    private final CountDownLatch stop = new CountDownLatch(1);
    /** Reaches 0 with the first registration, and also when the node stops before it. */
    private final CountDownLatch firstRegistration = new CountDownLatch(1);

    private volatile @Nullable Thread thread;
    private volatile RegisterResponse registration = RegisterResponse.getDefaultInstance();
    private volatile boolean joined;
    private volatile boolean connected;
    private volatile boolean mayRejoin = true;
    /** The node as the master last registered it. Used by the heartbeat thread only. */
    private @Nullable Node registered;
    /** When a failure is logged next, by {@link System#nanoTime}. Used by the heartbeat thread only. */
    private long nextLog = System.nanoTime();

    private volatile Runnable onStaleState = () -> {};

    /**
     * @param node the current description of the node
     * @param report what a heartbeat tells the master besides the ids of the node
     * @param interval between heartbeats; the master expects one every second
     */
    public Membership(
            LeaderClient master, Supplier<Node> node, Supplier<HeartbeatRequest.Builder> report, Duration interval) {
        this.master = master;
        this.node = node;
        this.report = report;
        this.interval = interval;
    }

    /** Uses a platform thread: native calls can occupy all carriers of virtual threads, and would delay heartbeats. */
    public void start() {
        thread = Thread.ofPlatform().daemon().name("diagon-heartbeat").start(this::run);
    }

    /** Whether the master has registered this node. */
    public boolean joined() {
        return joined;
    }

    /** Waits for the first registration. Returns false if the node stops before it. */
    public boolean awaitJoined() throws InterruptedException {
        firstRegistration.await();
        return joined;
    }

    /** Whether the state is older than the last registration, as the snapshot of a restarted master may be. */
    public boolean isOutdated(ClusterState state) {
        RegisterResponse last = registration;
        return state.clusterUuid().equals(last.getClusterUuid()) && !state.reaches(last.getTerm(), last.getVersion());
    }

    /** Masters refuse a node that knows changes that they have lost. A search node has no data, so it tells none. */
    public StatePosition position(ClusterState known) {
        return node.get().getSearchOnly() ? StatePosition.getDefaultInstance() : Incarnations.position(known);
    }

    /** Whether a master answered the last heartbeat. */
    public boolean connected() {
        return connected;
    }

    /**
     * @param listener runs when a heartbeat shows that the leader has a newer cluster state than this node; must not
     *     block
     */
    public void onStaleState(Runnable listener) {
        onStaleState = listener;
    }

    /** @param allowed whether the node registers again when the master does not know it any more */
    public void allowRejoin(boolean allowed) {
        mayRejoin = allowed;
    }

    private void run() {
        try {
            Duration pause = Duration.ZERO;
            while (!stop.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
                pause = heartbeat();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Registers the node if necessary and sends a heartbeat. Returns the pause before the next one. */
    private Duration heartbeat() {
        try {
            Node self = node.get();
            HeartbeatRequest request = report.get()
                    .setNodeId(self.getId())
                    .setEphemeralId(self.getEphemeralId())
                    .setPosition(position(master.knownState()))
                    .build();
            if (!joined || !self.equals(registered)) {
                register(self, request);
            }
            HeartbeatResponse response = master.call(CALL_TIMEOUT, Duration.ZERO, stub -> stub.heartbeat(request));
            if (!connected) {
                connected = true;
                nextLog = System.nanoTime();
                LOG.info("connected to a master");
            }
            if (!master.knownState().reaches(response.getTerm(), response.getVersion())) {
                onStaleState.run();
            }
            if (response.getUnknownNode() && mayRejoin) {
                LOG.info("master does not know this node any more, registering again [{}]", self.getName());
                joined = false;
                return Duration.ZERO;
            }
            return interval;
        } catch (SearchException e) {
            connected = false;
            if (System.nanoTime() - nextLog >= 0) {
                nextLog = System.nanoTime() + LOG_INTERVAL.toNanos();
                // Masters may start after the other nodes and have to elect a leader, so the first failure is not an
                // error.
                LOG.atLevel(registered == null && e.code() != ErrorCode.UNSUPPORTED_FORMAT ? Level.INFO : Level.ERROR)
                        .log("no connection to a master: {}", e.getMessage());
            }
        } catch (RuntimeException e) {
            LOG.error("heartbeat failed", e);
        }
        return Comparators.min(interval, MAX_RETRY_PAUSE);
    }

    private void register(Node self, HeartbeatRequest report) {
        ClusterState known = master.knownState();
        RegisterRequest.Builder request = RegisterRequest.newBuilder()
                .setNode(self)
                .addAllShards(report.getShardsList())
                .setClusterUuid(known.clusterUuid())
                .setPosition(position(known))
                .setTerm(known.term())
                .setVersion(known.version());
        Supplier<RegisterResponse> call =
                () -> master.call(CALL_TIMEOUT, Duration.ZERO, stub -> stub.register(request.build()));
        RegisterResponse response = call.get();
        while (response.getNeedsState()) {
            request.setState(known.toMessage());
            response = call.get();
        }
        registration = response;
        registered = self;
        joined = true;
        firstRegistration.countDown();
        LOG.info("joined the cluster as [{}] [{}]", self.getName(), self.getId());
    }

    /** Stops the heartbeats, and waits for one that is in flight, so that no registration follows. */
    @Override
    public void close() {
        stop.countDown();
        firstRegistration.countDown();
        Thread running = thread;
        if (running == null) {
            return;
        }
        try {
            running.join(CLOSE_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
