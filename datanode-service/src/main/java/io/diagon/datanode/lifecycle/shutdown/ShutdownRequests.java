package io.diagon.datanode.lifecycle.shutdown;

import io.diagon.datanode.lifecycle.cluster.AppliedState;
import io.diagon.datanode.lifecycle.cluster.NodeIdentity;
import io.diagon.error.SearchException;
import io.diagon.membership.LeaderClient;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.CommandResponse;
import io.diagon.protocol.cluster.NodeShutdownCommand;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The requests of a node that shuts down to the master. All of them can be repeated. For one thread. */
final class ShutdownRequests {
    private static final Logger LOG = LoggerFactory.getLogger(ShutdownRequests.class);
    private static final Duration CALL = Duration.ofSeconds(2);
    private static final Duration ELECTION_TIME = Duration.ofSeconds(10);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(200);
    private static final Duration STATE_TIMEOUT = Duration.ofSeconds(3);

    /** Only {@link #GRANTED} is a permission. */
    enum Reply {
        GRANTED,
        REJECTED,
        NO_ANSWER
    }

    private final LeaderClient master;
    private final AppliedState state;
    private final NodeShutdownCommand self;
    private String lastRejection = "";

    ShutdownRequests(LeaderClient master, AppliedState state, NodeIdentity identity) {
        this.master = master;
        this.state = state;
        this.self = NodeShutdownCommand.newBuilder()
                .setNodeId(identity.id())
                .setEphemeralId(identity.ephemeralId())
                .build();
    }

    /**
     * Asks whether the node may restart. When this is granted, the node knows the resulting cluster state, and so every
     * copy that it has.
     */
    Reply requestRestart() {
        return send(self, true);
    }

    /**
     * Asks the master to move all copies off the node. When this is granted, the node knows the resulting cluster state
     * or a newer one.
     */
    Reply requestDrain() {
        return send(self.toBuilder().setDrain(true).build(), true);
    }

    /**
     * Tells the master that the node has left the cluster and may come back. Outlasts a change of the leader: masters
     * may restart at the same time.
     */
    Reply reportGone() {
        long end = System.nanoTime() + ELECTION_TIME.toNanos();
        Reply reply;
        while ((reply = send(self.toBuilder().setGone(true).build(), false)) == Reply.NO_ANSWER
                && System.nanoTime() - end < 0
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(RETRY_PAUSE.toNanos());
        }
        return reply;
    }

    /**
     * Tells the master that the node is gone for good. The master rejects this while it knows of a copy on the node.
     */
    Reply reportRemoved() {
        return send(self.toBuilder().setDrain(true).setGone(true).build(), false);
    }

    private Reply send(NodeShutdownCommand leaving, boolean awaitState) {
        ClusterCommand command =
                ClusterCommand.newBuilder().setNodeShutdown(leaving).build();
        try {
            CommandResponse answer = master.execute(command, CALL, Duration.ZERO);
            if (answer.hasFailure()) {
                logRejection(answer.getFailure().getReason());
                return Reply.REJECTED;
            }
            return !awaitState || stateReached(answer) ? Reply.GRANTED : Reply.NO_ANSWER;
        } catch (SearchException e) {
            LOG.debug("no master answers a shutdown request", e);
            logRejection("no master answers");
            return Reply.NO_ANSWER;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Reply.NO_ANSWER;
        }
    }

    private boolean stateReached(CommandResponse answer) throws InterruptedException {
        return state.await(newest -> newest.reaches(answer.getTerm(), answer.getVersion()), STATE_TIMEOUT)
                .reaches(answer.getTerm(), answer.getVersion());
    }

    /** Logs each reason once, and not every attempt. */
    private void logRejection(@Nullable String reason) {
        String text = String.valueOf(reason);
        if (!text.equals(lastRejection)) {
            lastRejection = text;
            LOG.info("node may not shut down yet: {}", text);
        }
    }
}
