package io.diagon.coordinator.core.search.phase;

import com.google.common.collect.Lists;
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
import io.diagon.protocol.query.TermsQuery;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.SortValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Runs the searches for the {@code inner_hits} of {@code collapse}: each of them once for each hit on the page, with
 * the group's documents, unless {@link SmallGroups} finds them all at once.
 */
public final class GroupSearches {
    public static final int CONCURRENT_SEARCHES = 16;

    private GroupSearches() {}

    /** Starts a search without waiting. */
    interface Starter {
        /** @param selection chooses the hits of the page that are fetched and returned */
        PendingResult<SearchResponse> start(SearchRequest request, UnaryOperator<List<SearchHit>> selection);
    }

    static PendingResult<SearchResponse> start(SearchResponse response, Starter starter) {
        RequestCost cost = response.plan().request().cancellation().cost();
        return response.plan().body().getGroupSearchesCount() == 0
                ? PendingResult.done(response)
                : PendingResult.blocking(() -> cost.measure(TimedPhase.EXPAND, () -> addTo(response, starter)));
    }

    private static SearchResponse addTo(SearchResponse response, Starter starter) {
        SearchRequest request = response.plan().request();
        List<SearchHit> hits = response.hits().hits();
        List<SortValue> groups = hits.stream().map(GroupSearches::groupOf).toList();
        List<List<SearchResponse>> found = request.body().getGroupSearchesList().stream()
                .map(search -> new SmallGroups(request, search, groups)
                        .run(starter)
                        .orElseGet(() -> searchEach(request, search, groups, starter)))
                .toList();
        return response.with(response.hits()
                .with(IntStream.range(0, hits.size())
                        .mapToObj(i -> hits.get(i)
                                .withGroup(
                                        found.stream().map(each -> each.get(i)).toList()))
                        .toList()));
    }

    private static List<SearchResponse> searchEach(
            SearchRequest outer, SearchBody search, List<SortValue> groups, Starter starter) {
        List<SearchResponse> found = new ArrayList<>(groups.size());
        for (List<SortValue> some : Lists.partition(groups, CONCURRENT_SEARCHES)) {
            some.stream()
                    .map(group -> starter.start(
                            outer.part(ofGroups(search, outer.body(), List.of(group))), UnaryOperator.identity()))
                    .toList()
                    .forEach(pending -> found.add(pending.finish()));
        }
        return found;
    }

    /** The value by which the search has collapsed the hit. */
    public static SortValue groupOf(SearchHit hit) {
        return hit.shardResult().response().getTopHits().getCollapseValues(hit.position());
    }

    /** Restricts the search to some groups. The group without a value must be alone. */
    public static SearchBody ofGroups(SearchBody search, SearchBody outer, List<SortValue> groups) {
        BoolQuery.Builder query = BoolQuery.newBuilder();
        ShardSearchRequest.Builder shard = search.getShard().toBuilder();
        if (outer.getShard().hasRules()) {
            shard.setRules(outer.getShard().getRules());
        }
        if (shard.hasQuery()) {
            query.addMust(shard.getQuery());
        }
        SortValue group = groups.getFirst();
        String field = outer.getShard().getCollapseField();
        if (group.hasNullValue()) {
            query.addMustNot(
                    Query.newBuilder().setExists(ExistsQuery.newBuilder().setField(field)));
        } else if (groups.size() > 1) {
            query.addFilter(Query.newBuilder()
                    .setTerms(TermsQuery.newBuilder()
                            .setField(field)
                            .addAllValues(
                                    groups.stream().map(GroupSearches::value).toList())));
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
