package io.diagon.dsl.query;

import static io.diagon.error.SearchException.invalid;

import io.diagon.dsl.Queries;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.declaration.QueryParameters;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.ScoreFusion;
import io.diagon.protocol.search.ScoreFusion.Combination;
import io.diagon.protocol.search.ScoreFusion.Normalization;
import io.diagon.protocol.search.SearchBodyOrBuilder;
import io.diagon.protocol.search.SortField;
import io.diagon.text.UpperCase;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Parses {@code hybrid}. It becomes a {@code bool} query that matches what one of its queries does, so totals,
 * aggregations, sorts and highlights need not know it. A {@link ScoreFusion} says how its scores are combined.
 */
public final class HybridQueries {
    /** How many hits of each query count without a pipeline. The pages up to this hit are parts of one ranking. */
    public static final int DEFAULT_DEPTH = 100;

    private static final int MAX_QUERIES = 5;
    private static final int DEFAULT_RANK_CONSTANT = 60;

    private static final Members<Query.Builder> MEMBERS = new Members<Query.Builder>()
            .deferred("_name", MemberType.json("text"))
            .deferred("queries", MemberType.json("queries"))
            .deferred("filter", MemberType.json("query", "{'term': {'stock': 1}}"))
            .deferred("pagination_depth", MemberType.json("integer from 1", "50"))
            .deferred("normalization", MemberType.json("object", "{'technique': 'min_max'}"))
            .deferred("combination", MemberType.json("object", "{'technique': 'arithmetic_mean'}"))
            .then(HybridQueries::read);

    /** It has no {@code boost}. */
    static final QueryType TYPE = new QueryType(
            "hybrid",
            "{'queries': [{'match': {'title': 't1'}}, {'knn': {'vector': {'vector': [1, 2], 'k': 3}}}]}",
            MEMBERS.all(),
            false,
            (body, place) -> MEMBERS.read(place.query(), body, place));

    private HybridQueries() {}

    private static void read(Query.Builder hybrid, Json body, Place place) {
        QueryContext context = place.context();
        if (context.isWithinQuery()) {
            throw body.invalid("hybrid query must be a top level query and cannot be wrapped into other queries");
        }

        List<Json> queries = body.required("queries").elements();
        if (queries.isEmpty() || queries.size() > MAX_QUERIES) {
            throw body.malformed(
                    "[hybrid] requires between 1 and " + MAX_QUERIES + " [queries], got [" + queries.size() + "]");
        }
        Optional<Query> filter = body.find("filter").map(json -> QueryParser.parseNested(json, context));
        BoolQuery.Builder union = BoolQuery.newBuilder().setHybrid(true);
        for (Json json : queries) {
            Query query = QueryParser.parseNested(withDefaultK(json), context);
            union.addShould(filter.map(each -> filtered(query, each, context)).orElse(query));
        }
        hybrid.setName(body.textOr("_name", "")).setBool(union);
    }

    /** Ten hits are too few to normalize by. With {@link #DEFAULT_DEPTH} of them, nDCG@10 on CACM is a tenth higher. */
    private static Json withDefaultK(Json query) {
        Json neural = query.find("neural").orElse(Json.EMPTY_OBJECT);
        for (Map.Entry<String, Json> field : neural.members().entrySet()) {
            if (Stream.of("k", "max_distance", "min_score")
                    .noneMatch(field.getValue().members()::containsKey)) {
                Json k = Json.of(DEFAULT_DEPTH);
                return query.with(
                        "neural", neural.with(field.getKey(), field.getValue().with("k", k)));
            }
        }
        return query;
    }

    /** A {@code knn} query applies the filter itself, so that it still finds {@code k} documents. */
    private static Query filtered(Query query, Query filter, QueryContext context) {
        Query.Builder changed = query.toBuilder();
        Query.Builder inner = query.getNested().getQuery().hasKnn()
                ? changed.getNestedBuilder().getQueryBuilder()
                : changed;
        Query own = inner.getKnn().getFilter();
        // A nested filter of a nested knn query selects vectors, and would lose this meaning within a bool query.
        if (!inner.hasKnn() || (query.hasNested() && own.hasNested())) {
            return Queries.filtered(query, filter);
        }
        inner.getKnnBuilder()
                .setFilter(Queries.filtered(inner.getKnn().hasFilter() ? own : Queries.matchAll(), filter));
        context.innerHits().replace(query, changed.build());
        return changed.build();
    }

