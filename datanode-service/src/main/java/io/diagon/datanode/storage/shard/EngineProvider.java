package io.diagon.datanode.storage.shard;

import io.diagon.engine.MemoryCategory;
import io.diagon.engine.ShardEngine;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.shard.AnalyzeResponse;
import io.diagon.protocol.shard.ShardConfig;
import java.nio.file.Path;
import java.util.Arrays;

/** Opens the engines of the shards on this node. */
public interface EngineProvider {
    /** Opens the last commit in the directory, or an empty shard if there is none. */
    ShardEngine open(Path directory, ShardConfig config);

    /**
     * Fails if a shard with this configuration could not be opened, or would fail with documents later. Opens nothing.
     */
    void check(ShardConfig config);

    /** Analyzes text with the built-in analyzers and those of the request. */
    AnalyzeResponse analyze(AnalyzeRequest request);

    /** The memory outside the heap that all shards and running requests use for the category, in bytes. */
    long memoryBytes(MemoryCategory category);

    default long memoryBytes() {
        return Arrays.stream(MemoryCategory.values())
                .mapToLong(this::memoryBytes)
                .sum();
    }

    /** The memory outside the heap that the large requests of a workload group hold, in bytes. */
    default long groupBytes(String group) {
        return 0;
    }

    /** Leaves the heap the memory into which it may still grow. One thread must call it every second. */
    default void followHeap() {}

    /** Sets the format of new segments and commits. An engine without segments ignores it. */
    default void setFileVersion(int version) {}
}
