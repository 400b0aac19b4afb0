package io.diagon.datanode.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.shard.ShardConfig;
import org.junit.jupiter.api.Test;

class OnDemandEngineTest {
    /** The limits of the cluster state count the heap of a definition once, and a node may have all its shards. */
    @Test
    void theShardsOfAnIndexShareItsSort() {
        IndexMetadata index = IndexMetadata.newBuilder()
                .putSettings("index.sort.field", "a,b")
                .build();

        assertThat(configOf(index, 0).getIndexSort(1))
                .isSameAs(configOf(index, 1).getIndexSort(1));
    }

    private static ShardConfig configOf(IndexMetadata index, int shard) {
        try (OnDemandEngine engine =
                new OnDemandEngine(ShardSettings.engineConfig(index, shard), EngineStats.getDefaultInstance(), _ -> {
                    throw new AssertionError("the engine stays suspended");
                })) {
            return engine.config();
        }
    }
}
