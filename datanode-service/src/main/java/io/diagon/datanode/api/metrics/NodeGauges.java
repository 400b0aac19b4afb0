package io.diagon.datanode.api.metrics;

import io.diagon.datanode.api.search.OpenReaders;
import io.diagon.datanode.api.search.ReaderLeases;
import io.diagon.datanode.api.search.RequestCache;
import io.diagon.datanode.base.admission.IndexingPressure;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.base.disk.DiskSpace;
import io.diagon.datanode.base.settings.DataNodeSettings;
import io.diagon.datanode.lifecycle.replication.PrimaryGroups;
import io.diagon.datanode.storage.quarantine.CrashLoopDetector;
import io.diagon.datanode.storage.shard.CorruptionMarkers;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.engine.MemoryCategory;
import io.diagon.error.SearchException;
import io.diagon.protocol.shard.CorruptionMarker;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.shard.ShardRecovery;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/**
 * Registers the values that are read at each scrape. Statistics of engines are about a second old, so that a scrape
 * waits for no write.
 */
public final class NodeGauges {
    private static final double MILLIS = TimeUnit.SECONDS.toMillis(1);

    private final MeterRegistry registry;
    private final ShardRegistry shards;
    /** From the start of the process until its copies were open; 0: not known yet. */
    private double startSeconds;

    public NodeGauges(MeterRegistry registry, MetricSources sources) {
        this.registry = registry;
        this.shards = sources.shards();
        sources.pools().all().forEach(this::addPool);
        addShards(sources.store().corruptionMarkers());
        addEngines();
        addLogs();
        addReplication(sources.groups());
        addRecoveries();
        addLimits(sources);
        gauge(
                "diagon.engine.crashes.found",
                "shards that the process before this one was busy with when the engine crashed it",
                sources.crashes(),
                CrashLoopDetector::crashes);
    }

    /**
     * Adds a value. The registry does not keep the source from being collected.
     *
     * @param tags names and values, alternating
     */
    public <T> void gauge(String name, String description, T source, ToDoubleFunction<T> value, String... tags) {
        Gauge.builder(name, source, value).description(description).tags(tags).register(registry);
    }

    /** Adds a value that only increases. */
    <T> void counter(String name, String description, T source, ToDoubleFunction<T> value, String... tags) {
        FunctionCounter.builder(name, source, value)
                .description(description)
                .tags(tags)
                .register(registry);
    }

    /** Adds the sum over all started copies. */
    private void sum(String name, String description, ToDoubleFunction<IndexShard> value) {
        gauge(name, description, shards, all -> {
            double sum = 0;
            for (IndexShard shard : all.all()) {
                sum += valueOrZero(shard, value);
            }
            return sum;
        });
    }

    private static double valueOrZero(IndexShard shard, ToDoubleFunction<IndexShard> value) {
        try {
            return shard.state() == ShardState.STARTED ? value.applyAsDouble(shard) : 0;
        } catch (SearchException closedMeanwhile) {
            return 0;
        }
    }

    private void addPool(WorkerPool pool) {
        String[] tags = {"pool", pool.name()};
        gauge("diagon.pool.threads", "threads", pool, WorkerPool::threads, tags);
        gauge("diagon.pool.active", "threads at work", pool, WorkerPool::active, tags);
        gauge("diagon.pool.queue", "tasks that wait", pool, WorkerPool::queued, tags);
        gauge("diagon.pool.queue.limit", "how many may", pool, WorkerPool::queueCapacity, tags);
        counter("diagon.pool.rejected", "tasks refused: the queue was full", pool, WorkerPool::rejected, tags);
        counter("diagon.pool.completed", "tasks done", pool, WorkerPool::completed, tags);
    }

    private void addShards(CorruptionMarkers markers) {
        for (ShardState state : ShardState.values()) {
            for (boolean primary : new boolean[] {true, false}) {
                gauge(
                        "diagon.shards",
                        "copies on this node",
                        shards,
                        all -> all.all().stream()
                                .filter(shard -> shard.state() == state
                                        && shard.assignment().primary() == primary)
                                .count(),
                        "state",
                        state.name().toLowerCase(Locale.ROOT),
                        "role",
                        primary ? "primary" : "replica");
            }
        }
        for (CorruptionMarker.Cause cause : CorruptionMarker.Cause.values()) {
            if (cause != CorruptionMarker.Cause.UNRECOGNIZED) {
                gauge(
                        "diagon.shards.corrupted",
                        "copies that are not opened any more",
                        markers,
                        all -> all.all().stream()
                                .filter(copy -> copy.getCause() == cause)
                                .count(),
                        "cause",
                        cause.name().toLowerCase(Locale.ROOT));
            }
        }
    }

    private void addEngines() {
        engineSum("diagon.docs", "documents", EngineStats::getDocs);
        engineSum("diagon.docs.deleted", "deleted documents that segments still hold", EngineStats::getDeletedDocs);
        engineSum("diagon.segments", "segments", EngineStats::getSegments);
        engineSum("diagon.store.bytes", "files of the copies", EngineStats::getStoreBytes);
        engineSum("diagon.mapped.bytes", "files mapped into memory", EngineStats::getMappedBytes);
        engineSum("diagon.buffer.docs", "documents not searchable yet", EngineStats::getBufferDocs);
        engineSum("diagon.buffer.bytes", "their memory", EngineStats::getBufferBytes);
        engineSum("diagon.merges.pending", "merges that the policy wants", EngineStats::getPendingMerges);
    }

