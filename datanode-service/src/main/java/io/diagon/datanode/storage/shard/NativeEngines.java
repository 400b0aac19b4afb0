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
    private final long memoryLimitBytes;
    private final long processLimitBytes;
    private long appliedBytes = -1;

    /** Leaves the limits of the process as they are. */
    public NativeEngines() {
        this(0, 0);
        appliedBytes = 0;
    }

    private NativeEngines(long memoryLimitBytes, long processLimitBytes) {
        this.memoryLimitBytes = memoryLimitBytes;
        this.processLimitBytes = processLimitBytes;
    }

    /**
     * Loads the native library, and limits the memory that all shards hold outside the heap. A long search uses idle
     * processors, up to {@code searchThreads}.
     *
     * @throws IllegalStateException if there is no library for this platform
     */
    public static NativeEngines load(long memoryLimitBytes, long processLimitBytes, int searchThreads) {
        try {
            NativeEngines engines = new NativeEngines(memoryLimitBytes, processLimitBytes);
            engines.followHeap();
            NativeShardEngine.limitSearchThreads(
                    Math.min(searchThreads, Runtime.getRuntime().availableProcessors()));
            return engines;
        } catch (UnsatisfiedLinkError e) {
            throw new IllegalStateException(
                    "The native engine can not be loaded on " + System.getProperty("os.name") + " "
                            + System.getProperty("os.arch") + ". Build its library with diagon-jna/build-native, or"
                            + " run the engine in Java, which is for development, with diagon.engine=memory",
                    e);
        }
    }

    /**
     * The engine limits the resident memory of the process. The heap grows without this check, so the limit reserves
     * its growth. The reserve is at most a quarter of the limit, so a node with an oversized heap still takes writes.
     */
    @Override
    public void followHeap() {
        long growth = Runtime.getRuntime().maxMemory() - Runtime.getRuntime().totalMemory();
        long bytes = processLimitBytes - Math.min(growth, processLimitBytes / 4);
        if (bytes != appliedBytes) {
            appliedBytes = bytes;
            NativeShardEngine.limitMemory(memoryLimitBytes, bytes);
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
