package io.diagon.datanode.storage.shard;

import io.diagon.engine.MemoryCategory;
import io.diagon.engine.NativeGroups;
import io.diagon.engine.NativeShardEngine;
import io.diagon.engine.ShardEngine;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.shard.AnalyzeResponse;
import io.diagon.protocol.shard.ShardConfig;
import java.nio.file.Path;

/** The C++ engine in this process. */
public final class NativeEngines implements EngineProvider {
    /**
     * Loads the native library, and limits the memory that all shards hold outside the heap. A long search uses idle
     * processors, up to {@code searchThreads}.
     *
     * @throws IllegalStateException if there is no library for this platform
     */
    public static NativeEngines load(long memoryLimitBytes, long processLimitBytes, int searchThreads) {
        try {
            NativeShardEngine.limitMemory(memoryLimitBytes, processLimitBytes);
            NativeShardEngine.limitSearchThreads(
                    Math.min(searchThreads, Runtime.getRuntime().availableProcessors()));
            return new NativeEngines();
        } catch (UnsatisfiedLinkError e) {
            throw new IllegalStateException(
                    "The native engine can not be loaded on " + System.getProperty("os.name") + " "
                            + System.getProperty("os.arch") + ". Build its library with diagon-jna/build-native, or"
                            + " run the engine in Java, which is for development, with diagon.engine=memory",
                    e);
        }
    }

    @Override
    public ShardEngine open(Path directory, ShardConfig config) {
        return NativeShardEngine.open(directory, config);
    }

    @Override
    public void check(ShardConfig config) {
        NativeShardEngine.check(config);
    }

    @Override
    public AnalyzeResponse analyze(AnalyzeRequest request) {
        return NativeShardEngine.analyzeWithoutShard(request);
    }

    @Override
    public long memoryBytes(MemoryCategory category) {
        return NativeShardEngine.memoryBytes(category);
    }

    @Override
    public long groupBytes(String group) {
        return NativeGroups.memoryBytes(group);
    }

    @Override
    public void setFileVersion(int version) {
        NativeShardEngine.setFileVersion(version);
    }
}
