package io.diagon.datanode.lifecycle.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.StateUpdateParser;
import io.diagon.error.SearchException;
import io.diagon.membership.LeaderClient;
import io.diagon.membership.Membership;
import io.diagon.protocol.cluster.WatchStateRequest;
import io.diagon.protocol.cluster.WatchStateResponse;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the cluster state by long polls. While no master answers, the node continues with the last known state. */
public final class ClusterStateWatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterStateWatcher.class);
    /**
     * Short, because a poll does not notice that its master is gone with its host. An idle poll costs less than a
     * heartbeat.
     */
    private static final Duration POLL = Duration.ofSeconds(3);
    /** Time for the response, in addition to the time that the master may hold the poll. */
    private static final Duration RESPONSE_TIME = Duration.ofSeconds(3);

    private static final Duration RETRY = Duration.ofMillis(500);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final LeaderClient master;
    private final Membership membership;
    private final AppliedState state;
    private final Consumer<ClusterState> store;
    private final BiConsumer<ClusterState, ClusterState> onState;
    private final CountDownLatch stop = new CountDownLatch(1);
    private volatile @Nullable Thread thread;

    /**
     * @param master a client of its own, so that polls and heartbeats find the leader independently
     * @param store gets each state before any thread can act on it, and again after each poll without news
     * @param onState called with the previous and each new state, by one thread
     */
    public ClusterStateWatcher(
            LeaderClient master,
            Membership membership,
            AppliedState state,
            Consumer<ClusterState> store,
            BiConsumer<ClusterState, ClusterState> onState) {
        this.store = store;
        this.master = master;
        this.membership = membership;
        this.state = state;
        this.onState = onState;
    }

    /** Starts the polling thread, and does not wait for the first state. */
    public void start() {
        thread = Thread.ofPlatform().daemon().name("diagon-state-watch").start(this::run);
    }

    /**
     * Takes states only after the master has registered the node. Before, the master may take a restarted node for the
     * process that ended, and its state says that the primaries of this node have been open all the time.
     */
    private void run() {
        try {
            if (membership.awaitJoined()) {
                Duration pause = Duration.ZERO;
                while (!stop.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
                    pause = poll();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the pause before the next poll. */
    private Duration poll() {
        try {
            ClusterState known = state.current();
            if (!state.isStored()) { // writes wait for it, also while no master answers
                store.accept(known);
            }
            WatchStateRequest request = known.watchRequest()
                    .setPosition(membership.position(known))
                    .setWaitMillis(POLL.toMillis())
                    .build();
            WatchStateResponse response = master.call(POLL.plus(RESPONSE_TIME), Duration.ZERO, stub -> {
                WatchStateResponse answer = new StateUpdateParser(known).watch(stub, request);
                // After a pause, the answer may come from masters that are lost. Their successors would refuse this
                // node for it.
                return Objects.requireNonNull(stub.getCallOptions().getDeadline())
                                .isExpired()
                        ? WatchStateResponse.getDefaultInstance()
                        : answer;
            });
            ClusterState newest = known.updated(response).orElse(null);
            if (newest == null) {
                // Only now is the state from the disk known to be the newest. So it may replace a damaged file.
                store.accept(known);
                return Duration.ZERO;
            }
            if (newest.replaces(known) && !membership.isOutdated(newest)) {
                store.accept(newest);
                state.set(newest);
                onState.accept(known, newest);
                return Duration.ZERO;
            }
        } catch (SearchException e) {
            LOG.debug("no master responds to the poll: {}", e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("cluster state can not be applied", e);
        }
        return RETRY;
    }

    /**
     * Stops the polls. Waits up to 5 seconds until the last state is applied. Call it after the membership is closed.
     */
    @Override
    public void close() {
        stop.countDown();
        master.close();
        Thread watching = thread;
        if (watching == null) {
            return;
        }
        try {
            watching.join(CLOSE_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
