package io.diagon.datanode.api.metrics;

import io.diagon.datanode.base.admission.IndexingPressure;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.base.disk.DiskSpace;
import io.diagon.datanode.base.settings.DataNodeSettings;
import io.diagon.metrics.OpenSearchProcessMetrics;
import io.diagon.metrics.OpenSearchShardMetrics;
import io.diagon.metrics.Samples;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.shard.ShardRecovery;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;

/**
 * The metrics of the node under the names of OpenSearch's Prometheus exporter, for dashboards that were made for
 * OpenSearch.
 */
public final class OpenSearchMetrics {
    /** The name of OpenSearch's breaker for write requests in memory. */
    private static final String WRITES = "in_flight_requests";

    private final String name;
    private final String id;
    private final MetricSources sources;
    private final ShardStatistics statistics;

    public OpenSearchMetrics(String name, String id, MetricSources sources, ShardStatistics statistics) {
        this.name = name;
        this.id = id;
        this.sources = sources;
        this.statistics = statistics;
    }

    /** Reads the process, shard, pool, memory and disk metrics, and labels them with the cluster name. */
    public MetricSnapshots gather(String cluster) {
        Samples samples = new Samples("cluster", cluster);
        OpenSearchProcessMetrics.add(samples, name, id, NodeRole.DATA);
        Samples node = OpenSearchProcessMetrics.ofNode(samples, name, id);
        addShards(node);
        sources.pools().all().forEach(pool -> addPool(node, pool));
        addMemory(node);
        addDisk(node);
        return samples.snapshots();
    }

    private void addShards(Samples node) {
        OpenSearchShardMetrics.add(
                node, "indices_", statistics.recent(sources.shards().all()).toList());
        node.gauge(
                "indices_requestcache_evictions_count",
                "answers dropped from the request cache",
                sources.cache().evictions());
        long recovering = sources.shards().all().stream()
                .filter(shard -> shard.recovery()
                        .underWayAs()
                        .filter(ShardRecovery.Type.PEER::equals)
                        .isPresent())
                .count();
        node.gauge("indices_recovery_current_number", "recoveries under way", recovering, "type", "target");
    }

    private static void addPool(Samples node, WorkerPool pool) {
        node.scope("threadpool_", "name", pool.name())
                .gauge("threads_number", "threads of a pool", pool.threads(), "type", "threads")
                .gauge("threads_number", "threads of a pool", pool.active(), "type", "active")
                .gauge("threads_count", "tasks of a pool", pool.completed(), "type", "completed")
                .gauge("threads_count", "tasks of a pool", pool.rejected(), "type", "rejected")
                .gauge("tasks_number", "tasks of a pool", pool.queued(), "type", "queue");
    }

    private void addMemory(Samples node) {
        DataNodeSettings.Limits limits = sources.limits();
        IndexingPressure pressure = sources.pressure();
        addBreaker(node, "native_memory", sources.engines().memoryBytes(), limits.nativeMemoryBytes());
        addBreaker(node, WRITES, pressure.currentBytes(), limits.writeBytes());
        node.gauge("circuitbreaker_tripped_count", "requests refused", pressure.rejected(), "name", WRITES);
    }

    private static void addBreaker(Samples node, String breaker, long bytes, long limit) {
        node.gauge("circuitbreaker_estimated_bytes", "memory taken", bytes, "name", breaker);
        node.gauge("circuitbreaker_limit_bytes", "limit of memory", limit, "name", breaker);
    }

    /** All data of the node are in one path, so the totals are those of its disk. */
    private void addDisk(Samples node) {
        DiskSpace disk = sources.disk();
        long total = disk.totalBytes();
        long free = disk.unallocatedBytes();
        long available = disk.freeBytes();
        node.gauge("fs_total_total_bytes", "disk", total);
        node.gauge("fs_total_free_bytes", "free", free);
        node.gauge("fs_total_available_bytes", "free for this process", available);
        disk.store().ifPresent(store -> {
            String[] path = {"path", disk.path(), "mount", store.toString(), "type", store.type()};
            node.gauge("fs_path_total_bytes", "disk", total, path);
            node.gauge("fs_path_free_bytes", "free", free, path);
            node.gauge("fs_path_available_bytes", "free for this process", available, path);
        });
    }
}
