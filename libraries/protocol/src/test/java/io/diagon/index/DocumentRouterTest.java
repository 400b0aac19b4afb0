package io.diagon.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.protocol.cluster.IndexMetadata;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DocumentRouterTest {
    @Test
    void hashesLikeOpenSearch() {
        assertThat(DocumentRouter.hash("hell")).isEqualTo(0x5a0cb7c3);
        assertThat(DocumentRouter.hash("hello")).isEqualTo(0xd7c31989);
        assertThat(DocumentRouter.hash("hello w")).isEqualTo(0x22ab2984);
        assertThat(DocumentRouter.hash("The quick brown fox jumps over the lazy dog"))
                .isEqualTo(0xe07db09c);
    }

    @Test
    void distributesDocumentsEvenly() {
        IndexMetadata index = IndexMetadata.newBuilder().setNumberOfShards(6).build();
        int[] counts = new int[6];
        for (int i = 0; i < 60_000; i++) {
            counts[DocumentRouter.shard(Integer.toString(i), "", index)]++;
        }
        for (int count : counts) {
            assertThat(count).isBetween(9_000, 11_000);
        }
    }

    @Test
    void aSearchFindsTheShardsOfAllPartitions() {
        for (int partitions : List.of(2, 7, 29, 500_000_000, 1_999_999_999)) {
            IndexMetadata index = IndexMetadata.newBuilder()
                    .setNumberOfShards(10)
                    .putSettings("index.number_of_routing_shards", partitions < 30 ? "30" : "2000000000")
                    .putSettings("index.routing_partition_size", Integer.toString(partitions))
                    .build();
            for (int i = 0; i < 2000; i++) {
                String routing = "r" + i;
                assertThat(DocumentRouter.shards(index, Set.of(routing)))
                        .contains(DocumentRouter.shard(Integer.toString(i), routing, index));
            }
        }
    }

    /** The expected shards are those of OpenSearch 3.8.0. */
    @Test
    void settingOfRoutingShardsChangesTheShards() {
        IndexMetadata index = IndexMetadata.newBuilder()
                .setNumberOfShards(5)
                .putSettings("index.number_of_routing_shards", "5")
                .build();
        List<Integer> evenShards = Stream.of("1", "2", "3", "4")
                .map(id -> DocumentRouter.shard(id, "", index) % 2)
                .toList();
        assertThat(evenShards).containsExactly(1, 0, 0, 0);
    }
}
