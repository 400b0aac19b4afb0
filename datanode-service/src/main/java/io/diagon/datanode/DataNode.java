package io.diagon.datanode;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.admission.IndexingPressure;
import io.diagon.datanode.admission.ScriptPool;
import io.diagon.datanode.admission.ShortTasks;
import io.diagon.datanode.admission.ThreadPools;
import io.diagon.datanode.cluster.AppliedState;
import io.diagon.datanode.cluster.ClusterStateWatcher;
import io.diagon.datanode.cluster.DanglingIndices;
import io.diagon.datanode.cluster.GrpcMasterGateway;
import io.diagon.datanode.cluster.MasterGateway;
import io.diagon.datanode.cluster.NodeIdentity;
import io.diagon.datanode.cluster.ShardAssignmentReconciler;
import io.diagon.datanode.cluster.StartupReadiness;
import io.diagon.datanode.cluster.StateFile;
import io.diagon.datanode.disk.DiskSpace;
import io.diagon.datanode.format.FileFormat;
import io.diagon.datanode.metrics.MetricSources;
import io.diagon.datanode.metrics.NodeGauges;
import io.diagon.datanode.metrics.NodeMetrics;
import io.diagon.datanode.metrics.NodeStatistics;
import io.diagon.datanode.metrics.OpenSearchMetrics;
import io.diagon.datanode.metrics.RepositoryMetrics;
import io.diagon.datanode.metrics.ShardStatistics;
import io.diagon.datanode.quarantine.CallJournal;
import io.diagon.datanode.quarantine.CrashLoopDetector;
import io.diagon.datanode.quarantine.JournaledEngines;
import io.diagon.datanode.remote.PeerCaches;
import io.diagon.datanode.remote.RemoteShards;
import io.diagon.datanode.replication.PrimaryGroups;
import io.diagon.datanode.replication.ReplicaSession;
import io.diagon.datanode.repository.FileCache;
import io.diagon.datanode.repository.Repositories;
import io.diagon.datanode.rpc.DanglingIndicesGrpcService;
import io.diagon.datanode.rpc.GrpcReplicaConnections;
import io.diagon.datanode.rpc.HandlerExecutors;
import io.diagon.datanode.rpc.LargeRequests;
import io.diagon.datanode.rpc.ReplicationGrpcService;
import io.diagon.datanode.rpc.RepositoryGrpcService;
import io.diagon.datanode.rpc.ShardAdminGrpcService;
import io.diagon.datanode.rpc.ShardSearchGrpcService;
import io.diagon.datanode.rpc.ShardWriteGrpcService;
import io.diagon.datanode.scrub.Scrubber;
import io.diagon.datanode.search.FetchPhase;
import io.diagon.datanode.search.OpenReaders;
import io.diagon.datanode.search.QueryPhase;
import io.diagon.datanode.search.ReaderLeases;
import io.diagon.datanode.search.RequestCache;
import io.diagon.datanode.settings.DataNodeSettings;
import io.diagon.datanode.shard.DynamicMappingWriter;
import io.diagon.datanode.shard.EngineProvider;
import io.diagon.datanode.shard.IndexShard;
import io.diagon.datanode.shard.MaintenanceScheduler;
import io.diagon.datanode.shard.NativeEngines;
import io.diagon.datanode.shard.ShardRegistry;
import io.diagon.datanode.shard.ShardSource;
import io.diagon.datanode.shard.ShardState;
import io.diagon.datanode.shard.ShardStore;
import io.diagon.datanode.shutdown.NodeShutdown;
import io.diagon.datanode.shutdown.ShutdownReason;
import io.diagon.datanode.shutdown.ShutdownResult;
import io.diagon.datanode.snapshot.RecoverySources;
import io.diagon.datanode.snapshot.SnapshotRunner;
import io.diagon.datanode.snapshot.WriteBarrier;
import io.diagon.datanode.split.Splits;
import io.diagon.datanode.write.PrimaryWriter;
import io.diagon.datanode.write.ShardReader;
import io.diagon.membership.FeatureLevelFile;
import io.diagon.membership.LeaderClient;
import io.diagon.membership.MasterAddresses;
import io.diagon.membership.MasterVersions;
import io.diagon.membership.Membership;
import io.diagon.memory.BreakerLimit;
import io.diagon.memory.RequestBreaker;
import io.diagon.protocol.cluster.HeartbeatRequest;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.script.Scripts;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.micrometer.core.instrument.MeterRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A data node without Spring, for an application, the standalone process or a test, which may run several. This class
 * creates, starts and stops all parts of the node, because their order matters. That is why the file has over 400
 * lines.
 */