    private void engineSum(String name, String description, ToDoubleFunction<EngineStats> value) {
        sum(name, description, shard -> value.applyAsDouble(shard.recentStats()));
    }

    private void addLogs() {
        sum(
                "diagon.translog.bytes",
                "write-ahead logs",
                shard -> shard.translog().stats().bytes());
        sum(
                "diagon.translog.uncommitted.bytes",
                "what a start replays",
                shard -> shard.translog().stats().uncommittedBytes());
        sum(
                "diagon.translog.uncommitted.operations",
                "what a start replays",
                shard -> shard.translog().stats().uncommittedOperations());
    }

    private void addReplication(PrimaryGroups groups) {
        gauge(
                "diagon.replication.lag.operations",
                "most operations of a primary here that not all copies in sync have",
                groups,
                PrimaryGroups::maxLag);
        gauge(
                "diagon.replication.lag.seconds",
                "longest time for which a copy in sync has lacked a view of a primary here",
                groups,
                PrimaryGroups::maxViewLagSeconds);
        gauge(
                "diagon.replication.copies.missing",
                "copies in sync that the primaries here lack",
                groups,
                PrimaryGroups::copiesMissing);
    }

    private void addRecoveries() {
        for (ShardRecovery.Type type : ShardRecovery.Type.values()) {
            if (type != ShardRecovery.Type.UNRECOGNIZED) {
                gauge(
                        "diagon.recoveries",
                        "recoveries under way",
                        shards,
                        all -> all.all().stream()
                                .flatMap(shard -> shard.recovery().underWayAs().stream())
                                .filter(type::equals)
                                .count(),
                        "type",
                        type.name().toLowerCase(Locale.ROOT));
            }
        }
        gauge(
                "diagon.recovery.oldest.seconds",
                "age of the oldest recovery under way",
                shards,
                NodeGauges::oldestRecoverySeconds);
    }

    private static double oldestRecoverySeconds(ShardRegistry shards) {
        long now = System.currentTimeMillis();
        return shards.all().stream()
                .map(IndexShard::recovery)
                .filter(recovery -> recovery.underWayAs().isPresent())
                .mapToDouble(recovery -> (now - recovery.startMillis()) / MILLIS)
                .max()
                .orElse(0);
    }

    private void addLimits(MetricSources sources) {
        DataNodeSettings.Limits limits = sources.limits();
        for (MemoryCategory category : MemoryCategory.values()) {
            gauge(
                    "diagon.engine.memory.bytes",
                    "native memory of shards and requests",
                    sources.engines(),
                    engines -> engines.memoryBytes(category),
                    "category",
                    category.name().toLowerCase(Locale.ROOT));
        }
        gauge(
                "diagon.engine.memory.limit.bytes",
                "above which requests are refused",
                limits,
                DataNodeSettings.Limits::nativeMemoryBytes);
        gauge("diagon.readers", "points in time that are kept", sources.leases(), ReaderLeases::size);
        for (OpenReaders.Kind kind : OpenReaders.Kind.values()) {
            String[] tags = {"kind", kind.name().toLowerCase(Locale.ROOT)};
            gauge("diagon.readers.open", "shard readers of users", sources.readers(), all -> all.size(kind), tags);
            gauge("diagon.readers.limit", "how many there may be", sources.readers(), all -> all.limit(kind), tags);
        }

        RequestCache cache = sources.cache();
        gauge("diagon.request.cache.bytes", "answers kept", cache, RequestCache::bytes);
        gauge(
                "diagon.request.cache.limit.bytes",
                "how much may be",
                limits,
                DataNodeSettings.Limits::requestCacheBytes);
        counter("diagon.request.cache.evictions", "answers dropped", cache, RequestCache::evictions);

        IndexingPressure pressure = sources.pressure();
        gauge("diagon.write.memory.bytes", "write requests in memory", pressure, IndexingPressure::currentBytes);
        gauge(
                "diagon.write.memory.limit.bytes",
                "above which writes are refused",
                limits,
                DataNodeSettings.Limits::writeBytes);
        counter("diagon.write.memory.rejected", "writes refused", pressure, IndexingPressure::rejected);
        gauge("diagon.disk.total.bytes", "disk of the data path", sources.disk(), DiskSpace::totalBytes);
        gauge("diagon.disk.free.bytes", "of this free", sources.disk(), DiskSpace::freeBytes);
    }

    /**
     * Registers how long the start has taken, once the node serves its shards. Called regularly, by one thread.
     *
     * @param joined whether the node is in the cluster and knows the cluster state
     */
    public void checkStarted(boolean joined) {
        if (startSeconds == 0 && joined && shards.all().stream().noneMatch(shard -> opens(shard.state()))) {
            double millis = System.currentTimeMillis()
                    - ManagementFactory.getRuntimeMXBean().getStartTime();
            startSeconds = millis / MILLIS;
            // The source is this object, because nothing else would keep a number from being collected.
            gauge(
                    "diagon.start.seconds",
                    "from the start of the process until its copies were open",
                    this,
                    gauges -> gauges.startSeconds);
        }
    }

    private static boolean opens(ShardState state) {
        return state == ShardState.CREATED || state == ShardState.RECOVERING;
    }
}
