package io.diagon.dsl.query;

import static io.diagon.dsl.declaration.MemberType.FLOAT;
import static io.diagon.dsl.declaration.MemberType.NUMBER;
import static io.diagon.dsl.declaration.QueryParameters.FIELD;
import static io.diagon.error.ErrorCode.ILLEGAL_ARGUMENT;
import static io.diagon.error.ErrorCode.PARSING;

import io.diagon.dsl.GeoPoints;
import io.diagon.dsl.Queries;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.query.Decay;
import io.diagon.protocol.query.FieldValueFactor;
import io.diagon.protocol.query.FunctionScoreQuery;
import io.diagon.protocol.query.FunctionScoreQuery.BoostMode;
import io.diagon.protocol.query.FunctionScoreQuery.ScoreMode;
import io.diagon.protocol.query.RandomScore;
import io.diagon.protocol.query.ScoreFunction;
import io.diagon.protocol.script.Script;
import io.diagon.text.LowerCase;
import java.util.function.Function;

/** The {@code function_score} query and its functions. */
final class FunctionScoreQueries {

    private static final double DEFAULT_DECAY = 0.5;
    private static final String FAILED = "failed to parse [function_score] query. ";
    private static final MemberType<Value> VALUE = MemberType.of("value", Json::asValue);

    private static final Members<FieldValueFactor.Builder> FACTOR = new Members<FieldValueFactor.Builder>()
            .optional("field", FIELD, FieldValueFactor.Builder::setField)
            .optional("factor", FLOAT, FieldValueFactor.Builder::setFactor)
            .optional(
                    "modifier",
                    MemberType.constant(
                            FieldValueFactor.Modifier.values(), "", ILLEGAL_ARGUMENT, "No enum constant modifier [%s]"),
                    FieldValueFactor.Builder::setModifier)
            .optional("missing", NUMBER, FieldValueFactor.Builder::setMissing)
            .check(
                    factor -> !factor.getField().isEmpty(),
                    PARSING,
                    "[field_value_factor] required field 'field' missing")
            .refusing("[field_value_factor] query does not support [<key>]");

    private static final Members<RandomScore.Builder> RANDOM = new Members<RandomScore.Builder>()
            .optional("seed", MemberType.of("number or text", FunctionScoreQueries::seed), RandomScore.Builder::setSeed)
            .optional("field", FIELD, RandomScore.Builder::setField)
            .refusing("random_score query does not support [<key>]");

    private static final Members<Decay.Builder> CURVE = new Members<Decay.Builder>()
            .optional("origin", MemberType.of("value", FunctionScoreQueries::origin), Decay.Builder::setOrigin)
            .optional("scale", VALUE, Decay.Builder::setScale)
            .optional("offset", VALUE, Decay.Builder::setOffset)
            .optional("decay", MemberType.of("number", FunctionScoreQueries::decayFactor), Decay.Builder::setDecay)
            .refusing("parameter [<key>] not supported!");

    private static final Members<Decay.Builder> DECAY = new Members<Decay.Builder>()
            .optional(
                    "multi_value_mode",
                    MemberType.constant(Decay.Mode.values(), "", ILLEGAL_ARGUMENT, "Unknown multi_value_mode [%s]"),
                    Decay.Builder::setMultiValueMode)
            .others((decay, curve, place) -> {
                if (!decay.getField().isEmpty() || !curve.isObject()) {
                    throw curve.malformed("malformed score function score parameters.");
                }
                CURVE.read(decay.setField(place.key()), curve, place);
            })
            .check(
                    decay -> !decay.getField().isEmpty() && decay.hasScale(),
                    PARSING,
                    "decay function [<key>] must have a field with [scale]");

    private static final Members<ScoreFunction.Builder> FUNCTION = new Members<ScoreFunction.Builder>()
            .optional("weight", FLOAT, ScoreFunction.Builder::setWeight)
            .with(function(
                    "field_value_factor",
                    "{'field': 'stock', 'modifier': 'log1p', 'factor': 2}",
                    each -> each.getFieldValueFactorBuilder().setFactor(1),
                    FACTOR))
            .with(decay(Decay.Shape.GAUSS))
            .with(decay(Decay.Shape.EXP))
            .with(decay(Decay.Shape.LINEAR))
            .with(function(
                    "random_score",
                    "{'seed': 1, 'field': 'stock'}",
                    ScoreFunction.Builder::getRandomScoreBuilder,
                    RANDOM))
            .with(function(
                    "script_score",
                    "{'script': 'doc.stock.value'}",
                    each -> each,
                    new Members<ScoreFunction.Builder>()
                            .required(
                                    "script",
                                    MemberType.script(Script.Context.SCORE),
                                    ScoreFunction.Builder::setScript)));

