package io.diagon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.protocol.cluster.AliasMetadata;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardRouting;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class VisibleIndicesTest {
    @Test
    void aViewEqualsATableWithOnlyItsIndices() {
        ClusterStateMessage.Builder message = ClusterStateMessage.newBuilder();
        for (String name : List.of("hidden", "seen")) {
            message.addIndicesBuilder()
                    .setName(name)
                    .setUuid("u-" + name)
                    .putAliases("both", AliasMetadata.getDefaultInstance())
                    .putAliases("only-" + name, AliasMetadata.getDefaultInstance());
            message.addRoutingBuilder()
                    .setIndexUuid("u-" + name)
                    .addShardsBuilder()
                    .setNodeId(name)
                    .setState(ShardRouting.State.INITIALIZING);
        }
        IndexMetadata seen =
                message.getIndices(1).toBuilder().setMappingVersion(7).build();
        Indices expected = IndexTable.of(List.of(seen), List.of(message.getRouting(1)));

        ClusterState state = ClusterState.of(message.build()).withOnly(Stream.of(seen));

        Indices view = state.table();
        assertThat(List.of(
                        view.byName(),
                        view.byUuid(),
                        view.routing(),
                        view.members(),
                        view.copiesByNode(),
                        view.recovering()))
                .isEqualTo(List.of(
                        expected.byName(),
                        expected.byUuid(),
                        expected.routing(),
                        expected.members(),
                        expected.copiesByNode(),
                        expected.recovering()));
        assertThat(state.members("both")).containsExactly(seen);
        assertThat(state.members("only-hidden")).isEmpty();
        assertThat(state.indexByUuid("u-hidden")).isEmpty();
        assertThat(state.shards("u-hidden")).isEmpty();
    }
}
