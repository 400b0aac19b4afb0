package io.diagon.coordinator.core.search.phase;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.diagon.cluster.FeatureGate;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.search.fanout.PlannedShard;
import io.diagon.coordinator.core.search.model.EncodedDocument;
import io.diagon.coordinator.core.search.model.SearchHits;
import io.diagon.coordinator.core.search.model.SearchHits.SearchHit;
import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.core.search.model.ShardQueryResult;
import io.diagon.dsl.EncodedFields;
import io.diagon.dsl.RequestParts;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.TableAggregation.Measure;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.query.DocListQuery;
import io.diagon.protocol.remote.RemoteResponse;
import io.diagon.protocol.script.Script;
import io.diagon.protocol.search.ReadRestriction;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.ShardSearchResponse;
import io.diagon.protocol.search.TopHits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The reduce phase of one cluster in a search over several. It merges the aggregations without finishing them, and
 * selects the hits that may be on the page. These stay with their shards, so that {@link ClusterResults} orders equal
 * hits as one cluster would. An instance serves one search.
 */
public final class ClusterReduce {
    private final String cluster;
    private List<ShardQueryResult> shards = List.of();

    /** The number of first hits that the caller needs, by the ordinal of their shard. */
    private final Map<Integer, Integer> needed = new HashMap<>();

    /** By the ordinal of the shard whose response carries them. */
    private final ListMultimap<Integer, PartialAggregation> aggregations = ArrayListMultimap.create();

    /** @param cluster the caller's name for this cluster; empty: the caller is local */
    public ClusterReduce(String cluster) {
        this.cluster = cluster;
    }

    /** Names the cluster. It follows the {@link CanMatchPhase}, in which a restriction would open idle shards. */
    SearchRun withName(SearchRun run) {
        SearchPlan plan = run.plan();
        return cluster.isEmpty() || !showsIndexNames(plan.body())
                ? run
                : run.with(new SearchPlan(
                        plan.request(),
                        plan.shards(),
                        Lists.transform(plan.requests(), this::inCluster),
                        plan.skipped()));
    }

    /** Other searches do not tell the engine their cluster, so they keep its query cache and helper threads. */
    private static boolean showsIndexNames(SearchBody body) {
        return body.toByteString().toString(StandardCharsets.ISO_8859_1).contains("_index")
                || RequestParts.anyMatch(body, part -> switch (part) {
                    case Aggregation aggregation -> aggregation.hasTopHits();
                    case Script script -> script.hasId();
                    // These two name shards, and two clusters may have an index of the same name.
                    case Measure measure -> measure.getFunction() == Measure.Function.FIRST;
                    case DocListQuery _ -> true;
                    default -> false;
                });
    }

    private ShardSearchRequest inCluster(ShardSearchRequest shard) {
        ByteString name =
                ReadRestriction.newBuilder().setCluster(cluster).build().toByteString();
        return shard.toBuilder()
                .setRestriction(shard.getRestriction().concat(name))
                .build();
    }

    PendingResult<SearchRun.Reduced> start(SearchRun.Queried queried) {
        SearchRun run = queried.run();
        run.tracked().requireAllowed();
        shards = queried.results().shardResults();
        SearchHits hits = TopHitsReducer.reduce(run.plan(), shards);
        needed.clear();
        hits.hits().forEach(hit -> needed.put(hit.shardResult().shard().ordinal(), hit.position() + 1));
        if (HybridReducer.depth(run.plan().body()) > 0) {
            hits = hits.with(hybridCandidates(run.plan().body()));
        }
        aggregations.clear();
        queried.results().aggregations().finish().unfinished().forEach(this::addAggregations);
        return PendingResult.done(new SearchRun.Reduced(
                run, queried.results(), hits, List.copyOf(aggregations.values()), System.nanoTime()));
    }

    private void addAggregations(int ordinal, List<ByteString> partials) {
        for (ByteString partial : partials) {
            try {
                aggregations.put(ordinal, PartialAggregation.parseFrom(partial));
            } catch (IOException failure) {
                throw EncodedFields.malformed(failure);
            }
        }
    }

    /** Scores are normalized over all clusters, so each hit of each clause may be on the page. */
    private List<SearchHit> hybridCandidates(SearchBody body) {
        SearchBody.Builder all = body.toBuilder();
        all.getShardBuilder().clearMinScore();
        return HybridReducer.reduce(all.build(), shards).stream()
                .flatMap(shard -> IntStream.range(
                                0, shard.response().getTopHits().getDocsCount())
                        .mapToObj(position -> new SearchHit(shard, position, Float.NaN, null, List.of())))
                .toList();
    }

    /** @param featureLevel of the calling cluster */
    public RemoteResponse.Builder toMessage(SearchResponse response, int featureLevel) {
        RemoteResponse.Builder message = RemoteResponse.newBuilder()
                .setSkippedShards(response.plan().skipped())
                .setTimedOut(response.timedOut());
        Map<ShardId, RemoteResponse.Shard.Builder> byId = new HashMap<>();
        Function<ShardId, RemoteResponse.Shard.Builder> shardOf =
                id -> byId.computeIfAbsent(id, _ -> message.addShardsBuilder().setId(id));
        for (PlannedShard shard : response.plan().shards()) {
            var _ = shardOf.apply(shard.id());
        }
        for (ShardQueryResult shard : shards) {
            ShardSearchResponse own = shard.response().toBuilder()
                    .setTopHits(neededHits(shard))
                    .clearFetched()
                    .addAllAggregations(aggregations.get(shard.shard().ordinal()))
                    .build();
            FeatureGate.PROTOCOL.check(own, featureLevel);
            shardOf.apply(shard.shard().id()).setNodeId(shard.node().getId()).setResponse(own.toByteString());
        }
        for (SearchHit hit : response.hits().hits()) {
            shardOf.apply(hit.shardResult().shard().id())
                    .putDocuments(hit.doc(), ((EncodedDocument) Objects.requireNonNull(hit.decoder())).bytes());
        }
        response.profiles()
                .forEach(profile ->
                        shardOf.apply(profile.queried().shard().id()).addAllFetchProfiles(profile.fetched()));
        response.failures()
                .forEach(failure -> shardOf.apply(failure.shard())
                        .setNodeId(failure.nodeId())
                        .setFailure(failure.failure()));
        return message;
    }

    private TopHits.Builder neededHits(ShardQueryResult shard) {
        int count = needed.getOrDefault(shard.shard().ordinal(), 0);
        TopHits all = shard.response().getTopHits();
        TopHits.Builder first = all.toBuilder()
                .clearDocs()
                .addAllDocs(Iterables.limit(all.getDocsList(), count))
                .clearScores()
                .addAllScores(Iterables.limit(all.getScoresList(), count))
                .clearCollapseValues()
                .addAllCollapseValues(Iterables.limit(all.getCollapseValuesList(), count));
        IntStream.range(0, Math.min(count, shard.sortKeys().size())).forEach(i -> first.addSortKeys(shard.sortKey(i)));
        return first;
    }
}
