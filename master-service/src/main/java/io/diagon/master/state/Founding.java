package io.diagon.master.state;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.LogInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a master with an empty volume may take part in elections. Two such masters are a majority of three,
 * and their new log would replace the one that the third still has. So an empty master waits for a leader to send it
 * the log, unless no master has one.
 *
 * @param patience after this time, a majority of empty masters founds the cluster without those that do not answer. A
 *     longer time protects a log whose master is down for longer, but delays a new cluster that lacks a master.
 */
record Founding(
        RaftPeers peers, RaftGroupId group, RaftProperties properties, Parameters parameters, Duration patience) {
    private static final Logger LOG = LoggerFactory.getLogger(Founding.class);
    static final Duration INTERVAL = Duration.ofMillis(200);
    private static final long TRANSFER_MILLIS = 3000;

    /** Whether the directory has a log or a snapshot of Ratis. */
    static boolean hasLog(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (Stream<Path> files = Files.find(
                directory, 3, (file, _) -> file.getFileName().toString().matches("(log_|snapshot\\.).*"))) {
            return files.findAny().isPresent();
        }
    }

    /**
     * Asks the other masters until this one may found the cluster, and returns true. Returns false if it need not or
     * must not.
     */
    boolean awaitEmptyPeers(BooleanSupplier isWaiting) throws IOException, InterruptedException {
        long end = System.nanoTime() + patience.toNanos();
        List<RaftPeers.Peer> others = peers.peers().stream()
                .filter(peer -> !peer.equals(peers.self()))
                .toList();
        try (RaftClient client = RaftClient.newBuilder()
                .setRaftGroup(RaftGroup.valueOf(
                        group, others.stream().map(RaftPeers.Peer::toRatis).toList()))
                .setProperties(properties)
                .setParameters(parameters)
                .setRetryPolicy(RetryPolicies.noRetry())
                .build()) {
            // Nothing tells this master when another one starts, so it asks again.
            for (; isWaiting.getAsBoolean(); Thread.sleep(INTERVAL)) {
                List<String> silent = new ArrayList<>();
                for (RaftPeers.Peer peer : others) {
                    try {
                        LogInfoProto log = client.getGroupManagementApi(
                                        peer.toRatis().getId())
                                .info(group)
                                .getLogInfoProto();
                        if (log.getLastEntry().getTerm() > 0
                                || log.getLastSnapshot().getTerm() > 0) {
                            LOG.info(
                                    "master [{}] has a cluster: this empty master votes only after a leader has "
                                            + "sent it the log",
                                    peer.id());
                            replaceStaleLeader(client, others, isWaiting);
                            return false;
                        }
                    } catch (IOException | RuntimeException unreachable) {
                        silent.add(peer.id());
                    }
                }
                if (silent.isEmpty()) {
                    return true;
                }
                if (System.nanoTime() - end > 0
                        && 2 * silent.size() < peers.peers().size()) {
                    LOG.warn("a new cluster begins without the masters {}, which do not answer", silent);
                    return true;
                }
            }
            return false;
        }
    }

    /**
     * A leader of Ratis does not send entries again that this master confirmed before it lost its volume. So this asks
     * such a leader to hand over to another master. It returns when a leader of a later term exists, or the leader has
     * no confirmation from this master.
     */
    private void replaceStaleLeader(RaftClient client, List<RaftPeers.Peer> others, BooleanSupplier isWaiting)
            throws InterruptedException {
        long staleTerm = Long.MAX_VALUE;
        for (int turn = 0; isWaiting.getAsBoolean(); turn++, Thread.sleep(INTERVAL)) {
            RaftPeerId peer = others.get(turn % others.size()).toRatis().getId();
            try {
                GroupInfoReply reply = client.getGroupManagementApi(peer).info(group);
                if (reply.getRoleInfoProto().getRole() != RaftPeerRole.LEADER) {
                    continue;
                }
                long term = reply.getRoleInfoProto().getLeaderInfo().getTerm();
                if (term > staleTerm || reply.getCommitInfos().stream().noneMatch(this::isOwnConfirmation)) {
                    return;
                }
                staleTerm = term;
                for (RaftPeer successor : reply.getGroup().getPeers()) {
                    if (!successor.getId().equals(peer)
                            && !successor.getId().equals(self())
                            && client.admin()
                                    .transferLeadership(successor.getId(), peer, TRANSFER_MILLIS)
                                    .isSuccess()) {
                        return;
                    }
                }
            } catch (IOException | RuntimeException failure) {
                LOG.debug("master [{}] did not hand over", peer, failure);
            }
        }
    }

    private boolean isOwnConfirmation(CommitInfoProto info) {
        return info.getCommitIndex() >= 0
                && RaftPeerId.valueOf(info.getServer().getId()).equals(self());
    }

    private RaftPeerId self() {
        return peers.self().toRatis().getId();
    }
}
