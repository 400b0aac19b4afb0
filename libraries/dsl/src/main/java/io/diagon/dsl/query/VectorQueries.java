package io.diagon.dsl.query;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.dsl.declaration.MemberType.FLOAT;
import static io.diagon.dsl.declaration.MemberType.INTEGER;
import static io.diagon.dsl.declaration.QueryParameters.FROM_ONE;
import static io.diagon.error.ErrorCode.ILLEGAL_ARGUMENT;

import io.diagon.dsl.SpaceTypes;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.dsl.json.Json;
import io.diagon.index.SemanticFields;
import io.diagon.protocol.mapping.SemanticMapping;
import io.diagon.protocol.query.KnnQuery;
import io.diagon.protocol.query.KnnScore;
import io.diagon.protocol.query.NestedQuery;
import io.diagon.protocol.query.Query;
import java.util.List;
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

    private static final String NEEDS_LIMIT = "[<type>] requires exactly one of k, distance or score to be set";

    private static final Members<KnnQuery.Builder> SHARED = new Members<KnnQuery.Builder>()
            .optional(
                    "k",
                    INTEGER.unless(
                            k -> k.asInt() <= 0 || k.asInt() > MAX_K,
                            ILLEGAL_ARGUMENT,
                            "[<type>] requires k to be in the range (0, " + MAX_K + "]"),
                    KnnQuery.Builder::setK)
            .optional(
                    "max_distance",
                    FLOAT.like()
                            .unless(
                                    value -> !Float.isFinite(value.asFloat()),
                                    ILLEGAL_ARGUMENT,
                                    "[<type>] requires max_distance to be finite"),
                    KnnQuery.Builder::setMaxDistance)
            .optional(
                    "min_score",
                    FLOAT.like()
                            .unless(
                                    value -> !(value.asFloat() > 0),
                                    ILLEGAL_ARGUMENT,
                                    "[<type>] requires minScore to be greater than 0"),
                    KnnQuery.Builder::setMinScore)
            .optional("filter", CompoundQueries.QUERY, KnnQuery.Builder::setFilter)
            .object(
                    "method_parameters",
                    new Members<KnnQuery.Builder>().optional("ef_search", FROM_ONE, KnnQuery.Builder::setEfSearch))
            .optional(
                    "rescore",
                    MemberType.json("boolean or object", "true", "{'oversample_factor': 2}"),
                    (knn, value) -> readRescore(value, knn))
            .optional("expand_nested_docs", BOOLEAN, KnnQuery.Builder::setExpandNestedDocs)
            .optional("ignore_unmapped", BOOLEAN, KnnQuery.Builder::setIgnoreUnmapped)
            .then(VectorQueries::complete);

    static final List<QueryType> TYPES = List.of(
            QueryType.onField(
                    "knn",
                    "{'vector': {'vector': [1, 2], 'k': 3}}",
                    "",
                    VectorQueries::start,
                    SHARED.required(
                                    "vector",
                                    MemberType.json("numbers"),
                                    (knn, vector) -> readVector(vector, knn::addVector))
                            .check(
                                    knn -> knn.getLimitCase() != KnnQuery.LimitCase.LIMIT_NOT_SET,
                                    ILLEGAL_ARGUMENT,
                                    NEEDS_LIMIT)),
            QueryType.onField(
                    "neural",
                    "{'plot': {'query_text': 'a new shoe'}}",
                    "",
                    VectorQueries::start,
                    SHARED.deferred("query_text", MemberType.text("text"))
                            .deferred("model_id", MemberType.json("name of a model"))
                            .then(VectorQueries::embed)));

    private VectorQueries() {}

    private static KnnQuery.Builder start(Query.Builder query, String field) {
        return query.getKnnBuilder().setField(field);
    }

    private static void complete(KnnQuery.Builder knn, Json options, Place place) {
        long limits = Stream.of("k", "max_distance", "min_score")
                .filter(options.members()::containsKey)
                .count();
        require(limits <= 1, options, place.describe(NEEDS_LIMIT));
        require(
                limits == 0 || knn.hasK() || options.find("rescore").isEmpty(),
                options,
                "[rescore] is not allowed together with [max_distance] or [min_score]");
        knn.setIndexEfSearch(place.context().vectors().efSearch());
    }

    /** A {@code neural} query becomes a {@code knn} query with the embedding of the text. */
    private static void embed(KnnQuery.Builder knn, Json options, Place place) {
        String field = knn.getField();
        Set<SemanticMapping> definitions = place.context().fields().semantic(field);
        if (definitions.size() > 1) {
            throw options.invalid(
                    "the indices have different models or chunking for the semantic field [" + field + "]");
        }
        SemanticMapping semantic = definitions.stream().findAny().orElse(null);

        if (knn.getLimitCase() == KnnQuery.LimitCase.LIMIT_NOT_SET) {
            knn.setK(DEFAULT_NEURAL_K);
        }
        String model = options.textOr("model_id", searchModel(semantic));
        for (float value : place.context()
                .vectors()
                .embed(model, options.required("query_text").asText())) {
            knn.addVector(value);
        }
        if (semantic == null) {
            return;
        }
        String parent = field + SemanticFields.SUFFIX + (semantic.getChunking() ? "." + SemanticFields.CHUNKS : "");
        knn.setField(parent + "." + SemanticFields.EMBEDDING).setIgnoreUnmapped(true);
        if (semantic.getChunking()) {
            place.query()
                    .setNested(NestedQuery.newBuilder()
                            .setPath(parent)
                            .setScoreMode(NestedQuery.ScoreMode.SCORE_MAX)
                            .setIgnoreUnmapped(true)
                            .setQuery(Query.newBuilder().setKnn(knn)));
        }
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
            throw script.invalid(
                    "Unknown script name " + script.required("source").asText());
        }
        Json parameters = script.required("params");
        KnnScore.Builder score = KnnScore.newBuilder()
                .setField(parameters.required("field").asText())
                .setSpaceType(SpaceTypes.parse(parameters.required("space_type").asText(), ILLEGAL_ARGUMENT));
        readVector(parameters.required("query_value"), score::addVector);
        return score.build();
    }

    private static void readVector(Json vector, Consumer<Float> add) {
        if (vector.elements().isEmpty()) {
            throw vector.invalid("[knn] field 'vector' requires to be non-null and non-empty");
        }
        vector.elements().forEach(value -> add.accept(value.asFloat()));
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

    private static void require(boolean isValid, Json at, String reason) {
        if (!isValid) {
            throw at.invalid(reason);
        }
    }
}
