package io.diagon.coordinator.api.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.settings.IndexSettings;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AutomaticSplitsTest {
    @ParameterizedTest
    @CsvSource({
        "1, 1024, 100, 100, 1", // it fits
        "1, 1024, 101, 101, 2",
        "1, 1024, 500, 500, 8",
        "3, 768, 150, 400, 6",
        "2, 6, 150, 300, 6", // the routing allows only a factor of three
        "4, 4, 900, 3600, 4", // it allows no split
        "8, 1024, 150, 160, 8" // one routing value has nearly all documents
    })
    void aSplitMakesTheFewestShardsThatFit(int shards, String routingShards, long largest, long total, int wanted) {
        IndexMetadata index = IndexMetadata.newBuilder()
                .setNumberOfShards(shards)
                .putSettings(IndexSettings.ROUTING_SHARDS.name(), routingShards)
                .putSettings(IndexSettings.AUTO_SHARD_MAX_SIZE.name(), "100b")
                .build();
        assertThat(AutomaticSplits.shardsFor(index, largest, total)).isEqualTo(wanted);
    }
}