public final class DataNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DataNode.class);
    private static final int SERVER_STOP_SECONDS = 10;
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);

    private final DataNodeSettings settings;
    private final NodeIdentity identity;
    private final FeatureLevelFile featureLevel;
    private final EngineProvider plain;
    private final ShardStore store;
    private final CallJournal journal;
    private final DiskSpace diskSpace;
    private final ShardRegistry shards = new ShardRegistry();
    private final AppliedState state = new AppliedState();
    private final StateFile stateFile;
    private final DanglingIndices dangling;
    private final ThreadPools pools;
    private final ShortTasks shortTasks = new ShortTasks();
    private final ExecutorService virtualThreads = Executors.newVirtualThreadPerTaskExecutor();
    private final ScheduledThreadPoolExecutor timer;
    private final LeaderClient heartbeats;
    private final Membership membership;
    private final ClusterStateWatcher stateWatcher;
    private final LeaderClient commands;
    private final ReaderLeases leases = new ReaderLeases(System::nanoTime);
    private final OpenReaders readers;
    private final RequestCache cache;
    private final GrpcReplicaConnections connections;
    private final PrimaryGroups groups;
    private final MaintenanceScheduler maintenance;
    private final ShardAssignmentReconciler reconciler;
    private final ShardSweep sweep;
    private final Repositories repositories;
    private final FileCache fileCache;
    private final Scrubber scrubber;
    private final RemoteShards remote;
    private final SnapshotRunner snapshots;
    private final Splits splits;
    private final ReplicationGrpcService replication;
    private final QueryPhase queryPhase;
    private final Scripts scripts;
    private final Services services;
    private final NodeShutdown shutdown;
    private final StartupReadiness readiness;
    private final NodeMetrics metrics;
    private final NodeStatistics nodeStatistics;
    private final NodeGauges gauges;
    private final OpenSearchMetrics openSearchMetrics;
    private volatile Map<String, String> attributes;
    private volatile @Nullable Server server;
    private List<ScheduledFuture<?>> periodic = List.of();
    private boolean closed;

    /** The gRPC services of the node. */
    public record Services(
            BindableService search,
            BindableService write,
            BindableService replication,
            BindableService admin,
            BindableService repository,
            BindableService dangling) {}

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
        this.store = new ShardStore(settings.data());
        CrashLoopDetector crashes = new CrashLoopDetector(store);
        this.journal = crashes.inspect(settings.data().resolve("calls"));
        this.plain = plain;
        EngineProvider engines = new JournaledEngines(plain, journal);
        this.diskSpace = new DiskSpace(settings.data());
        this.stateFile = new StateFile(settings.data().resolve("cluster-state"));
        this.dangling = new DanglingIndices(settings.data(), state, store, shards);
        this.pools = ThreadPools.of(settings.limits());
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
        this.readers = new OpenReaders(
                leases,
                uuid -> state.current().indexByUuid(uuid).isPresent(),
                settings.limits().openReaders(),
                System::nanoTime);
        this.cache = new RequestCache(settings.limits().requestCacheBytes());
        this.maintenance = new MaintenanceScheduler(shards, pools);

        this.metrics = new NodeMetrics(meters);
        MasterGateway master = new GrpcMasterGateway(commands, state);
        DynamicMappingWriter writes = new DynamicMappingWriter(master::addFields);
        this.repositories = new Repositories(settings.snapshots(), state::current);
        long cacheBytes = settings.snapshots().cacheBytes();
        this.fileCache = new FileCache(
                settings.data().resolve("cache"),
                cacheBytes > 0 ? cacheBytes : diskSpace.totalBytes() / 4,
                plain instanceof NativeEngines,
                name -> repositories.get(state.current(), name));
        this.connections =
                new GrpcReplicaConnections(address -> channels.apply(NodeRole.DATA, address), virtualThreads);
        this.groups = new PrimaryGroups(identity.id(), state::current, shards, connections, master, pools.write());
        this.scrubber = new Scrubber(new Scrubber.Context(
                identity.id(),
                state::current,
                store,
                shards,
                master,
                repositories,
                fileCache,
                diskSpace,
                connections,
                new LongAdder()));
        RemoteShards.Context parts = new RemoteShards.Context(
                state::current,
                shards,
                groups,
                master,
                membership::connected,
                repositories,
                fileCache,
                diskSpace,
                scrubber,
                pools);
        this.remote = new RemoteShards(parts);
        PeerCaches peers = new PeerCaches(identity.id(), state::current, fileCache, connections::listCachedFiles);
        this.snapshots = new SnapshotRunner(
                identity.id(), state, commands, shards, repositories, pools.snapshot()::execute, remote, peers);
        WriteBarrier barrier = new WriteBarrier(state, shards, groups, connections::awaitWrites);
        ShardSource source = new RecoverySources(parts, engines, remote, peers, barrier);
        this.reconciler = new ShardAssignmentReconciler(
                identity.id(),
                state,
                store,
                shards,
                key -> scrubber.of(key).mayDelete(),
                commands,
                pools.recovery()::execute,
                new ShardAssignmentReconciler.Opening(
                        source,
                        master,
                        metrics,
                        pools.shardStart()::execute,
                        pools.remoteStart()::execute,
                        pools.restore()::execute,
                        key -> groups.reconcile(Set.of(key))));
        this.sweep = new ShardSweep(reconciler, groups);
        this.splits = new Splits(state, commands, shards, groups, writes, pools.write());
        this.replication = new ReplicationGrpcService(
                closed -> new ReplicaSession(shards, pools.verify(), diskSpace, closed),
                fileCache::files,
                scrubber::readSegment,
                scrubber::verifyCopy,
                barrier::answer,
                virtualThreads);
        IndexingPressure pressure = new IndexingPressure(settings.limits().writeBytes(), diskSpace);
        MetricSources sources = new MetricSources(
                settings.limits(),
                diskSpace,
                shards,
                store,
                engines,
                crashes,
                groups,
                pools,
                pressure,
                new RequestBreaker(
                        new BreakerLimit(state::current, Runtime.getRuntime().maxMemory())),
                cache,
                leases,
                readers);
        ShardStatistics statistics = new ShardStatistics(cache);
        this.nodeStatistics = new NodeStatistics(sources, metrics.sampler());
        this.scripts = new Scripts(state::awaitVersion);
        this.queryPhase = new QueryPhase(
                shards,
                pools.search(),
                new ScriptPool(pools.searchScript(), scripts),
                shortTasks,
                readers,
                cache,
                metrics,
                () -> state.current().settings());
        this.services = services(writes, sources, statistics);
        this.shutdown = new NodeShutdown(
                settings, identity, commands, state, shutdownReason, shards, groups, membership, scrubber);
        Map<ShardKey, String> onDisk = new HashMap<>();
        store.records().forEach((key, record) -> onDisk.put(key, record.getAllocationId()));
        this.readiness =
                new StartupReadiness(identity.id(), identity.ephemeralId(), onDisk, this::shardState, System::nanoTime);
        this.openSearchMetrics = new OpenSearchMetrics(settings.name(), identity.id(), sources, statistics);
        this.gauges = new NodeGauges(meters, sources);
        RepositoryMetrics.register(gauges, shards, repositories.counters(), fileCache, remote, scrubber);
        gauges.gauge(
                "diagon.master.connected",
                "1 while a master answers heartbeats",
                membership,
                m -> m.connected() ? 1 : 0);
        gauges.gauge(
                "diagon.state.version",
                "version of the newest known cluster state",
                state,
                s -> s.current().version());
    }

    private Services services(DynamicMappingWriter writes, MetricSources sources, ShardStatistics statistics) {
        FetchPhase fetch = new FetchPhase(
                shards, pools.search(), new ScriptPool(pools.searchScript(), scripts), shortTasks, readers, metrics);
        RequestBreaker breaker = sources.breaker();
        PrimaryWriter writer = new PrimaryWriter(
                shards,
                groups,
                pools.write(),
                new ScriptPool(pools.updateScript(), scripts),
                sources.pressure(),
                breaker,
                writes,
                metrics,
                state::current);
        return new Services(
                LargeRequests.charged(
                        new ShardSearchGrpcService(queryPhase, fetch, shards, readers, breaker, metrics::slowLog),
                        breaker),
                LargeRequests.charged(
                        new ShardWriteGrpcService(
                                writer,
                                new ShardReader(shards, groups, pools.get(), shortTasks, virtualThreads),
                                virtualThreads,
                                breaker,
                                state::current),
                        breaker),
                replication,
                LargeRequests.charged(
                        new ShardAdminGrpcService(
                                shards,
                                groups,
                                sources.engines(),
                                cache,
                                shard -> {
                                    leases.closeUnused(shard);
                                    remote.clearCache(shard);
                                },
                                statistics,
                                nodeStatistics,
                                pools),
                        breaker),
                new RepositoryGrpcService(repositories, fileCache, state::current),
                new DanglingIndicesGrpcService(dangling));
    }

    public Services services() {
        return services;
    }

    /** Sets the executors that run gRPC calls. */
    public void configure(ServerBuilder<?> builder) {
        builder.directExecutor().callExecutor(new HandlerExecutors(virtualThreads));
    }

    /** Starts the node with a gRPC server of its own. */
    public void start(ServerBuilder<?> builder) throws IOException {
        configure(builder);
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
        reconciler.reconcile(reconciler.keys());
        membership.start();
        stateWatcher.start();
        snapshots.start();
        periodic = List.of(
                timer.scheduleWithFixedDelay(guarded(queryPhase::failExpired), 50, 50, TimeUnit.MILLISECONDS),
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
                .addAllShards(ShardStatistics.local(shards, store))
                .setDiskTotalBytes(diskSpace.totalBytes())
                .setDiskFreeBytes(diskSpace.freeBytes());
    }

    /** Restored masters take the newest stored state. So the node stores each state before it acts on it. */
    private void storeState(ClusterState newest) {
        if (newest.known() && !stateFile.has(newest)) {
            applyFeatureLevel(newest.featureLevel());
            dangling.keepIfAdopted(state.current(), newest);
            if (!state.current().known() || stateFile.isDamaged()) {
                dangling.keepUnknown(state.current(), newest);
            }
            stateFile.write(newest);
        }
    }

    private void applyState(ClusterState before, ClusterState newest) {
        long start = System.nanoTime();
        reconciler.confirm();
        connections.retain(newest.nodes().values());
        sweep.changed(before, newest);
        splits.reconcile();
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
        nodeStatistics.sample(() -> RepositoryMetrics.sample(repositories.counters(), fileCache, remote));
        sweep.next();
        remote.tick();
        if (membership.connected()) {
            scrubber.tick();
        }
        splits.reconcile();
        repositories.retain(state.current().snapshots().getRepositoriesMap());
        readers.closeExpired();
        leases.closeExpired();
        cache.removeClosedShards();
        queryPhase.cancelExpensive();
        gauges.checkStarted(joined() && state.current().known());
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
                .setWriteBufferBytes(settings.limits().writeBufferBytes())
                .build();
    }

    public String name() {
        return settings.name();
    }

    public String id() {
        return identity.id();
    }

    public int grpcPort() {
        Server started = server;
        return started != null && started.getPort() > 0 ? started.getPort() : settings.grpcPort();
    }

    /** Replaces the node attributes while the node runs. */
    public void attributes(Map<String, String> next) {
        attributes = next;
    }

    /** Sets the size limit of the request cache. */
    public void resizeRequestCache(long maxBytes) {
        cache.resize(maxBytes);
    }

    /** The metrics of this node under the names of OpenSearch's Prometheus exporter. */
    public MetricSnapshots openSearchMetrics(String cluster) {
        return openSearchMetrics.gather(cluster);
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
        IndexShard shard = shards.find(key);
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
        reconciler.stop();
        snapshots.close();
        scrubber.close();
        repositories.close();
        stopServing();
        periodic.forEach(task -> task.cancel(false));
        timer.shutdown();
        groups.close();
        readers.closeAll();
        pools.restore().close();
        pools.shardStart().close();
        pools.remoteStart().close();
        pools.recovery().close(); // no shard opens after this
        shards.all().parallelStream().forEach(shard -> shard.close(true));
        pools.close();
        fileCache.close();
        virtualThreads.shutdown();
        heartbeats.close();
        commands.close();
        connections.close();
        journal.shutDown();
        identity.close();
        LOG.info("data node stopped [{}]", settings.name());
    }

    private void stopServing() {
        Server started = server;
        if (started == null) {
            return;
        }
        started.shutdown();
        replication.close();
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
