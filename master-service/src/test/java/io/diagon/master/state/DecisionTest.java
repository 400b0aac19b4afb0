package io.diagon.master.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ClusterStateBuilder;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.record.ClusterRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

class DecisionTest {
    private static final IndexMetadata INDEX = IndexMetadata.newBuilder()
            .setName("books")
            .setUuid("uuid")
            .addPrimaryTerms(1)
            .setMapping(IndexMapping.newBuilder()
                    .addProperties(FieldMapping.newBuilder().setName("a".repeat(100_000))))
            .build();
    private static final ClusterState STATE = Decision.of(Decision.put(INDEX)).applyTo(ClusterState.UNKNOWN);
    private static final ClusterRecord NEW_TERM =
            Decision.put(INDEX.toBuilder().setPrimaryTerms(0, 2).build());

    @Test
    void aChangeOfShardsIsRecordedWithoutTheMapping() {
        assertThat(Decision.of(NEW_TERM).toBatch(STATE).getSerializedSize()).isLessThan(100);
    }

    @Test
    void theBatchMakesTheSameStateAsTheRecords() {
        List<ClusterRecord> records =
                List.of(NEW_TERM, Decision.put(INDEX.toBuilder().clearMapping().build()), Decision.remove(INDEX));
        for (ClusterRecord first : records) {
            for (ClusterRecord second : records) {
                Decision decision = Decision.of(first, second);
                assertThat(ClusterStateBuilder.apply(STATE, decision.toBatch(STATE), 0)
                                .toMessage())
                        .isEqualTo(decision.applyTo(STATE).toMessage());
            }
        }
    }
}
