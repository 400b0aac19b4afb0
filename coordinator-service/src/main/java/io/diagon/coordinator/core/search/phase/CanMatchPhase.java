package io.diagon.coordinator.core.search.phase;

import io.diagon.cluster.Uploads;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.cluster.TimedPhase;
import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.ShardQueryResult;
import io.diagon.dsl.reduce.TermsKind;
import io.diagon.dsl.reduce.pipeline.PipelineReducer;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.ShardSearchRequest;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the shards that a search can skip, because no document is in the ranges that its query requires. The shards
 * search for these ranges alone and stop at the first match, which costs little where the index has the smallest and
 * largest values of its blocks.
 */
final class CanMatchPhase {
    private final QueryPhase queryPhase;

    CanMatchPhase(QueryPhase queryPhase) {
        this.queryPhase = queryPhase;
    }

    PendingResult<SearchRun> start(SearchRun run) {
        return isUseful(run.plan())
                ? PendingResult.blocking(
                        () -> run.with(run.cost().measure(TimedPhase.CAN_MATCH, () -> skipShards(run))))
                : PendingResult.done(run);
    }

    private static boolean isUseful(SearchPlan plan) {
        ShardSearchRequest search = plan.body().getShard();
        return (plan.shards().size() > plan.request().options().fanOut().preFilterShardSize() || hasIdleIndices(plan))
                && !plan.request().options().statistics()
                && !PipelineReducer.hasScripts(plan.body().getAggregationsList())
                && !search.hasDerived()
                && readsOnlyMatches(search)
                && requiredRanges(search.getQuery()).findAny().isPresent();
    }

    /** A suspended shard answers this phase without a request to its repository. */
    private static boolean hasIdleIndices(SearchPlan plan) {
        return plan.request().targets().size() > 1
                && plan.request().targets().stream().anyMatch(target -> Uploads.isIdle(target.index(), 0));
    }

    /**
     * Whether the request only asks if its query has a match, and has no read restriction. A suspended shard answers it
     * from the time ranges of all its documents and fields, which must not affect the response to a restricted user.
     */
    static boolean isProbe(ShardSearchRequest request) {
        return request.getTerminateAfter() == 1
                && request.toBuilder()
                        .clearAliasFilter()
                        .build()
                        .equals(probe(request.getQuery(), request.getNowMillis())
                                .build());
    }

    private static ShardSearchRequest.Builder probe(Query query, long nowMillis) {
        return ShardSearchRequest.newBuilder()
                .setQuery(query)
                .setTerminateAfter(1)
                .setTrackTotalHitsUpTo(1)
                .setNowMillis(nowMillis);
    }

    /** Returns the plan without the shards that have no match. One shard always stays, to return an empty result. */
    private SearchPlan skipShards(SearchRun run) {
        SearchPlan plan = run.plan();
        ShardSearchRequest search = plan.body().getShard();
        Query ranges = Query.newBuilder()
                .setBool(BoolQuery.newBuilder()
                        .addAllFilter(requiredRanges(search.getQuery()).toList()))
                .build();
        SearchPlan filter =
                plan.withRequest(probe(ranges, search.getNowMillis()).build());
        Set<Integer> skipped = queryPhase.start(filter, run.deadline(), run.tracked()).finish().shardResults().stream()
                .filter(CanMatchPhase::isEmpty)
                .map(result -> result.shard().ordinal())
                .collect(Collectors.toSet());
        if (skipped.size() == plan.shards().size()) {
            skipped.remove(plan.shards().getFirst().ordinal());
        }
        return plan.without(skipped);
    }

    private static boolean isEmpty(ShardQueryResult result) {
        return result.response().getTopHits().getTotalHits() == 0
                && !result.response().getTimedOut();
    }

    /** The ranges that every match is in. */
    private static Stream<Query> requiredRanges(Query query) {
        return switch (query.getKindCase()) {
            case RANGE, MATCH_NONE -> Stream.of(query);
            case EACH_FIELD -> query.getEachField().getQuery().hasRange() ? Stream.of(query) : Stream.empty();
            case CONSTANT_SCORE -> requiredRanges(query.getConstantScore().getFilter());
            case BOOL ->
                Stream.of(query.getBool().getMustList(), query.getBool().getFilterList())
                        .flatMap(List::stream)
                        .flatMap(CanMatchPhase::requiredRanges);
            default -> Stream.empty();
        };
    }

    /** Whether the response shows nothing of the documents that the query does not match. */
    static boolean readsOnlyMatches(ShardSearchRequest search) {
        return search.getSuggestersCount() == 0
                && search.getTermSuggestersCount() == 0
                && search.getPhraseSuggestersCount() == 0
                && search.getAggregationsList().stream().noneMatch(CanMatchPhase::needsAllShards);
    }

    /** Whether the aggregation also depends on documents that the query does not match. */
    private static boolean needsAllShards(Aggregation aggregation) {
        return aggregation.getFilters().getSingleBucketType().equals("global")
                || TermsKind.of(aggregation.getTerms()).isSignificant()
                || (aggregation.hasTerms() && aggregation.getTerms().getMinDocCount() == 0)
                || aggregation.getSubAggregationsList().stream().anyMatch(CanMatchPhase::needsAllShards);
    }
}