    /** @param body of a hybrid query that was parsed */
    public static ScoreFusion fusionOf(Json body) {
        ScoreFusion.Builder fusion = ScoreFusion.newBuilder()
                .setQueries(body.required("queries").elements().size());
        body.find("pagination_depth")
                .ifPresent(depth -> fusion.setPaginationDepth(QueryParameters.positive(depth, "pagination_depth")));
        if (body.find("normalization").or(() -> body.find("combination")).isPresent()) {
            fusion.mergeFrom(techniques(body, Combination.ARITHMETIC_MEAN)).setOrigin(ScoreFusion.Origin.QUERY);
        }
        return fusion.build();
    }

    /** Reads the members {@code normalization} and {@code combination} of a query or of a processor. */
    public static ScoreFusion techniques(Json owner, Combination otherwise) {
        Json normalization = object(owner, "normalization", "technique");
        Json combination = object(owner, "combination", "technique", "parameters", "rank_constant");
        Json parameters = object(combination, "parameters", "weights", "rank_constant");
        ScoreFusion.Builder fusion = ScoreFusion.newBuilder()
                .setNormalization(normalization
                        .find("technique")
                        .map(HybridQueries::normalization)
                        .orElse(Normalization.MIN_MAX))
                .setCombination(combination
                        .find("technique")
                        .map(HybridQueries::combination)
                        .orElse(otherwise))
                .setRankConstant(combination
                        .find("rank_constant")
                        .or(() -> parameters.find("rank_constant"))
                        .map(constant -> QueryParameters.positive(constant, "rank_constant"))
                        .orElse(DEFAULT_RANK_CONSTANT));
        parameters.find("weights").ifPresent(weights -> {
            weights.asList().forEach(weight -> fusion.addWeights(weight.asFloat()));
            double sum = fusion.getWeightsList().stream()
                    .mapToDouble(Float::doubleValue)
                    .sum();
            if (!(Math.abs(sum - 1) <= 0.01) || fusion.getWeightsList().stream().anyMatch(weight -> weight < 0)) {
                throw weights.invalid("weights must be in the range [0.0 ... 1.0] and their sum must be 1.0, got "
                        + fusion.getWeightsList());
            }
        });
        return fusion.build();
    }

    private static Json object(Json owner, String name, String... members) {
        Json object = owner.find(name).orElse(Json.EMPTY_OBJECT);
        if (!object.isObject()) {
            throw object.malformed("[" + name + "] must be an object");
        }
        object.allowOnly(name, members);
        return object;
    }

    private static Normalization normalization(Json name) {
        return switch (name.asText()) {
            case "min_max" -> Normalization.MIN_MAX;
            case "l2" -> Normalization.L2_NORM;
            case "z_score" -> Normalization.Z_SCORE;
            default -> throw name.invalid("provided normalization technique is not supported [" + name.asText() + "]");
        };
    }

    private static Combination combination(Json name) {
        return switch (name.asText()) {
            case "arithmetic_mean", "geometric_mean", "harmonic_mean", "rrf" ->
                Combination.valueOf(UpperCase.of(name.asText()));
            default -> throw name.invalid("provided combination technique is not supported [" + name.asText() + "]");
        };
    }

    /** Checks a whole search with a hybrid query. */
    public static void validate(SearchBodyOrBuilder body) {
        ScoreFusion fusion = body.getFusion();
        if (fusion.getWeightsCount() > 0 && fusion.getWeightsCount() != fusion.getQueries()) {
            throw invalid("number of weights [" + fusion.getWeightsCount() + "] must match number of sub-queries ["
                    + fusion.getQueries() + "] in hybrid query");
        }
        List<SortField> sort = body.getShard().getSortList();
        boolean isByScore = sort.isEmpty()
                || (sort.size() == 1
                        && sort.getFirst().getScore()
                        && sort.getFirst().getDescending());
        if (!isByScore
                && (body.getShard().getTrackScores()
                        || body.getShard().hasMinScore()
                        || sort.stream().anyMatch(SortField::getScore))) {
            throw invalid("a hybrid query has scores only if hits are sorted by descending _score alone");
        }
        if (body.getShard().hasMinScore() && body.getShard().getSize() == 0) {
            throw invalid("[min_score] of a hybrid query applies only to hits, but [size] is 0");
        }
        if (isByScore && body.getShard().getSearchAfterCount() > 0) {
            throw invalid("[search_after] of a hybrid query needs a sort by fields; "
                    + "use [from] and [pagination_depth] to page by score");
        }
    }
}
