package io.diagon.datanode.storage.shard;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import io.diagon.engine.EngineSearcher;
import io.diagon.engine.EngineView;
import io.diagon.engine.NativeTexts;
import io.diagon.engine.PreparedBatch;
import io.diagon.engine.ShardEngine;
import io.diagon.engine.ViewTransfer;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.shard.AnalyzeResponse;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.shard.IndexSortField;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteBatchResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An engine that an idle shard suspends, and that the next request opens again. A suspended engine has no files, no
 * mappings and no native memory. It answers for its statistics, and has nothing to refresh, commit or merge. It keeps
 * its analyzers, so a changed file takes effect at the same time as in an open engine. Thread-safe.
 */
public final class OnDemandEngine implements ShardEngine {
    /** The shards of an index share their parsed settings. */
    private static final Interner<IndexMapping> MAPPINGS = Interners.newWeakInterner();

    private static final Interner<IndexSortField> SORT_FIELDS = Interners.newWeakInterner();

    private final Function<ShardConfig, ShardEngine> opener;
    /**
     * Held while the engine opens or closes, which may wait for a repository. The monitor guards the fields, and is
     * never held for long.
     */
    private final ReentrantLock transition = new ReentrantLock();

    private volatile @Nullable ShardEngine current;
    private ShardConfig config;
    private EngineStats suspendedStats;
    private Runnable releaseAnalyzers = () -> {};
    private int calls;
    private boolean isClosed;
    private volatile long lastUseNanos = System.nanoTime();
    /** Of the last attempt to open. */
    private volatile @Nullable SearchException failure;

    /** Starts suspended, with these statistics. */
    public OnDemandEngine(ShardConfig config, EngineStats stats, Function<ShardConfig, ShardEngine> opener) {
        this.config = shared(config);
        this.suspendedStats = stats;
        this.opener = opener;
        retainAnalyzers(config.getAnalysis());
    }

    private static ShardConfig shared(ShardConfig config) {
        return config.toBuilder()
                .setMapping(MAPPINGS.intern(config.getMapping()))
                .clearIndexSort()
                .addAllIndexSort(config.getIndexSortList().stream()
                        .map(SORT_FIELDS::intern)
                        .toList())
                .build();
    }

    /** Releases the earlier ones. */
    private void retainAnalyzers(AnalysisSettings analysis) {
        Runnable release = NativeTexts.LIBRARY.retain(config().getIndexName(), analysis);
        Runnable unused = release;
        synchronized (this) {
            if (!isClosed) {
                unused = releaseAnalyzers;
                releaseAnalyzers = release;
            }
        }
        unused.run();
    }

    /** Whether no native engine is open now. Does not open one. */
    public boolean isSuspended() {
        return current == null;
    }

    /** The time since the last use or {@link #resume}; before any, since the creation of this object. */
    public Duration unusedFor() {
        return Duration.ofNanos(System.nanoTime() - lastUseNanos);
    }

    /** The configuration for the next opening, with the latest mapping and analysis. */
    public synchronized ShardConfig config() {
        return config;
    }

    /**
     * Opens the engine if it is suspended. Callers that wait together share a failure, so that they do not each wait
     * for a repository that is down.
     */
    public void resume() {
        lastUseNanos = System.nanoTime();
        SearchException earlier = failure;
        transition.lock();
        try {
            SearchException latest = failure;
            if (current == null && latest != null && !latest.equals(earlier)) {
                throw latest;
            }
            if (current == null) {
                open();
            }
        } catch (SearchException e) {
            failure = e;
            throw e;
        } finally {
            transition.unlock();
        }
    }

    private void open() {
        ShardConfig used = configIfUsable();
        ShardEngine engine = opener.apply(used);
        try {
            synchronized (this) {
                if (!configIfUsable().equals(used)) {
                    engine.applyAnalysis(config.getAnalysis());
                    engine.applyMapping(config.getMapping());
                }
                current = engine;
            }
        } catch (RuntimeException e) {
            engine.close();
            throw e;
        }
    }

