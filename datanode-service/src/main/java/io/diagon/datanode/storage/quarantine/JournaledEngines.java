package io.diagon.datanode.storage.quarantine;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.storage.shard.EngineProvider;
import io.diagon.datanode.storage.shard.ShardStore;
import io.diagon.engine.Cancellation;
import io.diagon.engine.EngineSearcher;
import io.diagon.engine.EngineView;
import io.diagon.engine.MemoryCategory;
import io.diagon.engine.PreparedBatch;
import io.diagon.engine.SearchUsage;
import io.diagon.engine.ShardEngine;
import io.diagon.engine.ViewTransfer;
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
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Records every call into the engines in the journal. */
public final class JournaledEngines implements EngineProvider {
    private final EngineProvider engines;
    private final CallJournal journal;
    private final Calls withoutShard;

    public JournaledEngines(EngineProvider engines, CallJournal journal) {
        this.engines = engines;
        this.journal = journal;
        this.withoutShard = new Calls(journal, new CallJournal.Entry(new ShardKey("", 0)));
    }

    /** Makes and records the calls for one shard. */
    record Calls(CallJournal journal, CallJournal.Entry shard) {
        <T> T make(Phase phase, Supplier<T> call) {
            return make(phase, CallJournal.Request.NONE, call);
        }

        <T> T make(Phase phase, CallJournal.Request request, Supplier<T> call) {
            int slot = journal.enter(shard, phase, request);
            try {
                return call.get();
            } finally {
                journal.exit(slot);
            }
        }

        void run(Phase phase, Runnable call) {
            int slot = journal.enter(shard, phase, CallJournal.Request.NONE);
            try {
                call.run();
            } finally {
                journal.exit(slot);
            }
        }
    }

    @Override
    public ShardEngine open(Path directory, ShardConfig config) {
        Calls calls = new Calls(journal, new CallJournal.Entry(ShardStore.keyOfEngine(directory)));
        return new JournaledEngine(calls.make(Phase.OPEN, () -> engines.open(directory, config)), calls);
    }

    @Override
    public void check(ShardConfig config) {
        engines.check(config);
    }

    @Override
    public AnalyzeResponse analyze(AnalyzeRequest request) {
        return withoutShard.make(Phase.ANALYZE, request::writeTo, () -> engines.analyze(request));
    }

    @Override
    public long memoryBytes(MemoryCategory category) {
        return engines.memoryBytes(category);
    }

    @Override
    public long groupBytes(String group) {
        return engines.groupBytes(group);
    }

    /** An engine that records its calls in the journal. */
    private static final class JournaledEngine implements ShardEngine {
        private final ShardEngine engine;
        private final Calls calls;

        JournaledEngine(ShardEngine engine, Calls calls) {
            this.engine = engine;
            this.calls = calls;
        }

        @Override
        public void applyMapping(IndexMapping mapping) {
            calls.run(Phase.OTHER, () -> engine.applyMapping(mapping));
        }

        @Override
        public void applyAnalysis(AnalysisSettings analysis) {
            calls.run(Phase.OTHER, () -> engine.applyAnalysis(analysis));
        }

        @Override
        public boolean needsPrepare() {
            return engine.needsPrepare();
        }

        @Override
        public PreparedBatch prepare(WriteBatch batch) {
            return calls.make(Phase.WRITE, batch::writeTo, () -> engine.prepare(batch));
        }

        @Override
        public WriteBatchResult write(WriteBatch batch) {
            return calls.make(Phase.WRITE, batch::writeTo, () -> engine.write(batch));
        }

        @Override
        public GetResponse get(GetRequest request) {
            return calls.make(Phase.GET, request::writeTo, () -> engine.get(request));
        }

        @Override
        public boolean refresh() {
            return calls.make(Phase.REFRESH, engine::refresh);
        }

        @Override
        public EngineView acquireView() {
            return engine.acquireView();
        }

        @Override
        public void commit(EngineView view) {
            calls.run(Phase.COMMIT, () -> engine.commit(view));
        }

        @Override
        public ViewTransfer transfer(EngineView view, @Nullable EngineView base) {
            return calls.make(Phase.OTHER, () -> engine.transfer(view, base));
        }

        @Override
        public void install(ShardView view, Path incoming) {
            calls.run(Phase.REFRESH, () -> engine.install(view, incoming));
        }

        @Override
        public boolean merge(boolean onlySmall, Consumer<ViewTransfer> listener) {
            return calls.make(Phase.MERGE, () -> engine.merge(onlySmall, listener));
        }

        @Override
        public void forceMerge(int maxNumSegments, boolean onlyExpungeDeletes, Consumer<ViewTransfer> listener) {
            calls.run(Phase.MERGE, () -> engine.forceMerge(maxNumSegments, onlyExpungeDeletes, listener));
        }

        @Override
        public boolean releaseFiles(ShardView uploaded) {
            return calls.make(Phase.OTHER, () -> engine.releaseFiles(uploaded));
        }

        @Override
        public boolean downloadFile() {
            return calls.make(Phase.OTHER, engine::downloadFile);
        }

        @Override
        public EngineSearcher acquireSearcher() {
            return new Searcher(engine.acquireSearcher(), calls);
        }

        @Override
        public AnalyzeResponse analyze(AnalyzeRequest request) {
            return calls.make(Phase.ANALYZE, request::writeTo, () -> engine.analyze(request));
        }

        @Override
        public EngineStats stats() {
            return calls.make(Phase.OTHER, engine::stats);
        }

        @Override
        public void clearQueryCache() {
            calls.run(Phase.OTHER, engine::clearQueryCache);
        }

        @Override
        public void clearFielddata(String field) {
            calls.run(Phase.OTHER, () -> engine.clearFielddata(field));
        }

        @Override
        public void cacheVectors(boolean cached) {
            calls.run(Phase.OTHER, () -> engine.cacheVectors(cached));
        }

        @Override
        public void verifyReceived(Path file) {
            calls.run(Phase.OTHER, () -> engine.verifyReceived(file));
        }

        @Override
        public void close() {
            calls.run(Phase.OTHER, engine::close);
        }

        private record Searcher(EngineSearcher searcher, Calls calls) implements EngineSearcher {
            @Override
            public void checkShare() {
                searcher.checkShare();
            }

            @Override
            public EngineStats segments() {
                return searcher.segments();
            }

            @Override
            public SearchUsage lastUsage() {
                return searcher.lastUsage();
            }

            @Override
            public long generation() {
                return searcher.generation();
            }

            @Override
            public ByteString search(ByteString request, int ordinal, long timeoutMillis, Cancellation cancellation) {
                return calls.make(
                        Phase.SEARCH,
                        CallJournal.Request.of(request),
                        () -> searcher.search(request, ordinal, timeoutMillis, cancellation));
            }

            @Override
            public ByteString fetch(ByteString fetchSpec, int[] docs, Cancellation cancellation) {
                return calls.make(
                        Phase.FETCH,
                        CallJournal.Request.of(fetchSpec),
                        () -> searcher.fetch(fetchSpec, docs, cancellation));
            }

            @Override
            public ByteString statistics(ByteString request, Cancellation cancellation) {
                return calls.make(
                        Phase.STATISTICS,
                        CallJournal.Request.of(request),
                        () -> searcher.statistics(request, cancellation));
            }

            @Override
            public void close() {
                searcher.close();
            }
        }
    }
}
