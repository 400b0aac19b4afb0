package io.diagon.dsl.aggregation;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.dsl.declaration.MemberType.COUNT;
import static io.diagon.dsl.declaration.MemberType.NUMBER;
import static io.diagon.dsl.declaration.MemberType.POSITIVE;
import static io.diagon.dsl.declaration.MemberType.TIME_ZONE;

import com.google.common.math.IntMath;
import io.diagon.dsl.aggregation.type.AggregationType;
import io.diagon.dsl.aggregation.type.BucketOrders;
import io.diagon.dsl.aggregation.type.Input;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.query.QueryParser;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.aggregation.AdjacencyMatrix;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.KeySource;
import io.diagon.protocol.aggregation.Significance;
import io.diagon.protocol.aggregation.TermsAggregation;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.script.Script;
import io.diagon.text.UpperCase;
import java.util.TreeMap;

/** The aggregations with a bucket for each term, or for each combination of terms or filters. */
final class TermsAggregations {
    private static final int DEFAULT_SIZE = 10;
    private static final int MAX_RARE_DOC_COUNT = 100;
    private static final double MIN_PRECISION = 0.00001;
    private static final String EXAMPLE = "{'field': 'tag'}";

    static final Members<TermsAggregation.Builder> SIZES = new Members<TermsAggregation.Builder>()
            .optional("size", POSITIVE, TermsAggregation.Builder::setSize)
            .optional("shard_size", POSITIVE.like("20"), TermsAggregation.Builder::setShardSize);
    private static final Members<TermsAggregation.Builder> COUNTS = SIZES.optional(
                    "min_doc_count", COUNT.like("2"), TermsAggregation.Builder::setMinDocCount)
            .optional("shard_min_doc_count", COUNT, TermsAggregation.Builder::setShardMinDocCount);
    private static final Members<TermsAggregation.Builder> ORDERED = COUNTS.optional(
                    "order",
                    BucketOrders.ORDER.where(orders -> !orders.isEmpty(), "an order"),
                    (terms, orders) -> terms.clearOrder().addAllOrder(orders))
            .optional("show_term_doc_count_error", BOOLEAN, TermsAggregation.Builder::setShowTermDocCountError)
            .withoutEffect("collect_mode", MemberType.oneOf("depth_first", "breadth_first"), Input.OWN_ALGORITHM)
            .then((terms, _, _) -> terms.setShardSize(shardSize(terms)));
    private static final Members<TermsAggregation.Builder> FILTERED = new Members<TermsAggregation.Builder>()
            .optional(
                    "include",
                    MemberType.json(
                            "regex, terms or partition", "'t[01]'", "['t1']", "{'partition': 0, 'num_partitions': 2}"),
                    (terms, value) -> IncludeExclude.include(value, terms))
            .optional(
                    "exclude",
                    MemberType.json("regex or terms", "'t[01]'", "['t1']"),
                    (terms, value) -> IncludeExclude.exclude(value, terms));
    private static final Members<TermsAggregation.Builder> HINT = new Members<TermsAggregation.Builder>()
            .withoutEffect("execution_hint", MemberType.text("text", "map", "global_ordinals"), Input.OWN_ALGORITHM);

    static final AggregationType TERMS = AggregationType.of(
            "terms",
            EXAMPLE,
            Input.KEYS
                    .members(TermsAggregation.Builder::getSourceBuilder)
                    .with(ORDERED)
                    .with(FILTERED)
                    .with(HINT)
                    .then((terms, _, place) -> Input.inferValueType(terms.getSourceBuilder(), place.context())),
            each -> mostFrequent(each, 1));

    private static final Members<KeySource.Builder> KEY_SOURCE = Input.KEYS
            .members(KeySource.Builder::getTermsBuilder)
            .optional("time_zone", TIME_ZONE, KeySource.Builder::setTimeZone)
            .then((source, _, place) -> Input.inferValueType(source.getTermsBuilder(), place.context()));

    static final AggregationType MULTI_TERMS = AggregationType.of(
            "multi_terms",
            "{'terms': [{'field': 'tag'}, {'field': 'stock'}]}",
            ORDERED.optional(
                            "terms",
                            MemberType.json("fields with their options"),
                            (terms, sources, place) -> sources.asList()
                                    .forEach(source -> KEY_SOURCE.read(
                                            terms.addKeySourcesBuilder(), source, place.enter("field_config"))))
                    .then(TermsAggregations::requireTwoSources),
            each -> mostFrequent(each, 1));

    static final AggregationType RARE_TERMS = AggregationType.of(
            "rare_terms",
            EXAMPLE,
            Input.KEYS
                    .members(TermsAggregation.Builder::getSourceBuilder)
                    .with(FILTERED)
                    .optional(
                            "max_doc_count",
                            POSITIVE.like("9")
                                    .where(count -> count <= MAX_RARE_DOC_COUNT, "smaller than " + MAX_RARE_DOC_COUNT),
                            TermsAggregation.Builder::setMaxDocCount)
                    .withoutEffect(
                            "precision",
                            NUMBER.like("0.01").where(rate -> rate >= MIN_PRECISION, "greater than 0.00001"),
                            "The counts are exact.")
                    .then(TermsAggregations::refuseDecimals),
            each -> allBuckets(each, "_count").setMaxDocCount(1));

    private static final Members<TermsAggregation.Builder> SIGNIFICANT = Input.INDEXED_KEYS
            .members(TermsAggregation.Builder::getSourceBuilder)
            .with(COUNTS)
            .with(FILTERED)
            .with(significance().within(TermsAggregation.Builder::getSignificanceBuilder))
            .then((terms, _, _) -> {
                terms.getSignificanceBuilder();
                // A term that is significant on a shard may be rare there, so shards return twice as many as for terms.
                terms.setShardSize(
                        terms.getShardSize() == 0 ? IntMath.saturatedMultiply(2, shardSize(terms)) : shardSize(terms));
                terms.setShardMinDocCount(Math.max(1, terms.getShardMinDocCount()));
            });

