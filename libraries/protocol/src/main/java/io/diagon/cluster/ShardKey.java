package io.diagon.cluster;

import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.common.ShardId;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.IntStream;

/** Identifies a shard. Unlike {@link ShardId} it has no index name, which is for display only. */
public record ShardKey(String indexUuid, int number) {
    /** Drops the index name, so ids that differ only in that name have equal keys. */
    public static ShardKey of(ShardId id) {
        return new ShardKey(id.getIndexUuid(), id.getNumber());
    }

    /** The shard as messages name it. */
    public static ShardId id(IndexMetadata index, int number) {
        return ShardId.newBuilder()
                .setIndexName(index.getName())
                .setIndexUuid(index.getUuid())
                .setNumber(number)
                .build();
    }

    /** The shard as users read it, such as {@code [logs][0]}. */
    public static String describe(ShardId id) {
        return "[" + id.getIndexName() + "][" + id.getNumber() + "]";
    }

    /** One key for each shard, in the order of the indices and then of the shard numbers. */
    public static Set<ShardKey> allOf(Collection<IndexMetadata> indices) {
        Set<ShardKey> keys = new LinkedHashSet<>();
        indices.forEach(index -> IntStream.range(0, index.getNumberOfShards())
                .forEach(number -> keys.add(new ShardKey(index.getUuid(), number))));
        return keys;
    }
}
