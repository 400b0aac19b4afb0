package io.diagon.master.state;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.record.RecordBatch;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.proto.RaftProtos.ReplicationLevel;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This master as a member of the Raft group. It replicates records; {@link ClusterStateMachine} applies them when a
 * majority has them.
 */
public final class RaftNode implements ReplicatedLog, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);
    /** Limits one batch of records. The log's buffers are larger, since the log adds its own headers. */
    private static final int MAX_ENTRY_BYTES = 30 << 20;

    private static final int SNAPSHOT_EVERY = 1000;
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);
    /** While a master is down, the other followers learn of each commit this much later. */
    private static final Duration SLOW_FOLLOWER = Duration.ofMillis(50);

    /**
     * @param host the address to listen on
     * @param tls null: plain text
     */
    public record Network(String host, @Nullable GrpcTlsConfig tls) {}

    private final RaftPeers peers;
    private final boolean isSecure;
    private final ClusterStateMachine stateMachine = new ClusterStateMachine();
    private final RatisServer ratis;

    private CompletableFuture<RaftClientReply> reconfiguration = CompletableFuture.completedFuture(null);
    private volatile @Nullable String reconfigurationFailure;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();
    private volatile CompletableFuture<RaftClientReply> lastReply = CompletableFuture.completedFuture(null);
    private boolean transferring;

    /** @param electionTimeout minimum time without a leader before an election; the maximum is twice as long */
    public RaftNode(RaftPeers peers, Network network, File directory, Duration electionTimeout) throws IOException {
        this(peers, network, directory, electionTimeout, SNAPSHOT_EVERY);
    }

    RaftNode(RaftPeers peers, Network network, File directory, Duration electionTimeout, int snapshotEvery)
            throws IOException {
        this.peers = peers;
        this.isSecure = network.tls != null;
        this.ratis = new RatisServer(peers, network, directory, electionTimeout, snapshotEvery, stateMachine);
    }

    /** Starts the Raft server. Does not wait for the election of a leader. */
    public void start() throws IOException {
        ratis.start();
    }

    @Override
    public void restartIfStopped() {
        if (ratis.restartIfStopped()) {
            lastReply = CompletableFuture.completedFuture(null); // the old server does not answer any more
        }
    }

    @Override
    public void reconfigure(List<RaftPeers.Peer> wanted, Duration maxSilence) {
        List<RaftPeer> next = new ArrayList<>(ratis.group());
        Set<RaftPeerId> ids =
                wanted.stream().map(peer -> peer.toRatis().getId()).collect(Collectors.toSet());
        Optional<RaftPeer> added = wanted.stream()
                .map(RaftPeers.Peer::toRatis)
                .filter(peer -> !next.contains(peer))
                .findFirst();
        Set<String> alive = Stream.concat(Stream.of(peers.self()), followers(maxSilence).stream())
                .map(RaftPeers.Peer::id)
                .collect(Collectors.toSet());
        Optional<RaftPeer> removed = next.stream()
                .filter(peer -> !wanted.isEmpty() && !ids.contains(peer.getId()))
                .min(Comparator.comparing(peer -> alive.contains(peer.getId().toString())));
        if (added.isEmpty() && removed.isEmpty()) {
            reconfigurationFailure = null;
            return;
        }
        if (added.isPresent()) {
            next.add(added.get());
        } else {
            next.remove(removed.get());
            if (2
                            * next.stream()
                                    .filter(peer -> alive.contains(peer.getId().toString()))
                                    .count()
                    <= next.size()) {
                throw new SearchException(
                        ErrorCode.ILLEGAL_STATE, "most of the masters that would remain do not answer " + ids);
            }
        }
        if (reconfiguration.isDone()) {
            try {
                reconfiguration = ratis.server()
                        .setConfigurationAsync(new SetConfigurationRequest(
                                clientId, ratis.id(), RatisServer.GROUP, callIds.incrementAndGet(), next))
                        .whenComplete((reply, failure) -> reconfigurationFailure = failure != null
                                ? failure.toString()
                                : reply.isSuccess() ? null : String.valueOf(reply.getException()));
            } catch (IOException failure) {
                reconfigurationFailure = failure.toString();
            }
        }
        if (reconfigurationFailure != null) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_STATE, "the masters can not become " + ids + ": " + reconfigurationFailure);
        }
    }

    @Override
    public boolean isSecure() {
        return isSecure;
    }

    @Override
    public ClusterStateMachine stateMachine() {
        return stateMachine;
    }

    @Override
    public boolean leads() {
        return info().map(info -> info.isLeader() && info.isLeaderReady()).orElse(false) && !ratis.isJoining();
    }

    @Override
    public long term() {
        return info().map(DivisionInfo::getCurrentTerm).orElse(0L);
    }

    /** The Raft role, such as {@code LEADER}; {@code STARTING} while the server has no group. */
    public String role() {
        return info().map(info -> info.getCurrentRole().name()).orElse("STARTING");
    }

    /** The index of the last applied entry of the Raft log; -1 while the server has no group. */
    public long appliedIndex() {
        return info().map(DivisionInfo::getLastAppliedIndex).orElse(-1L);
    }

    /** Index of the last entry that a majority has; -1 if there is none. */
    public long committedIndex() {
        return ratis.division()
                .map(division -> division.getRaftLog().getLastCommittedIndex())
                .orElse(-1L);
    }

    @Override
    public List<String> members() {
        return ratis.group().stream().map(peer -> peer.getId().toString()).toList();
    }

    @Override
    public String id() {
        return peers.self().id();
    }

    @Override
    public Optional<RaftPeers.Peer> leader() {
        return info().filter(_ -> ratis.votes())
                .map(DivisionInfo::getLeaderId)
                .flatMap(id -> peers.find(id.toString(), stateMachine.current()));
    }

    @Override
    public boolean hasNoNews(boolean isFirst) throws InterruptedException {
        return leader().isEmpty() || ((isFirst || isBehind()) && !awaitCommitted());
    }

    /** A follower hears what the others have committed, from each heartbeat that fits its log. */
    private boolean isBehind() {
        return ratis.division().stream()
                .flatMap(division -> division.getCommitInfos().stream())
                .anyMatch(peer -> peer.getCommitIndex() > committedIndex());
    }

    /** Waits until this master has applied all that was committed before the call, by Raft's ReadIndex. */
    private boolean awaitCommitted() throws InterruptedException {
        try {
            RaftClientReply reply =
                    ask(RaftClientRequest.readRequestType()).get(READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            // A single master answers even before it has replayed its log.
            return reply.isSuccess() && (leads() || members().size() > 1);
        } catch (ExecutionException | TimeoutException noMajority) {
            return false;
        }
    }

    private RaftClientRequest request(RaftClientRequest.Type type, Message message) {
        return RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(ratis.id())
                .setGroupId(RatisServer.GROUP)
                .setCallId(callIds.incrementAndGet())
                .setMessage(message)
                .setType(type)
                .build();
    }

    @Override
    public List<RaftPeers.Peer> followers(Duration maxSilence) {
        return info().map(DivisionInfo::getRoleInfoProto).stream()
                .flatMap(role -> role.getLeaderInfo().getFollowerInfoList().stream())
                .filter(follower -> follower.getLastRpcElapsedTimeMs() <= maxSilence.toMillis())
                .sorted(Comparator.comparingLong(ServerRpcProto::getLastRpcElapsedTimeMs))
                .flatMap(follower ->
                        peers.find(follower.getId().getId().toStringUtf8(), stateMachine.current()).stream())
                .toList();
    }

    private Optional<DivisionInfo> info() {
        return ratis.division().map(RaftServer.Division::getInfo);
    }

    @Override
    public boolean hasPendingChange() {
        return !lastReply.isDone();
    }

    /** A committed entry that cannot be parsed would stop all masters, also after a restart. */
    private static void requireReadable(byte[] entry) {
        try {
            var _ = RecordBatch.parseFrom(entry);
        } catch (IOException tooDeep) {
            throw SearchException.invalid("change of the cluster state is nested too deeply");
        }
    }

    @Override
    public void replicate(RecordBatch batch, Duration timeout) throws InterruptedException {
        if (batch.getSerializedSize() > MAX_ENTRY_BYTES) {
            throw SearchException.invalid("change of the cluster state is too large, bytes ["
                    + batch.getSerializedSize() + "], limit [" + MAX_ENTRY_BYTES + "]");
        }
        byte[] entry = batch.toByteArray();
        requireReadable(entry);
        RaftClientRequest request =
                request(RaftClientRequest.writeRequestType(), Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)));
        try {
            RaftClientReply reply = submit(request).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (!reply.isSuccess()) {
                throw notMaster();
            }
            announceCommit(reply.getLogIndex());
        } catch (TimeoutException late) {
            throw new SearchException(
                    ErrorCode.PROCESS_CLUSTER_EVENT_TIMEOUT, "no majority of masters within [" + timeout + "]", late);
        } catch (IOException | ExecutionException failure) {
            throw new SearchException(
                    ErrorCode.NOT_MASTER, "change was not replicated [" + failure.getMessage() + "]", failure);
        }
    }

    /**
     * Coordinators also watch followers, which learn of a commit from the next message of the leader. Its periodic
     * heartbeat may take half an election timeout. A read makes Ratis send one at once, but only once for each commit,
     * and it helps only the followers that have stored the entry.
     */
    private void announceCommit(long index) {
        var _ = ask(RaftClientRequest.watchRequestType(index, ReplicationLevel.ALL))
                .orTimeout(SLOW_FOLLOWER.toMillis(), TimeUnit.MILLISECONDS)
                .handle((_, _) -> index)
                .thenComposeAsync(_ -> ask(RaftClientRequest.readRequestType()), Thread::startVirtualThread);
    }

    private CompletableFuture<RaftClientReply> ask(RaftClientRequest.Type type) {
        try {
            return ratis.server()
                    .submitClientRequestAsync(request(type, Message.EMPTY))
                    .copy();
        } catch (IOException stopped) {
            return CompletableFuture.failedFuture(stopped);
        }
    }

    private synchronized CompletableFuture<RaftClientReply> submit(RaftClientRequest request) throws IOException {
        if (transferring) {
            throw notMaster();
        }
        lastReply = ratis.server().submitClientRequestAsync(request);
        return lastReply;
    }

    private SearchException notMaster() {
        return new SearchException(
                ErrorCode.NOT_MASTER, "not the master [" + peers.self().id() + "]");
    }

    /**
     * Transfers leadership to another master before this one stops, so that the cluster does not wait for an election
     * timeout. Does nothing if this master is not the leader or no other master answers. Commands that arrive meanwhile
     * fail with NOT_MASTER. Takes at most a few seconds.
     */
    public void transferLeadership() {
        List<RaftPeers.Peer> successors = leads() ? followers(TRANSFER_TIMEOUT) : List.of();
        if (successors.isEmpty()) {
            return;
        }
        long end = System.nanoTime() + TRANSFER_TIMEOUT.toNanos();
        rejectCommands(true);
        try {
            awaitLastCommand(end);
            for (RaftPeers.Peer peer : successors) {
                long left = millisUntil(end);
                if (left <= 0 || !leads() || transferTo(peer, left)) {
                    return;
                }
            }
        } finally {
            rejectCommands(false);
        }
    }

    private synchronized void rejectCommands(boolean reject) {
        transferring = reject;
    }

    /** A master that lacks the entry of the last command cannot become the leader. */
    private void awaitLastCommand(long end) {
        try {
            lastReply.get(Math.max(0, millisUntil(end)), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException failed) {
            LOG.info("the last command failed or timed out: {}", failed.toString());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static long millisUntil(long end) {
        return TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
    }

    private boolean transferTo(RaftPeers.Peer peer, long limitMillis) {
        TransferLeadershipRequest request = new TransferLeadershipRequest(
                clientId,
                ratis.id(),
                RatisServer.GROUP,
                callIds.incrementAndGet(),
                RaftPeerId.valueOf(peer.id()),
                limitMillis);
        try {
            RaftClientReply reply =
                    ratis.server().transferLeadershipAsync(request).get(limitMillis, TimeUnit.MILLISECONDS);
            LOG.info("leadership transfer to master [{}]: [{}]", peer.id(), reply.isSuccess() ? "done" : reply);
            return reply.isSuccess();
        } catch (IOException | ExecutionException | TimeoutException failure) {
            LOG.info("leadership transfer to master [{}] failed: {}", peer.id(), failure.toString());
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        transferLeadership();
        ratis.close();
    }
}
