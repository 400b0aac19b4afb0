package io.diagon.datanode.api.metrics;

import io.diagon.datanode.base.admission.IndexingPressure;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.base.disk.DiskSpace;
import io.diagon.datanode.storage.repository.FileCache;
import io.diagon.memory.Sender;
import io.diagon.metrics.ProcessCounters;
import io.diagon.protocol.shard.CorruptionMarker;
import io.diagon.protocol.shard.JvmAndHost;
import io.diagon.protocol.shard.NodeSample;
import io.diagon.protocol.shard.UncleanShutdown;
import io.diagon.protocol.shard.WorkloadUsage;
import io.diagon.script.Scripts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Statistics of the process and its host. */
public final class NodeStatistics {
    private final MetricSources sources;
    private final NodeSampler sampler;
    private final Scripts scripts;
    private final FileCache fileCache;

    public NodeStatistics(MetricSources sources, NodeSampler sampler, Scripts scripts, FileCache fileCache) {
        this.fileCache = fileCache;
        this.scripts = scripts;
        this.sources = sources;
        this.sampler = sampler;
    }

    /** Must be called every second. */
    public void sample(Supplier<NodeSample.Bucket.Builder> bucket) {
        Runtime jvm = Runtime.getRuntime();
        DiskSpace disk = sources.disk();
        sampler.tick(
                System.currentTimeMillis(),
                () -> NodeSample.newBuilder()
                        .setBucket(
                                bucket.get().setViewLagSeconds(sources.groups().maxViewLagSeconds()))
                        .setHeap(usage(jvm.totalMemory() - jvm.freeMemory(), jvm.maxMemory()))
                        .setEngine(usage(
                                sources.engines().memoryBytes(),
                                sources.limits().nativeMemoryBytes()))
                        .setDisk(usage(disk.totalBytes() - disk.freeBytes(), disk.totalBytes())));
    }

    private static NodeSample.Usage.Builder usage(long used, long limit) {
        return NodeSample.Usage.newBuilder().setUsedBytes(used).setLimitBytes(limit);
    }

    /** The load samples that are newer than this epoch time, oldest first. */
    public List<NodeSample> samplesAfter(long millis) {
        return sampler.after(millis);
    }

    /** Copies that must not be opened, because they are corrupt or quarantined. */
    public Collection<CorruptionMarker> corruptionMarkers() {
        return sources.store().corruptionMarkers().all();
    }

    /** What the previous process was doing when it died. */
    public Optional<UncleanShutdown> uncleanShutdown() {
        return sources.crashes().uncleanShutdown();
    }

    /** Reads the current values of the process, the search and write pools, indexing pressure and the disk. */
    public JvmAndHost host() {
        WorkerPool search = sources.pools().search();
        WorkerPool write = sources.pools().write();
        DiskSpace disk = sources.disk();
        IndexingPressure pressure = sources.pressure();
        return scripts.addStats(ProcessCounters.read(sources.breaker()))
                .setNativeMemoryBytes(sources.engines().memoryBytes())
                .setNativeMemoryLimitBytes(sources.limits().nativeMemoryBytes())
                .setSearchQueue(search.queued())
                .setSearchQueueCapacity(search.queueCapacity())
                .setSearchActive(search.active())
                .setSearchRejected(search.rejected())
                .setSearchCompleted(search.completed())
                .setSearchThreads(search.threads())
                .setWriteQueue(write.queued())
                .setWriteQueueCapacity(write.queueCapacity())
                .setWriteActive(write.active())
                .setWriteRejected(write.rejected())
                .setWriteCompleted(write.completed())
                .setWriteThreads(write.threads())
                .setWriteRequestBytes(pressure.currentBytes())
                .setWriteRequestTotalBytes(pressure.totalBytes())
                .setWriteRequestRejected(pressure.rejected())
                .setWriteRequestLimitBytes(pressure.limitBytes())
                .setFileCache(fileCache.stats())
                .setFileCacheLimitBytes(fileCache.maxBytes())
                .setDataPath(disk.path())
                .setDiskTotalBytes(disk.totalBytes())
                .setDiskFreeBytes(disk.freeBytes())
                .build();
    }

    /** The entries of the ledger, and one for each group that holds memory in the engine. */
    public List<WorkloadUsage> workloads() {
        List<WorkloadUsage> entries = new ArrayList<>(sources.ledger().usage());
        List<Sender> groups = entries.stream()
                .map(entry -> Sender.inGroup(entry.getGroup().isEmpty() ? entry.getUser() : "", entry.getGroup()))
                .distinct()
                .toList();
        for (Sender group : groups) {
            long bytes = sources.engines().groupBytes(group.group());
            if (bytes > 0) {
                entries.add(WorkloadUsage.newBuilder()
                        .setGroup(group.groupId())
                        .setUser(group.user())
                        .putHeld("engine_bytes", bytes)
                        .build());
            }
        }
        return entries;
    }
}
