package io.diagon.datanode.storage.shard;

import io.diagon.cluster.ClusterState;
import io.diagon.datanode.base.admission.ThreadPools;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.base.disk.DiskSpace;
import io.diagon.datanode.storage.translog.RetainedLog;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.settings.ShardRuleSettings;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the background maintenance of all open shards when it is due: refreshes at the interval of the index, commits
 * when the log is long or the shard is idle, syncs of logs that no write waits for, merges, the closing of idle
 * logs, and the expiry of retained ones. For each shard, one task of a kind runs at a time.
 */
public final class MaintenanceScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceScheduler.class);
    /** A shard without writes for this long is committed, so that it opens without a replay. */
    private static final Duration IDLE = Duration.ofSeconds(30);

    private static final Duration MERGE_INTERVAL = Duration.ofSeconds(1);
    private static final Duration STATS_INTERVAL = Duration.ofSeconds(1);

    private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(1);

    private static final Duration RELEASE_AFTER = Duration.ofSeconds(5);

    /** The engine keeps the tombstone of a deleted document for {@code index.gc_deletes}, and at least a minute. */
    private static final Duration PRUNE_AFTER = Duration.ofSeconds(65);

    private enum Kind {
        REFRESH,
        FLUSH,
        SYNC,
        STATS,
        MERGE,
        /** Merges new segments while the other merge runs, or waits for those of other shards. */
        SMALL_MERGE,
        PRUNE_TOMBSTONES,
        RELEASE,
        EXPIRE_LOG
    }

    /** The runs of one kind of task for one shard. */
    private static final class Task {
        private volatile boolean isRunning;
        /** When the last run ended, in nanoseconds; null: there was none. */
        private volatile @Nullable Long ended;
        /** {@link ShardMaintenance#changes} at the start of the last successful run. */
        private volatile long changes = -1;
    }

    /** The tasks of one shard. */
    private static final class Tasks {
        private final Map<Kind, Task> byKind = new EnumMap<>(Kind.class);
        /** The {@link ShardMaintenance#changes} that all tasks but refreshes have dealt with. */
        private long settled = -1;

        Task of(Kind kind) {
            return byKind.computeIfAbsent(kind, _ -> new Task());
        }
    }

    private final ShardRegistry registry;
    private final ThreadPools pools;
    private final Supplier<ClusterState> state;
    private final DiskSpace disk;
    private final Map<IndexShard, Tasks> tasks = new HashMap<>();

    public MaintenanceScheduler(
            ShardRegistry registry, ThreadPools pools, Supplier<ClusterState> state, DiskSpace disk) {
        this.disk = disk;
        this.state = state;
        this.registry = registry;
        this.pools = pools;
    }

    /** Starts the tasks that are due. Called several times a second, by one thread. */
    public void tick(long nowNanos) {
        tasks.keySet().removeIf(shard -> shard.state().isClosedOrFailed());
        Duration defaultRefresh =
                ShardRuleSettings.DEFAULT_REFRESH.in(state.get().settings());
        for (IndexShard shard : registry.all()) {
            if (shard.state() == ShardState.STARTED) {
                try {
                    tick(shard, defaultRefresh, nowNanos);
                } catch (SearchException closedMeanwhile) {
                    LOG.debug("shard closed during maintenance [{}]", shard.key(), closedMeanwhile);
                }
            }
        }
    }

    /** An idle shard costs a few comparisons. */
    private void tick(IndexShard shard, Duration defaultRefresh, long now) {
        ShardSettings settings = shard.settings();
        ShardMaintenance work = shard.maintenance();
        Tasks own = tasks.computeIfAbsent(shard, _ -> new Tasks());
        Duration refresh = Objects.requireNonNullElse(settings.refreshInterval(), defaultRefresh);
        if (!refresh.isNegative() && work.refreshDue()) {
            run(shard, Kind.REFRESH, now, refresh, work::refresh);
        }
        if (settings.history().isOn() || shard.retainedLog().isOn()) {
            run(shard, Kind.EXPIRE_LOG, now, EXPIRY_INTERVAL, () -> expireLog(shard));
        }
        long changes = work.changes();
        if (changes == own.settled) {
            return;
        }
        Predicate<Kind> isStale = kind -> own.of(kind).changes != changes;
        if (isStale.test(Kind.FLUSH)) {
            if (!work.uncommitted()) {
                own.of(Kind.FLUSH).changes = changes;
            } else if (work.nanosSinceLastWrite() > IDLE.toNanos() ? work.isAcknowledged() : work.flushDue(now)) {
                run(shard, Kind.FLUSH, now, Duration.ofSeconds(1), () -> {
                    shard.counters().periodicFlushes.increment();
                    work.flush();
                });
            }
        }
        if (!settings.syncEveryRequest() && isStale.test(Kind.SYNC)) {
            run(shard, Kind.SYNC, now, settings.syncInterval(), work::syncLog);
        }
        if (isStale.test(Kind.STATS)) {
            run(shard, Kind.STATS, now, STATS_INTERVAL, shard::readStats);
        }
        if (own.of(Kind.MERGE).isRunning && isStale.test(Kind.SMALL_MERGE)) {
            run(shard, Kind.SMALL_MERGE, now, MERGE_INTERVAL, () -> work.merge(true));
        } else if (isStale.test(Kind.MERGE)) {
            run(shard, Kind.MERGE, now, MERGE_INTERVAL, () -> work.merge(false));
        }
        if (isStale.test(Kind.RELEASE) && work.nanosSinceLastWrite() > RELEASE_AFTER.toNanos()) {
            run(shard, Kind.RELEASE, now, RELEASE_AFTER, work::releaseLog);
        }
        if (isStale.test(Kind.PRUNE_TOMBSTONES)
                && !isStale.test(Kind.FLUSH)
                && work.nanosSinceLastWrite() / 1_000_000
                        > Math.max(PRUNE_AFTER.toMillis(), settings.gcDeletesMillis())) {
            run(shard, Kind.PRUNE_TOMBSTONES, now, IDLE, work::commitAgain);
        }
        // The release of the log syncs it too.
        if (Stream.of(Kind.FLUSH, Kind.STATS, Kind.MERGE, Kind.RELEASE, Kind.PRUNE_TOMBSTONES)
                .noneMatch(isStale)) {
            own.settled = changes;
        }
    }

    /** Above the high watermark, the retained logs give way to the indices. */
    private void expireLog(IndexShard shard) {
        RetainedLog log = shard.retainedLog();
        RetainedLog.Limits limits = shard.settings().history();
        log.follow(limits);
        long bytes = log.bytes();
        if (bytes > 0) {
            long excess = disk.excessBytes(state.get().settings());
            log.expire(
                    System.currentTimeMillis() - limits.retention().toMillis(),
                    Math.min(limits.maxBytes(), excess > 0 ? bytes - excess : Long.MAX_VALUE));
        }
    }

    private WorkerPool poolOf(Kind kind) {
        return switch (kind) {
            case REFRESH, SYNC, STATS, RELEASE -> pools.maintenance();
            case FLUSH, PRUNE_TOMBSTONES, EXPIRE_LOG -> pools.flush();
            case MERGE -> pools.merge();
            case SMALL_MERGE -> pools.smallMerge();
        };
    }

    private void run(IndexShard shard, Kind kind, long now, Duration interval, Runnable work) {
        Task task = Objects.requireNonNull(tasks.get(shard)).of(kind);
        Long ended = task.ended;
        if (task.isRunning || (ended != null && now - ended < interval.toNanos())) {
            return;
        }
        long changes = shard.maintenance().changes();
        task.isRunning = true;
        Executor threads = CurrentUser.inQueueOf(shard.owner(), poolOf(kind)::execute);
        try {
            threads.execute(() -> {
                try {
                    work.run();
                    task.changes = changes;
                } catch (RuntimeException e) {
                    if (shard.state() == ShardState.STARTED) {
                        LOG.warn("maintenance failed [{}] [{}]", kind, shard.key(), e);
                    }
                } finally {
                    task.ended = System.nanoTime();
                    task.isRunning = false;
                }
            });
        } catch (SearchException queueIsFull) {
            task.ended = now;
            task.isRunning = false;
        }
    }
}
