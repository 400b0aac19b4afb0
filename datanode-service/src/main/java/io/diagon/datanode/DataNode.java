package io.diagon.datanode;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.api.NodeApi;
import io.diagon.datanode.api.metrics.NodeMetrics;
import io.diagon.datanode.api.metrics.ShardStatistics;
import io.diagon.datanode.api.rpc.HandlerExecutors;
import io.diagon.datanode.base.admission.ThreadPools;
import io.diagon.datanode.base.format.FileFormat;
import io.diagon.datanode.base.settings.DataNodeSettings;
import io.diagon.datanode.lifecycle.GrpcReplicaConnections;
import io.diagon.datanode.lifecycle.Lifecycle;
import io.diagon.datanode.lifecycle.cluster.AppliedState;
import io.diagon.datanode.lifecycle.cluster.ClusterStateWatcher;
import io.diagon.datanode.lifecycle.cluster.DanglingIndices;
import io.diagon.datanode.lifecycle.cluster.NodeIdentity;
import io.diagon.datanode.lifecycle.cluster.StartupReadiness;
import io.diagon.datanode.lifecycle.cluster.StateFile;
import io.diagon.datanode.lifecycle.shutdown.NodeShutdown;
import io.diagon.datanode.lifecycle.shutdown.ShutdownReason;
import io.diagon.datanode.lifecycle.shutdown.ShutdownResult;
import io.diagon.datanode.storage.Storage;
import io.diagon.datanode.storage.shard.EngineProvider;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.MaintenanceScheduler;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.membership.FeatureLevelFile;
import io.diagon.membership.LeaderClient;
import io.diagon.membership.MasterAddresses;
import io.diagon.membership.MasterVersions;
import io.diagon.membership.Membership;
import io.diagon.memory.Ledger;
import io.diagon.protocol.cluster.HeartbeatRequest;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A data node without Spring, for an application, the standalone process or a test, which may run several. This class
 * joins the levels of the node to a cluster. It starts and stops them, because their order matters.
 */
