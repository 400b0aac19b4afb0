package io.diagon.datanode.lifecycle.remote;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Uploads;
import io.diagon.datanode.base.admission.ThreadPools;
import io.diagon.datanode.base.disk.DiskSpace;
import io.diagon.datanode.lifecycle.cluster.MasterGateway;
import io.diagon.datanode.lifecycle.replication.PrimaryGroup;
import io.diagon.datanode.lifecycle.replication.PrimaryGroups;
import io.diagon.datanode.lifecycle.scrub.ScrubbedCopy;
import io.diagon.datanode.lifecycle.scrub.Scrubber;
import io.diagon.datanode.storage.repository.FileCache;
import io.diagon.datanode.storage.repository.Manifest;
import io.diagon.datanode.storage.repository.Repositories;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.OnDemandEngine;
import io.diagon.datanode.storage.shard.RemoteState;
import io.diagon.datanode.storage.shard.ShardMaintenance;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.error.SearchException;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import io.diagon.settings.IndexSettings;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the background work of the copies on this node whose index has a repository. Primaries upload. All copies
 * download or delete uploaded files as {@code index.store.data_locality} asks, and suspend their engines while the
 * shard is idle and unused. Thread-safe.
 */
public final class RemoteShards {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteShards.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
    /**
     * An idle shard is suspended after this time without a read. The next search then needs one more request, and
     * builds its ordinals again.
     */
    private static final Duration SUSPEND_AFTER = Duration.ofMinutes(5);
    /** The same while the heads of open segments overfill the cache, and the least time in any case. */
    private static final Duration SUSPEND_EARLY = Duration.ofSeconds(5);

    /** The parts of a node that this work uses. */
    public record Context(
            Supplier<ClusterState> state,
            ShardRegistry shards,
            PrimaryGroups groups,
            MasterGateway master,
            BooleanSupplier hasMaster,
            Repositories repositories,
            FileCache cache,
            DiskSpace disk,
            Scrubber scrubber,
            ThreadPools pools) {}

    private final Context node;
    private final Map<IndexShard, Copy> copies = new ConcurrentHashMap<>();

    public RemoteShards(Context node) {
        this.node = node;
    }

    /** Must be called every second. A suspended shard costs a few comparisons. */
    public void tick() {
        node.cache.trim(Math.clamp(node.cache.stats().getBytes() + node.disk.spareBytes(), 0, node.cache.maxBytes()));
        copies.keySet().removeIf(shard -> shard.state().isClosedOrFailed());
        for (IndexShard shard : node.shards.all()) {
            try {
                if (!Uploads.repository(shard.index()).isEmpty()) {
                    copyOf(shard).tick();
                }
            } catch (SearchException notOpen) {
                LOG.trace("shard is not open [{}]", shard.key(), notOpen);
            }
        }
    }

    private Copy copyOf(IndexShard shard) {
        return copies.computeIfAbsent(shard, Copy::new);
    }

    /** The uploader of a primary in its current term. */
    public Uploader uploader(IndexShard shard) {
        return copyOf(shard).uploader(shard.assignment().primaryTerm());
    }

    /**
     * Returns a recorded manifest with everything that the primary has acknowledged. All its blobs are present.
     *
     * @param readsBlobs whether all of them are also read, and repaired if necessary
     */
    public ShardUpload uploadNow(IndexShard shard, boolean readsBlobs) {
        ScrubbedCopy scrub = node.scrubber.of(shard.key());
        for (boolean isRetry = false; ; isRetry = true) {
            ShardUpload upload = newestUpload(shard, scrub.isManifestLost());
            if (scrub.hasBlobs(upload.getManifest(), readsBlobs)) {
                return upload;
            }
            if (isRetry) {
                throw scrub.failure();
            }
        }
    }

    private ShardUpload newestUpload(IndexShard shard, boolean isManifestLost) {
        ShardUpload recorded = node.state
                .get()
                .indexByUuid(shard.id().getIndexUuid())
                .map(index -> Uploads.of(index, shard.id().getNumber()))
                .orElse(ShardUpload.getDefaultInstance());
        if (recorded.getMark().getIdle() && !(isManifestLost && Uploads.isEnabled(shard.index()))) {
            return recorded;
        }
        Manifest manifest = copyOf(shard)
                .schedule(node.groups.of(shard, RETRY_DELAY.toMillis()))
                .upload(true);
        return ShardUpload.newBuilder()
                .setManifest(manifest.name())
                .setSummary(manifest.content().getSummary())
                .build();
    }

    /** Suspends the shard if it is idle, and evicts all pages of the node that are not in use. */
    public void clearCache(IndexShard shard) {
        if (shard.remote().isIdle()) {
            copyOf(shard).suspend();
        }
        node.cache.trim(0);
    }

    /** For how long the most delayed primary has had a change that is not uploaded. */
    public double maxUploadLagSeconds() {
        return copies.values().stream()
                        .flatMap(copy -> Stream.ofNullable(copy.schedule))
                        .mapToLong(schedule -> schedule.lag().toMillis())
                        .max()
                        .orElse(0)
                / 1000.0;
    }

    /** One kind of work of a copy. It runs on a virtual thread, once at a time. */
    private static final class Task {
        private final IndexShard shard;
        private final String name;
        private final AtomicBoolean isRunning = new AtomicBoolean();
        private volatile long dueNanos = System.nanoTime();

        Task(IndexShard shard, String name) {
            this.shard = shard;
            this.name = name;
        }

