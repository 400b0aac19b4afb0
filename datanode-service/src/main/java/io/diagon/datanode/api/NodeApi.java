package io.diagon.datanode.api;

import io.diagon.cluster.BreakerLimit;
import io.diagon.datanode.api.changes.ChangeReader;
import io.diagon.datanode.api.changes.ShardCounts;
import io.diagon.datanode.api.metrics.MetricSources;
import io.diagon.datanode.api.metrics.NodeGauges;
import io.diagon.datanode.api.metrics.NodeMetrics;
import io.diagon.datanode.api.metrics.NodeStatistics;
import io.diagon.datanode.api.metrics.OpenSearchMetrics;
import io.diagon.datanode.api.metrics.RepositoryMetrics;
import io.diagon.datanode.api.metrics.ShardStatistics;
import io.diagon.datanode.api.rpc.CallStreams;
import io.diagon.datanode.api.rpc.DanglingIndicesGrpcService;
import io.diagon.datanode.api.rpc.ReplicationGrpcService;
import io.diagon.datanode.api.rpc.RepositoryGrpcService;
import io.diagon.datanode.api.rpc.ShardAdminGrpcService;
import io.diagon.datanode.api.rpc.ShardSearchGrpcService;
import io.diagon.datanode.api.rpc.ShardWriteGrpcService;
import io.diagon.datanode.api.search.FetchPhase;
import io.diagon.datanode.api.search.OpenReaders;
import io.diagon.datanode.api.search.QueryPhase;
import io.diagon.datanode.api.search.ReaderLeases;
import io.diagon.datanode.api.search.RequestCache;
import io.diagon.datanode.api.write.PrimaryWriter;
import io.diagon.datanode.api.write.RebuildWrites;
import io.diagon.datanode.api.write.ShardReader;
import io.diagon.datanode.base.admission.IndexingPressure;
import io.diagon.datanode.base.admission.ScriptPool;
import io.diagon.datanode.base.admission.ShortTasks;
import io.diagon.datanode.base.admission.ThreadPools;
import io.diagon.datanode.base.settings.DataNodeSettings;
import io.diagon.datanode.lifecycle.Lifecycle;
import io.diagon.datanode.lifecycle.cluster.AppliedState;
import io.diagon.datanode.lifecycle.cluster.DanglingIndices;
import io.diagon.datanode.lifecycle.replication.ReplicaSession;
import io.diagon.datanode.storage.Storage;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.engine.NativeTexts;
import io.diagon.memory.LargeRequests;
import io.diagon.memory.Ledger;
import io.diagon.memory.RequestBreaker;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.shard.WorkloadUsage;
import io.diagon.script.Scripts;
import io.grpc.BindableService;
import io.micrometer.core.instrument.MeterRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.concurrent.ExecutorService;

/** The parts of this level: the gRPC services with their caches and readers, and the metrics. Thread-safe. */
public final class NodeApi {
    /** The gRPC services of the node. */
    public record Services(
            BindableService search,
            BindableService write,
            BindableService replication,
            BindableService admin,
            BindableService repository,
            BindableService dangling) {}

    private final ReaderLeases leases = new ReaderLeases(System::nanoTime);

    private final OpenReaders readers;
    private final RequestCache cache;
    private final AppliedState state;
    private final ReplicationGrpcService replication;
    private final QueryPhase queryPhase;
    private final CallStreams streams;
    private final Services services;
    private final NodeStatistics nodeStatistics;
    private final Runnable sample;
    private final NodeGauges gauges;
    private final OpenSearchMetrics openSearchMetrics;

