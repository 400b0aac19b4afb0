package io.diagon.engine;

import com.google.protobuf.ByteString;
import io.diagon.protocol.shard.EngineStats;

/**
 * Searches a shard at a point in time, and keeps its files until it is closed. Thread-safe. Requests and answers are
 * protobuf messages.
 */
public interface EngineSearcher extends AutoCloseable {

    /**
     * Grows with every refresh that changes something. Searchers of one engine with equal generations see the same
     * documents.
     */
    long generation();

    /**
     * Runs a {@code ShardSearchRequest} and returns a {@code ShardSearchResponse}.
     *
     * @param ordinal the shard's position in the search, for {@code _shard_doc}
     * @param timeoutMillis from now; 0: none. After it the answer has the hits found so far, and says that it timed out
     * @param cancellation stops the search with {@code TASK_CANCELLED}
     */
    ByteString search(ByteString request, int ordinal, long timeoutMillis, Cancellation cancellation);

    /** Of the last successful {@link #search} of the calling platform thread. */
    default SearchUsage lastUsage() {
        return SearchUsage.UNKNOWN;
    }

    /** Loads documents of this searcher as a {@code FetchSpec} says, and returns a {@code ShardFetchResponse}. */
    ByteString fetch(ByteString fetchSpec, int[] docs, Cancellation cancellation);

    /** Returns the {@code TermStatistics} of all terms that the query of a {@code ShardSearchRequest} scores. */
    ByteString statistics(ByteString request, Cancellation cancellation);

    /** Has only the segments that this searcher reads, and their time ranges; none if the engine has no files. */
    default EngineStats segments() {
        return EngineStats.getDefaultInstance();
    }

    /** Fails with {@code CIRCUIT_BREAKING} if the index or its owner is above its share of memory. Never waits. */
    void checkShare();

    @Override
    void close();
}
