package io.diagon.master.index;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.cluster.ClusterState;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.NodeRole;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ShardMemoryTest {
    private static void check(IndexMetadata.Builder index) {
        check(index, ClusterStateMessage.newBuilder().setFeatureLevel(2));
    }

    private static void check(IndexMetadata.Builder index, ClusterStateMessage.Builder cluster) {
        cluster.addNodesBuilder().setId("n").addRoles(NodeRole.DATA);
        var _ = new StateLimits(Map::of, 1 << 30)
                .check(
                        ClusterState.of(cluster.build()),
                        Decision.of(Decision.put(index.setUuid("u").build())),
                        false);
    }

    @Test
    void eachShardCountsWithItsMapping() {
        IndexMetadata.Builder index = IndexMetadata.newBuilder();
        for (int i = 0; i < 1000; i++) {
            index.getMappingBuilder().addPropertiesBuilder().setName("f" + i);
        }
        check(index.setNumberOfShards(100));
        assertThatThrownBy(() -> check(index.setNumberOfShards(1000)))
                .hasMessageContaining("shards and their mappings");
        check(index, ClusterStateMessage.newBuilder().setFeatureLevel(1));
        check(
                index,
                ClusterStateMessage.newBuilder()
                        .setFeatureLevel(2)
                        .putPersistentSettings("cluster.max_shard_memory_per_node", "4gb"));
    }

    @Test
    void eachRelationOfAJoinCountsWithTheNameOfItsField() {
        IndexMetadata.Builder index = IndexMetadata.newBuilder().setNumberOfShards(100);
        var join = index.getMappingBuilder().addPropertiesBuilder().setName("€".repeat(8000));
        check(index);
        for (int i = 0; i < 200; i++) {
            join.addRelationsBuilder().setParent("p" + i);
        }
        assertThatThrownBy(() -> check(index)).hasMessageContaining("shards and their mappings");
    }

    @Test
    void anIndexGetsNewFieldsAboveTheLimit() {
        IndexMetadata.Builder index = IndexMetadata.newBuilder().setUuid("u").setNumberOfShards(300);
        ClusterStateMessage.Builder cluster =
                ClusterStateMessage.newBuilder().setFeatureLevel(2).addIndices(index);
        for (int i = 0; i < 1000; i++) {
            index.getMappingBuilder().addPropertiesBuilder().setName("f" + i);
        }
        check(index, cluster);
        assertThatThrownBy(() -> check(index)).hasMessageContaining("shards and their mappings");
    }

    @Test
    void theShardsOfAClosedIndexCount() {
        IndexMetadata.Builder index =
                IndexMetadata.newBuilder().setState(IndexMetadata.State.CLOSED).setNumberOfShards(1000);
        check(index);
        assertThatThrownBy(() -> check(index.setNumberOfReplicas(100))).hasMessageContaining("with closed indices");
    }
}
