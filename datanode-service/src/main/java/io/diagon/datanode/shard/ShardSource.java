package io.diagon.datanode.shard;

import io.diagon.engine.ShardEngine;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.view.ShardView;
import java.nio.file.Path;
import java.util.Optional;

/** Opens the engine of a shard. A new primary of a restored or resized index gets its files first. */
@FunctionalInterface
public interface ShardSource {
    /** @param isNew whether this is a new primary that has never been open */
    ShardEngine open(IndexShard shard, IndexMetadata index, boolean isNew, ShardConfig config);

    /**
     * Returns the view of the recorded manifest, and puts its deletions into the directory. Empty: the copy's own
     * view and its log may stand for it.
     */
    default Optional<ShardView> fetchIfNeeded(IndexShard shard, ShardView own, Path incoming) {
        throw new UnsupportedOperationException("source has no repositories");
    }
}
