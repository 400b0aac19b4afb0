package io.diagon.datanode.lifecycle.remote;

import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.lifecycle.replication.PrimaryGroup;
import io.diagon.datanode.lifecycle.scrub.ScrubbedCopy;
import io.diagon.datanode.storage.repository.Manifest;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.engine.EngineView;
import io.diagon.engine.ViewFiles;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.Split;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import io.diagon.settings.IndexSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a primary uploads, deletes its uploaded files, and becomes idle. One thread at a time calls
 * {@link #run}.
 */
final class UploadSchedule {
    /**
     * So many bytes of new segments are uploaded at once. Less would cost more requests, and more would be lost with
     * all disks.
     */
    private static final long UPLOAD_BYTES = 64 << 20;

    private final IndexShard shard;
    private final PrimaryGroup group;
    private final Uploader uploader;
    private final ScrubbedCopy scrub;
    private final WorkerPool pool;
    /** Since when the shard has had a change that is not uploaded, by {@link System#nanoTime}; null: it has none. */
    private volatile @Nullable Long behindSince;
    /**
     * The files of this view leave the disk one upload interval after {@link #agingSince}. New segments are merged and
     * searched most, so they stay for that long.
     */
    private ShardView aging = ShardView.getDefaultInstance();

    private long agingSince = System.nanoTime();

    /**
     * The index at the last upload of an idle shard. An idle shard that starts here assumes the present one, which
     * spares it a request.
     */
    private volatile IndexMetadata idleIndex;

    UploadSchedule(IndexShard shard, PrimaryGroup group, Uploader uploader, ScrubbedCopy scrub, WorkerPool pool) {
        this.shard = shard;
        this.group = group;
        this.uploader = uploader;
        this.scrub = scrub;
        this.pool = pool;
        this.idleIndex = shard.index();
    }

    boolean belongsTo(PrimaryGroup other) {
        return group.equals(other);
    }

    Duration lag() {
        Long since = behindSince;
        return since == null ? Duration.ZERO : since(since);
    }

    /** @param hasMaster without one the shard must not ask to become idle, because its next write would wait for one */
    void run(boolean hasMaster) {
        IndexMetadata index = shard.index();
        Map<String, String> settings = index.getSettingsMap();
        Duration interval = IndexSettings.UPLOAD_INTERVAL.in(settings);
        Duration idleAfter = IndexSettings.IDLE_AFTER.in(settings);
        if (scrub.isManifestLost()) {
            shard.remote().resume();
            pool.runFor(shard.owner(), () -> upload(true));
        }
        if (shard.remote().isIdle()) {
            whileIdle(index);
            return;
        }
        if (behindSince == null
                && shard.replicationState().maxSeqNo()
                        != shard.remote().recorded().getSummary().getCheckpoint()) {
            behindSince = System.nanoTime();
        }
        boolean isQuiet = hasMaster && !idleAfter.isNegative() && isQuietFor(idleAfter);
        // The repository lacks the retained log, so the shard needs its replicas until that has expired.
        boolean mayLoseReplicas =
                isQuiet && isQuietFor(shard.settings().history().retention());
        Manifest manifest = uploader.recorded();
        shard.remote().resume();
        ShardView view = shard.engine().describe();
        if (manifest.has(view)
                && !manifest.lacksDefinition(index, shard.id().getNumber())
                && view.getCheckpoint() == shard.replicationState().maxSeqNo()) {
            behindSince = null;
        } else {
            behindSince = Objects.requireNonNullElse(behindSince, System.nanoTime());
            boolean isLate = isQuiet || lag().compareTo(interval) >= 0;
            if (isLate || newBytes(view, manifest) >= UPLOAD_BYTES) {
                manifest = pool.callFor(shard.owner(), () -> upload(isLate));
            }
        }
        if (shard.settings().isPartial() && (isQuiet || since(agingSince).compareTo(interval) >= 0)) {
            release(isQuiet ? manifest.view() : aging);
            aging = manifest.view();
            agingSince = System.nanoTime();
        }
        // An idle shard sends no views, so a refresh would return before the search replicas have its view.
        if (mayLoseReplicas
                && pool.callFor(shard.owner(), scrub::mayBecomeIdle)
                && !group.views().hasWaiters()) {
            idleIndex = index;
            pool.runFor(shard.owner(), shard.maintenance()::flush);
            group.idle().markIdle(manifest.view().getCheckpoint(), idleAfter);
        }
    }

    /** An idle shard has work only after a change of its index, or the loss of its manifest. */
    boolean hasWork() {
        return isRedefined() || !shard.remote().isIdle() || mustWake() || hasFilesToRelease() || scrub.isManifestLost();
    }

    private boolean isRedefined() {
        IndexMetadata index = shard.index();
        if (Manifest.isRedefined(idleIndex, index, shard.id().getNumber())) {
            return true;
        }
        idleIndex = index; // or each shard could keep another old mapping on the heap
        return false;
    }

    private boolean mustWake() {
        return IndexSettings.IDLE_AFTER.in(shard.index().getSettingsMap()).isNegative();
    }

    private boolean hasFilesToRelease() {
        EngineStats stats = shard.recentStats();
        return shard.settings().isPartial() && stats.getStoreBytes() > stats.getRemoteBytes();
    }

    /**
     * A merge may have ended after the mark. Its segment needs an upload, which adds no operation. So does a new
     * definition.
     */
    private void whileIdle(IndexMetadata index) {
        if (mustWake()) {
            group.idle().wake();
        } else if (hasFilesToRelease()) {
            release(pool.callFor(shard.owner(), () -> upload(false)).view());
            shard.readStats();
        } else if (isRedefined()) {
            shard.remote().resume();
            pool.runFor(shard.owner(), () -> upload(false));
            idleIndex = index;
        }
    }

    private boolean isQuietFor(Duration time) {
        EngineStats stats = shard.recentStats();
        return Duration.ofNanos(shard.maintenance().nanosSinceLastWrite()).compareTo(time) >= 0
                && stats.getPendingMerges() == 0
                && stats.getMergingDocs() == 0
                && (!shard.index().hasSplit() || shard.index().getSplit().getPhase() == Split.Phase.FAILED);
    }

    private static long newBytes(ShardView view, Manifest manifest) {
        return ViewFiles.withLocations(view, manifest.view().getSegmentsList()).getSegmentsList().stream()
                .filter(segment -> !segment.hasLocation())
                .mapToLong(ViewFile::getBytes)
                .sum();
    }

    /**
     * @param withBuffer whether the manifest must have everything written before the call. Otherwise an upload makes no
     *     segment.
     */
    Manifest upload(boolean withBuffer) {
        long start = System.nanoTime();
        Manifest manifest = uploader.upload(
                () -> {
                    try (EngineView view = shard.engine().acquireView()) {
                        // A replica may have a view of an earlier term. The manifest must not be older than that.
                        if (withBuffer || !group.coversEarlierTerms(view.checkpoint())) {
                            shard.maintenance().refreshUncounted();
                        }
                    }
                    return shard.maintenance().shareCommitted();
                },
                List.of());
        behindSince =
                manifest.view().getCheckpoint() == shard.replicationState().maxSeqNo() ? null : start;
        return manifest;
    }

    private void release(ShardView uploaded) {
        pool.runFor(shard.owner(), () -> shard.maintenance().releaseFiles(scrub.releasable(uploaded)));
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
