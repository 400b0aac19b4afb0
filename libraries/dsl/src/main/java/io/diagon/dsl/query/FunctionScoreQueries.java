package io.diagon.dsl.query;

import io.diagon.dsl.GeoPoints;
import io.diagon.dsl.Queries;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.common.GeoPoint;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.query.Decay;
import io.diagon.protocol.query.FieldValueFactor;
import io.diagon.protocol.query.FunctionScoreQuery;
import io.diagon.protocol.query.FunctionScoreQuery.BoostMode;
import io.diagon.protocol.query.FunctionScoreQuery.ScoreMode;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.RandomScore;
import io.diagon.protocol.query.ScoreFunction;
import io.diagon.protocol.script.Script;
import java.util.Locale;
import java.util.Map;

/** Parses {@code function_score} and its functions. */
final class FunctionScoreQueries {
    private static final double DEFAULT_DECAY = 0.5;

    private FunctionScoreQueries() {}

    static Query functionScore(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        FunctionScoreQuery.Builder score = FunctionScoreQuery.newBuilder().setQuery(Queries.matchAll());
        boolean list = body.members().containsKey("functions");
        ScoreFunction.Builder single = ScoreFunction.newBuilder();
        body.members().forEach((key, value) -> {
            switch (key) {
                case "query" -> score.setQuery(QueryParser.parseNested(value, context));
                case "functions" -> parseFunctions(value, context, score);
                case "score_mode" -> score.setScoreMode(scoreMode(value));
                case "boost_mode" -> score.setBoostMode(boostMode(value));
                case "max_boost" -> score.setMaxBoost(value.asFloat());
                case "min_score" -> score.setMinScore(value.asFloat());
                default -> {
                    if (QueryParameters.readBoostOrName(key, value, query)) {
                        return;
                    }
                    if (!readFunction(key, value, single, context)) {
                        throw QueryParameters.unsupported("function_score", key, value);
                    }
                    if (list) {
                        throw value.error(
                                ErrorCode.PARSING,
                                "failed to parse [function_score] query. already found [functions] array, "
                                        + "now encountering [" + key + "].");
                    }
                }
            }
        });
        if (!list && (single.hasWeight() || single.getKindCase() != ScoreFunction.KindCase.KIND_NOT_SET)) {
            score.addFunctions(single);
        }
        if (score.getFunctionsCount() == 1 && matchesAll(score.getFunctions(0))) {
            score.setScoreMode(ScoreMode.SCORE_MULTIPLY); // an average would cancel the weight of a single function
        }
        return query.setFunctionScore(score).build();
    }

    private static boolean matchesAll(ScoreFunction function) {
        return !function.hasFilter() || function.getFilter().hasMatchAll();
    }

    private static void parseFunctions(Json array, QueryContext context, FunctionScoreQuery.Builder score) {
        for (Json element : array.asList()) {
            if (!element.isObject()) {
                throw element.error(
                        ErrorCode.PARSING,
                        "failed to parse [function_score]. malformed query, expected a [START_OBJECT] while parsing "
                                + "functions but got a [" + element.kind().token() + "] instead");
            }
            ScoreFunction.Builder function = ScoreFunction.newBuilder();
            element.members().forEach((key, value) -> {
                if (key.equals("filter")) {
                    function.setFilter(QueryParser.parseNested(value, context));
                } else if (key.equals("_name")) {
                    var _ = value.asText(); // OpenSearch shows it only in the text of an explanation
                } else if (!readFunction(key, value, function, context)) {
                    throw value.error(ErrorCode.PARSING, "no [query] registered for [" + key + "]");
                }
            });
            if (!function.hasWeight() && function.getKindCase() == ScoreFunction.KindCase.KIND_NOT_SET) {
                throw element.error(
                        ErrorCode.PARSING,
                        "failed to parse [function_score] query. an entry in functions list is missing a function.");
            }
            score.addFunctions(function);
        }
    }

    private static ScoreMode scoreMode(Json value) {
        return switch (value.asText().toLowerCase(Locale.ROOT)) {
            case "multiply" -> ScoreMode.SCORE_MULTIPLY;
            case "sum" -> ScoreMode.SCORE_SUM;
            case "avg" -> ScoreMode.SCORE_AVG;
            case "first" -> ScoreMode.SCORE_FIRST;
            case "max" -> ScoreMode.SCORE_MAX;
            case "min" -> ScoreMode.SCORE_MIN;
            default ->
                throw value.error(ErrorCode.ILLEGAL_ARGUMENT, "No enum constant score_mode [" + value.asText() + "]");
        };
    }

    private static BoostMode boostMode(Json value) {
        return switch (value.asText().toLowerCase(Locale.ROOT)) {
            case "multiply" -> BoostMode.BOOST_MULTIPLY;
            case "replace" -> BoostMode.BOOST_REPLACE;
            case "sum" -> BoostMode.BOOST_SUM;
            case "avg" -> BoostMode.BOOST_AVG;
            case "max" -> BoostMode.BOOST_MAX;
            case "min" -> BoostMode.BOOST_MIN;
            default ->
                throw value.error(ErrorCode.ILLEGAL_ARGUMENT, "No enum constant boost_mode [" + value.asText() + "]");
        };
    }

