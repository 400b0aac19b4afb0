package io.diagon.dsl.query;

import static io.diagon.dsl.declaration.MemberType.FLOAT;
import static io.diagon.dsl.declaration.QueryParameters.FIELD;

import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.RankFeatureQuery;
import io.diagon.protocol.query.RankFeatureQuery.Function;
import io.diagon.text.LowerCase;

/** The {@code rank_feature} query. The shards check the ranges of its parameters. */
final class RankFeatureQueries {

    private static final Members<RankFeatureQuery.Builder> NONE = new Members<>();
    private static final Members<RankFeatureQuery.Builder> FUNCTIONS = function(
                    Function.SATURATION,
                    "{'pivot': 2}",
                    NONE.optional("pivot", FLOAT, RankFeatureQuery.Builder::setPivot))
            .with(function(
                    Function.LOG,
                    "{'scaling_factor': 2}",
                    NONE.required("scaling_factor", FLOAT, RankFeatureQuery.Builder::setScalingFactor)))
            .with(function(
                    Function.SIGMOID,
                    "{'pivot': 2, 'exponent': 0.5}",
                    NONE.required("pivot", FLOAT, RankFeatureQuery.Builder::setPivot)
                            .required("exponent", FLOAT, RankFeatureQuery.Builder::setExponent)))
            .with(function(Function.LINEAR, "{}", NONE));

    static final QueryType TYPE = QueryType.of(
            "rank_feature",
            "{'field': 'rank'}",
            Query.Builder::getRankFeatureBuilder,
            NONE.required("field", FIELD, RankFeatureQuery.Builder::setField)
                    .with(FUNCTIONS)
                    .refusing("[feature] unknown field [<key>]")
                    .then((_, body, _) -> {
                        if (body.members().keySet().stream()
                                        .filter(FUNCTIONS::has)
                                        .count()
                                > 1) {
                            throw body.invalid("Can only specify one of [log], [saturation], [sigmoid] and [linear]");
                        }
                    }));

    private RankFeatureQueries() {}

    private static Members<RankFeatureQuery.Builder> function(
            Function function, String example, Members<RankFeatureQuery.Builder> parameters) {
        return NONE.optional(
                LowerCase.of(function.name()),
                MemberType.json("object", example),
                (feature, value, place) -> parameters.read(feature.setFunction(function), value, place));
    }
}