    public NodeApi(
            String nodeId,
            Ledger ledger,
            DataNodeSettings settings,
            AppliedState state,
            ThreadPools pools,
            ExecutorService virtualThreads,
            Storage storage,
            Lifecycle lifecycle,
            DanglingIndices dangling,
            NodeMetrics metrics,
            MeterRegistry meters) {
        this.state = state;
        ShardRegistry shards = storage.shards();
        this.readers = new OpenReaders(
                leases,
                uuid -> state.current().indexByUuid(uuid).isPresent(),
                limit -> limit.in(state.current().settings(), settings.limits().openReaders()),
                System::nanoTime,
                ledger);
        this.cache = new RequestCache(settings.limits().requestCacheBytes());

        IndexingPressure pressure = new IndexingPressure(settings.limits().writeBytes(), storage.diskSpace(), ledger);
        MetricSources sources = new MetricSources(
                settings.limits(),
                storage.diskSpace(),
                shards,
                storage.store(),
                storage.engines(),
                storage.crashes(),
                lifecycle.groups(),
                pools,
                pressure,
                new RequestBreaker(
                        ledger,
                        new BreakerLimit(state::current, Runtime.getRuntime().maxMemory())),
                cache,
                leases,
                readers,
                ledger);
        ShardStatistics statistics = new ShardStatistics(cache, pools.admin());
        NativeTexts.WORKER.setOwners(index -> state.current()
                .indices()
                .getOrDefault(index, IndexMetadata.getDefaultInstance())
                .getOwner());
        Scripts scripts = new Scripts(state::awaitVersion);
        this.nodeStatistics = new NodeStatistics(sources, metrics.sampler(), scripts, storage.fileCache());
        this.sample = () -> nodeStatistics.sample(() ->
                RepositoryMetrics.sample(storage.repositories().counters(), storage.fileCache(), lifecycle.remote()));
        this.openSearchMetrics = new OpenSearchMetrics(settings.name(), nodeId, sources, statistics);
        this.gauges = new NodeGauges(meters, sources);
        RepositoryMetrics.register(
                gauges,
                shards,
                storage.repositories().counters(),
                storage.fileCache(),
                lifecycle.remote(),
                lifecycle.scrubber());

        ShortTasks shortTasks = new ShortTasks(System::nanoTime);

        ScriptPool searchScripts = new ScriptPool(pools.searchScript(), scripts);
        this.queryPhase = new QueryPhase(
                state::current, shards, pools.search(), searchScripts, shortTasks, readers, cache, metrics);
        this.replication = new ReplicationGrpcService(
                closed -> new ReplicaSession(shards, pools.verify(), storage.diskSpace(), closed),
                storage.fileCache()::files,
                lifecycle.scrubber()::readSegment,
                lifecycle.scrubber()::verifyCopy,
                lifecycle.barrier()::answer,
                virtualThreads);
        FetchPhase fetch = new FetchPhase(shards, pools.search(), searchScripts, shortTasks, readers, metrics);
        RequestBreaker breaker = sources.breaker();
        RebuildWrites rebuilds = new RebuildWrites(state, storage.diskSpace());
        PrimaryWriter writer = new PrimaryWriter(
                shards,
                lifecycle.groups(),
                pools.write(),
                new ScriptPool(pools.updateScript(), scripts),
                sources.pressure(),
                breaker,
                lifecycle.writes(),
                metrics,
                state,
                rebuilds);
        this.streams = new CallStreams(write -> pools.write().executeBeside(write, virtualThreads));
        this.services = new Services(
                streams.addTo(LargeRequests.charged(
                        new ShardSearchGrpcService(
                                queryPhase, fetch, shards, readers, pools.admin(), breaker, ledger, metrics::slowLog),
                        breaker)),
                streams.addTo(LargeRequests.charged(
                        new ShardWriteGrpcService(
                                writer,
                                new ShardReader(shards, lifecycle.groups(), pools.get(), shortTasks, virtualThreads),
                                new ChangeReader(shards, lifecycle.groups(), pools.search()),
                                new ShardCounts(state, shards, lifecycle.groups(), rebuilds, pools.search()),
                                virtualThreads,
                                breaker,
                                state::current),
                        breaker)),
                LargeRequests.waiting(replication),
                LargeRequests.charged(
                        new ShardAdminGrpcService(
                                shards,
                                lifecycle.groups(),
                                sources.engines(),
                                cache,
                                shard -> {
                                    leases.closeUnused(shard);
                                    lifecycle.remote().clearCache(shard);
                                },
                                statistics,
                                nodeStatistics,
                                pools,
                                breaker),
                        breaker),
                new RepositoryGrpcService(storage.repositories(), storage.fileCache(), state::current, breaker),
                new DanglingIndicesGrpcService(dangling));
    }

    /** For the node's gRPC server. */
    public Services services() {
        return services;
    }

    /** Says who uses what on this node. */
    public List<WorkloadUsage> workloads() {
        return nodeStatistics.workloads();
    }

    /** For further gauges of the node. */
    public NodeGauges gauges() {
        return gauges;
    }

    /** Sets the size limit of the request cache. */
    public void resizeRequestCache(long maxBytes) {
        cache.resize(maxBytes);
    }

    /** The metrics of this node under the names of OpenSearch's Prometheus exporter. */
    public MetricSnapshots openSearchMetrics(String cluster) {
        return openSearchMetrics.gather(cluster);
    }

    /** See {@link QueryPhase#failExpired}. */
    public void failExpiredSearches() {
        queryPhase.failExpired();
    }

    /** Must be called every second. */
    public void tick() {
        sample.run();
        readers.closeExpired();
        readers.dropOldDefinitions(state.current());
        leases.closeExpired();
        cache.removeClosedShards();
    }

    /** Ends the streams from primaries and coordinators, for which a server that stops would wait. */
    public void closeStreams() {
        replication.close();
        streams.close();
    }

    /** Ends all scrolls and points in time. */
    public void closeReaders() {
        readers.closeAll();
    }
}
