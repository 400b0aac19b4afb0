package io.diagon.datanode.storage.shard;

import io.diagon.error.SearchException;
import io.diagon.index.IndexRevision;
import io.diagon.memory.CurrentUser;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.AnalysisSettings;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the analysis and the mapping of the cluster state to the engine of a shard. New analyzers need the worker,
 * and mappings may take long. Another thread applies both, so the node goes on applying cluster states. Thread-safe.
 */
final class EngineDefinition {
    private static final Logger LOG = LoggerFactory.getLogger(EngineDefinition.class);

    /** Each shard has one task there at most. */
    private final Executor background;

    private final ShardLifecycle lifecycle;
    /** Guards the applied values. One thread may pass it to another. */
    private final Semaphore applying = new Semaphore(1);

    private volatile IndexMetadata wanted;
    private volatile Consumer<Boolean> beforeChange = _ -> {};
    private volatile boolean isFailing;
    private volatile AnalysisSettings appliedAnalysis;
    /** The mapping for the engine is not kept: its parsed settings can be much larger than those of the state. */
    private IndexMetadata applied;

    EngineDefinition(IndexMetadata index, ShardLifecycle lifecycle, Executor background) {
        this.background = background;
        this.lifecycle = lifecycle;
        this.wanted = index;
        this.appliedAnalysis = index.getAnalysis();
        this.applied = index;
    }

    void beforeChange(Consumer<Boolean> listener) {
        beforeChange = listener;
    }

    void set(IndexMetadata index) {
        wanted = index;
    }

    /** A reload of search analyzers changes only the generation, and does not count. */
    boolean lacksAnalyzersOf(IndexMetadata index) {
        AnalysisSettings own = appliedAnalysis;
        AnalysisSettings other = index.getAnalysis();
        return own.getGeneration() < other.getGeneration()
                && !own.equals(
                        other.toBuilder().setGeneration(own.getGeneration()).build());
    }

    /** Does not wait. The periodic run of the reconciler calls it again, also after a failure. */
    void applySoon(@Nullable OpenedShard open) {
        if (!applying.tryAcquire()) {
            return;
        }
        IndexMetadata next = wanted;
        if (changesEngine(open, next)) {
            try {
                CurrentUser.run(next.getOwner(), () -> background.execute(() -> applyInBackground(open)));
            } catch (SearchException queueIsFull) {
                applying.release();
            }
        } else {
            applyAndRelease(open, next);
        }
    }

    /** Precedes a replay, whose documents may need the mapping. So it throws if the worker fails. */
    void applyNow(OpenedShard open) {
        applying.acquireUninterruptibly();
        applyAndRelease(open, wanted);
    }

    private void applyInBackground(@Nullable OpenedShard open) {
        try {
            IndexMetadata next = wanted;
            try {
                // Readers outlive a reload, unless it has failed: their analyzers may leave no room for it.
                beforeChange.accept(isFailing ? !next.getAnalysis().equals(appliedAnalysis) : lacksAnalyzersOf(next));
            } finally {
                applyAndRelease(open, next);
            }
            isFailing = false;
        } catch (SearchException failure) {
            if (!isFailing) {
                LOG.warn("a shard can not apply its mapping yet [{}]", wanted.getName(), failure);
            }
            isFailing = true;
        }
    }

    private void applyAndRelease(@Nullable OpenedShard open, IndexMetadata next) {
        try {
            apply(open, next);
        } finally {
            applying.release();
        }
        if (!next.equals(wanted)) {
            applySoon(open);
        }
    }

    private boolean changesEngine(@Nullable OpenedShard open, IndexMetadata next) {
        return open != null
                && !lifecycle.state().isClosedOrFailed()
                && (next.getMapping().getVersion() > lifecycle.mappingVersion()
                        || lacksAnalyzersOf(next)
                        || !ShardSettings.haveSameEngineMapping(next, applied));
    }

    private void apply(@Nullable OpenedShard open, IndexMetadata next) {
        boolean isClosed = lifecycle.state().isClosedOrFailed();
        if (isClosed || next.getAnalysis().equals(appliedAnalysis)) {
            appliedAnalysis = next.getAnalysis(); // no shard keeps a copy from an old state
        }
        if (open != null && changesEngine(open, next)) {
            if (!next.getAnalysis().equals(appliedAnalysis)) {
                open.engine().applyAnalysis(next.getAnalysis()); // first, because the mapping may need it
                appliedAnalysis = next.getAnalysis();
            }
            open.engine().applyMapping(ShardSettings.engineMapping(next));
            lifecycle.mappingApplied(next.getMapping().getVersion());
        }
        if (open != null || isClosed) {
            applied = next;
        }
        lifecycle.revisionApplied(IndexRevision.of(next));
    }
}
