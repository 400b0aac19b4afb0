package io.diagon.coordinator.core.search.phase;

import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.cluster.RequestCost;
import io.diagon.coordinator.core.cluster.TimedPhase;
import io.diagon.coordinator.core.search.model.SearchHits.SearchHit;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.ExistsQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.TermQuery;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.SortValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Runs the searches for the {@code inner_hits} of {@code collapse}: each of them once for each hit on the page, with
 * the group's documents.
 */
final class GroupSearches {
    private static final int CONCURRENT_SEARCHES = 16;

    private GroupSearches() {}

    /** @param start starts a search without waiting */
    static PendingResult<SearchResponse> start(
            SearchResponse response, Function<SearchRequest, PendingResult<SearchResponse>> start) {
        RequestCost cost = response.plan().request().cancellation().cost();
        return response.plan().body().getGroupSearchesCount() == 0
                ? PendingResult.done(response)
                : PendingResult.blocking(() -> cost.measure(TimedPhase.EXPAND, () -> addTo(response, start)));
    }

    private static SearchResponse addTo(
            SearchResponse response, Function<SearchRequest, PendingResult<SearchResponse>> start) {
        SearchRequest request = response.plan().request();
        List<SearchBody> searches = request.body().getGroupSearchesList();
        List<SearchHit> hits = response.hits().hits();
        List<SearchBody> all = new ArrayList<>(hits.size() * searches.size());
        for (SearchHit hit : hits) {
            searches.forEach(search -> all.add(ofGroup(search, request.body(), hit)));
        }
        List<SearchResponse> found = new ArrayList<>(all.size());
        for (int from = 0; from < all.size(); from += CONCURRENT_SEARCHES) {
            all.subList(from, Math.min(all.size(), from + CONCURRENT_SEARCHES)).stream()
                    .map(body -> start.apply(request.part(body)))
                    .toList()
                    .forEach(pending -> found.add(pending.finish()));
        }
        List<SearchHit> complete = new ArrayList<>(hits.size());
        for (int i = 0; i < hits.size(); i++) {
            complete.add(hits.get(i).withGroup(found.subList(i * searches.size(), (i + 1) * searches.size())));
        }
        return response.with(response.hits().with(complete));
    }

    private static SearchBody ofGroup(SearchBody search, SearchBody outer, SearchHit hit) {
        BoolQuery.Builder query = BoolQuery.newBuilder();
        ShardSearchRequest.Builder shard = search.getShard().toBuilder();
        if (outer.getShard().hasRules()) {
            shard.setRules(outer.getShard().getRules());
        }
        if (shard.hasQuery()) {
            query.addMust(shard.getQuery());
        }
        SortValue group = hit.shardResult().response().getTopHits().getCollapseValues(hit.position());
        String field = outer.getShard().getCollapseField();
        if (group.hasNullValue()) {
            query.addMustNot(
                    Query.newBuilder().setExists(ExistsQuery.newBuilder().setField(field)));
        } else {
            query.addFilter(Query.newBuilder()
                    .setTerm(TermQuery.newBuilder().setField(field).setValue(value(group))));
        }
        return search.toBuilder()
                .setPitId(outer.getPitId())
                .setTimeoutMillis(outer.getTimeoutMillis())
                .setShard(shard.setQuery(Query.newBuilder().setBool(query)))
                .build();
    }

    private static Value value(SortValue group) {
        Value.Builder value = Value.newBuilder();
        return switch (group.getKindCase()) {
            case LONG_VALUE -> value.setLongValue(group.getLongValue()).build();
            case DOUBLE_VALUE -> value.setDoubleValue(group.getDoubleValue()).build();
            case UNSIGNED_LONG_VALUE ->
                value.setUnsignedLongValue(group.getUnsignedLongValue()).build();
            default ->
                value.setStringValue(group.getStringValue().toStringUtf8()).build();
        };
    }
}
