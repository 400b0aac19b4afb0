package io.diagon.migration.source;

import io.diagon.client.Document;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Some documents of a shard. One thread copies a part, and an interrupted copy repeats its unfinished parts.
 *
 * @param name unique within the index, and the same in each run
 * @param documents an estimate
 * @param reader gives each document to its argument
 */
public record Part(String name, long documents, Consumer<Consumer<Document>> reader) {
    /** A smaller part loses less work in an interruption. A larger one opens the segments of a snapshot less often. */
    private static final long DOCUMENTS = 100_000;

    /** Reads the documents with a number in [from, to). */
    interface RangeReader {
        void read(long from, long to, Consumer<Document> sink);
    }

    /** Divides the numbers [0, end) of a shard into ranges of equal width. */
    static Stream<Part> divide(int shard, long documents, long end, RangeReader reader) {
        long count = Math.max(1, Math.ceilDiv(documents, DOCUMENTS));
        long width = Math.ceilDiv(end, count);
        return LongStream.range(0, count)
                .mapToObj(part -> new Part(
                        shard + "." + part,
                        Math.ceilDiv(documents, count),
                        sink -> reader.read(part * width, Math.min(end, (part + 1) * width), sink)));
    }

    /** The parts of a live index up to the checkpoint of each shard. */
    public static List<Part> of(LiveIndex index, List<ShardPosition> shards) {
        return IntStream.range(0, shards.size())
                .boxed()
                .flatMap(shard -> divide(
                        shard,
                        shards.get(shard).documents(),
                        shards.get(shard).checkpoint() + 1,
                        (from, to, sink) -> index.read(shard, from - 1, to - 1, true, sink)))
                .toList();
    }
}
