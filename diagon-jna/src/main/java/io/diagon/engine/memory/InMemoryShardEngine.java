package io.diagon.engine.memory;

import io.diagon.engine.EngineSearcher;
import io.diagon.engine.EngineView;
import io.diagon.engine.ShardEngine;
import io.diagon.engine.ViewTransfer;
import io.diagon.engine.memory.DocumentList.Snapshot;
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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A shard on the heap, for development and tests: a search looks at every document. It never commits, so the translog
 * keeps all operations and is replayed when the shard is opened. Features that it lacks fail with
 * {@code ILLEGAL_ARGUMENT}.
 */
public final class InMemoryShardEngine implements ShardEngine {
    private static final long NO_COMMIT = -1;

    private final DocumentList documents;
    private Snapshot searchable;

    public InMemoryShardEngine(ShardConfig config) {
        this.documents = new DocumentList(new MemorySchema(config));
        this.searchable = documents.snapshot(0);
    }

    /**
     * Opens an empty shard.
     *
     * @throws SearchException if the directory has files of the native engine: the translog lacks what they hold
     */
    public static InMemoryShardEngine open(Path directory, ShardConfig config) {
        try {
            Files.createDirectories(directory);
            if (config.getCommitted() || Files.exists(directory.resolve("commit"))) {
                throw new SearchException(
                        ErrorCode.ILLEGAL_STATE,
                        "shard has files of the native engine, which diagon.engine=memory can not read [" + directory
                                + "]");
            }
        } catch (IOException e) {
            throw new SearchException(ErrorCode.IO, "directory can not be created [" + directory + "]", e);
        }
        return new InMemoryShardEngine(config);
    }

    /** Fails if {@link #open} would not accept the definition. */
    public static void check(ShardConfig config) {
        var _ = new MemorySchema(config);
    }

    @Override
    public synchronized void applyMapping(IndexMapping mapping) {
        IndexMapping current = documents.schema().mapping();
        boolean isNewer = mapping.getVersion() > current.getVersion();
        if (isNewer || mapping.hasSettings()) {
            change(config -> config.setMapping((isNewer ? mapping : current)
                    .toBuilder().setSettings((mapping.hasSettings() ? mapping : current).getSettings())));
        }
    }

    @Override
    public synchronized void applyAnalysis(AnalysisSettings analysis) {
        change(config -> config.setAnalysis(analysis));
    }

    private void change(Consumer<ShardConfig.Builder> change) {
        ShardConfig.Builder config = documents.schema().config().toBuilder();
        change.accept(config);
        documents.schema(new MemorySchema(config.build()));
        searchable = new Snapshot(
                searchable.documents(), searchable.live(), documents.schema(), searchable.generation() + 1);
    }

    @Override
    public synchronized WriteBatchResult write(WriteBatch batch) {
        return documents.write(batch);
    }

    @Override
    public synchronized GetResponse get(GetRequest request) {
        UnsupportedFeatures.check(request);
        if (request.hasTombstones()) {
            throw UnsupportedFeatures.failure("rebuild");
        }
        boolean realtime = !request.hasRealtime() || request.getRealtime();
        return documents.get(request, realtime ? null : searchable);
    }

    @Override
    public synchronized boolean refresh() {
        if (!documents.changed()) {
            return false;
        }
        searchable = documents.snapshot(searchable.generation() + 1);
        return true;
    }

    @Override
    public EngineView acquireView() {
        return new EngineView(0, 1, NO_COMMIT);
    }

    @Override
    public void commit(EngineView view) {
        // The view is always empty.
    }

    @Override
    public ViewTransfer transfer(EngineView view, @Nullable EngineView base) {
        throw UnsupportedFeatures.failure("replica");
    }

    @Override
    public void install(ShardView view, Path incoming) {
        throw UnsupportedFeatures.failure("replica");
    }

    @Override
    public boolean merge(boolean onlySmall, Consumer<ViewTransfer> listener) {
        return false;
    }

    @Override
    public synchronized void forceMerge(
            int maxNumSegments, boolean onlyExpungeDeletes, Consumer<ViewTransfer> listener) {
        documents.merge();
        refresh();
    }

    @Override
    public synchronized EngineSearcher acquireSearcher() {
        return new MemorySearcher(searchable);
    }

    @Override
    public AnalyzeResponse analyze(AnalyzeRequest request) {
        throw UnsupportedFeatures.failure("_analyze");
    }

    @Override
    public synchronized EngineStats stats() {
        int live = searchable.live().cardinality();
        return EngineStats.newBuilder()
                .setDocs(live)
                .setDeletedDocs(searchable.documents().size() - live)
                .setSegments(1)
                .setMaxSeqNo(documents.maxSeqNo())
                .setCommittedSeqNo(NO_COMMIT)
                .setReaderGeneration(searchable.generation())
                .build();
    }

    @Override
    public void cacheVectors(boolean cached) {
        // There are no vectors.
    }

    @Override
    public void close() {
        // The garbage collector frees the documents.
    }
}