    private synchronized ShardConfig configIfUsable() {
        if (isClosed) {
            throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "shard is closed [" + config.getIndexName() + "]");
        }
        return config;
    }

    /** Closes the engine, unless a call runs or its commit lacks operations. Its searchers stay valid. */
    public void suspend() {
        transition.lock();
        try {
            long use = lastUseNanos;
            EngineStats stats = stats();
            ShardEngine engine = current;
            synchronized (this) {
                if (engine == null
                        || isClosed
                        || calls > 0
                        || use != lastUseNanos
                        || stats.getMaxSeqNo() != stats.getCommittedSeqNo()) {
                    return;
                }
                try (EngineView view = engine.acquireView();
                        EngineSearcher searcher = engine.acquireSearcher()) {
                    config = config.toBuilder()
                            .setLastGeneration(Math.max(view.generation(), searcher.generation()))
                            .build();
                }
                suspendedStats = stats.toBuilder()
                        .clearMappedBytes()
                        .clearFielddata()
                        .clearQueryCache()
                        .build();
                current = null;
            }
            engine.close();
        } finally {
            transition.unlock();
        }
    }

    private <T> T ifOpen(Function<ShardEngine, T> work, Supplier<T> otherwise) {
        ShardEngine engine;
        synchronized (this) {
            engine = current;
            calls++;
        }
        try {
            return engine == null ? otherwise.get() : work.apply(engine);
        } finally {
            synchronized (this) {
                calls--;
            }
        }
    }

    private <T> T call(Function<ShardEngine, T> work) {
        return ifOpen(
                engine -> {
                    try {
                        return work.apply(engine);
                    } finally {
                        lastUseNanos = System.nanoTime();
                    }
                },
                () -> {
                    resume();
                    return call(work);
                });
    }

    private void run(Consumer<ShardEngine> work) {
        call(engine -> {
            work.accept(engine);
            return engine;
        });
    }

    private void runIfOpen(Consumer<ShardEngine> work) {
        ifOpen(
                engine -> {
                    work.accept(engine);
                    return true;
                },
                () -> false);
    }

    private synchronized EngineStats suspendedStats() {
        return suspendedStats;
    }

    @Override
    public void applyMapping(IndexMapping mapping) {
        synchronized (this) {
            if (!isClosed && mapping.getVersion() >= config.getMapping().getVersion()) {
                config = shared(config.toBuilder()
                        .setMapping(
                                mapping.hasSettings()
                                        ? mapping
                                        : mapping.toBuilder()
                                                .setSettings(config.getMapping().getSettings())
                                                .build())
                        .build());
            }
        }
        runIfOpen(engine -> engine.applyMapping(mapping));
    }

    @Override
    public void applyAnalysis(AnalysisSettings analysis) {
        retainAnalyzers(analysis);
        synchronized (this) {
            config = config.toBuilder().setAnalysis(analysis).build();
        }
        runIfOpen(engine -> engine.applyAnalysis(analysis));
    }

    /** The view of a suspended engine has no files. Call {@link #resume} first to transfer it. */
    @Override
    public EngineView acquireView() {
        return ifOpen(
                ShardEngine::acquireView,
                () -> new EngineView(0, 0, suspendedStats().getCommittedSeqNo()));
    }

    @Override
    public void commit(EngineView view) {
        if (view.generation() > 0) {
            runIfOpen(engine -> engine.commit(view));
        }
    }

    @Override
    public ViewTransfer transfer(EngineView view, @Nullable EngineView base) {
        if (view.generation() == 0) {
            throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "engine was suspended meanwhile");
        }
        return call(engine -> engine.transfer(view, base));
    }

    @Override
    public EngineStats stats() {
        return ifOpen(ShardEngine::stats, this::suspendedStats);
    }

    @Override
    public boolean refresh() {
        return ifOpen(ShardEngine::refresh, () -> false);
    }

    @Override
    public boolean merge(boolean onlySmall, Consumer<ViewTransfer> listener) {
        return ifOpen(engine -> engine.merge(onlySmall, listener), () -> false);
    }

    @Override
    public boolean downloadFile() {
        return ifOpen(ShardEngine::downloadFile, () -> false);
    }

    @Override
    public boolean needsPrepare() {
        return ifOpen(ShardEngine::needsPrepare, () -> true);
    }

    @Override
    public PreparedBatch prepare(WriteBatch batch) {
        return call(engine -> engine.prepare(batch));
    }

    @Override
    public WriteBatchResult write(WriteBatch batch) {
        return call(engine -> engine.write(batch));
    }

    @Override
    public GetResponse get(GetRequest request) {
        return call(engine -> engine.get(request));
    }

    @Override
    public void install(ShardView view, Path incoming) {
        run(engine -> engine.install(view, incoming));
    }

    @Override
    public void forceMerge(int maxNumSegments, boolean onlyExpungeDeletes, Consumer<ViewTransfer> listener) {
        run(engine -> engine.forceMerge(maxNumSegments, onlyExpungeDeletes, listener));
    }

    @Override
    public boolean releaseFiles(ShardView uploaded) {
        return call(engine -> engine.releaseFiles(uploaded));
    }

    @Override
    public EngineSearcher acquireSearcher() {
        return call(ShardEngine::acquireSearcher);
    }

    @Override
    public AnalyzeResponse analyze(AnalyzeRequest request) {
        return call(engine -> engine.analyze(request));
    }

    @Override
    public void verifyReceived(Path file) {
        run(engine -> engine.verifyReceived(file));
    }

    @Override
    public void clearQueryCache() {
        runIfOpen(ShardEngine::clearQueryCache);
    }

    @Override
    public void clearFielddata(String field) {
        runIfOpen(engine -> engine.clearFielddata(field));
    }

    @Override
    public void cacheVectors(boolean cached) {
        run(engine -> engine.cacheVectors(cached));
    }

    /** Waits for an opening, so that nothing changes the files afterwards. */
    @Override
    public void close() {
        synchronized (this) {
            if (!isClosed) {
                releaseAnalyzers.run();
            }
            isClosed = true;
            // A scroll keeps its closed shard.
            config = config.toBuilder().clearMapping().clearAnalysis().build();
        }
        transition.lock();
        try {
            runIfOpen(ShardEngine::close);
        } finally {
            transition.unlock();
        }
    }
}
