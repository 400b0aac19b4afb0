package io.diagon.dsl.query;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.dsl.declaration.MemberType.FLOAT;

import io.diagon.dsl.Queries;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.query.FunctionScoreQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.ScoreFunction;
import io.diagon.protocol.script.Script;
import java.util.List;

/** The queries that run the code of users. Those with scores become a {@code function_score} with one function. */
final class ScriptQueries {

    private static final Members<Query.Builder> SCRIPT = new Members<Query.Builder>()
            .required("script", MemberType.script(Script.Context.FILTER), Query.Builder::setScript);

    private static final Members<FunctionScoreQuery.Builder> SCRIPT_SCORE = new Members<FunctionScoreQuery.Builder>()
            .required(
                    "script",
                    new MemberType<ScoreFunction>("script", List.of(), ScriptQueries::function)
                            .unless(
                                    script -> !script.isObject(),
                                    ErrorCode.PARSING,
                                    "[script_score] script doesn't support values of type: <token>"),
                    FunctionScoreQuery.Builder::addFunctions)
            .required("query", CompoundQueries.QUERY, FunctionScoreQuery.Builder::setQuery)
            .optional("min_score", FLOAT, FunctionScoreQuery.Builder::setMinScore);

    private static final Members<Query.Builder> UDF = new Members<Query.Builder>()
            .deferred("name", MemberType.json("name of a function"))
            .deferred("parameters", MemberType.json("object"))
            .deferred("score", BOOLEAN)
            .refusing(QueryType.UNKNOWN)
            .then(ScriptQueries::udf);

    static final List<QueryType> TYPES = List.of(
            QueryType.of("script", "{'script': 'doc.stock.value > 1'}", query -> query, SCRIPT),
            QueryType.of(
                    "script_score",
                    "{'query': {'match_all': {}}, 'script': {'source': 'doc.stock.value'}}",
                    ScriptQueries::scored,
                    SCRIPT_SCORE),
            QueryType.of("udf", "{'name': 'is_cheap'}", query -> query, UDF));

    private ScriptQueries() {}

    private static ScoreFunction function(Json script, Place place) {
        ScoreFunction.Builder function = ScoreFunction.newBuilder();
        return VectorQueries.isKnnScore(script)
                ? function.setKnnScore(VectorQueries.knnScore(script)).build()
                : function.setScript(place.context().script(script, Script.Context.SCORE))
                        .build();
    }

    private static void udf(Query.Builder query, Json body, Place place) {
        if (body.flag("score", false)) {
            // With a minimum score, documents without a result do not match even where scores are not needed.
            scored(query)
                    .setQuery(Queries.matchAll())
                    .setMinScore(0)
                    .addFunctionsBuilder()
                    .setScript(place.context().udf(body, Script.Context.SCORE));
        } else {
            query.setScript(place.context().udf(body, Script.Context.FILTER));
        }
    }

    private static FunctionScoreQuery.Builder scored(Query.Builder query) {
        return query.getFunctionScoreBuilder()
                .setScriptScore(true)
                .setBoostMode(FunctionScoreQuery.BoostMode.BOOST_REPLACE);
    }
}
