package io.diagon.coordinator.core.search.phase;

import io.diagon.cluster.Uploads;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.cluster.TimedPhase;
import io.diagon.coordinator.core.index.IndexBlocks;
import io.diagon.coordinator.core.search.fanout.FanOutOptions;
import io.diagon.coordinator.core.search.fanout.PlannedShard;
import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.ShardQueryResult;
import io.diagon.coordinator.core.search.phase.SearchRun.Queried;
import io.diagon.dsl.reduce.PartialReduce;
import io.diagon.dsl.reduce.TermsKind;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.index.FieldTypes;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.Operator;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.QueryStringQuery;
import io.diagon.protocol.search.ShardSearchRequest;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the shards that a search can skip, because no document is in the ranges that its query requires. Each node
 * answers for all its shards at once, mostly from their time ranges. The cluster state cannot replace that call: it may
 * be older than a write, even to an idle or read-only index.
 */
final class CanMatchPhase {
    /** A few hundred ranges. A data node parses them on its event loop, and evaluates them without a deadline. */
    private static final int MAX_RANGES_BYTES = 16 << 10;

    private final QueryPhase queryPhase;

    CanMatchPhase(QueryPhase queryPhase) {
        this.queryPhase = queryPhase;
    }

    /** Starts the query phase on the shards that may have a match. */
    PendingResult<Queried> start(SearchRun run, Function<SearchRun, PendingResult<Queried>> query) {
        SearchPlan plan = run.plan();
        ShardSearchRequest search = plan.body().getShard();
        boolean isPreFiltered = plan.shards().size() > preFilterSize(plan) || hasIdleIndices(plan);
        if (!(isPreFiltered || spansTime(plan)) || !maySkip(plan)) {
            return query.apply(run);
        }
        long start = System.nanoTime();
        Query ranges = allRequiredRanges(search.getQuery());
        if (ranges.getSerializedSize() > MAX_RANGES_BYTES) {
            return query.apply(run);
        }
        // Only the query waits for a failover.
        Set<Integer> unassigned = plan.shards().stream()
                .filter(shard -> shard.copies().isEmpty())
                .map(PlannedShard::ordinal)
                .collect(Collectors.toSet());
        SearchPlan filter = plan.without(unassigned).withRequest(probe(ranges, search.getNowMillis()));
        // A node that does not answer must leave time for the search of the others.
        return queryPhase.probe(filter, run.deadline().halved(), run.tracked()).thenStart(results -> {
            Set<Integer> skipped = skippedShards(plan, results, !isPreFiltered);
            run.cost().add(TimedPhase.CAN_MATCH, System.nanoTime() - start);
            PendingResult<Queried> matching = query.apply(run.with(plan.without(skipped)));
            return isPreFiltered || skipped.isEmpty()
                    ? matching
                    : matching.thenStart(queried -> countAsSearched(plan, queried));
        });
    }

    /**
     * Hides that shards were skipped, where OpenSearch does not report it. They get an invalid search after all, so
     * that each reports its failure.
     */
    private PendingResult<Queried> countAsSearched(SearchPlan all, Queried queried) {
        SearchPlan searched = queried.run().plan();
        SearchRun run =
                queried.run().with(new SearchPlan(all.request(), all.shards(), searched.requests(), all.skipped()));
        QueryPhase.Results results = queried.results();
        if (results.failures().stream().noneMatch(each -> each.code().status() == 400)) {
            return PendingResult.done(
                    reportsFewShards(all) ? queried : new Queried(run, results, queried.startNanos()));
        }
        SearchPlan skipped = run.plan()
                .without(searched.shards().stream().map(PlannedShard::ordinal).collect(Collectors.toSet()));
        return queryPhase
                .start(skipped, run.deadline(), run.tracked())
                .then(others -> new Queried(run, results.plus(others), queried.startNanos()));
    }

    private static boolean maySkip(SearchPlan plan) {
        ShardSearchRequest search = plan.body().getShard();
        return !plan.request().options().statistics()
                && !search.hasDerived()
                && readsOnlyMatches(search)
                && !PartialReduce.hasScriptedMetric(search.getAggregationsList())
                && requiredRanges(search.getQuery()).findAny().isPresent();
    }

    private static int preFilterSize(SearchPlan plan) {
        return plan.request().options().fanOut().preFilterShardSize();
    }

    /** Whether the search has a range of dates over several indices, and their time ranges may answer. */
    private static boolean spansTime(SearchPlan plan) {
        List<SearchRequest.Target> targets = plan.request().targets();
        return targets.size() > 1
                && plan.shards().size() > 1
                && preFilterSize(plan) == FanOutOptions.DEFAULT.preFilterShardSize()
                && plan.requests().stream()
                        .allMatch(each -> each.getRestriction().isEmpty() && !each.getProfile())
                && requiredRanges(plan.body().getShard().getQuery())
                        .anyMatch(range -> targets.stream().anyMatch(target -> isOfDates(range, target.index())));
    }

    private static boolean isOfDates(Query range, IndexMetadata index) {
        if (range.hasBool()) {
            return range.getBool().getShouldList().stream()
                    .allMatch(alternative ->
                            alternative.getBool().getFilterList().stream().anyMatch(each -> isOfDates(each, index)));
        }
        FieldMapping field = FieldTypes.find(
                index.getMapping().getPropertiesList(), range.getRange().getField());
        return field != null && (field.getType() == FieldType.DATE || field.getType() == FieldType.DATE_NANOS);
    }