    /** Reads a function or its weight. Returns false for any other parameter. */
    private static boolean readFunction(String key, Json value, ScoreFunction.Builder function, QueryContext context) {
        switch (key) {
            case "weight" -> function.setWeight(value.asFloat());
            case "field_value_factor" ->
                requireFirst(key, value, function).setFieldValueFactor(fieldValueFactor(value));
            case "gauss" -> requireFirst(key, value, function).setDecay(decay(Decay.Shape.GAUSS, key, value));
            case "exp" -> requireFirst(key, value, function).setDecay(decay(Decay.Shape.EXP, key, value));
            case "linear" -> requireFirst(key, value, function).setDecay(decay(Decay.Shape.LINEAR, key, value));
            case "random_score" -> requireFirst(key, value, function).setRandomScore(randomScore(value));
            case "script_score" -> {
                value.allowOnly(key, "script");
                requireFirst(key, value, function)
                        .setScript(context.script(value.required("script"), Script.Context.SCORE));
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private static ScoreFunction.Builder requireFirst(String key, Json value, ScoreFunction.Builder function) {
        if (function.getKindCase() != ScoreFunction.KindCase.KIND_NOT_SET) {
            throw value.error(
                    ErrorCode.PARSING,
                    "failed to parse [function_score] query. already found function, now encountering [" + key
                            + "]. use [functions] array if you want to define several functions.");
        }
        if (!value.isObject()) {
            throw value.error(ErrorCode.PARSING, "[" + key + "] malformed, expected START_OBJECT");
        }
        return function;
    }

    private static FieldValueFactor fieldValueFactor(Json body) {
        FieldValueFactor.Builder factor = FieldValueFactor.newBuilder().setFactor(1);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "field" -> factor.setField(value.asText());
                case "factor" -> factor.setFactor(value.asFloat());
                case "modifier" -> factor.setModifier(modifier(value));
                case "missing" -> factor.setMissing(value.asDouble());
                default -> throw QueryParameters.unsupported("field_value_factor", key, value);
            }
        });
        if (factor.getField().isEmpty()) {
            throw body.error(ErrorCode.PARSING, "[field_value_factor] required field 'field' missing");
        }
        return factor.build();
    }

    private static FieldValueFactor.Modifier modifier(Json value) {
        try {
            return FieldValueFactor.Modifier.valueOf(value.asText().toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException unknown) {
            throw value.error(ErrorCode.ILLEGAL_ARGUMENT, "No enum constant modifier [" + value.asText() + "]");
        }
    }

    private static Decay decay(Decay.Shape shape, String name, Json body) {
        Decay.Builder decay = Decay.newBuilder().setShape(shape).setDecay(DEFAULT_DECAY);
        for (Map.Entry<String, Json> member : body.members().entrySet()) {
            if (member.getKey().equals("multi_value_mode")) {
                decay.setMultiValueMode(mode(member.getValue()));
            } else if (decay.getField().isEmpty() && member.getValue().isObject()) {
                decay.setField(member.getKey());
                member.getValue().members().forEach((key, value) -> {
                    switch (key) {
                        case "origin" -> decay.setOrigin(origin(value));
                        case "scale" -> decay.setScale(value.asValue());
                        case "offset" -> decay.setOffset(value.asValue());
                        case "decay" -> decay.setDecay(decayFactor(value));
                        default -> throw QueryParameters.unsupported(name, key, value);
                    }
                });
            } else {
                throw member.getValue().error(ErrorCode.PARSING, "malformed score function score parameters.");
            }
        }
        if (decay.getField().isEmpty() || !decay.hasScale()) {
            throw body.error(ErrorCode.PARSING, "decay function [" + name + "] must have a field with [scale]");
        }
        if (!decay.hasOrigin()) {
            // Only date fields have a default origin: the current time. "now" also marks the request as dependent on
            // the time.
            decay.setOrigin(Value.newBuilder().setStringValue("now"));
        }
        return decay.build();
    }

    /** A number, a date or a point. */
    private static Value origin(Json value) {
        if (!value.isArray() && !value.isObject()) {
            return value.asValue();
        }
        GeoPoint point = GeoPoints.parse(value);
        return Value.newBuilder()
                .setStringValue(point.getLatitude() + "," + point.getLongitude())
                .build();
    }

    private static double decayFactor(Json value) {
        double factor = value.asDouble();
        if (!(factor > 0 && factor < 1)) {
            throw value.error(ErrorCode.ILLEGAL_ARGUMENT, "decay must be in range (0..1)");
        }
        return factor;
    }

    private static Decay.Mode mode(Json value) {
        try {
            return Decay.Mode.valueOf(value.asText().toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException unknown) {
            throw value.error(ErrorCode.ILLEGAL_ARGUMENT, "Unknown multi_value_mode [" + value.asText() + "]");
        }
    }

    private static RandomScore randomScore(Json body) {
        RandomScore.Builder random = RandomScore.newBuilder();
        body.members().forEach((key, value) -> {
            switch (key) {
                case "seed" -> random.setSeed(seed(value));
                case "field" -> random.setField(value.asText());
                default -> throw value.error(ErrorCode.PARSING, "random_score query does not support [" + key + "]");
            }
        });
        return random.build();
    }

    private static int seed(Json value) {
        if (value.isString()) {
            return value.text().hashCode();
        }
        long seed = value.asLong();
        return (int) seed == seed ? (int) seed : Long.hashCode(seed);
    }
}
