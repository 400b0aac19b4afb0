package io.diagon.master.state;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.record.RecordBatch;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This master as a member of the Raft group. It replicates records; {@link ClusterStateMachine} applies them when a majority has them.
 * The file has over 400 lines, because replication, reconfiguration and the reopening of the log share one replaceable Ratis server.
 */
public final class RaftNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);
    /** All clusters use the same group id. Masters find each other by the configured addresses. */
    private static final RaftGroupId GROUP =
            RaftGroupId.valueOf(UUID.fromString("d1a60c5e-a4c4-4d5e-9a7e-6d6173746572"));

    /** Limits one batch of records. The log's buffers are larger, since the log adds its own headers. */
    private static final int MAX_ENTRY_BYTES = 30 << 20;

    /** Room for a segment of the log. */
    private static final long REOPEN_FREE_BYTES = 8 << 20;

    private static final int SNAPSHOT_EVERY = 1000;
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);

    /**
     * @param host the address to listen on
     * @param tls null: plain text
     */
    public record Network(String host, @Nullable GrpcTlsConfig tls) {}

    /** See {@link Founding#patience}; in election timeouts. */
    private static final int FOUNDING_PATIENCE = 20;

    private final RaftPeers peers;
    private final Duration electionTimeout;
    private final boolean isSecure;
    private final ClusterStateMachine stateMachine;
    private final File directory;
    private final RaftProperties properties;
    private final Parameters parameters = new Parameters();
    private final ReentrantLock lifecycle = new ReentrantLock();
    private volatile RaftServer server;
    private volatile boolean hasLogFailed;
    /** Written under {@link #lifecycle}. */
    private volatile boolean isClosed;
    /** Whether this master has not voted yet, and must not until {@link Founding} allows it or a leader sends it the log. */
    private volatile boolean isEmpty;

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
        this.electionTimeout = electionTimeout;
        this.isEmpty = peers.peers().size() > 1 && !Founding.hasLog(directory.toPath());
        this.stateMachine = new ClusterStateMachine();
        this.isSecure = network.tls != null;
        this.directory = directory;
        this.properties = properties(peers.self(), directory, electionTimeout, snapshotEvery);
        GrpcConfigKeys.Server.setHost(properties, network.host);

        if (network.tls != null) {
            GrpcConfigKeys.TLS.setConf(parameters, network.tls);
        }
        this.server = newServer();
    }

    private RaftServer newServer() throws IOException {
        boolean isPeer = peers.peers().contains(peers.self());
        if (!isPeer) {
            LOG.info(
                    "diagon.raft.peers does not name this master [{}]: it takes part when cluster.masters does",
                    peers.self().id());
        }
        return RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(peers.self().id()))
                .setGroup(RaftGroup.valueOf(
                        GROUP,
                        isPeer && !isEmpty
                                ? peers.peers().stream()
                                        .map(RaftPeers.Peer::toRatis)
                                        .toList()
                                : List.of()))
                .setProperties(properties)
                .setParameters(parameters)
                .setStateMachine(stateMachine.newApplier(() -> hasLogFailed = true))
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
    }

    /**
     * @param electionTimeout minimum time without a leader before an election; the maximum is twice as long
     * @param snapshotEvery number of log entries between two snapshots
     */
    private static RaftProperties properties(
            RaftPeers.Peer own, File directory, Duration electionTimeout, int snapshotEvery) {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory));
        GrpcConfigKeys.Server.setPort(properties, own.raftPort());
        long millis = electionTimeout.toMillis();
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(2 * millis, TimeUnit.MILLISECONDS));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(
                properties, TimeDuration.valueOf(200, TimeUnit.MILLISECONDS));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(
                properties, TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS));
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, snapshotEvery);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 2);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("8MB"));
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf("1MB"));
        // Off: a metadata entry written during a leadership transfer could make the new leader lose the election.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf("36MB"));
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf("32MB"));
        GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf("64MB"));
        RaftServerConfigKeys.ThreadPool.setProxyCached(properties, false);
        RaftServerConfigKeys.ThreadPool.setProxySize(properties, 4);
        RaftServerConfigKeys.ThreadPool.setServerCached(properties, false);
        RaftServerConfigKeys.ThreadPool.setServerSize(properties, 4);
        RaftServerConfigKeys.ThreadPool.setClientCached(properties, false);
        RaftServerConfigKeys.ThreadPool.setClientSize(properties, 4);
        return properties;
    }

    public void start() throws IOException {
        server.start();
        if (isEmpty && peers.peers().contains(peers.self())) {
            Thread.ofPlatform().name("raft-founding").daemon().start(this::found);
        }
    }

    /** Ratis takes the first members of a group only from a new server. */
    private void found() {
        Founding founding =
                new Founding(peers, GROUP, properties, parameters, electionTimeout.multipliedBy(FOUNDING_PATIENCE));
        try {
            BooleanSupplier isWaiting = () -> !isClosed && group().isEmpty();
            if (founding.awaitEmptyPeers(isWaiting)) {
                isEmpty = false;
                restartServer();
                return;
            }
            // Ratis closes a server without a group if its leader pauses before it has sent the first entry.
            for (; isWaiting.getAsBoolean(); Thread.sleep(Founding.INTERVAL)) {
                if (info().map(info -> info.getLifeCycleState().isClosingOrClosed())
                        .orElse(true)) {
                    restartServer();
                }
            }
        } catch (IOException | InterruptedException | RuntimeException failure) {
            LOG.error("this master can not found the cluster", failure);
            hasLogFailed = true; // the leader's duties open the server again
        }
    }

    private void restartServer() throws IOException {
        lifecycle.lock();
        try {
            if (!isClosed) {
                server.close();
                server = newServer();
                server.start();
            }
        } finally {
            lifecycle.unlock();
        }
    }

    /**
     * Ratis gives up for good after a failed write to its log. This opens the log anew, as a restart would, once the disk has space. It does
     * nothing while the log works.
     *
     * @throws SearchException DISK_FULL or IO while the log cannot be opened
     */
    public void reopenFailedLog() {
        lifecycle.lock();
        try {
            if (!hasLogFailed || isClosed) {
                return;
            }
            server.close();
            if (directory.getUsableSpace() < REOPEN_FREE_BYTES) {
                throw new SearchException(ErrorCode.DISK_FULL, "the disk of the Raft log is full [" + directory + "]");
            }
            lastReply = CompletableFuture.completedFuture(null);
            server = newServer();
            server.start();
            hasLogFailed = false;
            LOG.info("the Raft log is open again");
        } catch (IOException failure) {
            throw new SearchException(ErrorCode.IO, "the Raft log can not be opened [" + directory + "]", failure);
        } finally {
            lifecycle.unlock();
        }
    }

    /**
     * Starts the next step towards the wanted group: adds one master, or removes one. Ratis counts a new master only when it has caught up. Does
     * not wait. For one thread.
     *
     * @param maxSilence a master that has not answered for longer counts as lost
     * @throws SearchException ILLEGAL_STATE if the last step has failed, or the next one would lose the majority
     */
    public void reconfigure(List<RaftPeers.Peer> wanted, Duration maxSilence) {
        List<RaftPeer> next = new ArrayList<>(group());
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
                reconfiguration = server.setConfigurationAsync(new SetConfigurationRequest(
                                clientId, server.getId(), GROUP, callIds.incrementAndGet(), next))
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

    private Collection<RaftPeer> group() {
        try {
            return server.getDivision(GROUP).getRaftConf().getCurrentPeers();
        } catch (IOException notStarted) {
            return List.of();
        }
    }

    public boolean isSecure() {
        return isSecure;
    }

    public ClusterStateMachine stateMachine() {
        return stateMachine;
    }

    /** Whether this master is the leader and has applied all entries of earlier terms. Only then may it decide commands. */
    public boolean leads() {
        return info().map(info -> info.isLeader() && info.isLeaderReady()).orElse(false);
    }

    public long term() {
        return info().map(DivisionInfo::getCurrentTerm).orElse(0L);
    }

    public String role() {
        return info().map(info -> info.getCurrentRole().name()).orElse("STARTING");
    }

    public long appliedIndex() {
        return info().map(DivisionInfo::getLastAppliedIndex).orElse(-1L);
    }

    /** Index of the last entry that a majority has; -1 if there is none. */
    public long committedIndex() {
        try {
            return server.getDivision(GROUP).getRaftLog().getLastCommittedIndex();
        } catch (IOException notStarted) {
            return -1;
        }
    }

    /** The number of masters in the Raft group. */
    public int groupSize() {
        return group().size();
    }

    /** Empty also on a master that is not in the group. Ratis keeps the last leader of one that was removed. */
    public Optional<RaftPeers.Peer> leader() {
        return info().filter(_ -> group().stream().anyMatch(peer -> peer.getId().equals(server.getId())))
                .map(DivisionInfo::getLeaderId)
                .flatMap(id -> peers.find(id.toString(), stateMachine.current()));
    }

    /**
     * Whether a node with this cluster state should ask another master for newer ones. A master without a leader learns of no changes, and the
     * others may go on without it, as after its restart. It still hands out the state that it has.
     */
    public boolean hasNoNewsFor(String clusterUuid, long term, long version) {
        return leader().isEmpty() && !ClusterStateMachine.differs(stateMachine.current(), clusterUuid, term, version);
    }

    /** The other masters that answered this leader within the given time, the most recent answer first. Empty if this master is not the leader. */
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
        try {
            return hasLogFailed
                    ? Optional.empty()
                    : Optional.of(server.getDivision(GROUP).getInfo());
        } catch (IOException notStarted) {
            return Optional.empty();
        }
    }

    /** Whether the result of the last replication is still unknown. No command may be decided until it is known. */
    public boolean hasPendingChange() {
        return !lastReply.isDone();
    }

    /**
     * Replicates the records and returns when this master has applied them. After a failure they may still take effect.
     *
     * @throws SearchException NOT_MASTER, PROCESS_CLUSTER_EVENT_TIMEOUT; ILLEGAL_ARGUMENT if the batch is too large
     */
    public void replicate(RecordBatch batch, Duration timeout) throws InterruptedException {
        if (batch.getSerializedSize() > MAX_ENTRY_BYTES) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "change of the cluster state is too large, bytes [" + batch.getSerializedSize() + "], limit ["
                            + MAX_ENTRY_BYTES + "]");
        }
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(server.getId())
                .setGroupId(GROUP)
                .setCallId(callIds.incrementAndGet())
                .setMessage(Message.valueOf(ByteString.copyFrom(batch.toByteArray())))
                .setType(RaftClientRequest.writeRequestType())
                .build();
        try {
            RaftClientReply reply = submit(request).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (!reply.isSuccess()) {
                throw notMaster();
            }
        } catch (TimeoutException late) {
            throw new SearchException(
                    ErrorCode.PROCESS_CLUSTER_EVENT_TIMEOUT, "no majority of masters within [" + timeout + "]", late);
        } catch (IOException | ExecutionException failure) {
            throw new SearchException(
                    ErrorCode.NOT_MASTER, "change was not replicated [" + failure.getMessage() + "]", failure);
        }
    }

    private synchronized CompletableFuture<RaftClientReply> submit(RaftClientRequest request) throws IOException {
        if (transferring) {
            throw notMaster();
        }
        lastReply = server.submitClientRequestAsync(request);
        return lastReply;
    }

    private SearchException notMaster() {
        return new SearchException(
                ErrorCode.NOT_MASTER, "not the master [" + peers.self().id() + "]");
    }

    /**
     * Transfers leadership to another master before this one stops, so that the cluster does not wait for an election timeout. Does nothing if
     * this master is not the leader or no other master answers. Commands that arrive meanwhile fail with NOT_MASTER. Takes at most a few
     * seconds.
     */
    public void transferLeadership() {
        List<RaftPeers.Peer> successors = followers(TRANSFER_TIMEOUT);
        if (!leads() || successors.isEmpty()) {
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
                clientId, server.getId(), GROUP, callIds.incrementAndGet(), RaftPeerId.valueOf(peer.id()), limitMillis);
        try {
            RaftClientReply reply = server.transferLeadershipAsync(request).get(limitMillis, TimeUnit.MILLISECONDS);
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
        lifecycle.lock();
        try {
            isClosed = true;
            server.close();
        } finally {
            lifecycle.unlock();
        }
    }
}
