package io.diagon.datanode.shard;

import io.diagon.engine.ShardEngine;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.shard.ShardConfig;

/** Opens the engine of a shard. A new primary of a restored or resized index gets its files first. */
@FunctionalInterface
public interface ShardSource {
    /** @param isNew whether this is a new primary that has never been open */
    ShardEngine open(IndexShard shard, IndexMetadata index, boolean isNew, ShardConfig config);
}