        void start(Runnable work) {
            if (System.nanoTime() - dueNanos >= 0 && isRunning.compareAndSet(false, true)) {
                Thread.ofVirtual().name("diagon-" + name).start(() -> run(work));
            }
        }

        private void run(Runnable work) {
            try {
                work.run();
            } catch (RuntimeException e) {
                dueNanos = System.nanoTime() + RETRY_DELAY.toNanos();
                if (shard.state() == ShardState.STARTED) {
                    LOG.warn(
                            "{} failed, and is repeated [{}][{}]: {}",
                            name,
                            shard.id().getIndexName(),
                            shard.id().getNumber(),
                            e.toString());
                }
                if (e instanceof SearchException known) {
                    ShardMaintenance.failIfFatal(shard, known);
                }
            } finally {
                isRunning.set(false);
            }
        }
    }

    private final class Copy {
        private final IndexShard shard;
        private final Task uploading;
        private final Task placing;
        private @Nullable Uploader uploader;
        private volatile @Nullable UploadSchedule schedule;

        Copy(IndexShard shard) {
            this.shard = shard;
            this.uploading = new Task(shard, "upload");
            this.placing = new Task(shard, "placement");
        }

        synchronized Uploader uploader(long term) {
            if (uploader == null || uploader.term() < term) {
                uploader = new Uploader(shard, term, node.state, node.repositories, node.master, scrub());
            }
            return uploader;
        }

        synchronized UploadSchedule schedule(PrimaryGroup group) {
            UploadSchedule known = schedule;
            if (known == null || !known.belongsTo(group)) {
                known = new UploadSchedule(shard, group, uploader(group.term()), scrub(), node.pools.upload());
                schedule = known;
            }
            return known;
        }

        void tick() {
            RemoteState remote = shard.remote();
            boolean isSuspended = remote.isSuspended();
            PrimaryGroup group = node.groups.find(shard);
            if (group != null && !group.isStopped() && Uploads.isEnabled(shard.index())) {
                UploadSchedule own = schedule(group);
                if (own.hasWork()) {
                    uploading.start(() -> own.run(node.hasMaster.getAsBoolean()));
                }
            }
            if (shard.assignment().searchOnly() && remote.isIdle() && !hasManifest()) {
                placing.start(() -> inPool(this::installManifest));
            } else if (!isSuspended && shard.state() == ShardState.STARTED) {
                place();
            }
        }

        private void place() {
            ShardView installed = shard.replicaView().installed();
            if (!shard.settings().isPartial() && shard.recentStats().getRemoteBytes() > 0) {
                placing.start(this::download);
            } else if (shard.settings().isPartial()
                    && !shard.assignment().primary()
                    && locatedBytes(installed) > shard.recentStats().getRemoteBytes()) {
                placing.start(() -> inPool(() -> shard.maintenance().releaseFiles(scrub().releasable(installed))));
            } else if (shard.remote().isIdle() && engine().unusedFor().compareTo(suspendAfter()) >= 0) {
                placing.start(() -> inPool(this::suspend));
            }
        }

        private static long locatedBytes(ShardView view) {
            return view.getSegmentsList().stream()
                    .filter(ViewFile::hasLocation)
                    .mapToLong(ViewFile::getBytes)
                    .sum();
        }

        private Duration suspendAfter() {
            long idleAfter =
                    IndexSettings.IDLE_AFTER.in(shard.index().getSettingsMap()).toMillis();
            return node.cache.stats().getBytes() > node.cache.maxBytes()
                    ? SUSPEND_EARLY
                    : Duration.ofMillis(Math.clamp(idleAfter, SUSPEND_EARLY.toMillis(), SUSPEND_AFTER.toMillis()));
        }

        private void download() {
            do {
                node.disk.requireFree(shard.recentStats().getRemoteBytes());
            } while (!shard.settings().isPartial()
                    && node.pools.restore().callFor(shard.owner(), shard.maintenance()::downloadFile));
        }

        private boolean hasManifest() {
            return shard.state() == ShardState.STARTED && !shard.replicaView().isStale() && reachesManifest();
        }

        private boolean reachesManifest() {
            return shard.replicationState().maxSeqNo()
                    >= shard.remote().recorded().getSummary().getCheckpoint();
        }

        /**
         * The primary of an idle shard sends no views. A search replica that has missed the last one opens its engine
         * again, from the manifest.
         */
        private void installManifest() {
            shard.writeLock().lock();
            try {
                shard.openedCopy().maintenance().flush();
                engine().suspend();
                engine().resume();
                shard.replicationState().logged(engine().stats().getMaxSeqNo());
                if (reachesManifest()) {
                    shard.replicaView().setStale(false);
                    shard.markInSync(shard.assignment().primaryTerm());
                }
            } finally {
                shard.writeLock().unlock();
            }
        }

        void suspend() {
            PrimaryGroup group = node.groups.find(shard);
            if (shard.assignment().searchOnly()
                    || (group != null && !group.views().hasSenders())) {
                if (shard.maintenance().uncommitted()) {
                    shard.maintenance().flush();
                }
                engine().suspend();
                shard.readStats();
            }
        }

        private ScrubbedCopy scrub() {
            return node.scrubber.of(shard.key());
        }

        private OnDemandEngine engine() {
            return (OnDemandEngine) shard.openedCopy().engine();
        }

        private void inPool(Runnable work) {
            node.pools.remoteWrite().runFor(shard.owner(), work);
        }
    }
}
