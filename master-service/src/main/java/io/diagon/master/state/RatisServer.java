package io.diagon.master.state;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.membership.FeatureLevelFile;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.AwaitToRun;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server of Ratis in this master. Ratis cannot start a server twice, so this class replaces a server that has
 * stopped. Thread-safe.
 */
final class RatisServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RatisServer.class);
    /** All clusters use the same group id. Masters find each other by the configured addresses. */
    static final RaftGroupId GROUP = RaftGroupId.valueOf(UUID.fromString("d1a60c5e-a4c4-4d5e-9a7e-6d6173746572"));

    static final SizeInBytes MAX_ENTRY = SizeInBytes.valueOf("32MB");

    /** Room for some segments of the log. */
    private static final long RESTART_FREE_BYTES = 8 << 20;

    /** See {@link Founding#patience}; in election timeouts. */
    private static final int FOUNDING_PATIENCE = 20;

    private final RaftPeers peers;
    private final Duration electionTimeout;
    private final ClusterStateMachine stateMachine;
    private final File directory;
    private final FeatureLevelFile featureLevel;
    private final RaftProperties properties;
    private final Parameters parameters = new Parameters();
    private final ReentrantLock lifecycle = new ReentrantLock();
    private volatile RaftServer server;
    private volatile boolean hasFailed;
    /** Written under {@link #lifecycle}. */
    private volatile boolean isClosed;
    /**
     * Whether this master has not voted yet, and must not until {@link Founding} allows it or a leader sends it the
     * log.
     */
    private volatile boolean isEmpty;
    /**
     * When the server last voted or was outside the group, by {@link System#nanoTime}. Guarded by {@link #lifecycle}.
     */
    private long lastInOrder = System.nanoTime();

    RatisServer(
            RaftPeers peers,
            RaftNode.Network network,
            File directory,
            Duration electionTimeout,
            int snapshotEvery,
            ClusterStateMachine stateMachine)
            throws IOException {
        this.peers = peers;
        this.electionTimeout = electionTimeout;
        this.stateMachine = stateMachine;
        this.directory = directory;
        this.featureLevel = new FeatureLevelFile(directory.toPath());
        this.isEmpty = peers.peers().size() > 1 && !Founding.hasLog(directory.toPath());
        this.properties = properties(peers.self(), directory, electionTimeout, snapshotEvery);
        GrpcConfigKeys.Server.setHost(properties, network.host());
        if (network.tls() != null) {
            GrpcConfigKeys.TLS.setConf(parameters, network.tls());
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
                .setServerId(id())
                .setGroup(RaftGroup.valueOf(
                        GROUP,
                        isPeer && !isEmpty
                                ? peers.peers().stream()
                                        .map(RaftPeers.Peer::toRatis)
                                        .toList()
                                : List.of()))
                .setProperties(properties)
                .setParameters(parameters)
                .setStateMachine(stateMachine.newApplier(featureLevel, () -> hasFailed = true))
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
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, snapshotEvery);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 2);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        // By default, Ratis keeps up to 1,024 entries despite a snapshot, and large ones would fill the disk.
        RaftServerConfigKeys.Log.setPurgeGap(properties, 32);
        // The open segment and the cached ones are on the heap, with the records of deleted indices.
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("1MB"));
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf("1MB"));
        // Off: a metadata entry written during a leadership transfer could make the new leader lose the election.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        // On, Ratis 3.3 fails all appends of a follower after one has failed, and may confirm entries that it never
        // writes. Off, a repeated batch needs RaftTransport, and a failed append needs missesElection().
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        RaftConfigKeys.Rpc.setType(properties, new RaftTransport());
        // After a truncation, Ratis confirms an entry as soon as it is written. One sync for each entry covers that.
        // It slows only a follower that catches up, because a leader proposes one entry at a time.
        RaftServerConfigKeys.Log.setForceSyncNum(properties, 1);
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 1);
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf("36MB"));
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, MAX_ENTRY);
        GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf("64MB"));
        RaftServerConfigKeys.ThreadPool.setProxyCached(properties, false);
        RaftServerConfigKeys.ThreadPool.setProxySize(properties, 4);
        RaftServerConfigKeys.ThreadPool.setServerCached(properties, false);
        RaftServerConfigKeys.ThreadPool.setServerSize(properties, 4);
        RaftServerConfigKeys.ThreadPool.setClientCached(properties, false);
        RaftServerConfigKeys.ThreadPool.setClientSize(properties, 4);
        return properties;
    }

    void start() throws IOException {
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
            if (founding.awaitEmptyPeers(() -> !isClosed && group().isEmpty())) {
                isEmpty = false;
                restart();
            }
        } catch (IOException | InterruptedException | RuntimeException failure) {
            LOG.error("this master can not found the cluster", failure);
        }
    }

    /**
     * Replaces the server if it takes no part in the group any more, and returns whether it did. Ratis leaves a server
     * in four such states:
     *
     * <ul>
     *   <li>It has given up after a failed write to its log.
     *   <li>It has closed itself: after a long pause, or because an election timeout came before the entry that makes
     *       it a member.
     *   <li>It has become a member, but the leader still treats it as a new one. It then follows the leader, but never
     *       votes.
     *   <li>It counts a failed append as running, so it starts no election when its leader is gone.
     * </ul>
     *
     * @throws SearchException DISK_FULL or IO while the log cannot be opened
     */
    boolean restartIfStopped() {
        lifecycle.lock();
        try {
            long now = System.nanoTime();
            if ((state().isRunning() && !missesElection()) || !isMember()) {
                lastInOrder = now;
            }
            boolean hasStopped = state().isClosingOrClosed() || now - lastInOrder > electionTimeout.toNanos();
            if (isClosed || !hasStopped) {
                return false;
            }
            restart();
            LOG.info("the Raft server runs again");
            return true;
        } finally {
            lifecycle.unlock();
        }
    }

    private boolean missesElection() {
        return division()
                .map(division -> division.getInfo().getRoleInfoProto().getFollowerInfo())
                .filter(follower -> follower.getOutstandingOp() > 0)
                .map(follower -> follower.getLeaderInfo())
                .filter(leader -> !leader.hasId() || leader.getLastRpcElapsedTimeMs() > 2 * electionTimeout.toMillis())
                .isPresent();
    }

    private void restart() {
        lifecycle.lock();
        try {
            if (isClosed) {
                return;
            }
            hasFailed = true;
            closeServer();
            featureLevel.requireSupported();
            if (directory.getUsableSpace() < RESTART_FREE_BYTES) {
                throw new SearchException(ErrorCode.DISK_FULL, "the disk of the Raft log is full [" + directory + "]");
            }
            server = newServer();
            server.start();
            hasFailed = false;
            lastInOrder = System.nanoTime();
        } catch (IOException failure) {
            throw new SearchException(ErrorCode.IO, "the Raft log can not be opened [" + directory + "]", failure);
        } finally {
            lifecycle.unlock();
        }
    }

    /**
     * Ratis 3.3 closes its log under the log's lock, and waits there for a thread that may need this lock. A failed
     * write to a new segment leads to that deadlock. The wait ends with an interrupt, and only its stack shows
     * the thread.
     */
    private void closeServer() throws IOException {
        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            var _ = timer.scheduleWithFixedDelay(RatisServer::endDeadlock, 2, 2, TimeUnit.SECONDS);
            server.close();
        }
    }

    private static void endDeadlock() {
        Thread.getAllStackTraces().forEach((thread, stack) -> {
            if (Stream.of(stack)
                    .anyMatch(frame -> frame.getClassName().equals(AwaitToRun.class.getName())
                            && frame.getMethodName().equals("close"))) {
                LOG.warn("the Raft log does not close, so its thread is interrupted [{}]", thread.getName());
                thread.interrupt();
            }
        });
    }

    RaftPeerId id() {
        return RaftPeerId.valueOf(peers.self().id());
    }

    /** The current server. It may have stopped. */
    RaftServer server() {
        return server;
    }

    /** Empty before the start, during a restart and after a failure of the log. */
    Optional<RaftServer.Division> division() {
        try {
            return hasFailed ? Optional.empty() : Optional.of(server.getDivision(GROUP));
        } catch (IOException notStarted) {
            return Optional.empty();
        }
    }

    /** The members of the group, as far as this master knows them. */
    Collection<RaftPeer> group() {
        return division()
                .map(division -> division.getRaftConf().getCurrentPeers())
                .orElse(List.of());
    }

    /** Whether this master takes part in elections. */
    boolean votes() {
        return state().isRunning() && isMember() && !isJoining();
    }

    /** Such a master still elects itself if its part of the log names no other member. It must not act as a leader. */
    boolean isJoining() {
        return division().map(JoiningMarker::new).filter(JoiningMarker::exists).isPresent();
    }

    private boolean isMember() {
        return group().stream().anyMatch(peer -> peer.getId().equals(id()));
    }

    private LifeCycle.State state() {
        return division()
                .map(division -> division.getInfo().getLifeCycleState())
                .orElse(LifeCycle.State.CLOSED);
    }

    @Override
    public void close() throws IOException {
        lifecycle.lock();
        try {
            isClosed = true;
            closeServer();
        } finally {
            lifecycle.unlock();
        }
    }
}
