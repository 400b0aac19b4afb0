package io.diagon.datanode.api.metrics;

import io.diagon.datanode.storage.shard.ShardObserver;
import io.diagon.metrics.LatencyBuckets;
import io.diagon.protocol.node.SlowLogEntries;
import io.diagon.protocol.shard.ShardRecovery;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The timers and counters that the code writes to. Thread-safe. */
public final class NodeMetrics implements ShardObserver {
    private static final int KEPT_SLOW_ENTRIES = 100;

    private final Deque<SlowLogEntries.Entry> slowLog = new ArrayDeque<>();
    private final MeterRegistry registry;
    private final NodeSampler sampler = new NodeSampler();
    private final Timer query;
    private final Timer queue;
    private final Timer fetch;
    private final Counter cacheHits;
    private final Counter cacheMisses;
    private final Counter timedOut;
    private final Timer indexing;
    private final Counter operations;
    private final Counter indexingFailures;
    private final Counter acknowledged;
    private final Counter synced;
    private final Timer translogSync;
    private final Timer refresh;
    private final Timer flush;
    private final Timer merge;
    private final Timer stateApply;
    private final Map<ShardRecovery.Type, Timer> recoveries = new EnumMap<>(ShardRecovery.Type.class);
    private final Counter recoveryFailures;
    private final Counter recoveryBytes;
    private final Counter recoveryFiles;
    private final Counter copiedBytes;
    private final Counter promotions;
    private final Counter failures;

    public NodeMetrics(MeterRegistry registry) {
        this.registry = registry;
        this.query = request("diagon.search.query", "the query phase on one shard, in the engine");
        this.queue = request("diagon.search.queue", "the wait of a shard's query for a thread");
        this.fetch = request("diagon.search.fetch", "the fetch phase on one shard");
        this.cacheHits = counter("diagon.request.cache.hits", "queries answered from the cache");
        this.cacheMisses = counter("diagon.request.cache.misses", "cacheable queries that were not in the cache");
        this.timedOut = counter("diagon.search.timed.out", "queries that ran out of time before or in the engine");
        this.indexing = request("diagon.indexing", "a request to one primary, until it is acknowledged");
        this.operations = counter("diagon.indexing.operations", "operations of these requests");
        this.indexingFailures = counter("diagon.indexing.failures", "of these requests, those that failed");
        this.acknowledged = counter("diagon.operations.acknowledged", "operations that every copy in sync has");
        this.synced = counter("diagon.operations.synced", "operations that a sync of the log made safe");
        this.translogSync = request("diagon.translog.fsync", "a sync of the write-ahead log");
        this.refresh = request("diagon.refresh", "a refresh of a copy");
        this.flush = background("diagon.flush", "a commit of a copy");
        this.merge = background("diagon.merge", "a merge");
        this.stateApply = request("diagon.state.apply", "taking over a new cluster state");
        for (ShardRecovery.Type type : ShardRecovery.Type.values()) {
            if (type != ShardRecovery.Type.UNRECOGNIZED) {
                recoveries.put(
                        type,
                        timer(
                                "diagon.recovery",
                                "recoveries that were done",
                                LatencyBuckets.background(),
                                "type",
                                type.name().toLowerCase(Locale.ROOT)));
            }
        }
        this.recoveryFailures = counter("diagon.recovery.failures", "recoveries that failed");
        this.recoveryBytes = counter("diagon.recovery.bytes", "of files received from other nodes");
        this.recoveryFiles = counter("diagon.recovery.files", "files received from other nodes");
        this.copiedBytes = counter("diagon.replication.bytes", "of files that replicas received after their recovery");
        this.promotions = counter("diagon.primary.promotions", "replicas that became the primary");
        this.failures = counter("diagon.shard.failures", "copies that failed");
    }

    /** Has the load samples of the last ten minutes. */
    public NodeSampler sampler() {
        return sampler;
    }

    /** A timer of work that a request waits for. */
    private Timer request(String name, String description) {
        return timer(name, description, LatencyBuckets.waited());
    }

    private Timer background(String name, String description) {
        return timer(name, description, LatencyBuckets.background());
    }

    private Timer timer(String name, String description, Duration[] buckets, String... tags) {
        return Timer.builder(name)
                .description(description)
                .tags(tags)
                .serviceLevelObjectives(buckets)
                .register(registry);
    }

    private Counter counter(String name, String description) {
        return Counter.builder(name).description(description).register(registry);
    }

    @Override
    public void indexed(int count, long nanos, boolean failed) {
        operations.increment(count);
        sampler.indexed(count);
        indexing.record(nanos, TimeUnit.NANOSECONDS);
        if (failed) {
            indexingFailures.increment();
        }
    }

    @Override
    public void acknowledged(int count) {
        acknowledged.increment(count);
    }

    @Override
    public void queried(long queueNanos, long engineNanos) {
        queue.record(queueNanos, TimeUnit.NANOSECONDS);
        query.record(engineNanos, TimeUnit.NANOSECONDS);
        sampler.searched(queueNanos + engineNanos);
    }

    @Override
    public void queryTimedOut() {
        timedOut.increment();
    }

    @Override
    public void requestCacheUsed(boolean hit) {
        (hit ? cacheHits : cacheMisses).increment();
        if (hit) {
            sampler.searched(0);
        }
    }

    @Override
    public void fetched(long nanos) {
        fetch.record(nanos, TimeUnit.NANOSECONDS);
    }

    /** Records how long the node took to apply one cluster state. */
    public void stateApplied(long nanos) {
        stateApply.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void synced(long count, long nanos) {
        synced.increment((double) count);
        translogSync.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void refreshed(long nanos) {
        refresh.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void flushed(long nanos) {
        flush.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void merged(long nanos) {
        merge.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void promoted() {
        promotions.increment();
    }

    @Override
    public void recovered(ShardRecovery recovery) {
        Timer timer = recoveries.get(recovery.getType());
        if (timer != null) {
            timer.record(recovery.getStopMillis() - recovery.getStartMillis(), TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void recoveryFailed() {
        recoveryFailures.increment();
    }

    @Override
    public void copied(long bytes) {
        copiedBytes.increment((double) bytes);
    }

    @Override
    public void received(long bytes, int wholeFiles) {
        recoveryBytes.increment((double) bytes);
        recoveryFiles.increment(wholeFiles);
    }

    @Override
    public void failed() {
        failures.increment();
    }

    @Override
    public void slow(SlowLogEntries.Entry entry) {
        synchronized (slowLog) {
            if (slowLog.size() == KEPT_SLOW_ENTRIES) {
                slowLog.removeFirst();
            }
            slowLog.addLast(entry);
        }
    }

    /** The last hundred entries, the oldest first. */
    public SlowLogEntries slowLog() {
        synchronized (slowLog) {
            return SlowLogEntries.newBuilder().addAllEntries(slowLog).build();
        }
    }
}
