package io.diagon.dsl.query;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.RankFeatureQuery;
import java.util.Set;

/** Parses the {@code rank_feature} query. The shards check the ranges of its parameters. */
final class RankFeatureQueries {
    private RankFeatureQueries() {}

    static Query rankFeature(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        RankFeatureQuery.Builder feature = RankFeatureQuery.newBuilder();
        body.members().forEach((key, value) -> {
            switch (key) {
                case "field" -> feature.setField(value.asText());
                case "saturation", "log", "sigmoid", "linear" -> {}
                default -> {
                    if (!QueryParameters.readBoostOrName(key, value, query)) {
                        throw value.error(ErrorCode.PARSING, "[feature] unknown field [" + key + "]");
                    }
                }
            }
        });
        if (feature.getField().isEmpty()) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "Required [field]");
        }
        if (body.members().keySet().stream()
                        .filter(Set.of("saturation", "log", "sigmoid", "linear")::contains)
                        .count()
                > 1) {
            throw body.error(
                    ErrorCode.ILLEGAL_ARGUMENT, "Can only specify one of [log], [saturation], [sigmoid] and [linear]");
        }
        body.members().forEach((key, value) -> {
            switch (key) {
                case "saturation" -> readFunction(key, value, Set.of(), feature);
                case "log" ->
                    readFunction(
                            key, value, Set.of("scaling_factor"), feature.setFunction(RankFeatureQuery.Function.LOG));
                case "sigmoid" ->
                    readFunction(
                            key,
                            value,
                            Set.of("pivot", "exponent"),
                            feature.setFunction(RankFeatureQuery.Function.SIGMOID));
                case "linear" ->
                    readFunction(key, value, Set.of(), feature.setFunction(RankFeatureQuery.Function.LINEAR));
                default -> {}
            }
        });
        return query.setRankFeature(feature).build();
    }

    private static void readFunction(
            String name, Json function, Set<String> required, RankFeatureQuery.Builder feature) {
        if (!function.isObject()) {
            throw function.error(
                    ErrorCode.PARSING,
                    "[feature] " + name + " doesn't support values of type: "
                            + function.kind().token());
        }
        function.members().forEach((key, value) -> {
            if (!required.contains(key) && !(name.equals("saturation") && key.equals("pivot"))) {
                throw value.error(ErrorCode.PARSING, "[" + name + "] unknown field [" + key + "]");
            }
            switch (key) {
                case "pivot" -> feature.setPivot(value.asFloat());
                case "scaling_factor" -> feature.setScalingFactor(value.asFloat());
                default -> feature.setExponent(value.asFloat());
            }
        });
        for (String key : required) {
            if (!function.members().containsKey(key)) {
                throw function.error(ErrorCode.ILLEGAL_ARGUMENT, "Required [" + key + "]");
            }
        }
    }
}
