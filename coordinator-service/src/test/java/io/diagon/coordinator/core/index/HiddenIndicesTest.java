package io.diagon.coordinator.core.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.ClusterState;
import io.diagon.protocol.cluster.AliasMetadata;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.IndexMetadata;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HiddenIndicesTest {
    private final ClusterState state = ClusterState.of(ClusterStateMessage.newBuilder()
            .setVersion(1)
            .addIndices(index("plain", false))
            .addIndices(index("hidden", true).putAliases("seen", AliasMetadata.getDefaultInstance()))
            .addIndices(index(".dotted", true))
            .build());

    @ParameterizedTest
    @CsvSource({
        "_all, false, plain",
        "h*, false, ''",
        "hidden, false, hidden",
        "see*, false, hidden",
        "'see*,-hid*', false, ''",
        "'*,-plain', false, ''",
        ".*, false, .dotted",
        "*, true, '.dotted,hidden,plain'",
    })
    void patternsSkipHiddenIndicesByDefault(String expression, boolean expandHidden, String found) {
        IndexOptions options = new IndexOptions(false, true, true, false, expandHidden);

        assertThat(IndexResolver.resolve(state, expression, options))
                .extracting(resolved -> resolved.index().getName())
                .containsExactlyInAnyOrder(found.isEmpty() ? new String[0] : found.split(","));
    }

    private static IndexMetadata.Builder index(String name, boolean hidden) {
        return IndexMetadata.newBuilder()
                .setName(name)
                .setUuid(name)
                .setState(IndexMetadata.State.OPEN)
                .putSettings("index.hidden", Boolean.toString(hidden));
    }
}
