package io.diagon.datanode.api.metrics;

import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.base.disk.DiskSpace;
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
    private final String name;
    private final String id;
    private final String[] node;
    private final MetricSources sources;
    private final ShardStatistics statistics;

    public OpenSearchMetrics(String name, String id, MetricSources sources, ShardStatistics statistics) {
        this.name = name;
        this.id = id;
        this.node = new String[] {"node", name, "nodeid", id};
        this.sources = sources;
        this.statistics = statistics;
    }

    /** Reads the process, shard, pool, memory and disk metrics, and labels them with the cluster name. */
    public MetricSnapshots gather(String cluster) {
        Samples samples = new Samples("cluster", cluster);
        OpenSearchProcessMetrics.add(samples, name, id, NodeRole.DATA);
        addShards(samples);
        sources.pools().all().forEach(pool -> addPool(samples, pool));
        addMemory(samples);
        addDisk(samples);
        return samples.snapshots();
    }

    private void addShards(Samples samples) {
        OpenSearchShardMetrics.add(
                samples,
                "opensearch_indices_",
                statistics.recent(sources.shards().all()),
                node);
        gauge(
                samples,
                "indices_requestcache_evictions_count",
                "answers dropped from the request cache",
                sources.cache().evictions());
        long recovering = sources.shards().all().stream()
                .filter(shard -> shard.recovery()
                        .underWayAs()
                        .filter(ShardRecovery.Type.PEER::equals)
                        .isPresent())
                .count();
        gauge(samples, "indices_recovery_current_number", "recoveries under way", recovering, "type", "target");
    }

    private void addPool(Samples samples, WorkerPool pool) {
        pool(samples, pool, "threads_number", "threads", "threads", pool.threads());
        pool(samples, pool, "threads_number", "threads", "active", pool.active());
        pool(samples, pool, "threads_count", "tasks", "completed", pool.completed());
        pool(samples, pool, "threads_count", "tasks", "rejected", pool.rejected());
        pool(samples, pool, "tasks_number", "tasks", "queue", pool.queued());
    }

    private void pool(Samples samples, WorkerPool pool, String suffix, String help, String type, Number value) {
        gauge(samples, "threadpool_" + suffix, help + " of a pool", value, "name", pool.name(), "type", type);
    }

    private void addMemory(Samples samples) {
        breaker(
                samples,
                "native_memory",
                sources.engines().memoryBytes(),
                sources.limits().nativeMemoryBytes());
        breaker(
                samples,
                "in_flight_requests",
                sources.pressure().currentBytes(),
                sources.limits().writeBytes());
        gauge(
                samples,
                "circuitbreaker_tripped_count",
                "requests refused",
                sources.pressure().rejected(),
                "name",
                "in_flight_requests");
    }

    private void breaker(Samples samples, String breaker, long bytes, long limit) {
        gauge(samples, "circuitbreaker_estimated_bytes", "memory taken", bytes, "name", breaker);
        gauge(samples, "circuitbreaker_limit_bytes", "limit of memory", limit, "name", breaker);
    }

    /** All data of the node are in one path, so the totals are those of its disk. */
    private void addDisk(Samples samples) {
        DiskSpace disk = sources.disk();
        long total = disk.totalBytes();
        long free = disk.unallocatedBytes();
        long available = disk.freeBytes();
        gauge(samples, "fs_total_total_bytes", "disk", total);
        gauge(samples, "fs_total_free_bytes", "free", free);
        gauge(samples, "fs_total_available_bytes", "free for this process", available);
        disk.store().ifPresent(store -> {
            String[] path = {"path", disk.path(), "mount", store.toString(), "type", store.type()};
            gauge(samples, "fs_path_total_bytes", "disk", total, path);
            gauge(samples, "fs_path_free_bytes", "free", free, path);
            gauge(samples, "fs_path_available_bytes", "free for this process", available, path);
        });
    }

    private void gauge(Samples samples, String suffix, String help, Number value, String... labels) {
        samples.gauge("opensearch_" + suffix, help, value, Samples.with(node, labels));
    }
}
