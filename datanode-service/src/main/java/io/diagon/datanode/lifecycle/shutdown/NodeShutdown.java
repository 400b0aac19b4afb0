package io.diagon.datanode.lifecycle.shutdown;

import com.google.common.collect.Comparators;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.base.settings.DataNodeSettings;
import io.diagon.datanode.lifecycle.cluster.AppliedState;
import io.diagon.datanode.lifecycle.cluster.NodeIdentity;
import io.diagon.datanode.lifecycle.replication.PrimaryGroups;
import io.diagon.datanode.lifecycle.scrub.Scrubber;
import io.diagon.datanode.lifecycle.shutdown.ShutdownRequests.Reply;
import io.diagon.datanode.lifecycle.shutdown.ShutdownResult.Outcome;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.error.SearchException;
import io.diagon.membership.LeaderClient;
import io.diagon.membership.Membership;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a node out of the cluster without failing requests, on SIGTERM or before it. This happens once; other callers
 * wait for the result.
 *
 * <p>A node that restarts asks the master for permission, hands off its primaries, commits its shards, and tells the
 * master that it is gone. Then it serves requests for the grace period, until the other nodes know. After a timeout it
 * stops without permission.
 *
 * <p>A node that is removed has all its copies moved to other nodes, and waits without a limit until no copy is left. A
 * deleted node does the same, but gives up when no master answers, or when no copy moves any more.
 */
