package io.diagon.datanode.api.metrics;

import io.diagon.datanode.lifecycle.remote.RemoteShards;
import io.diagon.datanode.lifecycle.scrub.Scrubber;
import io.diagon.datanode.storage.repository.FileCache;
import io.diagon.datanode.storage.repository.RepositoryCounters;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.protocol.shard.NodeSample;
import io.diagon.storage.BlobStore;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** The metrics of a node's repositories, its uploads, its scrubs, and its cache of remote segments. */
public final class RepositoryMetrics {
    private RepositoryMetrics() {}

    /** Adds counters and gauges that read their values from these objects. */
    public static void register(
            NodeGauges meters,
            ShardRegistry shards,
            RepositoryCounters counters,
            FileCache cache,
            RemoteShards remote,
            Scrubber scrubber) {
        meters.counter(
                "diagon.scrub.repairs",
                "damaged files that were written again, on the disk or in a repository",
                scrubber,
                Scrubber::repairs);
        meters.gauge(
                "diagon.scrub.damaged.copies",
                "copies with a damaged file or blob that the node cannot repair",
                scrubber,
                Scrubber::damagedCopies);
        for (BlobStore.Request kind : BlobStore.Request.values()) {
            meters.counter(
                    "diagon.repository.requests",
                    "requests to repositories, with retries",
                    counters.requests(kind),
                    LongAdder::sum,
                    "kind",
                    kind.name().toLowerCase(Locale.ROOT));
        }
        meters.counter(
                "diagon.repository.read.bytes",
                "bytes of shards read from repositories",
                counters.readBytes,
                LongAdder::sum);
        meters.counter(
                "diagon.repository.written.bytes",
                "bytes of shards written to repositories",
                counters.writtenBytes,
                LongAdder::sum);
        meters.counter(
                "diagon.repository.failures",
                "reads and writes of blobs that failed after all retries",
                counters.failures,
                LongAdder::sum);
        meters.counter(
                "diagon.repository.sweep.failures",
                "sweeps, cleanups and deletions of snapshots that failed",
                counters.failedSweeps,
                LongAdder::sum);
        meters.gauge(
                "diagon.upload.lag.seconds",
                "age of the oldest change of a primary that is not uploaded",
                remote,
                RemoteShards::maxUploadLagSeconds);
        meters.gauge(
                "diagon.idle.shards",
                "copies of idle shards",
                shards,
                all -> all.all().stream()
                        .filter(shard -> shard.remote().isIdle())
                        .count());
        meters.gauge(
                "diagon.remote.segments.bytes",
                "size of the segments that are only in a repository",
                shards,
                all -> all.all().stream()
                        .mapToDouble(shard -> shard.recentStats().getRemoteBytes())
                        .sum());
        meters.gauge(
                "diagon.file.cache.bytes",
                "disk space of the pages of remote segments",
                cache,
                own -> own.stats().getBytes());
        meters.gauge("diagon.file.cache.limit.bytes", "size of the file cache", cache, FileCache::maxBytes);
        meters.counter(
                "diagon.file.cache.hits",
                "chunks of 256 KiB that reads have found in the file cache",
                cache,
                own -> own.stats().getHits());
        meters.counter(
                "diagon.file.cache.misses",
                "chunks of 256 KiB that were loaded from a repository",
                cache,
                own -> own.stats().getMisses());
        meters.counter(
                "diagon.file.cache.evicted.bytes",
                "bytes evicted from the file cache",
                cache,
                own -> own.stats().getEvictedBytes());
    }

    /** For the console. */
    public static NodeSample.Bucket.Builder sample(RepositoryCounters counters, FileCache cache, RemoteShards remote) {
        return NodeSample.Bucket.newBuilder()
                .setRequests(Stream.of(BlobStore.Request.values())
                        .mapToLong(kind -> counters.requests(kind).sum())
                        .sum())
                .setReadBytes(counters.readBytes.sum())
                .setWrittenBytes(counters.writtenBytes.sum())
                .setCacheHits(cache.stats().getHits())
                .setCacheMisses(cache.stats().getMisses())
                .setCache(NodeSample.Usage.newBuilder()
                        .setUsedBytes(cache.stats().getBytes())
                        .setLimitBytes(cache.maxBytes()))
                .setUploadLagSeconds(remote.maxUploadLagSeconds());
    }
}
