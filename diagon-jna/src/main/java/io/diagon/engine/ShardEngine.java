package io.diagon.engine;

import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.shard.AnalyzeResponse;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteBatchResult;
import java.nio.file.Path;

/**
 * Indexes and searches one shard. It has no network, translog or threads of its own. Thread-safe: write batches run one at a time, and
 * searches run beside them. Every method throws {@link io.diagon.error.SearchException} on failure. After {@code CORRUPT_INDEX} or
 * {@code IO} the engine is unusable.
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

    /** Applies the operations in order. A batch stops at an unmapped field; see {@link WriteBatchResult}. */
    WriteBatchResult write(WriteBatch batch);

    /** Reads documents by id. A request in real time sees writes that are not searchable yet. */
    GetResponse get(GetRequest request);

    /** Makes all writes so far searchable. Returns whether there were any. */
    boolean refresh();

    /**
     * Commits all writes so far, so that they survive a crash. Returns the local checkpoint of the commit: it has every operation up to this
     * sequence number, and the translog may delete them. -1: it has none.
     */
    long flush();

    /** Runs one merge of the merge policy. Returns whether there was one. */
    boolean merge();

    /** Merges to at most this many segments, without deleted documents. Searches and writes run meanwhile. */
    void forceMerge(int maxNumSegments, boolean onlyExpungeDeletes);

    /** Returns a searcher over what is searchable now. The caller closes it. */
    EngineSearcher acquireSearcher();

    AnalyzeResponse analyze(AnalyzeRequest request);

    EngineStats stats();

    /** Checks every file of the last commit against its checksums. */
    void verify();

    /** Fails with {@code CORRUPT_INDEX} if a file from another copy does not match its checksums. */
    default void verifyReceived(Path file) {}

    /** Reads the codes and graphs of all vectors into the page cache, or asks the operating system to drop them from it. */
    void cacheVectors(boolean cached);

    /** Closes without a commit. Open searchers stay valid until they are closed. */
    @Override
    void close();
}