public final class NodeShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(NodeShutdown.class);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
    /** For all primaries of the node together. */
    private static final Duration HANDOFF_TIMEOUT = Duration.ofSeconds(10);
    /**
     * When a deleted node hears nothing from the masters for this long, they are deleted too. An election of a leader
     * takes less time.
     */
    private static final Duration MASTER_TIMEOUT = Duration.ofSeconds(15);
    /**
     * During a deletion, the Kubernetes API may first refuse to tell the reason, and only later report the deletion.
     */
    private static final Duration REASON_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration UNLIMITED = Duration.ofNanos(Long.MAX_VALUE);

    private final ShutdownRequests master;
    private final AppliedState state;
    private final String nodeId;
    private final Duration grace;
    private final Duration timeout;
    private final Supplier<ShutdownReason> reason;
    private final ShardRegistry shards;
    private final PrimaryGroups groups;
    private final Membership membership;
    private final Scrubber scrubber;
    private volatile boolean begun;
    private @Nullable ShutdownResult result;

    /**
     * @param settings have the grace period and the timeout
     * @param reason called again for some seconds while it throws; a reason that can not be found out counts as
     *     {@link ShutdownReason#RESTART}
     */
    public NodeShutdown(
            DataNodeSettings settings,
            NodeIdentity identity,
            LeaderClient master,
            AppliedState state,
            Supplier<ShutdownReason> reason,
            ShardRegistry shards,
            PrimaryGroups groups,
            Membership membership,
            Scrubber scrubber) {
        this.master = new ShutdownRequests(master, state, identity);
        this.state = state;
        this.nodeId = identity.id();
        this.grace = settings.grace();
        this.timeout = settings.shutdownTimeout();
        this.reason = reason;
        this.shards = shards;
        this.groups = groups;
        this.membership = membership;
        this.scrubber = scrubber;
    }

    /** Whether the shutdown has begun. */
    public boolean begun() {
        return begun;
    }

    /** Takes the node out of the cluster, or waits until that is done. */
    public ShutdownResult run() {
        begun = true;
        return runOnce();
    }

    private synchronized ShutdownResult runOnce() {
        ShutdownResult known = result;
        if (known == null) {
            known = leaveForReason();
            result = known;
            LOG.info("node has left the cluster [{}] [{}]", known.reason(), known.outcome());
        }
        return known;
    }

    private ShutdownResult leaveForReason() {
        ShutdownReason found = findReason();
        LOG.info("node is leaving the cluster [{}]", found);
        return new ShutdownResult(
                found,
                switch (found) {
                    case RESTART -> leaveForRestart();
                    case REMOVAL -> drain(UNLIMITED, UNLIMITED);
                    case DELETION -> drain(Comparators.min(MASTER_TIMEOUT, timeout), timeout);
                });
    }

    private ShutdownReason findReason() {
        long end = System.nanoTime() + Comparators.min(REASON_TIMEOUT, timeout).toNanos();
        while (true) {
            try {
                return reason.get();
            } catch (RuntimeException e) {
                if (System.nanoTime() - end >= 0 || !pause(RETRY_PAUSE)) {
                    // The data stay on the disk, so a restart is the safe assumption.
                    LOG.warn("reason of the shutdown is unknown, assuming a restart", e);
                    return ShutdownReason.RESTART;
                }
            }
        }
    }

    private Outcome leaveForRestart() {
        Reply reply = membership.joined() ? requestRestart() : Reply.NO_ANSWER;
        handOffAndCommit(reply);
        if (reply == Reply.GRANTED) {
            // The permission is lost if the master has removed the node from the cluster meanwhile, because of missing
            // heartbeats.
            reply = requestRestart();
        }
        return leaveCluster(reply);
    }

    private Reply requestRestart() {
        long end = System.nanoTime() + timeout.toNanos();
        Reply reply = master.requestRestart();
        while (reply != Reply.GRANTED && System.nanoTime() - end < 0 && pause(RETRY_PAUSE)) {
            reply = master.requestRestart();
        }
        return reply;
    }

    private void handOffAndCommit(Reply last) {
        if (last != Reply.NO_ANSWER) {
            groups.handOffAll(HANDOFF_TIMEOUT);
        }
        shards.all().parallelStream()
                .filter(shard -> shard.state() == ShardState.STARTED)
                .forEach(shard -> {
                    try {
                        shard.maintenance().finish();
                    } catch (SearchException e) {
                        LOG.warn("shard is not committed before the shutdown [{}]", shard.key(), e);
                    }
                });
    }

    private Outcome leaveCluster(Reply permission) {
        membership.allowRejoin(false);
        shards.markNodeLeft();
        if (permission != Reply.NO_ANSWER && master.reportGone() == Reply.GRANTED) {
            pause(grace);
        }
        return switch (permission) {
            case GRANTED -> Outcome.LEFT;
            case REJECTED -> Outcome.TIMED_OUT;
            case NO_ANSWER -> Outcome.NO_MASTER;
        };
    }

    /**
     * Waits until the master has moved all copies off the node, and the blobs that replace its files are proven.
     *
     * @param masterTimeout the node stops with its remaining copies when no master has answered for this long
     * @param progressTimeout or when no copy has moved for this long
     */
    private Outcome drain(Duration masterTimeout, Duration progressTimeout) {
        long lastAnswer = System.nanoTime();
        long lastProgress = lastAnswer;
        int fewest = Integer.MAX_VALUE;
        Set<ShardKey> proven = new HashSet<>();
        do {
            Reply reply = master.requestDrain();
            int copies = countCopies(state.current());
            int provenBefore = proven.size();
            if (reply == Reply.GRANTED && copies == 0 && scrubber.mayDeleteAll(proven) && reportRemoved()) {
                pause(grace);
                return Outcome.DRAINED;
            }
            long now = System.nanoTime();
            if (reply != Reply.NO_ANSWER) {
                lastAnswer = now;
            }
            if (copies == 0 && fewest > 0) {
                LOG.info("drain has moved all copies, and waits until their successors are proven intact");
            }
            if (copies < fewest || proven.size() > provenBefore) {
                fewest = copies;
                lastProgress = now;
            }
            if (now - lastAnswer > masterTimeout.toNanos() || now - lastProgress > progressTimeout.toNanos()) {
                handOffAndCommit(reply);
                // A granted drain request is no permission to stop with copies.
                return leaveCluster(reply == Reply.NO_ANSWER ? Reply.NO_ANSWER : Reply.REJECTED);
            }
        } while (pause(RETRY_PAUSE));
        return Outcome.TIMED_OUT;
    }

    private boolean reportRemoved() {
        membership.allowRejoin(false);
        if (master.reportRemoved() == Reply.GRANTED) {
            return true;
        }
        membership.allowRejoin(true); // otherwise the master could lose the node while it still has copies
        return false;
    }

    private int countCopies(ClusterState known) {
        return (int) known.table().routing().values().stream()
                .flatMap(index -> index.getShardsList().stream())
                .filter(copy -> copy.getNodeId().equals(nodeId))
                .count();
    }

    /** Returns false if the thread was interrupted. */
    private static boolean pause(Duration length) {
        try {
            var _ = new CountDownLatch(1).await(length.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
