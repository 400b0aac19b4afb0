package io.diagon.coordinator.core.search.phase;

import io.diagon.coordinator.core.remote.RemoteClusters;
import io.diagon.coordinator.core.search.fanout.PlannedShard;
import io.diagon.coordinator.core.search.fanout.ShardFailure;
import io.diagon.coordinator.core.search.model.EncodedDocument;
import io.diagon.coordinator.core.search.model.SearchHits.SearchHit;
import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.ShardQueryResult;
import io.diagon.dsl.EncodedFields;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.remote.RemoteResponse;
import io.diagon.protocol.search.ProfiledPart;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Gives the responses of several {@link ClusterReduce}s the form of a query phase and a fetch phase. */
final class ClusterResults {
    private record Shard(String cluster, RemoteResponse.Shard sent) {}

    /** By ordinal, in the order of {@link SearchPlanner}. */
    private final List<Shard> shards;

    private final SearchPlan plan;
    private final boolean timedOut;

    ClusterResults(SearchRequest request, List<RemoteResponse> clusters) {
        shards = clusters.stream()
                .flatMap(cluster ->
                        cluster.getShardsList().stream().map(shard -> new Shard(cluster.getCluster(), shard)))
                .sorted(Comparator.comparing(shard -> shard.sent.getId(), SearchPlanner.SHARD_ORDER))
                .toList();
        List<PlannedShard> planned = new ArrayList<>();
        for (Shard shard : shards) {
            ShardId.Builder id = shard.sent.getId().toBuilder();
            id.setIndexName(RemoteClusters.qualified(shard.cluster, id.getIndexName()));
            planned.add(new PlannedShard(planned.size(), id.build(), List.of(), false, "", 0));
        }
        plan = new SearchPlan(
                request,
                planned,
                List.of(),
                clusters.stream().mapToInt(RemoteResponse::getSkippedShards).sum());
        timedOut = clusters.stream().anyMatch(RemoteResponse::getTimedOut);
    }

    SearchPlan plan() {
        return plan;
    }

    QueryPhase.Results queried() {
        BatchedReduce aggregations = new BatchedReduce(plan, null);
        List<ShardQueryResult> results = new ArrayList<>();
        List<ShardFailure> failures = new ArrayList<>();
        for (PlannedShard shard : plan.shards()) {
            RemoteResponse.Shard sent = shards.get(shard.ordinal()).sent;
            if (sent.hasFailure()) {
                failures.add(new ShardFailure(shard.id(), sent.getNodeId(), sent.getFailure()));
            }
            if (sent.hasResponse()) {
                Node node = Node.newBuilder().setId(sent.getNodeId()).build();
                ShardResult result =
                        ShardResult.newBuilder().setResponse(sent.getResponse()).build();
                try {
                    results.add(aggregations.take(ShardQueryResult.decode(shard, node, result, true)));
                } catch (IOException failure) {
                    throw EncodedFields.malformed(failure);
                }
            }
        }
        return new QueryPhase.Results(results, failures, timedOut, aggregations);
    }

    /** Leaves out the hits of the shards whose fetch has failed. */
    FetchPhase.Results fetched(List<SearchHit> page) {
        List<SearchHit> hits = new ArrayList<>();
        for (SearchHit hit : page) {
            RemoteResponse.Shard sent = shards.get(hit.shardResult().shard().ordinal()).sent;
            if (!sent.hasFailure()) {
                hits.add(hit.with(new EncodedDocument(sent.getDocumentsOrThrow(hit.doc()))));
            }
        }
        Map<Integer, List<ProfiledPart>> profiles = new HashMap<>();
        shards.forEach(shard -> profiles.put(profiles.size(), shard.sent.getFetchProfilesList()));
        return new FetchPhase.Results(hits, List.of(), profiles);
    }
}
