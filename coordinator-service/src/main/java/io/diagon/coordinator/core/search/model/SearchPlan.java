package io.diagon.coordinator.core.search.model;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.search.fanout.PlannedShard;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.TermStatistics;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The shards of a search and the requests that they get.
 *
 * @param shards by ordinal
 * @param requests more than one if the search uses aliases with different filters; {@link PlannedShard#variant} is the
 *     index
 * @param skipped the number of shards that are not searched, because they have no match
 */
public record SearchPlan(
        SearchRequest request, List<PlannedShard> shards, List<ShardSearchRequest> requests, int skipped) {
    public SearchPlan {
        shards = List.copyOf(shards);
        requests = List.copyOf(requests);
    }

    /** The number of shards, including those that are skipped. */
    public int totalShards() {
        return shards.size() + skipped;
    }

    /** Then each shard has a response of its own, whose documents need no copies. */
    public boolean hasOneShardPerNode() {
        Set<String> nodes = new HashSet<>();
        for (PlannedShard shard : shards) {
            if (shard.copies().isEmpty() || !nodes.add(shard.copies().getFirst().getId())) {
                return false;
            }
        }
        return true;
    }

    /** Asks the same shards something else, within the same read restrictions and aliases. */
    public SearchPlan withRequest(ShardSearchRequest other) {
        return withRequests(requests.stream()
                .map(each -> {
                    ShardSearchRequest.Builder within = other.toBuilder().setRestriction(each.getRestriction());
                    return (each.hasAliasFilter() ? within.setAliasFilter(each.getAliasFilter()) : within).build();
                })
                .toList());
    }

    private SearchPlan withRequests(List<ShardSearchRequest> other) {
        return new SearchPlan(request, shards, other, skipped);
    }

    /** @param ordinals of the shards that are skipped */
    public SearchPlan without(Set<Integer> ordinals) {
        if (ordinals.isEmpty()) {
            return this;
        }
        List<PlannedShard> left = shards.stream()
                .filter(shard -> !ordinals.contains(shard.ordinal()))
                .toList();
        return new SearchPlan(request, left, requests, skipped + ordinals.size());
    }

    /** The body of the whole search. The shards get {@link #requests} instead. */
    public SearchBody body() {
        return request.body();
    }

    /** Serializes the requests on every call. {@link PlannedShard#variant} is the index into the list. */
    public List<ByteString> encodedRequests() {
        List<ByteString> encoded = new ArrayList<>(requests.size());
        for (ShardSearchRequest each : requests) {
            encoded.add(RequestScope.current().encode(each));
        }
        return encoded;
    }

    /** A copy whose shard requests all score with these term statistics. */
    public SearchPlan withStatistics(TermStatistics statistics) {
        return withRequests(requests.stream()
                .map(each -> each.toBuilder().setStatistics(statistics).build())
                .toList());
    }
}
