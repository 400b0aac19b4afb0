package io.diagon.datanode.storage.shard;

import io.diagon.analysis.TextCaller;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.IndexRevision;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.mapping.IndexMapping;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the analysis and the mapping of the cluster state to the engine of a shard. New analyzers need the worker.
 * Another thread waits for it, so the node goes on applying cluster states. Thread-safe.
 */
final class EngineDefinition {
    private static final Logger LOG = LoggerFactory.getLogger(EngineDefinition.class);

    private record Wanted(IndexMetadata index, IndexMapping mapping) {}

    private final ShardLifecycle lifecycle;
    /** Guards the applied values. One thread may pass it to another. */
    private final Semaphore applying = new Semaphore(1);

    private volatile Wanted wanted;
    private AnalysisSettings appliedAnalysis;
    private IndexMapping appliedMapping;

    EngineDefinition(IndexMetadata index, ShardLifecycle lifecycle) {
        this.lifecycle = lifecycle;
        this.wanted = new Wanted(index, ShardSettings.engineMapping(index));
        this.appliedAnalysis = index.getAnalysis();
        this.appliedMapping = wanted.mapping;
    }

    void set(IndexMetadata index) {
        wanted = new Wanted(index, ShardSettings.engineMapping(index));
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
            Thread.ofPlatform().name("diagon-mapping").daemon().start(() -> applyInBackground(open));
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
            LOG.warn("a shard can not apply its mapping yet [{}]", wanted.index.getName(), failure);
        }
    }

    private void applyAndRelease(@Nullable OpenedShard open) {
        Wanted applied;
        try {
            applied = apply(open);

        } finally {
            applying.release();
        }
        if (!applied.equals(wanted)) {
            applySoon(open);
        }
    }

    private Wanted apply(@Nullable OpenedShard open) {
        Wanted next = wanted;
        long version = next.index.getMapping().getVersion();
        if (open != null
                && !lifecycle.state().isClosedOrFailed()
                && (version > lifecycle.mappingVersion() || !next.mapping.equals(appliedMapping))) {
            if (!next.index.getAnalysis().equals(appliedAnalysis)) {
                open.engine().applyAnalysis(next.index.getAnalysis()); // first, because the mapping may need it
                appliedAnalysis = next.index.getAnalysis();
            }
            open.engine().applyMapping(next.mapping);
            appliedMapping = next.mapping;
            lifecycle.mappingApplied(version);
        }
        lifecycle.revisionApplied(IndexRevision.of(next.index));
        return next;
    }
}