public final class DataNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DataNode.class);
    private static final int SERVER_STOP_SECONDS = 10;
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);

    private final DataNodeSettings settings;
    private final NodeIdentity identity;
    private final FeatureLevelFile featureLevel;
    private final EngineProvider plain;
    private final Storage storage;
    private final Lifecycle lifecycle;
    private final NodeApi api;
    private final Ledger ledger = new Ledger();
    private final AppliedState state = new AppliedState();
    private final StateFile stateFile;
    private final DanglingIndices dangling;
    private final ThreadPools pools;
    private final ExecutorService virtualThreads = Executors.newVirtualThreadPerTaskExecutor();
    private final ScheduledThreadPoolExecutor timer;
    private final LeaderClient heartbeats;
    private final Membership membership;
    private final ClusterStateWatcher stateWatcher;
    private final LeaderClient commands;
    private final GrpcReplicaConnections connections;
    private final MaintenanceScheduler maintenance;
    private final NodeShutdown shutdown;
    private final StartupReadiness readiness;
    private final NodeMetrics metrics;
    private volatile Map<String, String> attributes;
    private volatile @Nullable Server server;
    private List<ScheduledFuture<?>> periodic = List.of();
    private boolean closed;

    /**
     * Locks the data directory. Everything else begins with {@link #start}.
     *
     * @param channels opens channels to masters and other data nodes by role and {@code host:port}
     * @param shutdownReason tells why the node shuts down; called when the shutdown begins, and again for some seconds
     *     while it throws
     */
    public DataNode(
            DataNodeSettings settings,
            EngineProvider plain,
            BiFunction<NodeRole, String, ManagedChannel> channels,
            MeterRegistry meters,
            Supplier<ShutdownReason> shutdownReason)
            throws IOException {
        this.settings = settings;
        this.attributes = settings.attributes();
        MasterAddresses masters = MasterAddresses.of(settings.masters());
        Function<String, ManagedChannel> toMaster = address -> channels.apply(NodeRole.MASTER, address);
        // Both checks of the version come before the first change of a file.
        this.featureLevel = new FeatureLevelFile(settings.data());
        MasterVersions.requireSupported(masters.current(), toMaster);
        this.identity = NodeIdentity.open(settings.data());
        this.plain = plain;
        this.storage = Storage.open(settings, plain, state::current);
        this.stateFile = new StateFile(settings.data().resolve("cluster-state"));
        this.dangling = new DanglingIndices(settings.data(), state, storage.store(), storage.shards());
        this.pools = ThreadPools.of(settings.limits(), ledger);
        this.timer = new ScheduledThreadPoolExecutor(
                2, Thread.ofPlatform().name("diagon-timer-", 0).daemon().factory());
        this.heartbeats = new LeaderClient(masters::current, toMaster, state::current);
        this.membership = new Membership(heartbeats, this::node, this::report, HEARTBEAT_INTERVAL);
        this.stateWatcher = new ClusterStateWatcher(
                new LeaderClient(masters::current, toMaster, state::current),
                membership,
                state,
                this::storeState,
                this::applyState);
        this.commands = new LeaderClient(masters::current, toMaster, state::current);
        this.maintenance = new MaintenanceScheduler(storage.shards(), pools, state::current, storage.diskSpace());

        this.metrics = new NodeMetrics(meters);
        this.connections =
                new GrpcReplicaConnections(address -> channels.apply(NodeRole.DATA, address), virtualThreads);
        this.lifecycle = Lifecycle.of(
                identity.id(), state, commands, membership::connected, connections, storage, pools, metrics);
        this.api = new NodeApi(
                identity.id(),
                ledger,
                settings,
                state,
                pools,
                virtualThreads,
                storage,
                lifecycle,
                dangling,
                metrics,
                meters);
        this.shutdown = new NodeShutdown(
                settings,
                identity,
                commands,
                state,
                shutdownReason,
                storage.shards(),
                lifecycle.groups(),
                membership,
                lifecycle.scrubber());
        Map<ShardKey, String> onDisk = new HashMap<>();
        storage.store().records().forEach((key, record) -> onDisk.put(key, record.getAllocationId()));
        this.readiness =
                new StartupReadiness(identity.id(), identity.ephemeralId(), onDisk, this::shardState, System::nanoTime);
        api.gauges()
                .gauge(
                        "diagon.master.connected",
                        "1 while a master answers heartbeats",
                        membership,
                        m -> m.connected() ? 1 : 0);
        api.gauges()
                .gauge(
                        "diagon.state.version",
                        "version of the newest known cluster state",
                        state,
                        s -> s.current().version());
    }

    /** The gRPC services and the metrics. */
    public NodeApi api() {
        return api;
    }

    /** Says who uses what on this node. */
    public Ledger ledger() {
        return ledger;
    }

    /** Sets the executors that run gRPC calls. */
    public void configure(ServerBuilder<?> builder) {
        builder.directExecutor().callExecutor(new HandlerExecutors(virtualThreads));
    }

    /** Starts the node with a gRPC server of its own. */
    public void start(ServerBuilder<?> builder) throws IOException {
        configure(builder);
        NodeApi.Services services = api.services();
        start(builder.addService(services.search())
                .addService(services.write())
                .addService(services.replication())
                .addService(services.admin())
                .addService(services.repository())
                .addService(services.dangling())
                .build()
                .start());
    }

    /**
     * Opens the shards on the disk by the last known cluster state, and joins the cluster.
     *
     * @param started serves the node's services; the node stops it after it has left the cluster
     */
    public synchronized void start(Server started) throws IOException {
        server = started;
        state.set(stateFile.read());
        applyFeatureLevel(state.current().featureLevel());
        lifecycle.reconciler().reconcile(lifecycle.reconciler().keys());
        membership.start();
        stateWatcher.start();
        lifecycle.snapshots().start();
        periodic = List.of(
                timer.scheduleWithFixedDelay(guarded(api::failExpiredSearches), 50, 50, TimeUnit.MILLISECONDS),
                timer.scheduleWithFixedDelay(
                        guarded(() -> maintenance.tick(System.nanoTime())), 100, 100, TimeUnit.MILLISECONDS),
                timer.scheduleWithFixedDelay(guarded(this::everySecond), 1, 1, TimeUnit.SECONDS));
        LOG.info("data node started [{}] [{}], gRPC port [{}]", settings.name(), identity.id(), grpcPort());
    }

    /** What each heartbeat tells the master. */
    private HeartbeatRequest.Builder report() {
        ClusterState known = state.current();
        return HeartbeatRequest.newBuilder()
                .setTerm(known.term())
                .setVersion(known.version())
                .addAllShards(ShardStatistics.local(storage.shards(), storage.store()))
                .putAllOldDefinitionBytes(state.oldDefinitions().held())
                .setDiskTotalBytes(storage.diskSpace().totalBytes())
                .setDiskFreeBytes(storage.diskSpace().freeBytes());
    }

    /** Restored masters take the newest stored state. So the node stores each state before it acts on it. */
    private void storeState(ClusterState newest) {
        if (newest.known() && !stateFile.has(newest)) {
            applyFeatureLevel(newest.featureLevel());
            dangling.keepIfAdopted(state.current(), newest);
            // After a failed write, the first state has been seen. An index that later ones lack is deleted.
            if (!state.current().known() || (stateFile.isDamaged() && state.isStored())) {
                dangling.keepUnknown(state.current(), newest);
            }
            stateFile.write(newest);
            state.setStored(stateFile.has(newest));
        }
    }

    private void applyState(ClusterState before, ClusterState newest) {
        long start = System.nanoTime();
        lifecycle.reconciler().confirm();
        connections.retain(newest.nodes().values());
        lifecycle.apply(before, newest);
        metrics.stateApplied(System.nanoTime() - start);
    }

    private void applyFeatureLevel(int level) {
        try {
            featureLevel.raise(level);
            FileFormat.setFeatureLevel(level);
            plain.setFileVersion(FileFormat.SEGMENT.written());
        } catch (IOException e) {
            LOG.warn("feature level can not be stored, so new files keep their formats [{}]", level, e);
        }
    }

    private void everySecond() {
        plain.followHeap();
        lifecycle.tick(membership.connected());
        api.tick();
        storage.repositories().retain(state.current().snapshots().getRepositoriesMap());
        api.gauges().checkStarted(joined() && state.current().known());
    }

    /** Catches failures: the executor does not run a task again that has thrown. */
    private static Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) { // the timer would drop the task without a word
                LOG.error("periodic task failed", e);
            }
        };
    }

    private Node node() {
        return FeatureLevels.thisNode()
                .setId(identity.id())
                .setName(settings.name())
                .setEphemeralId(identity.ephemeralId())
                .setHost(settings.host())
                .setGrpcPort(settings.advertisedPort() > 0 ? settings.advertisedPort() : grpcPort())
                .setHttpPort(settings.httpPort())
                .addRoles(NodeRole.DATA)
                .setSearchOnly(settings.snapshots().searchOnly())
                .putAllAttributes(attributes)
                .setNativeMemoryBytes(settings.limits().nativeMemoryBytes())
                .setWriteBufferBytes(settings.limits().writeBufferBytes())
                .build();
    }

    /** The configured node name; {@link #id} identifies the node in the cluster state. */
    public String name() {
        return settings.name();
    }

    /** Stays the same across restarts with the same data directory. */
    public String id() {
        return identity.id();
    }

    /** The bound port once the server has started; before that, the configured port. */
    public int grpcPort() {
        Server started = server;
        return started != null && started.getPort() > 0 ? started.getPort() : settings.grpcPort();
    }

    /** Replaces the node attributes while the node runs. */
    public void attributes(Map<String, String> next) {
        attributes = next;
    }

    /** Whether the master has registered this node. */
    public boolean joined() {
        return membership.joined();
    }

    /** Whether the node is in the cluster, has reopened the copies from its disk, and is not shutting down. */
    public boolean ready() {
        return joined() && !shutdown.begun() && readiness.isReady(state.current());
    }

    /** The state of a shard on this node, {@link ShardState#CLOSED} if it is not open here. */
    ShardState shardState(String indexUuid, int number) {
        return shardState(new ShardKey(indexUuid, number));
    }

    private ShardState shardState(ShardKey key) {
        IndexShard shard = storage.shards().find(key);
        return shard == null ? ShardState.CLOSED : shard.state();
    }

    /** Leaves the cluster, once, and returns when that is done. The node still serves requests afterwards. */
    public ShutdownResult leaveCluster() {
        return shutdown.run();
    }

    /** Leaves the cluster, stops the server, commits and closes the shards, and unlocks the data directory. */
    @Override
    public synchronized void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        if (server != null) {
            leaveCluster();
        }
        membership.close();
        stateWatcher.close();
        lifecycle.stop();
        storage.repositories().close();
        stopServing();
        periodic.forEach(task -> task.cancel(false));
        timer.shutdown();
        lifecycle.groups().close();
        api.closeReaders();
        pools.restore().close();
        pools.shardStart().close();
        pools.remoteStart().close();
        pools.recovery().close(); // no shard opens after this
        storage.shards().all().parallelStream().forEach(shard -> shard.close(true));
        pools.close();
        storage.fileCache().close();
        virtualThreads.shutdown();
        heartbeats.close();
        commands.close();
        connections.close();
        storage.journal().shutDown();
        identity.close();
        LOG.info("data node stopped [{}]", settings.name());
    }

    private void stopServing() {
        Server started = server;
        if (started == null) {
            return;
        }
        started.shutdown();
        api.closeStreams();
        try {
            if (!started.awaitTermination(SERVER_STOP_SECONDS, TimeUnit.SECONDS)) {
                started.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            started.shutdownNow();
        }
    }
}
