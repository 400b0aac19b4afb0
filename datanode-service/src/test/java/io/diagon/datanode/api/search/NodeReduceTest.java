package io.diagon.datanode.api.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.datanode.base.admission.ResponseMemory;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.memory.RequestBreaker;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.node.NodeQueryRequest;
import io.diagon.protocol.node.NodeResponse;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.ShardSearchResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeReduceTest {
    private final NodeQueryRequest.Builder request =
            NodeQueryRequest.newBuilder().setMayCombine(true);
    private final NodeResponse.Builder shards = NodeResponse.newBuilder();

    /** The first shard has failed, and the second one has timed out. */
    NodeReduceTest() {
        ShardSearchRequest.Builder search = ShardSearchRequest.newBuilder();
        search.addAggregationsBuilder().getValueCountBuilder().setField("n");
        request.setShardSearchRequest(search.build().toByteString());
        shards.addResultsBuilder().getFailureBuilder().setReason("lost");
        shards.addResultsBuilder()
                .setOrdinal(1)
                .setResponse(ShardSearchResponse.newBuilder()
                        .setTimedOut(true)
                        .build()
                        .toByteString());
        for (int ordinal = 2; ordinal < 22; ordinal++) {
            ShardSearchResponse.Builder shard = ShardSearchResponse.newBuilder();
            shard.getTopHitsBuilder().addDocs(ordinal);
            shard.addAggregationsBuilder().getStatsBuilder().setCount(3);
            shards.addResultsBuilder()
                    .setOrdinal(ordinal)
                    .setResponse(shard.build().toByteString());
        }
    }

    @Test
    void oneResultGetsAllAggregationsAndTheOthersKeepTheRest() throws IOException {
        NodeResponse response = reduce(1 << 20, false);

        assertThat(response.getIsCombined()).isTrue();
        assertThat(response.getResultsList()).startsWith(shards.getResults(0), shards.getResults(1));
        List<PartialAggregation> aggregations = new ArrayList<>();
        for (int ordinal = 2; ordinal < 22; ordinal++) {
            ShardSearchResponse shard =
                    ShardSearchResponse.parseFrom(response.getResults(ordinal).getResponse());
            assertThat(shard.getTopHits().getDocsList()).containsExactly(ordinal);
            aggregations.addAll(shard.getAggregationsList());
        }
        assertThat(aggregations).map(merged -> merged.getStats().getCount()).containsExactly(60L);
    }

    @Test
    void resultsStayApartWithoutMemoryTimeOrPermission() {
        assertThat(reduce(1, false)).isEqualTo(shards.build());
        assertThat(reduce(1 << 20, true)).isEqualTo(shards.build());
        request.setMayCombine(false);
        assertThat(reduce(1 << 20, false)).isEqualTo(shards.build());
    }

    @Test
    void theCopiesOfLargeHitsNeedMemory() {
        ShardSearchResponse.Builder shard = ShardSearchResponse.newBuilder();
        shard.getTopHitsBuilder().addAllDocs(Collections.nCopies(1 << 20, 1));
        shard.addAggregationsBuilder().getStatsBuilder().setCount(3);
        shards.addResultsBuilder().setOrdinal(22).setResponse(shard.build().toByteString());

        assertThat(reduce(1 << 20, false).getIsCombined()).isFalse();
    }

    private NodeResponse reduce(long limitBytes, boolean isLate) {
        try (WorkerPool pool = new WorkerPool("search", 1, 1)) {
            ResponseMemory memory = new ResponseMemory(new RequestBreaker(() -> limitBytes).open());
            return new NodeReduce(request.build(), memory, () -> isLate)
                    .start(shards.build(), pool)
                    .join();
        }
    }
}
