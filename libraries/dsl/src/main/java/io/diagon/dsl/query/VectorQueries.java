package io.diagon.dsl.query;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.SpaceTypes;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.SemanticFields;
import io.diagon.protocol.mapping.SemanticMapping;
import io.diagon.protocol.query.KnnQuery;
import io.diagon.protocol.query.KnnScore;
import io.diagon.protocol.query.NestedQuery;
import io.diagon.protocol.query.Query;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses {@code knn}, {@code neural} and the script {@code knn_score}. The shards compare the vector with the field.
 */
final class VectorQueries {
    private static final int MAX_K = 10_000;
    private static final int DEFAULT_NEURAL_K = 10;

    private VectorQueries() {}

    static Query knn(Json body, QueryContext context) {
        String field = fieldOf("knn", body);
        Json options = body.required(field);
        Query.Builder query = read("knn", options.with("vector", null), context);
        KnnQuery.Builder knn = query.getKnnBuilder().setField(field);
        readVector(options.required("vector"), knn::addVector);
        if (knn.getLimitCase() == KnnQuery.LimitCase.LIMIT_NOT_SET) {
            throw needsOneLimit("knn", options);
        }
        return query.build();
    }

    /** Becomes a {@code knn} query with the embedding of the text. */
    static Query neural(Json body, QueryContext context) {
        String field = fieldOf("neural", body);
        Json options = body.required(field);
        Set<SemanticMapping> definitions = context.fields().semantic(field);
        if (definitions.size() > 1) {
            throw options.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "the indices have different models or chunking for the semantic field [" + field + "]");
        }
        SemanticMapping semantic = definitions.stream().findAny().orElse(null);
        Query.Builder query = read("neural", options.with("query_text", null).with("model_id", null), context);
        KnnQuery.Builder knn = query.getKnnBuilder().setField(field);
        if (knn.getLimitCase() == KnnQuery.LimitCase.LIMIT_NOT_SET) {
            knn.setK(DEFAULT_NEURAL_K);
        }
        String model = options.find("model_id").map(Json::asText).orElse(searchModel(semantic));
        for (float value :
                context.vectors().embed(model, options.required("query_text").asText())) {
            knn.addVector(value);
        }
        if (semantic == null) {
            return query.build();
        }
        String parent = field + SemanticFields.SUFFIX + (semantic.getChunking() ? "." + SemanticFields.CHUNKS : "");
        knn.setField(parent + "." + SemanticFields.EMBEDDING).setIgnoreUnmapped(true);
        if (semantic.getChunking()) {
            query.setNested(NestedQuery.newBuilder()
                    .setPath(parent)
                    .setScoreMode(NestedQuery.ScoreMode.SCORE_MAX)
                    .setIgnoreUnmapped(true)
                    .setQuery(Query.newBuilder().setKnn(knn)));
        }
        return query.build();
    }

    private static String searchModel(@Nullable SemanticMapping semantic) {
        if (semantic == null) {
            return SemanticFields.BUILT_IN_MODEL;
        }
        return semantic.getSearchModelId().isEmpty() ? semantic.getModelId() : semantic.getSearchModelId();
    }

    static boolean isKnnScore(Json script) {
        return script.find("lang").filter(lang -> lang.text().equals("knn")).isPresent();
    }

    static KnnScore knnScore(Json script) {
        script.allowOnly("script", "lang", "source", "params");
        if (!script.required("source").asText().equals("knn_score")) {
            throw script.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "Unknown script name " + script.required("source").asText());
        }
        Json parameters = script.required("params");
        KnnScore.Builder score = KnnScore.newBuilder()
                .setField(parameters.required("field").asText())
                .setSpaceType(SpaceTypes.parse(parameters.required("space_type").asText(), ErrorCode.ILLEGAL_ARGUMENT));
        readVector(parameters.required("query_value"), score::addVector);
        return score.build();
    }

    private static String fieldOf(String name, Json body) {
        if (body.members().size() != 1
                || !body.members().values().iterator().next().isObject()) {
            throw body.error(
                    ErrorCode.PARSING, "[" + name + "] requires exactly one field with an object of parameters");
        }
        return body.members().keySet().iterator().next();
    }

    private static void readVector(Json vector, Consumer<Float> add) {
        if (vector.elements().isEmpty()) {
            throw vector.error(
                    ErrorCode.ILLEGAL_ARGUMENT, "[knn] field 'vector' requires to be non-null and non-empty");
        }
        vector.elements().forEach(value -> add.accept(value.asFloat()));
    }

    /** Reads the parameters that both queries have. */
    private static Query.Builder read(String name, Json options, QueryContext context) {
        if (Stream.of("k", "max_distance", "min_score")
                        .filter(options.members()::containsKey)
                        .count()
                > 1) {
            throw needsOneLimit(name, options);
        }
        Query.Builder query = Query.newBuilder();
        KnnQuery.Builder knn =
                query.getKnnBuilder().setIndexEfSearch(context.vectors().efSearch());
        options.members().forEach((key, value) -> {
            switch (key) {
                case "k" -> {
                    require(
                            value.asInt() > 0 && value.asInt() <= MAX_K,
                            value,
                            "[" + name + "] requires k to be in the range (0, " + MAX_K + "]");
                    knn.setK(value.asInt());
                }
                case "max_distance" -> {
                    require(
                            Float.isFinite(value.asFloat()),
                            value,
                            "[" + name + "] requires max_distance to be finite");
                    knn.setMaxDistance(value.asFloat());
                }
                case "min_score" -> {
                    require(value.asFloat() > 0, value, "[" + name + "] requires minScore to be greater than 0");
                    knn.setMinScore(value.asFloat());
                }
                case "filter" -> knn.setFilter(QueryParser.parseNested(value, context));
                case "method_parameters" -> {
                    value.allowOnly(key, "ef_search");
                    value.find("ef_search")
                            .ifPresent(efSearch -> knn.setEfSearch(QueryParameters.positive(efSearch, "ef_search")));
                }
                case "rescore" -> {
                    require(
                            Stream.of("max_distance", "min_score").noneMatch(options.members()::containsKey),
                            value,
                            "[rescore] is not allowed together with [max_distance] or [min_score]");
                    readRescore(value, knn);
                }
                case "expand_nested_docs" -> knn.setExpandNestedDocs(value.asBoolean());
                case "ignore_unmapped" -> knn.setIgnoreUnmapped(value.asBoolean());
                default -> QueryParameters.requireBoostOrName(name, key, value, query);
            }
        });
        return query;
    }

    /** Scores are always exact, so only the factor has an effect. */
    private static void readRescore(Json rescore, KnnQuery.Builder knn) {
        if (!rescore.isObject()) {
            var _ = rescore.asBoolean();
            return;
        }
        rescore.allowOnly("rescore", "oversample_factor");
        rescore.find("oversample_factor").ifPresent(factor -> {
            require(
                    factor.asFloat() >= 1 && factor.asFloat() <= 100,
                    factor,
                    "[oversample_factor] must be between 1 and 100");
            knn.setOversampleFactor(factor.asFloat());
        });
    }

    private static SearchException needsOneLimit(String name, Json options) {
        return options.error(
                ErrorCode.ILLEGAL_ARGUMENT, "[" + name + "] requires exactly one of k, distance or score to be set");
    }

    private static void require(boolean isValid, Json at, String reason) {
        if (!isValid) {
            throw at.error(ErrorCode.ILLEGAL_ARGUMENT, reason);
        }
    }
}
