package io.diagon.datanode.storage.shard;

import io.diagon.engine.MemoryCategory;
import io.diagon.engine.ShardEngine;
import io.diagon.engine.memory.InMemoryShardEngine;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.shard.AnalyzeResponse;
import io.diagon.protocol.shard.ShardConfig;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The engine in Java, for development on platforms without the native library. */
public final class MemoryEngines implements EngineProvider {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryEngines.class);

    public MemoryEngines() {
        LOG.warn("diagon.engine=memory is for development: documents are on the heap, "
                + "and a search looks at all of them");
    }

    @Override
    public ShardEngine open(Path directory, ShardConfig config) {
        return InMemoryShardEngine.open(directory, config);
    }

    @Override
    public void check(ShardConfig config) {
        InMemoryShardEngine.check(config);
    }

    @Override
    public AnalyzeResponse analyze(AnalyzeRequest request) {
        return new InMemoryShardEngine(ShardConfig.getDefaultInstance()).analyze(request);
    }

    @Override
    public long memoryBytes(MemoryCategory category) {
        return 0;
    }
}
