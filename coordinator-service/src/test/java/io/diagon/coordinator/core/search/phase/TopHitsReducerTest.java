package io.diagon.coordinator.core.search.phase;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.search.fanout.PlannedShard;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.ShardQueryResult;
import io.diagon.memory.RequestBreaker;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.ShardSearchResponse;
import io.diagon.protocol.search.SortField;
import io.diagon.protocol.search.SortKey;
import io.diagon.protocol.search.SortValue;
import io.diagon.protocol.search.TopHits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TopHitsReducerTest {
    private record Hit(int shard, int position, float score) {}

    @Test
    void aPageHoldsTheHitsThatSortingAllShardsHitsPutsThere() {
        Random random = new Random(42);
        for (int run = 0; run < 2_000; run++) {
            int shards = 1 + random.nextInt(5);
            int from = random.nextInt(60);
            int size = random.nextInt(20);
            List<Hit> all = new ArrayList<>();
            List<ShardQueryResult> results = new ArrayList<>();
            for (int shard = 0; shard < shards; shard++) {
                results.add(result(shard, random.nextInt(from + size + 1), random, all));
            }
            all.sort(Comparator.comparing(Hit::score).reversed().thenComparing(Hit::shard));

            List<Hit> page = TopHitsReducer.reduce(plan(from, size, run % 2 == 0), results).hits().stream()
                    .map(hit -> new Hit(hit.shardResult().shard().ordinal(), hit.position(), hit.score()))
                    .toList();

            assertThat(page).isEqualTo(all.stream().skip(from).limit(size).toList());
        }
    }

    /** Many hits score alike. The two sort values give the same order as the score, and are longs in most shards. */
    private static ShardQueryResult result(int shard, int count, Random random, List<Hit> all) {
        TopHits.Builder top = TopHits.newBuilder();
        List<ByteString> keys = new ArrayList<>();
        boolean hasLongs = random.nextInt(4) > 0;
        int score = 200;
        for (int position = 0; position < count; position++) {
            score -= random.nextInt(3);
            top.addDocs(position).addScores(score);
            keys.add(SortKey.newBuilder()
                    .addValues(SortValue.newBuilder().setLongValue(score / 4))
                    .addValues(
                            hasLongs
                                    ? SortValue.newBuilder().setLongValue(-score)
                                    : SortValue.newBuilder().setDoubleValue(-score))
                    .build()
                    .toByteString());
            all.add(new Hit(shard, position, score));
        }
        return new ShardQueryResult(
                new PlannedShard(shard, ShardId.getDefaultInstance(), List.of(), false, "", 0),
                Node.getDefaultInstance(),
                ShardSearchResponse.newBuilder().setTopHits(top).build(),
                0,
                0,
                keys,
                List.of(),
                0,
                List.of());
    }

    private static SearchPlan plan(int from, int size, boolean isSorted) {
        ShardSearchRequest.Builder shard = ShardSearchRequest.newBuilder().setSize(size);
        if (isSorted) {
            shard.addSort(SortField.newBuilder().setField("a").setDescending(true))
                    .addSort(SortField.newBuilder().setField("b"));
        }
        SearchBody body = SearchBody.newBuilder().setFrom(from).setShard(shard).build();
        Caller caller =
                Caller.of(Access.UNRESTRICTED, new RequestBreaker(() -> Long.MAX_VALUE).open(), ByteString.EMPTY);
        SearchRequest request = new SearchRequest(caller, List.of(), body, SearchOptions.DEFAULT);
        return new SearchPlan(request, List.of(), List.of(), 0);
    }
}
