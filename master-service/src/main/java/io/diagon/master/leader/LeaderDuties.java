package io.diagon.master.leader;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Incarnations;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.allocation.Allocator;
import io.diagon.master.allocation.FloodStage;
import io.diagon.master.discovery.Membership;
import io.diagon.master.discovery.NodeRegistry;
import io.diagon.master.discovery.Upgrade;
import io.diagon.master.index.InPlaceSplit;
import io.diagon.master.index.IndexChanges;
import io.diagon.master.snapshot.RepositoryChanges;
import io.diagon.master.snapshot.RepositoryOperations;
import io.diagon.master.state.CommandQueue;
import io.diagon.master.state.Decision;
import io.diagon.master.state.Decision.Decider;
import io.diagon.master.state.RaftPeers;
import io.diagon.master.state.ReplicatedLog;
import io.diagon.membership.MasterAddresses;
import io.diagon.metrics.LatencyBuckets;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.protocol.snapshot.Repository;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.RepositorySettings;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The periodic tasks of the leader: update the list of masters, remove unresponsive nodes, and allocate shards. All
 * tasks run on one thread. On the other masters it does nothing.
 */
public final class LeaderDuties implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderDuties.class);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(15);
    /**
     * A full round looks at every index, the others at those that recover. The pause keeps its share of the time
     * constant, but lets moves of shards begin later in a large cluster.
     */
    private static final Duration PAUSE_PER_HUNDRED_INDICES = Duration.ofMillis(50);

    /** While the state stays the same, only disks and time change. Then the pause is so many times as long. */
    private static final int QUIET_FACTOR = 10;

    /** That pause stops growing at five seconds. */
    private static final int MAX_QUIET_INDICES = 1000;

    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);
    private static final long NOT_LEADER = -1;

    private final ReplicatedLog raft;
    private final CommandQueue commands;
    private final NodeRegistry registry;
    private final Allocator allocator;
    private final FloodStage floodStage;
    private final Upgrade upgrade;
    private final Node self;
    private final String clusterName;
    private volatile NodeRegistry.Timeouts timeouts;
    private volatile @Nullable Repository defaultRepository;
    private final LongSupplier clock;
    private final Timer allocationTimer;
    private final Counter lostNodes;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("leader-duties").daemon().factory());
    /** The current addresses of the other masters, by id. */
    private final Map<String, MasterAddresses> masterAddresses = new HashMap<>();

    /** When the failure of each failing duty was logged last, by {@link System#nanoTime}. */
    private final Map<String, Long> failing = new ConcurrentSkipListMap<>();

    private long leaderTerm = NOT_LEADER;
    private long nextRound = System.nanoTime();
    private long nextFullRound = nextRound;
    private long nextQuietRound = nextRound;
    private long fullRoundVersion = -1;
    private final AtomicBoolean isWaking = new AtomicBoolean();

    /** @param clock milliseconds since the epoch */
    public LeaderDuties(
            ReplicatedLog raft,
            CommandQueue commands,
            NodeRegistry registry,
            Allocator allocator,
            FloodStage floodStage,
            Upgrade upgrade,
            Node self,
            String clusterName,
            NodeRegistry.Timeouts timeouts,
            LongSupplier clock,
            MeterRegistry meters) {
        this.raft = raft;
        this.commands = commands;
        this.registry = registry;
        this.allocator = allocator;
        this.floodStage = floodStage;
        this.upgrade = upgrade;
        this.self = self;
        this.clusterName = clusterName;
        this.timeouts = timeouts;
        this.clock = clock;
        this.allocationTimer = Timer.builder("diagon.allocation.round")
                .description("time of an allocation round")
                .serviceLevelObjectives(LatencyBuckets.waited())
                .register(meters);
        this.lostNodes = Counter.builder("diagon.cluster.nodes.lost")
                .description("nodes that were removed because they sent no heartbeat")
                .register(meters);
        Gauge.builder("diagon.cluster.duties.failing", failing, Map::size)
                .description("periodic tasks of the master whose last run failed")
                .register(meters);
    }

    /** Changes the heartbeat timeouts while the master runs. */
    public void setTimeouts(NodeRegistry.Timeouts next) {
        timeouts = next;
    }

    /** Has the leader register the repository, as the default of new indices. Fails if its settings are invalid. */
    public void setDefaultRepository(Repository repository) {
        RepositorySettings.check(repository);
        defaultRepository = repository;
    }

    /** Schedules the first run at once. The interval is the pause between two runs. */
    public void start(Duration interval) {
        var _ = timer.scheduleWithFixedDelay(this::runAll, 0, interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Runs the tasks soon, because something has changed that unassigned shards may wait for. */
    public void wake() {
        if (isWaking.compareAndSet(false, true)) {
            timer.execute(() -> {
                isWaking.set(false);
                runAll();
            });
        }
    }

    /** The duties whose last run failed, in the order of their names. */
    public List<String> failing() {
        return List.copyOf(failing.keySet());
    }

    private void runAll() {
        run("raft_log", raft::restartIfStopped);
        run("election", this::runIfLeader);
    }

    private void runIfLeader() {
        boolean leads = raft.leads()
                && !raft.stateMachine().isBackup(raft.stateMachine().current());
        long term = raft.term();
        // The term also changes if leadership was lost and won again since the last run. Nodes sent their heartbeats
        // elsewhere meanwhile.
        if (leads && term != leaderTerm) {
            registry.reset(raft.stateMachine().current().nodes().keySet());
            raft.stateMachine().current().nodesWith(NodeRole.DATA).stream().forEach(this::probe);
            execute(state -> Decision.inSequence(
                    state,
                    List.of(
                            upgrade::found,
                            founded -> Membership.elected(founded, self, clusterName, clock.getAsLong()))));
            LOG.info("elected as leader [{}] in term [{}]", self.getName(), term);
        } else if (!leads && leaderTerm != NOT_LEADER) {
            LOG.info("no longer leader [{}]", self.getName());
            failing.keySet().retainAll(Set.of("raft_log"));
        }
        leaderTerm = leads ? term : NOT_LEADER;
        if (leads) {
            Repository repository = defaultRepository;
            if (repository != null) {
                run("remote_store", () -> executeIfNeeded(state -> RepositoryChanges.putDefault(state, repository)));
            }
            run("feature_level", () -> executeIfNeeded(upgrade.raiseToConfigured()));
            run(
                    "first_election",
                    () -> executeIfNeeded(state ->
                            Incarnations.isRecorded(state) && state.lineage().getElectionsCount() == 0
                                    ? Membership.elected(state, self, clusterName, clock.getAsLong())
                                    : Decision.NOTHING));
            run("list_masters", this::updateMasters);
            run("change_masters", this::changeMasters);
            run("remove_nodes", this::removeUnresponsiveNodes);
            run("split", () -> executeIfNeeded(state -> InPlaceSplit.advance(state, clock.getAsLong())));
            run(
                    "snapshots",
                    () -> executeIfNeeded(state -> RepositoryOperations.failLostShards(state, clock.getAsLong())));
            if (isFullRoundDue()) {
                runFullRound();
            } else if (System.nanoTime() - nextRound >= 0) {
                run(
                        "allocation",
                        () -> executeIfNeeded(state -> allocate(
                                () -> allocator.allocateUnassigned(state, registry.reports(), clock.getAsLong()))));
                nextRound = afterPause(
                        raft.stateMachine().current().table().recovering().size(), 1);
            }
        }
    }

    /**
     * A new leader has no connection to the node yet. It connects once a second until the first heartbeat, to notice a
     * node that is gone.
     */
    private void probe(Node node) {
        Duration timeout = timeouts.disconnected();
        Thread.startVirtualThread(() -> {
            try {
                while (raft.leads() && registry.isUnheard(node.getId())) {
                    try (Socket socket = new Socket()) {
                        socket.connect(
                                new InetSocketAddress(node.getHost(), node.getGrpcPort()), (int) timeout.toMillis());
                    }
                    Thread.sleep(PROBE_INTERVAL);
                }
            } catch (IOException | InterruptedException gone) {
                registry.unreachable(node.getId());
            }
        });
    }

    private boolean isFullRoundDue() {
        long now = System.nanoTime();
        return now - nextFullRound >= 0
                && (raft.stateMachine().current().version() != fullRoundVersion || now - nextQuietRound >= 0);
    }

    private void runFullRound() {
        fullRoundVersion = raft.stateMachine().current().version();
        run("sweep", () -> executeIfNeeded(state -> RepositoryOperations.startSweeps(state, clock.getAsLong())));
        run("flood_stage", () -> executeIfNeeded(state -> floodStage.decide(state, registry.reports())));
        run(
                "auto_expand_replicas",
                () -> executeIfNeeded(state -> IndexChanges.autoExpandReplicas(state, clock.getAsLong())));
        run(
                "allocation",
                () -> executeIfNeeded(
                        state -> allocate(() -> allocator.allocate(state, registry.reports(), clock.getAsLong()))));
        int indices = raft.stateMachine().current().indices().size();
        nextFullRound = afterPause(indices, 1);
        nextQuietRound = afterPause(Math.min(indices, MAX_QUIET_INDICES), QUIET_FACTOR);
    }

    private static long afterPause(int indices, int factor) {
        return System.nanoTime() + PAUSE_PER_HUNDRED_INDICES.toNanos() * (indices / 100) * factor;
    }

    /** A duty that fails does not stop the others. Its failure is logged once a minute. */
    private void run(String duty, Runnable task) {
        try {
            task.run();
            if (failing.remove(duty) != null) {
                LOG.info("duty works again [{}]", duty);
            }
        } catch (RuntimeException failure) {
            if (failure instanceof SearchException known && known.code() == ErrorCode.NOT_MASTER) {
                return;
            }
            Long logged = failing.get(duty);
            if (logged == null || System.nanoTime() - logged > LOG_INTERVAL.toNanos()) {
                failing.put(duty, System.nanoTime());
                LOG.error("duty failed [{}]", duty, failure);
            }
        }
    }

    private void changeMasters() {
        raft.reconfigure(
                RaftPeers.parse(
                        ClusterSettings.MASTERS.in(raft.stateMachine().current().settings())),
                timeouts.disconnected());
    }

    private void updateMasters() {
        ClusterState current = raft.stateMachine().current();
        List<Node> answering = Stream.concat(
                        Stream.of(self),
                        raft.followers(timeouts.disconnected()).stream().map(peer -> masterNode(peer, current)))
                .toList();
        current.nodes().values().stream()
                .filter(Membership::isMaster)
                .filter(known ->
                        answering.stream().noneMatch(node -> node.getId().equals(known.getId())))
                .forEach(known -> LOG.warn("master does not answer [{}] at [{}]", known.getName(), known.getHost()));
        executeIfNeeded(state -> Membership.updateMasters(state, answering, clock.getAsLong()));
    }

    /**
     * Masters are configured by host name. The cluster state has their current address, since that is what users see.
     */
    private Node masterNode(RaftPeers.Peer peer, ClusterState state) {
        List<String> current = masterAddresses
                .computeIfAbsent(peer.id(), id -> MasterAddresses.of(List.of(peer.grpcAddress())))
                .current();
        Node known = state.node(peer.id());
        if (known != null && current.contains(known.getHost() + ':' + peer.grpcPort())) {
            return known;
        }
        String address = current.getFirst();
        return Node.newBuilder()
                .setId(peer.id())
                .setName(peer.id())
                .setHost(address.substring(0, address.lastIndexOf(':')))
                .setGrpcPort(peer.grpcPort())
                .addRoles(NodeRole.MASTER)
                .build();
    }

    private void removeUnresponsiveNodes() {
        List<String> others = raft.stateMachine().current().nodes().values().stream()
                .filter(node -> !Membership.isMaster(node))
                .map(Node::getId)
                .toList();
        Set<String> lost = new LinkedHashSet<>(registry.unresponsive(others, timeouts));
        lost.addAll(registry.frozen(raft.stateMachine().current(), timeouts));
        for (String id : lost) {
            execute(state -> Membership.left(state, id, clock.getAsLong()));
            registry.remove(id);
            lostNodes.increment();
            LOG.info("node left [{}]: no heartbeat within the timeout", id);
        }
    }

    private Decision allocate(Supplier<List<Allocator.Change>> round) {
        long start = System.nanoTime();
        List<ClusterRecord> records = round.get().stream()
                .flatMap(change -> change.records().stream())
                .toList();
        allocationTimer.record(System.nanoTime() - start, TimeUnit.NANOSECONDS);
        return new Decision(records, true);
    }

    /** Decides on the current state first. Most runs change nothing and need no place in the command queue. */
    private void executeIfNeeded(Decider decider) {
        if (!decider.decide(raft.stateMachine().current()).records().isEmpty()) {
            execute(decider);
        }
    }

    private void execute(Decider decider) {
        commands.execute("leader_duties", decider, COMMAND_TIMEOUT);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
