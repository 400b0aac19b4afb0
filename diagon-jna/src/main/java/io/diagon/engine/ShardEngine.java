package io.diagon.engine;

import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.shard.AnalyzeResponse;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteBatchResult;
import io.diagon.protocol.write.WriteOrigin;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Indexes and searches one shard. It has no network, translog or threads of its own. Thread-safe: write batches run one
 * at a time, and searches run beside them. Every method throws {@link io.diagon.error.SearchException} on failure.
 * After {@code CORRUPT_INDEX} or {@code IO} the engine is unusable.
 */
public interface ShardEngine extends AutoCloseable {

    /** Replaces the mapping by a newer version. An older or equal version is ignored. */
    void applyMapping(IndexMapping mapping);

    /** Replaces the analyzers. Documents that are in the index keep their terms. */
    void applyAnalysis(AnalysisSettings analysis);

    /** Whether documents need Lucene's analyzers, so that {@link #prepare} pays for a single one. Returns at once. */
    default boolean needsPrepare() {
        return false;
    }

    /** Parses and analyzes the documents. It takes no lock, so it can run beside writes. */
    default PreparedBatch prepare(WriteBatch batch) {
        return PreparedBatch.NONE;
    }

    /** Fails with {@code CIRCUIT_BREAKING} like a write, if the index or its owner has no memory left. */
    default void requireMemory() {
        prepare(WriteBatch.newBuilder()
                        .setOrigin(WriteOrigin.PRIMARY)
                        .setNowMillis(System.currentTimeMillis())
                        .build())
                .close();
    }

    /** Applies the operations in order. A batch may stop early; see {@link WriteBatchResult}. */
    WriteBatchResult write(WriteBatch batch);

    /** Reads documents by id. A request in real time sees writes that are not searchable yet. */
    GetResponse get(GetRequest request);

    /** Makes all writes so far searchable. Returns whether there were any. */
    boolean refresh();

    /** Returns the view of the last refresh, merge or installation. The caller closes it. */
    EngineView acquireView();

    /**
     * Makes the view durable. Then the translog may delete the operations up to its checkpoint. No other commit may run
     * since it was acquired.
     */
    void commit(EngineView view);

    /** Refreshes and commits a shard that has no other copies. */
    default void flush() {
        refresh();
        try (EngineView view = acquireView()) {
            commit(view);
        }
    }

    /**
     * Prepares a view for a replica. The caller closes the result.
     *
     * @param base the earlier view of this engine that the replica has; null: none
     */
    ViewTransfer transfer(EngineView view, @Nullable EngineView base);

    /** The checkpoint and the segments of the current view. */
    default ShardView describe() {
        try (EngineView view = acquireView();
                ViewTransfer own = transfer(view, view)) {
            return own.description();
        }
    }

    /**
     * Makes a view of the primary searchable. The directory has the files that the current view lacks, and the call
     * moves segments out of it.
     */
    void install(ShardView view, Path incoming);

    /**
     * Runs one merge of the merge policy. Returns whether there was one.
     *
     * @param onlySmall skips merges above 50 MB or, while another merge runs, above an eighth of that one
     * @param listener gets the merged segment before a view has it; the transfer is valid during that call
     */
    boolean merge(boolean onlySmall, Consumer<ViewTransfer> listener);

    /** Merges to at most this many segments, without deleted documents. Searches and writes run meanwhile. */
    void forceMerge(int maxNumSegments, boolean onlyExpungeDeletes, Consumer<ViewTransfer> listener);

    /**
     * Reads the local segments that have a location in the view from there from now on. Returns whether there were any.
     * The next commit deletes their files.
     */
    default boolean releaseFiles(ShardView uploaded) {
        return false;
    }

    /** Makes one remote segment local. Returns whether there was one. */
    default boolean downloadFile() {
        return false;
    }

    /** Returns a searcher over what is searchable now. The caller closes it. */
    EngineSearcher acquireSearcher();

    AnalyzeResponse analyze(AnalyzeRequest request);

    EngineStats stats();

    /** Fails with {@code CORRUPT_INDEX} if a file from another copy does not match its checksums. */
    default void verifyReceived(Path file) {}

    /**
     * Reads the codes and graphs of all vectors into the page cache, or asks the operating system to drop them from it.
     */
    void cacheVectors(boolean cached);

    /** Frees the cached matches of filters. */
    default void clearQueryCache() {}

    /** Frees the fielddata of the segments that have some of this field; empty: of any field. */
    default void clearFielddata(String field) {}

    /** Closes without a commit. Open searchers stay valid until they are closed. */
    @Override
    void close();
}