    static final AggregationType SIGNIFICANT_TERMS =
            AggregationType.of("significant_terms", EXAMPLE, SIGNIFICANT.with(HINT), each -> mostFrequent(each, 3));

    static final AggregationType SIGNIFICANT_TEXT = AggregationType.of(
            "significant_text",
            "{'field': 'title'}",
            SIGNIFICANT
                    .without("missing")
                    .without("script")
                    .optional("filter_duplicate_text", BOOLEAN, TermsAggregation.Builder::setFilterDuplicateText),
            each -> mostFrequent(each, 3).setSignificantText(true));

    static final AggregationType ADJACENCY_MATRIX = AggregationType.of(
            "adjacency_matrix",
            "{'filters': {'a': {'match_all': {}}, 'b': {'term': {'tag': 't1'}}}}",
            new Members<AdjacencyMatrix.Builder>()
                    .deferred("filters", MemberType.json("queries by name"))
                    .optional("separator", MemberType.text("text", "+"), AdjacencyMatrix.Builder::setSeparator)
                    .optional("show_only_intersecting", BOOLEAN, AdjacencyMatrix.Builder::setOnlyIntersections)
                    .then(TermsAggregations::readFilters),
            each -> allBuckets(each, "_key").getAdjacencyMatrixBuilder().setSeparator("&"));

    private TermsAggregations() {}

    static TermsAggregation.Builder mostFrequent(Aggregation.Builder aggregation, int minDocCount) {
        return aggregation
                .getTermsBuilder()
                .setSize(DEFAULT_SIZE)
                .setMinDocCount(minDocCount)
                .addOrder(BucketOrders.order("_count", false));
    }

    /** The response has every bucket with documents. */
    private static TermsAggregation.Builder allBuckets(Aggregation.Builder aggregation, String ascending) {
        return aggregation
                .getTermsBuilder()
                .setSize(Integer.MAX_VALUE)
                .setShardSize(Integer.MAX_VALUE)
                .setMinDocCount(1)
                .addOrder(BucketOrders.order(ascending, true));
    }

    private static Members<Significance.Builder> significance() {
        Members<Significance.Builder> plain = new Members<Significance.Builder>()
                .then((significance, _, place) ->
                        significance.setHeuristic(Significance.Heuristic.valueOf(UpperCase.of(place.key()))));
        Members<Significance.Builder> gnd = plain.optional(
                "background_is_superset",
                BOOLEAN.map(isSuperset -> !isSuperset),
                Significance.Builder::setSeparateBackground);
        Members<Significance.Builder> twoSided =
                gnd.optional("include_negatives", BOOLEAN, Significance.Builder::setIncludeNegatives);
        return new Members<Significance.Builder>()
                .optional(
                        "background_filter",
                        MemberType.json("query", "{'match_all': {}}"),
                        (significance, query, place) ->
                                significance.setBackground(QueryParser.parse(query, place.context())))
                .object("jlh", plain)
                .object("percentage", plain)
                .object("gnd", gnd)
                .object("chi_square", twoSided)
                .object("mutual_information", twoSided)
                .object(
                        "script_heuristic",
                        plain.required(
                                "script",
                                MemberType.script(Script.Context.SCRIPT_HEURISTIC)
                                        .like("'params._subset_freq'"),
                                (significance, script) -> {
                                    RequestScope.current().preferWorker(); // the reduce runs the script too
                                    significance.setScript(script);
                                }));
    }

    private static void requireTwoSources(TermsAggregation.Builder terms, Json body, Place place) {
        int sources = terms.getKeySourcesCount();
        if (sources < 2) {
            throw body.invalid("multi term aggregation must has at least 2 terms. Found [" + sources + "] in ["
                    + place.name() + "]" + (sources == 1 ? " Use terms aggregation for single term aggregation" : ""));
        }
    }

    private static void refuseDecimals(TermsAggregation.Builder terms, Json body, Place place) {
        FieldType type = place.context().fields().type(terms.getSource().getField());
        if (type == FieldType.DOUBLE
                || type == FieldType.FLOAT
                || type == FieldType.HALF_FLOAT
                || type == FieldType.SCALED_FLOAT) {
            throw body.invalid("RareTerms aggregation does not support floating point fields.");
        }
    }

    private static void readFilters(AdjacencyMatrix.Builder matrix, Json body, Place place) {
        Json value = body.members().getOrDefault("filters", Json.EMPTY_OBJECT);
        if (!value.isObject()) {
            throw value.invalid("[filters] doesn't support arrays. Use a single object with multiple fields.");
        }
        new TreeMap<>(value.members())
                .forEach((filter, query) -> matrix.addKeys(filter)
                        .addFilters(QueryParser.parseMember("adjacency_matrix", "filters", query, place.context())));
        if (matrix.getFiltersCount() == 0) {
            throw body.invalid("[" + place.name() + "] is missing : filters parameter");
        }
    }

    /**
     * Each shard returns more terms than requested, so that a term that is frequent only in the sum of all shards is
     * rarely missed.
     */
    static int shardSize(TermsAggregation.Builder terms) {
        int size = terms.getSize();
        if (terms.getShardSize() != 0) {
            return Math.max(size, terms.getShardSize());
        }
        boolean byKey = terms.getOrder(0).getPath().equals("_key");
        return byKey ? size : (int) Math.min(Integer.MAX_VALUE, (long) (size * 1.5 + 10));
    }
}
