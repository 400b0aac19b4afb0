package io.diagon.index;

import com.google.common.hash.Hashing;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.settings.IndexSettings;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Computes the shard of a document from its routing value, by default its id. The hash selects one of a fixed number of
 * routing shards; each shard has the same number of them, so that an index can be split without moving documents
 * between the parts.
 */
public final class DocumentRouter {
    /** An index can be split into up to this many shards. */
    private static final int LOG2_MAX_SHARDS = 10;

    /** Adding a shard to a set takes about as long as so many comparisons. */
    private static final int STEPS_OF_SHARD = 16;

    private DocumentRouter() {}

    /** @param routing empty: the id is the routing value */
    public static int shard(String id, String routing, IndexMetadata index) {
        int partitions = IndexSettings.ROUTING_PARTITION_SIZE.in(index.getSettingsMap());
        return shardOfHash(
                hash(routing.isEmpty() ? id : routing) + (partitions == 1 ? 0 : Math.floorMod(hash(id), partitions)),
                index);
    }

    private static int shardOfHash(int hash, IndexMetadata index) {
        int routingShards = routingShards(index);
        return Math.floorMod(hash, routingShards) / (routingShards / index.getNumberOfShards());
    }

    /**
     * The shards that contain the documents of the routing values.
     *
     * @param routing empty: all shards
     */
    public static SortedSet<Integer> shards(IndexMetadata index, Set<String> routing) {
        SortedSet<Integer> shards = new TreeSet<>();
        if (routing.isEmpty()) {
            for (int shard = 0; shard < index.getNumberOfShards(); shard++) {
                shards.add(shard);
            }
        }
        int partitions = IndexSettings.ROUTING_PARTITION_SIZE.in(index.getSettingsMap());
        int count = index.getNumberOfShards();
        int routingShards = routing.isEmpty() ? count : routingShards(index);
        for (String value : routing) {
            int first = hash(value);
            long partition = 0;
            while (partition < partitions && shards.size() < count) {
                RequestScope.current().spend(STEPS_OF_SHARD);
                int width = routingShards / count;
                int hash = (int) (first + partition);
                shards.add(shardOfHash(hash, index));
                // There may be billions of partitions. The shard changes only at its end, or where the sum overflows.
                partition += Math.min(width - Math.floorMod(hash, width), 1L + Integer.MAX_VALUE - hash);
            }
        }
        return shards;
    }

    /** The setting {@code index.number_of_routing_shards}, or OpenSearch's default if it is not set. */
    public static int routingShards(IndexMetadata index) {
        if (index.containsSettings(IndexSettings.ROUTING_SHARDS.name())) {
            return IndexSettings.ROUTING_SHARDS.in(index.getSettingsMap());
        }
        int numberOfShards = index.getNumberOfShards();
        int log2 = Integer.SIZE - Integer.numberOfLeadingZeros(numberOfShards - 1);
        return numberOfShards << Math.max(1, LOG2_MAX_SHARDS - log2);
    }

    /**
     * The shards of the other index that share routing shards with this shard. One index has a multiple of the shards
     * of the other.
     */
    public static List<Integer> overlapping(IndexMetadata index, int shard, IndexMetadata other) {
        int first = shard * other.getNumberOfShards() / index.getNumberOfShards();
        return IntStream.range(first, first + Math.max(1, other.getNumberOfShards() / index.getNumberOfShards()))
                .boxed()
                .toList();
    }

    /** MurmurHash3_x86_32 with seed 0 of the UTF-16LE bytes. */
    public static int hash(String text) {
        return Hashing.murmur3_32_fixed().hashUnencodedChars(text).asInt();
    }
}
