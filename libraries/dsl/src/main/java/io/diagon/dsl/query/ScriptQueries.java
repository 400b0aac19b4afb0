package io.diagon.dsl.query;

import io.diagon.dsl.Queries;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.query.FunctionScoreQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.ScoreFunction;
import io.diagon.protocol.script.Script;

/**
 * Parses the queries that run the code of users. Those with scores become a {@code function_score} with one function.
 */
final class ScriptQueries {
    private ScriptQueries() {}

    static Query script(Json body, QueryContext context) {
        Query.Builder query =
                Query.newBuilder().setScript(context.script(body.required("script"), Script.Context.FILTER));
        body.with("script", null)
                .members()
                .forEach((key, value) -> QueryParameters.requireBoostOrName("script", key, value, query));
        return query.build();
    }

    static Query scriptScore(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        Json script = body.required("script");
        FunctionScoreQuery.Builder score = scoredBy(
                VectorQueries.isKnnScore(script)
                        ? ScoreFunction.newBuilder().setKnnScore(VectorQueries.knnScore(script))
                        : ScoreFunction.newBuilder().setScript(context.script(script, Script.Context.SCORE)),
                QueryParser.parseNested(body.required("query"), context));
        body.members().forEach((key, value) -> {
            switch (key) {
                case "script", "query" -> {}
                case "min_score" -> score.setMinScore(value.asFloat());
                default -> QueryParameters.requireBoostOrName("script_score", key, value, query);
            }
        });
        return query.setFunctionScore(score).build();
    }

    static Query udf(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        boolean scores =
                body.members().containsKey("score") && body.required("score").asBoolean();
        body.allowOnly("udf", "name", "parameters", "score", "boost", "_name");
        body.members().forEach((key, value) -> QueryParameters.readBoostOrName(key, value, query));
        Script function = context.udf(body, scores ? Script.Context.SCORE : Script.Context.FILTER);
        // With a minimum score, documents without a result do not match even where scores are not needed.
        return (scores
                        ? query.setFunctionScore(
                                scoredBy(ScoreFunction.newBuilder().setScript(function), Queries.matchAll())
                                        .setMinScore(0))
                        : query.setScript(function))
                .build();
    }

    private static FunctionScoreQuery.Builder scoredBy(ScoreFunction.Builder function, Query query) {
        return FunctionScoreQuery.newBuilder()
                .setScriptScore(true)
                .setQuery(query)
                .setBoostMode(FunctionScoreQuery.BoostMode.BOOST_REPLACE)
                .addFunctions(function);
    }
}
