package io.diagon.coordinator.core.cluster;

import io.diagon.cluster.FeatureLevels;
import io.diagon.error.SearchException;
import io.diagon.membership.Membership;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this coordinator in the cluster. A coordinator has a new node id with every start, because it holds no data. It
 * serves requests even while no master responds.
 */
public final class Registration implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Registration.class);
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(3);

    private final MasterClient master;
    private final Duration interval;
    private final String id;
    private volatile @Nullable Membership membership;

    /** @param interval between heartbeats */
    public Registration(String id, MasterClient master, Duration interval) {
        this.id = id;
        this.master = master;
        this.interval = interval;
    }

    /** The node id, a random UUID. */
    public String id() {
        return id;
    }

    /**
     * @param httpPort the port that the HTTP server listens on
     * @param attributes node attributes such as {@code zone}
     */
    public void start(String name, String host, int httpPort, Map<String, String> attributes) {
        Node node = FeatureLevels.thisNode()
                .setId(id)
                .setEphemeralId(id)
                .setName(name)
                .setHost(host)
                .setHttpPort(httpPort)
                .addRoles(NodeRole.COORDINATOR)
                .putAllAttributes(attributes)
                .build();
        Membership started = new Membership(master.leader(), () -> node, master::report, interval);
        started.onStaleState(master::refreshInBackground);
        started.start();
        membership = started;
    }

    /**
     * Leaves the cluster, so that the master does not have to wait for the heartbeat timeout. Call it after the last
     * request is answered.
     */
    @Override
    public void close() {
        Membership started = membership;
        if (started == null) {
            return;
        }
        started.close();
        if (started.joined()) {
            ClusterCommand.Builder gone = ClusterCommand.newBuilder();
            gone.getNodeShutdownBuilder().setNodeId(id).setEphemeralId(id).setGone(true);
            try {
                master.leader().execute(gone.build(), LEAVE_TIMEOUT, LEAVE_TIMEOUT);
            } catch (SearchException failure) {
                LOG.debug("no master responds to the message that this node leaves: {}", failure.getMessage());
            }
        }
    }
}
