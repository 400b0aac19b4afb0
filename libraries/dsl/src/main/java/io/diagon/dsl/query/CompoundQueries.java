package io.diagon.dsl.query;

import io.diagon.dsl.Queries;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.BoostingQuery;
import io.diagon.protocol.query.ConstantScoreQuery;
import io.diagon.protocol.query.DisMaxQuery;
import io.diagon.protocol.query.NestedQuery;
import io.diagon.protocol.query.Query;
import java.util.List;
import java.util.function.Consumer;

/**
 * Parses the compound queries: {@code bool}, {@code constant_score}, {@code dis_max}, {@code boosting} and
 * {@code nested}.
 */
final class CompoundQueries {
    private CompoundQueries() {}

    static Query constantScore(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        ConstantScoreQuery.Builder constant = ConstantScoreQuery.newBuilder();
        body.members().forEach((key, value) -> {
            if (key.equals("filter")) {
                constant.setFilter(QueryParser.parseNested(value, context));
            } else if (!QueryParameters.readBoostOrName(key, value, query)) {
                throw value.error(ErrorCode.PARSING, "unexpected token [" + key + "]");
            }
        });
        if (!constant.hasFilter()) {
            throw body.error(ErrorCode.PARSING, "[constant_score] requires a 'filter' element");
        }
        return query.setConstantScore(constant).build();
    }

    static Query disMax(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        DisMaxQuery.Builder disMax = DisMaxQuery.newBuilder();
        body.members().forEach((key, value) -> {
            switch (key) {
                case "queries" ->
                    value.asList().forEach(inner -> disMax.addQueries(QueryParser.parseNested(inner, context)));
                case "tie_breaker" -> disMax.setTieBreaker(value.asFloat());
                default -> QueryParameters.requireBoostOrName("dis_max", key, value, query);
            }
        });
        if (disMax.getQueriesCount() == 0) {
            throw body.error(ErrorCode.PARSING, "[dis_max] requires 'queries' field with at least one clause");
        }
        if (disMax.getQueriesCount() > Queries.MAX_CLAUSES) {
            throw body.error(ErrorCode.TOO_MANY_CLAUSES, "maxClauseCount is set to " + Queries.MAX_CLAUSES);
        }
        return query.setDisMax(disMax).build();
    }

    static Query boosting(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        BoostingQuery.Builder boosting = BoostingQuery.newBuilder().setNegativeBoost(-1);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "positive" -> boosting.setPositive(QueryParser.parseNested(value, context));
                case "negative" -> boosting.setNegative(QueryParser.parseNested(value, context));
                case "negative_boost" -> boosting.setNegativeBoost(value.asFloat());
                default -> QueryParameters.requireBoostOrName("boosting", key, value, query);
            }
        });
        if (!boosting.hasPositive()) {
            throw body.error(ErrorCode.PARSING, "[boosting] query requires 'positive' query to be set'");
        }
        if (!boosting.hasNegative()) {
            throw body.error(ErrorCode.PARSING, "[boosting] query requires 'negative' query to be set'");
        }
        if (!(boosting.getNegativeBoost() >= 0)) {
            throw body.error(
                    ErrorCode.PARSING, "[boosting] query requires 'negative_boost' to be set to be a positive value'");
        }
        return query.setBoosting(boosting).build();
    }

    static Query nested(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        NestedQuery.Builder nested = NestedQuery.newBuilder();
        body.members().forEach((key, value) -> {
            switch (key) {
                case "path" -> nested.setPath(value.asText());
                case "query" -> nested.setQuery(QueryParser.parseNested(value, context));
                case "score_mode" -> nested.setScoreMode(scoreMode(value));
                case "ignore_unmapped" -> nested.setIgnoreUnmapped(value.asBoolean());
                case "inner_hits" -> {} // see InnerHitsDefinitions
                default -> QueryParameters.requireBoostOrName("nested", key, value, query);
            }
        });
        if (!nested.hasQuery()) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "[nested] requires 'query' field");
        }
        if (nested.getPath().isEmpty()) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "[nested] requires 'path' field");
        }
        return query.setNested(nested).build();
    }

    static NestedQuery.ScoreMode scoreMode(Json value) {
        return switch (value.asText()) {
            case "avg" -> NestedQuery.ScoreMode.SCORE_AVG;
            case "sum" -> NestedQuery.ScoreMode.SCORE_SUM;
            case "min" -> NestedQuery.ScoreMode.SCORE_MIN;
            case "max" -> NestedQuery.ScoreMode.SCORE_MAX;
            case "none" -> NestedQuery.ScoreMode.SCORE_NONE;
            default ->
                throw value.error(
                        ErrorCode.ILLEGAL_ARGUMENT, "No score mode for child query [" + value.asText() + "] found");
        };
    }

    static Query bool(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        BoolQuery.Builder bool = BoolQuery.newBuilder();
        body.members().forEach((key, value) -> {
            switch (key) {
                case "must" -> parseClauses(key, value, context, bool::addMust);
                case "should" -> parseClauses(key, value, context, bool::addShould);
                case "filter" -> parseClauses(key, value, context, bool::addFilter);
                case "must_not", "mustNot" -> parseClauses(key, value, context, bool::addMustNot);
                case "minimum_should_match" ->
                    bool.setMinimumShouldMatch(value.isNull() ? "" : QueryParameters.minimumShouldMatch(value));
                case "adjust_pure_negative" -> {}
                default -> QueryParameters.requireBoostOrName("bool", key, value, query);
            }
        });
        int count = bool.getMustCount() + bool.getShouldCount() + bool.getFilterCount() + bool.getMustNotCount();
        if (count > Queries.MAX_CLAUSES) {
            throw body.error(ErrorCode.TOO_MANY_CLAUSES, "maxClauseCount is set to " + Queries.MAX_CLAUSES);
        }
        if (!body.flag("adjust_pure_negative", true) && count > 0 && count == bool.getMustNotCount()) {
            bool.addFilter(Queries.matchNone());
        }
        return query.setBool(bool).build();
    }

    private static void parseClauses(String occur, Json value, QueryContext context, Consumer<Query> target) {
        for (Json clause : value.isNull() ? List.<Json>of() : value.asList()) {
            if (clause.isScalar()) {
                throw clause.error(ErrorCode.PARSING, "[bool] query malformed, no start_object after query name");
            }
            target.accept(QueryParser.parseMember("bool", occur, clause, context));
        }
    }
}
