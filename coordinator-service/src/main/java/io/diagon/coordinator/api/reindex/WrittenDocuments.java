package io.diagon.coordinator.api.reindex;

import io.diagon.protocol.common.ShardId;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The sequence numbers of the documents that a slice has written, by shard. They are the same in all copies. It has no
 * documents of other clusters, because a remote scroll never starts again.
 */
final class WrittenDocuments {
    private static final int CHUNK_BITS = 20;

    private record Chunk(@Nullable ShardId shard, long term, long number) {}

    private final Map<Chunk, BitSet> chunks = new HashMap<>();

    boolean contains(FoundDocument hit) {
        long seqNo = hit.document().getSeqNo();
        BitSet chunk = chunks.get(new Chunk(hit.shard(), hit.document().getPrimaryTerm(), seqNo >> CHUNK_BITS));
        return chunk != null && chunk.get(place(seqNo));
    }

    /** Adds a sequence number to the shard of the hit. A new term may use an unacknowledged one again. */
    void add(FoundDocument hit, long term, long seqNo) {
        if (hit.shard() != null) {
            chunks.computeIfAbsent(new Chunk(hit.shard(), term, seqNo >> CHUNK_BITS), _ -> new BitSet())
                    .set(place(seqNo));
        }
    }

    private static int place(long seqNo) {
        return (int) (seqNo & ((1 << CHUNK_BITS) - 1));
    }
}
