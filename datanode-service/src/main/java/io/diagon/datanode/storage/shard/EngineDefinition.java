package io.diagon.datanode.storage.shard;

import io.diagon.analysis.TextCaller;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.IndexRevision;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.FairExecutor;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.AnalysisSettings;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the analysis and the mapping of the cluster state to the engine of a shard. New analyzers need the worker,
 * and large mappings take long. Another thread applies these, so the node goes on applying cluster states. Thread-safe.
 */
final class EngineDefinition {
    private static final Logger LOG = LoggerFactory.getLogger(EngineDefinition.class);

    /** Bounds the size of a definition times its shards. The engine compiles this much in tens of milliseconds. */
    private static final int SMALL_INDEX_BYTES = 256 << 10;

    /** The owners of indices take turns. Each shard has one task at most. */
    private static final FairExecutor BACKGROUND = new FairExecutor(
            4,
            12,
            Integer.MAX_VALUE,
            new FairExecutor.Scheduling(false, (_, _) -> {}),
            Thread.ofPlatform().name("diagon-mapping-", 0).daemon().factory());

    private final ShardLifecycle lifecycle;
    /** Guards the applied values. One thread may pass it to another. */
    private final Semaphore applying = new Semaphore(1);

    private volatile IndexMetadata wanted;
    private AnalysisSettings appliedAnalysis;
    /** The mapping for the engine is not kept: its parsed settings can be much larger than those of the state. */
    private IndexMetadata applied;

    EngineDefinition(IndexMetadata index, ShardLifecycle lifecycle) {
        this.lifecycle = lifecycle;
        this.wanted = index;
        this.appliedAnalysis = index.getAnalysis();
        this.applied = index;
    }

    void set(IndexMetadata index) {
        wanted = index;
    }

    /** Does not wait. The periodic run of the reconciler calls it again, also after a failure. */
    void applySoon(@Nullable OpenedShard open) {
        if (!applying.tryAcquire()) {
            return;
        }
        boolean needsWorker = false;
        try {
            var _ = TextCaller.withoutWaiting(() -> apply(open));
        } catch (SearchException failure) {
            needsWorker = failure.code() == ErrorCode.WORKER_THREAD_REQUIRED;
            if (!needsWorker) {
                throw failure;
            }
            CurrentUser.run(wanted.getOwner(), () -> BACKGROUND.execute(() -> applyInBackground(open)));
        } finally {
            if (!needsWorker) {
                applying.release();
            }
        }
    }

    /** Precedes a replay, whose documents may need the mapping. So it throws if the worker fails. */
    void applyNow(OpenedShard open) {
        applying.acquireUninterruptibly();
        applyAndRelease(open);
    }

    private void applyInBackground(@Nullable OpenedShard open) {
        try {
            applyAndRelease(open);
        } catch (SearchException failure) {
            LOG.warn("a shard can not apply its mapping yet [{}]", wanted.getName(), failure);
        }
    }

    private void applyAndRelease(@Nullable OpenedShard open) {
        IndexMetadata last;
        try {
            last = apply(open);

        } finally {
            applying.release();
        }
        if (!last.equals(wanted)) {
            applySoon(open);
        }
    }

    private IndexMetadata apply(@Nullable OpenedShard open) {
        IndexMetadata next = wanted;
        long version = next.getMapping().getVersion();
        boolean isClosed = lifecycle.state().isClosedOrFailed();
        if (isClosed || next.getAnalysis().equals(appliedAnalysis)) {
            appliedAnalysis = next.getAnalysis(); // no shard keeps a copy from an old state
        }
        if (open != null
                && !isClosed
                && (version > lifecycle.mappingVersion() || !ShardSettings.haveSameEngineMapping(next, applied))) {
            if ((long) next.getSerializedSize() * next.getNumberOfShards() > SMALL_INDEX_BYTES) {
                TextCaller.requireMayWait();
            }
            if (!next.getAnalysis().equals(appliedAnalysis)) {
                open.engine().applyAnalysis(next.getAnalysis()); // first, because the mapping may need it
                appliedAnalysis = next.getAnalysis();
            }
            open.engine().applyMapping(ShardSettings.engineMapping(next));
            lifecycle.mappingApplied(version);
        }
        if (open != null || isClosed) {
            applied = next;
        }
        lifecycle.revisionApplied(IndexRevision.of(next));
        return next;
    }
}