    private static final Members<ScoreFunction.Builder> LISTED = FUNCTION.optional(
                    "filter", CompoundQueries.QUERY, ScoreFunction.Builder::setFilter)
            .withoutEffect("_name", MemberType.text("text"), "OpenSearch shows it only in an explanation.")
            .refusing("no [query] registered for [<key>]")
            .check(
                    each -> each.hasWeight() || hasKind(each),
                    PARSING,
                    FAILED + "an entry in functions list is missing a function.");

    private static final Members<FunctionScoreQuery.Builder> MEMBERS = new Members<FunctionScoreQuery.Builder>()
            .optional("query", CompoundQueries.QUERY, FunctionScoreQuery.Builder::setQuery)
            .deferred(
                    "functions",
                    MemberType.json("objects", "[{'weight': 2}, {'filter': {'term': {'tag': 't1'}}, 'weight': 3}]"))
            .optional(
                    "score_mode",
                    MemberType.constant(
                            ScoreMode.values(), "SCORE_", ILLEGAL_ARGUMENT, "No enum constant score_mode [%s]"),
                    FunctionScoreQuery.Builder::setScoreMode)
            .optional(
                    "boost_mode",
                    MemberType.constant(
                            BoostMode.values(), "BOOST_", ILLEGAL_ARGUMENT, "No enum constant boost_mode [%s]"),
                    FunctionScoreQuery.Builder::setBoostMode)
            .optional("max_boost", FLOAT, FunctionScoreQuery.Builder::setMaxBoost)
            .optional("min_score", FLOAT, FunctionScoreQuery.Builder::setMinScore)
            .with(FUNCTION.within(score ->
                    score.getFunctionsCount() == 0 ? score.addFunctionsBuilder() : score.getFunctionsBuilder(0)))
            .then(FunctionScoreQueries::readFunctions);

    static final QueryType TYPE = QueryType.of(
            "function_score",
            "{'query': {'match': {'title': 't1 new'}}}",
            query -> query.getFunctionScoreBuilder().setQuery(Queries.matchAll()),
            MEMBERS);

    private FunctionScoreQueries() {}

    private static <B> Members<ScoreFunction.Builder> function(
            String name, String example, Function<ScoreFunction.Builder, B> start, Members<B> members) {
        return new Members<ScoreFunction.Builder>()
                .optional(name, MemberType.json("object", example), (function, body, place) -> {
                    if (hasKind(function)) {
                        throw body.malformed(FAILED + "already found function, now encountering [" + name
                                + "]. use [functions] array if you want to define several functions.");
                    }
                    if (!body.isObject()) {
                        throw body.malformed("[" + name + "] malformed, expected START_OBJECT");
                    }
                    members.read(start.apply(function), body, place);
                });
    }

    /** Only date fields have a default origin. "now" also marks the request as dependent on the time. */
    private static Members<ScoreFunction.Builder> decay(Decay.Shape shape) {
        return function(
                LowerCase.of(shape.name()),
                "{'price': {'origin': 9, 'scale': 20, 'offset': 1, 'decay': 0.3}}",
                function -> function.getDecayBuilder()
                        .setShape(shape)
                        .setDecay(DEFAULT_DECAY)
                        .setOrigin(Value.newBuilder().setStringValue("now")),
                DECAY);
    }

    private static boolean hasKind(ScoreFunction.Builder function) {
        return function.getKindCase() != ScoreFunction.KindCase.KIND_NOT_SET;
    }

    private static void readFunctions(FunctionScoreQuery.Builder score, Json body, Place place) {
        Json functions = body.members().get("functions");
        if (functions != null) {
            body.members().keySet().stream().filter(FUNCTION::has).findFirst().ifPresent(key -> {
                throw body.malformed(FAILED + "already found [functions] array, now encountering [" + key + "].");
            });
            for (Json each : functions.asList()) {
                if (!each.isObject()) {
                    throw each.malformed(
                            "failed to parse [function_score]. malformed query, expected a [START_OBJECT] while "
                                    + "parsing functions but got a ["
                                    + each.kind().token() + "] instead");
                }
                LISTED.read(score.addFunctionsBuilder(), each, place);
            }
        }
        if (score.getFunctionsCount() == 1 && matchesAll(score.getFunctions(0))) {
            score.setScoreMode(ScoreMode.SCORE_MULTIPLY); // an average would cancel the weight of a single function
        }
    }

    private static boolean matchesAll(ScoreFunction function) {
        return !function.hasFilter() || function.getFilter().hasMatchAll();
    }

    /** A number, a date or a point. */
    private static Value origin(Json value) {
        return value.isScalar() ? value.asValue() : GeoPoints.parseAsValue(value);
    }

    private static double decayFactor(Json value) {
        double factor = value.asDouble();
        if (!(factor > 0 && factor < 1)) {
            throw value.invalid("decay must be in range (0..1)");
        }
        return factor;
    }

    private static int seed(Json value) {
        if (value.isString()) {
            return value.text().hashCode();
        }
        long seed = value.asLong();
        return (int) seed == seed ? (int) seed : Long.hashCode(seed);
    }
}
