package io.diagon.datanode.storage.shard;

import io.diagon.engine.ShardEngine;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.view.ShardView;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** Opens the engine of a shard. A new primary of a restored or resized index gets its files first. */
@FunctionalInterface
public interface ShardSource {
    /** @param isNew whether this is a new primary that has never been open */
    ShardEngine open(IndexShard shard, IndexMetadata index, boolean isNew, ShardConfig config);

    /** Reads the blobs that the copy would need. False if the repository does not answer. */
    default boolean hasDamagedUpload(IndexShard shard) {
        return false;
    }

    /**
     * Opens the engine without the segments that are beyond repair. Afterwards it replaces a damaged upload.
     *
     * @param lose records a sentence about a loss that the engine does not know
     * @param replay writes the log and commits
     */
    default void salvage(IndexShard shard, ShardConfig config, Consumer<String> lose, Consumer<ShardEngine> replay) {
        try (ShardEngine engine = open(shard, shard.index(), false, config)) {
            replay.accept(engine);
        }
    }

    /**
     * Returns the view of the recorded manifest, and puts its deletions into the directory. Empty: the copy's own
     * view and its log may stand for it.
     */
    default Optional<ShardView> fetchIfNeeded(IndexShard shard, ShardView own, Path incoming) {
        throw new UnsupportedOperationException("source has no repositories");
    }
}
