package io.diagon.datanode.snapshot;

import com.google.protobuf.ByteString;
import io.diagon.engine.Cancellation;
import io.diagon.engine.EngineSearcher;
import io.diagon.engine.EngineView;
import io.diagon.engine.NativeBlocks;
import io.diagon.engine.ShardEngine;
import io.diagon.engine.ViewTransfer;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.shard.AnalyzeResponse;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteBatchResult;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A read-only shard whose segments are in a repository. An eviction closes its engine, and the next call opens it again. The documents keep their
 * numbers, so searchers hold nothing between their calls. Thread-safe.
 */
final class RemoteEngine implements ShardEngine {
    private final CachedSegments segments;
    private final Function<ShardConfig, ShardEngine> opener;
    private final BlockCache cache;
    /** Calls share it; an eviction has it alone. */
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

    private volatile ShardConfig config;
    private volatile EngineStats stats = EngineStats.getDefaultInstance();
    /** Identifies the mapping that searches use, for the request cache. */
    private final AtomicLong generation = new AtomicLong(1);

    private @Nullable ShardEngine engine;
    private boolean closed;

    private RemoteEngine(
            CachedSegments segments, Function<ShardConfig, ShardEngine> opener, ShardConfig config, BlockCache cache) {
        this.segments = segments;
        this.opener = opener;
        this.config = config.toBuilder().setRemote(true).build();
        this.cache = cache;
    }

    static RemoteEngine open(
            CachedSegments segments, Function<ShardConfig, ShardEngine> opener, ShardConfig config, BlockCache cache) {
        RemoteEngine remote = new RemoteEngine(segments, opener, config, cache);
        try {
            remote.stats = remote.call(ShardEngine::stats);
            return remote;
        } catch (RuntimeException e) {
            remote.close();
            throw e;
        }
    }

    /** If the cache is full, the call is repeated without the blocks that earlier calls of this shard have loaded. */
    private <T> T call(Function<ShardEngine, T> work) {
        try {
            return callOnce(work);
        } catch (SearchException e) {
            if (e.code() != ErrorCode.CIRCUIT_BREAKING) {
                throw e;
            }
            evict(() -> {});
            return callOnce(work);
        }
    }

    private <T> T callOnce(Function<ShardEngine, T> work) {
        lock.readLock().lock();
        try {
            return NativeBlocks.with(segments, () -> work.apply(engine()));
        } finally {
            lock.readLock().unlock();
        }
    }

    private synchronized ShardEngine engine() {
        if (closed) {
            throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "shard is closed [" + config.getIndexName() + "]");
        }
        cache.touch(this);
        if (engine == null) {
            segments.create();
            engine = opener.apply(config);
        }
        return engine;
    }

    void evictIfIdle() {
        if (lock.writeLock().tryLock()) {
            try {
                evict(() -> {});
            } finally {
                lock.writeLock().unlock();
            }
        }
    }

    /** @param change runs while no engine is open */
    private void evict(Runnable change) {
        lock.writeLock().lock();
        try {
            if (engine != null) {
                engine.close();
                engine = null;
            }
            if (!closed) { // otherwise the files may be those of the next opening of the shard
                segments.delete();
            }
            cache.remove(this);
            change.run();
        } finally {
            lock.writeLock().unlock();
        }
    }

    @Override
    public EngineSearcher acquireSearcher() {
        long current = generation.get();
        return new EngineSearcher() {
            private ByteString read(Function<EngineSearcher, ByteString> request) {
                return call(open -> {
                    try (EngineSearcher searcher = open.acquireSearcher()) {
                        return request.apply(searcher);
                    }
                });
            }

            @Override
            public long generation() {
                return current;
            }

            @Override
            public ByteString search(ByteString request, int ordinal, long timeoutMillis, Cancellation cancellation) {
                return read(searcher -> searcher.search(request, ordinal, timeoutMillis, cancellation));
            }

            @Override
            public ByteString fetch(ByteString fetchSpec, int[] docs) {
                return read(searcher -> searcher.fetch(fetchSpec, docs));
            }

            @Override
            public ByteString statistics(ByteString request) {
                return read(searcher -> searcher.statistics(request));
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public GetResponse get(GetRequest request) {
        return call(open -> open.get(request));
    }

    @Override
    public AnalyzeResponse analyze(AnalyzeRequest request) {
        return call(open -> open.analyze(request));
    }

    @Override
    public void applyMapping(IndexMapping mapping) {
        if (mapping.getVersion() >= config.getMapping().getVersion() && !mapping.equals(config.getMapping())) {
            evict(() -> config = config.toBuilder().setMapping(mapping).build());
            generation.incrementAndGet();
        }
    }

    @Override
    public void applyAnalysis(AnalysisSettings analysis) {
        evict(() -> config = config.toBuilder().setAnalysis(analysis).build());
    }

    @Override
    public EngineStats stats() {
        return stats;
    }

    @Override
    public boolean refresh() {
        return false;
    }

    @Override
    public EngineView acquireView() {
        return new EngineView(0, 1, stats.getCommittedSeqNo());
    }

    @Override
    public void commit(EngineView view) {
        // The only view is that of the commit.
    }

    @Override
    public ViewTransfer transfer(EngineView view, @Nullable EngineView base) {
        throw readOnly();
    }

    @Override
    public void install(ShardView view, Path incoming) {
        throw readOnly();
    }

    @Override
    public boolean merge(Consumer<ViewTransfer> listener) {
        return false;
    }

    @Override
    public WriteBatchResult write(WriteBatch batch) {
        throw readOnly();
    }

    @Override
    public void forceMerge(int maxNumSegments, boolean onlyExpungeDeletes, Consumer<ViewTransfer> listener) {
        throw readOnly();
    }

    @Override
    public void cacheVectors(boolean cached) {
        throw readOnly();
    }

    private SearchException readOnly() {
        return new SearchException(
                ErrorCode.CLUSTER_BLOCK,
                "index [" + config.getIndexName() + "] is a remote snapshot, which is read-only");
    }

    @Override
    public void close() {
        evict(() -> closed = true);
    }
}
