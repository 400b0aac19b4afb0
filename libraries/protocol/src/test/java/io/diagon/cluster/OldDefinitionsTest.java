package io.diagon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.diagon.protocol.cluster.AliasMetadata;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.cluster.StateChange;
import io.diagon.protocol.cluster.WatchStateResponse;
import io.diagon.protocol.record.RecordBatch;
import java.lang.ref.Reference;
import java.util.List;
import org.junit.jupiter.api.Test;

class OldDefinitionsTest {
    private static final int MAPPING_BYTES = 100_000;

    private final OldDefinitions old = new OldDefinitions(MAPPING_BYTES);
    private ClusterState current = ClusterState.UNKNOWN;

    private static ClusterState with(ClusterState state, String letter, int settingsVersion) {
        RecordBatch.Builder batch = RecordBatch.newBuilder();
        IndexMetadata.Builder index = batch.addRecordsBuilder().getIndexPutBuilder();
        index.setName("logs").setUuid("u").setOwner("ann").setSettingsVersion(settingsVersion);
        index.getMappingBuilder().setMeta(ByteString.copyFromUtf8(letter.repeat(MAPPING_BYTES)));
        return ClusterStateBuilder.apply(state, batch.build(), 1);
    }

    private void publish(ClusterState next) {
        current = next;
        old.follow(next);
    }

    @Test
    void aReplacedMappingCountsForItsOwnerWhileARequestHoldsIt() {
        publish(with(current, "a", 1));
        ClusterState[] held = {current};
        publish(with(current, "b", 1));
        assertThat(old.held()).containsOnlyKeys("ann");
        assertThat(held[0].changesSince(0)).isEmpty();

        held[0] = null;
        System.gc();
        assertThat(old.held()).isEmpty();
    }

    @Test
    void anOldStateSharesTheUnchangedMapping() {
        publish(with(current, "a", 1));
        ClusterState held = current;
        publish(with(current, "a", 2));
        publish(current.updated(WatchStateResponse.newBuilder()
                        .setState(with(ClusterState.UNKNOWN, "a", 3).toMessage())
                        .build())
                .orElseThrow());

        assertThat(old.held()).isEmpty();
        Reference.reachabilityFence(held);
    }

    @Test
    void theParserOfAWholeStateKeepsNoSecondCopy() {
        ClusterStateMessage.Builder message = with(current, "a", 1).toMessage().toBuilder()
                .putPersistentSettings("a", "b")
                .putPersistentSettings("c", "d")
                .addTemplates(IndexTemplate.newBuilder().setName("template"));
        ClusterState known = ClusterState.of(message.build());
        WatchStateResponse sent = WatchStateResponse.newBuilder()
                .setState(message.addTemplates(IndexTemplate.newBuilder().setName("new")))
                .addChanges(StateChange.newBuilder().setVersion(7))
                .setClusterUuid("cluster")
                .build();
        StateUpdateParser parser = new StateUpdateParser(known);

        WatchStateResponse parsed = parser.parse(sent.toByteString().newInput());

        assertThat(parsed).isEqualTo(sent);
        assertThat(parsed.getState().getIndices(0)).isSameAs(sent.getState().getIndices(0));
        assertThat(parsed.getState().getTemplates(0)).isSameAs(sent.getState().getTemplates(0));
    }

    @Test
    void aWholeStateSharesTheAliasesOfTheOldOne() {
        IndexMetadata kept = IndexMetadata.newBuilder()
                .setName("kept")
                .setUuid("1")
                .putAliases("alias", AliasMetadata.getDefaultInstance())
                .build();
        IndexMetadata gone = kept.toBuilder().setName("gone").setUuid("2").build();
        IndexTable both = IndexTable.of(List.of(kept, gone), List.of());

        assertThat(both.replacedBy(List.of(kept, gone), List.of()).members()).isSameAs(both.members());
        assertThat(both.replacedBy(List.of(kept), List.of())).isEqualTo(IndexTable.of(List.of(kept), List.of()));
    }

    @Test
    void aChangeThatTwoThreadsHaveAppliedCounts() {
        ClusterState first = with(current, "a", 1);
        publish(first);
        publish(ClusterStateBuilder.apply(with(ClusterState.UNKNOWN, "a", 1), RecordBatch.getDefaultInstance(), 1));

        assertThat(old.held()).containsOnlyKeys("ann");
        Reference.reachabilityFence(first);
    }
}
