package io.diagon.datanode.api.search;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.ShardSearchResponse;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches responses that depend only on the reader and the bytes of the request; the coordinator decides which do.
 * Limited by bytes; the least used entries are evicted first.
 */
public final class RequestCache {
    /** Memory of an entry beside its bytes: objects and hash table. */
    private static final int ENTRY_OVERHEAD_BYTES = 200;

    /** Each search thread would hold its own copy of a larger request, and no account pays for these. */
    private static final int MAX_REQUEST_BYTES = 256 << 10;

    private record Entry(IndexShard shard, long generation, ByteString request) {}

    private final Cache<Entry, ByteString> entries;
    /** Those that may have entries. */
    private final Set<IndexShard> shards = ConcurrentHashMap.newKeySet();

    public RequestCache(long maxBytes) {
        this.entries = Caffeine.newBuilder()
                .maximumWeight(maxBytes)
                .weigher(RequestCache::weight)
                .executor(Runnable::run) // so entries cannot pile up before their eviction
                .recordStats()
                .build();
    }

    private static int weight(Entry entry, ByteString response) {
        return entry.request().size() + response.size() + ENTRY_OVERHEAD_BYTES;
    }

    /** Entries beyond the new limit are evicted gradually. */
    public void resize(long maxBytes) {
        entries.policy().eviction().orElseThrow().setMaximum(maxBytes);
    }

    @Nullable
    ByteString get(IndexShard shard, long generation, ByteString request) {
        return entries.getIfPresent(new Entry(shard, generation, request));
    }

    /** Adds a response, unless its request is large, or it is incomplete because of a timeout. */
    void put(IndexShard shard, long generation, ByteString request, ByteString response) {
        if (request.size() <= MAX_REQUEST_BYTES && !timedOut(response)) {
            // The request may be a part of a much larger message.
            entries.put(new Entry(shard, generation, ByteString.copyFrom(request.asReadOnlyByteBuffer())), response);
            shards.add(shard);
        }
    }

    /** Reads only this flag, without parsing the aggregations. */
    static boolean timedOut(ByteString response) {
        try {
            CodedInputStream input = response.newCodedInput();
            for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
                if (WireFormat.getTagFieldNumber(tag) == ShardSearchResponse.TIMED_OUT_FIELD_NUMBER) {
                    return input.readBool();
                }
                input.skipField(tag);
            }
            return false;
        } catch (IOException e) {
            throw new SearchException(ErrorCode.INTERNAL, "the engine's answer is malformed", e);
        }
    }

    /** Removes the entries of the shard. */
    public void clear(IndexShard shard) {
        entries.asMap().keySet().removeIf(entry -> entry.shard() == shard);
    }

    /** An entry keeps its shard with the mapping on the heap, and the limit does not count them. */
    public void removeClosedShards() {
        if (shards.removeIf(shard -> shard.state().isClosedOrFailed())) {
            entries.asMap().keySet().removeIf(entry -> entry.shard().state().isClosedOrFailed());
        }
    }

    /** Bytes of all entries. */
    public long bytes() {
        return entries.policy()
                .eviction()
                .map(eviction -> eviction.weightedSize().orElse(0))
                .orElse(0L);
    }

    /** Bytes of the entries by shard, without shards that have none. */
    public Map<IndexShard, Long> bytesByShard() {
        Map<IndexShard, Long> bytes = new HashMap<>();
        entries.asMap().forEach((entry, answer) -> bytes.merge(entry.shard(), (long) weight(entry, answer), Long::sum));
        return bytes;
    }

    /** The number of evicted entries since the start, over all shards. */
    public long evictions() {
        return entries.stats().evictionCount();
    }
}