    /** Whether OpenSearch has {@code _shards.skipped} for this search with any number of shards. */
    private static boolean reportsFewShards(SearchPlan plan) {
        ShardSearchRequest search = plan.body().getShard();
        return (search.getSortCount() > 0 && search.getSort(0).hasField())
                || plan.request().targets().stream().anyMatch(target -> IndexBlocks.isReadOnly(target.index()));
    }

    /** A suspended shard answers this phase without a request to its repository. */
    private static boolean hasIdleIndices(SearchPlan plan) {
        return plan.request().targets().size() > 1
                && plan.request().targets().stream().anyMatch(target -> Uploads.isIdle(target.index(), 0));
    }

    private static ShardSearchRequest probe(Query query, long nowMillis) {
        return ShardSearchRequest.newBuilder()
                .setQuery(query)
                .setTerminateAfter(1)
                .setTrackTotalHitsUpTo(1)
                .setNowMillis(nowMillis)
                .build();
    }

    /**
     * Returns the ordinals of the shards without a match. One that has answered always stays, to return an empty
     * result. It is not idle, if possible.
     *
     * @param keepsEachMapping one stays for each mapping, because errors and the formats of values depend on that
     */
    private static Set<Integer> skippedShards(SearchPlan plan, QueryPhase.Results results, boolean keepsEachMapping) {
        Set<Integer> skipped = results.shardResults().stream()
                .filter(CanMatchPhase::isEmpty)
                .map(result -> result.shard().ordinal())
                .collect(Collectors.toCollection(HashSet::new));
        if (!keepsEachMapping && skipped.size() < results.shardResults().size()) {
            return skipped;
        }
        Map<String, Integer> mappings = new HashMap<>();
        Set<String> idle = new HashSet<>();
        for (SearchRequest.Target target : plan.request().targets()) {
            IndexMetadata index = target.index();
            if (keepsEachMapping) {
                mappings.put(
                        index.getUuid(),
                        Objects.hash(
                                index.getMapping().getPropertiesList(),
                                index.getMapping().getDerivedMap()));
            } else if (Uploads.isIdle(index, 0)) {
                idle.add(index.getUuid());
            }
        }
        Comparator<PlannedShard> cost = Comparator.comparing((PlannedShard shard) -> skipped.contains(shard.ordinal()))
                .thenComparing(shard -> idle.contains(shard.id().getIndexUuid()));
        results.shardResults().stream()
                .map(ShardQueryResult::shard)
                .collect(Collectors.groupingBy(
                        shard -> mappings.getOrDefault(shard.id().getIndexUuid(), 0)))
                .values()
                .forEach(alike -> skipped.remove(Collections.min(alike, cost).ordinal()));
        return skipped;
    }

    private static boolean isEmpty(ShardQueryResult result) {
        return result.response().getTopHits().getTotalHits() == 0
                && !result.response().getTimedOut();
    }

    private static Query allRequiredRanges(Query query) {
        return Query.newBuilder()
                .setBool(BoolQuery.newBuilder()
                        .addAllFilter(requiredRanges(query).toList()))
                .build();
    }

    /** The ranges that every match is in. A bool query among them has alternatives, which have ranges as filters. */
    private static Stream<Query> requiredRanges(Query query) {
        return switch (query.getKindCase()) {
            case RANGE, MATCH_NONE -> Stream.of(query);
            case EACH_FIELD -> query.getEachField().getQuery().hasRange() ? Stream.of(query) : Stream.empty();
            case CONSTANT_SCORE -> requiredRanges(query.getConstantScore().getFilter());
            case FUNCTION_SCORE -> requiredRanges(query.getFunctionScore().getQuery());
            case QUERY_STRING -> requiredClauses(query.getQueryString()).flatMap(CanMatchPhase::requiredRanges);
            case BOOL -> requiredRanges(query.getBool());
            default -> Stream.empty();
        };
    }

    private static Stream<Query> requiredRanges(BoolQuery bool) {
        if (bool.getShouldCount() == 0 || bool.getMustCount() + bool.getFilterCount() + bool.getMustNotCount() > 0) {
            return Stream.concat(bool.getMustList().stream(), bool.getFilterList().stream())
                    .flatMap(CanMatchPhase::requiredRanges);
        }
        List<Query> alternatives = bool.getShouldList().stream()
                .map(CanMatchPhase::allRequiredRanges)
                .takeWhile(each -> each.getBool().getFilterCount() > 0)
                .toList();
        return alternatives.size() < bool.getShouldCount()
                ? Stream.empty()
                : Stream.of(Query.newBuilder()
                        .setBool(BoolQuery.newBuilder().addAllShould(alternatives))
                        .build());
    }

    /** Only a shard knows the effect of other operators than AND, because it leaves out the clauses without tokens. */
    private static Stream<Query> requiredClauses(QueryStringQuery text) {
        boolean requiresAll = !text.getIsSimple()
                && text.getClausesList().stream().skip(1).allMatch(clause -> clause.getConjunction() == Operator.AND);
        return text.getClausesList().stream()
                .filter(clause -> requiresAll && clause.getModifier() != QueryStringQuery.Clause.Modifier.PROHIBITED)
                .map(QueryStringQuery.Clause::getQuery);
    }

    /** Whether the response shows nothing of the documents that the query does not match. */
    static boolean readsOnlyMatches(ShardSearchRequest search) {
        return !SearchBodyParser.hasSuggesters(search)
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
