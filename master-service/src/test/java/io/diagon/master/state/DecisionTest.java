package io.diagon.master.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ClusterStateBuilder;
import io.diagon.master.discovery.Membership;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexRouting;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.protocol.record.RecordBatch;
import java.util.ArrayList;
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
        assertThat(Decision.of(NEW_TERM).toBatches(STATE).getFirst().getSerializedSize())
                .isLessThan(100);
    }

    @Test
    void theEntriesForALostNodeDoNotGrowWithItsIndices() {
        List<ClusterRecord> records = new ArrayList<>(
                List.of(Decision.put(Node.newBuilder().setId("lost").build())));
        for (int index = 0; index < 500; index++) {
            IndexRouting.Builder routing = IndexRouting.newBuilder().setIndexUuid("u" + index);
            for (int shard = 0; shard < 200; shard++) {
                routing.addShardsBuilder().setShard(shard).setNodeId("lost").setState(ShardRouting.State.STARTED);
            }
            records.add(Decision.put(IndexMetadata.newBuilder()
                    .setName("i" + index)
                    .setUuid("u" + index)
                    .build()));
            records.add(Decision.put(routing.build()));
        }
        ClusterState state = new Decision(records).applyTo(ClusterState.UNKNOWN);
        Decision left = Membership.left(state, "lost", 1);

        List<RecordBatch> entries = left.toBatches(state);

        assertThat(entries).hasSizeGreaterThan(2).allMatch(entry -> entry.getSerializedSize() < 1_100_000);
        assertThat(entries).flatMap(RecordBatch::getRecordsList).isEqualTo(left.records());
    }

    @Test
    void theBatchMakesTheSameStateAsTheRecords() {
        List<ClusterRecord> records =
                List.of(NEW_TERM, Decision.put(INDEX.toBuilder().clearMapping().build()), Decision.remove(INDEX));
        for (ClusterRecord first : records) {
            for (ClusterRecord second : records) {
                Decision decision = Decision.of(first, second);
                assertThat(ClusterStateBuilder.apply(
                                        STATE, decision.toBatches(STATE).getFirst(), 0)
                                .toMessage())
                        .isEqualTo(decision.applyTo(STATE).toMessage());
            }
        }
    }
}
