package io.diagon.dsl.query;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.dsl.declaration.MemberType.FLOAT;
import static io.diagon.dsl.declaration.QueryParameters.MINIMUM;
import static io.diagon.error.ErrorCode.PARSING;

import io.diagon.dsl.Queries;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.declaration.QueryParameters;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.BoostingQuery;
import io.diagon.protocol.query.ConstantScoreQuery;
import io.diagon.protocol.query.DisMaxQuery;
import io.diagon.protocol.query.Query;
import io.diagon.settings.RequestSettings;
import java.util.ArrayList;
import java.util.List;

/** The queries that combine other queries. */
final class CompoundQueries {

    static final MemberType<Query> QUERY = new MemberType<>(
            "query",
            List.of("{'term': {'stock': 1}}"),
            (value, place) -> QueryParser.parseNested(value, place.context()));

    private static final MemberType<List<Query>> CLAUSES =
            new MemberType<>(QUERY.list().description(), QUERY.list().examples(), CompoundQueries::clauses);

    private static final Members<BoolQuery.Builder> BOOL = new Members<BoolQuery.Builder>()
            .optional("must", CLAUSES, BoolQuery.Builder::addAllMust)
            .optional("should", CLAUSES, BoolQuery.Builder::addAllShould)
            .optional("filter", CLAUSES, BoolQuery.Builder::addAllFilter)
            .optional("must_not", CLAUSES, BoolQuery.Builder::addAllMustNot)
            .alias("mustNot", "must_not")
            .optional(
                    "minimum_should_match",
                    MemberType.of(
                            MINIMUM.description(),
                            value -> value.isNull() ? "" : QueryParameters.minimumShouldMatch(value),
                            "2"),
                    BoolQuery.Builder::setMinimumShouldMatch)
            .deferred("adjust_pure_negative", BOOLEAN)
            .then((bool, body, place) -> checkCount(count(bool), body, place))
            .then((bool, body, _) -> {
                if (!body.flag("adjust_pure_negative", true)
                        && count(bool) > 0
                        && count(bool) == bool.getMustNotCount()) {
                    bool.addFilter(Queries.matchNone());
                }
            });

    private static final Members<ConstantScoreQuery.Builder> CONSTANT_SCORE = new Members<ConstantScoreQuery.Builder>()
            .optional("filter", QUERY, ConstantScoreQuery.Builder::setFilter)
            .needs("filter", PARSING, "[constant_score] requires a 'filter' element")
            .refusing("unexpected token [<key>]");

    private static final Members<DisMaxQuery.Builder> DIS_MAX = new Members<DisMaxQuery.Builder>()
            .optional("queries", QUERY.list(), DisMaxQuery.Builder::addAllQueries)
            .optional("tie_breaker", FLOAT, DisMaxQuery.Builder::setTieBreaker)
            .check(
                    max -> max.getQueriesCount() > 0,
                    PARSING,
                    "[dis_max] requires 'queries' field with at least one clause")
            .then((max, body, place) -> checkCount(max.getQueriesCount(), body, place));

    private static final Members<BoostingQuery.Builder> BOOSTING = new Members<BoostingQuery.Builder>()
            .optional("positive", QUERY, BoostingQuery.Builder::setPositive)
            .optional("negative", QUERY, BoostingQuery.Builder::setNegative)
            .optional("negative_boost", FLOAT, BoostingQuery.Builder::setNegativeBoost)
            .needs("positive", PARSING, "[boosting] query requires 'positive' query to be set'")
            .needs("negative", PARSING, "[boosting] query requires 'negative' query to be set'")
            .check(
                    boosting -> boosting.getNegativeBoost() >= 0,
                    PARSING,
                    "[boosting] query requires 'negative_boost' to be set to be a positive value'");

    private static final String TWO = "[{'match': {'title': 't1'}}, {'match': {'title': 'new'}}]";

    static final List<QueryType> TYPES = List.of(
            QueryType.of("bool", "{'should': " + TWO + "}", Query.Builder::getBoolBuilder, BOOL),
            QueryType.of("dis_max", "{'queries': " + TWO + "}", Query.Builder::getDisMaxBuilder, DIS_MAX),
            QueryType.of(
                    "constant_score",
                    "{'filter': {'match_all': {}}}",
                    Query.Builder::getConstantScoreBuilder,
                    CONSTANT_SCORE),
            QueryType.of(
                    "boosting",
                    "{'positive': {'match_all': {}}, 'negative': {'term': {'tag': 't1'}}, 'negative_boost': 0.2}",
                    query -> query.getBoostingBuilder().setNegativeBoost(-1),
                    BOOSTING));

    private CompoundQueries() {}

    private static void checkCount(int clauses, Json body, Place place) {
        int limit = place.context().setting(RequestSettings.MAX_CLAUSES);
        if (clauses > limit) {
            throw body.error(ErrorCode.TOO_MANY_CLAUSES, "maxClauseCount is set to " + limit);
        }
    }

    private static int count(BoolQuery.Builder bool) {
        return bool.getMustCount() + bool.getShouldCount() + bool.getFilterCount() + bool.getMustNotCount();
    }

    private static List<Query> clauses(Json value, Place place) {
        List<Query> clauses = new ArrayList<>();
        for (Json clause : value.isNull() ? List.<Json>of() : value.asList()) {
            if (clause.isScalar()) {
                throw clause.malformed("[bool] query malformed, no start_object after query name");
            }
            clauses.add(QueryParser.parseMember("bool", place.key(), clause, place.context()));
        }
        return clauses;
    }
}
