package io.diagon.dsl.aggregation;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.ClosestName;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.query.QueryParser;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.aggregation.AdjacencyMatrix;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.Significance;
import io.diagon.protocol.aggregation.TermsAggregation;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.script.Script;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/** Parses {@code terms} and {@code significant_terms}. */
final class TermsAggregations {
    private static final int DEFAULT_SIZE = 10;
    private static final int MAX_RARE_DOC_COUNT = 100;
    private static final double MIN_PRECISION = 0.00001;
    private static final List<String> SIGNIFICANT_TERMS =
            List.of("field", "size", "shard_size", "min_doc_count", "shard_min_doc_count", "background_filter", "jlh");

    private TermsAggregations() {}

    static TermsAggregation.Builder builder(int minDocCount) {
        return TermsAggregation.newBuilder()
                .setSize(DEFAULT_SIZE)
                .setMinDocCount(minDocCount)
                .addOrder(BucketOrderParser.order("_count", false));
    }

    static void terms(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        TermsAggregation.Builder terms = builder(1);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "order" -> terms.clearOrder().addAllOrder(BucketOrderParser.parse(value));
                case "show_term_doc_count_error" -> terms.setShowTermDocCountError(value.asBoolean());
                default -> {
                    if (!readCommon(key, value, name, terms)) {
                        throw AggregationParameters.unknownField("terms", key, value);
                    }
                }
            }
        });
        AggregationParameters.requireField(body, terms.getSourceBuilder());
        AggregationParameters.inferValueType(terms.getSourceBuilder(), context);
        if (terms.getOrderCount() == 0) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "[order] must not be empty in [" + name + "]");
        }
        terms.setShardSize(shardSize(terms));
        aggregation.setTerms(terms);
    }

    static void significantTerms(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        significant("significant_terms", name, body, builder(3), aggregation, context);
    }

    static void significantText(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        significant("significant_text", name, body, builder(3).setSignificantText(true), aggregation, context);
    }

    private static void significant(
            String type,
            String name,
            Json body,
            TermsAggregation.Builder terms,
            Aggregation.Builder aggregation,
            QueryContext context) {
        terms.getSignificanceBuilder();
        body.members().forEach((key, value) -> {
            switch (key) {
                case "filter_duplicate_text" -> {
                    if (!terms.getSignificantText()) {
                        throw AggregationParameters.unknownField(type, key, value);
                    }
                    terms.setFilterDuplicateText(value.asBoolean());
                }
                case "background_filter" ->
                    terms.getSignificanceBuilder().setBackground(QueryParser.parse(value, context));
                case "jlh", "mutual_information", "chi_square", "gnd", "percentage" ->
                    heuristic(key, value, terms.getSignificanceBuilder());
                case "script_heuristic" -> {
                    value.allowOnly(key, "script");
                    terms.getSignificanceBuilder()
                            .setHeuristic(Significance.Heuristic.SCRIPT_HEURISTIC)
                            .setScript(context.script(value.required("script"), Script.Context.SCRIPT_HEURISTIC));
                }
                default -> {
                    if (!readCommon(key, value, name, terms)) {
                        throw value.error(
                                ErrorCode.PARSING,
                                "[" + type + "] unknown field [" + key + "]"
                                        + ClosestName.hint(key, SIGNIFICANT_TERMS));
                    }
                }
            }
        });
        AggregationParameters.requireField(body, terms.getSourceBuilder());
        // A term that is significant on a shard may be rare there, so shards return twice as many as for terms.
        terms.setShardSize(terms.getShardSize() == 0 ? 2 * shardSize(terms) : shardSize(terms));
        terms.setShardMinDocCount(Math.max(1, terms.getShardMinDocCount()));
        aggregation.setTerms(terms);
    }

    private static void heuristic(String name, Json body, Significance.Builder significance) {
        significance.setHeuristic(Significance.Heuristic.valueOf(name.toUpperCase(Locale.ROOT)));
        boolean isTwoSided = name.equals("mutual_information") || name.equals("chi_square");
        body.members().forEach((key, value) -> {
            if (key.equals("include_negatives") && isTwoSided) {
                significance.setIncludeNegatives(value.asBoolean());
            } else if (key.equals("background_is_superset") && (isTwoSided || name.equals("gnd"))) {
                significance.setSeparateBackground(!value.asBoolean());
            } else {
                throw value.error(ErrorCode.PARSING, "[" + name + "] unknown field [" + key + "]");
            }
        });
    }

    static void rareTerms(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        TermsAggregation.Builder terms = allBuckets("_count").setMaxDocCount(1);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "max_doc_count" -> terms.setMaxDocCount(maxDocCount(value, name));
                case "precision" -> {
                    if (value.asDouble() < MIN_PRECISION) {
                        throw value.error(ErrorCode.ILLEGAL_ARGUMENT, "[precision] must be greater than 0.00001");
                    }
                }
                case "include" -> IncludeExclude.include(value, terms);
                case "exclude" -> IncludeExclude.exclude(value, terms);
                default -> {
                    if (!AggregationParameters.readValueSource(key, value, terms.getSourceBuilder())) {
                        throw AggregationParameters.unknownField("rare_terms", key, value);
                    }
                }
            }
        });
        AggregationParameters.requireField(body, terms.getSourceBuilder());
        FieldType type = context.fields().type(terms.getSource().getField());
        if (type == FieldType.DOUBLE
                || type == FieldType.FLOAT
                || type == FieldType.HALF_FLOAT
                || type == FieldType.SCALED_FLOAT) {
            throw body.error(
                    ErrorCode.ILLEGAL_ARGUMENT, "RareTerms aggregation does not support floating point fields.");
        }
        aggregation.setTerms(terms);
    }

    private static int maxDocCount(Json value, String name) {
        int count = AggregationParameters.positive(value, "max_doc_count", name);
        if (count > MAX_RARE_DOC_COUNT) {
            throw value.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "[max_doc_count] must be smaller than " + MAX_RARE_DOC_COUNT + " in [" + name + "]");
        }
        return count;
    }

    static void adjacencyMatrix(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        AdjacencyMatrix.Builder matrix = AdjacencyMatrix.newBuilder().setSeparator("&");
        body.members().forEach((key, value) -> {
            switch (key) {
                case "filters" -> {
                    if (!value.isObject()) {
                        throw value.error(
                                ErrorCode.ILLEGAL_ARGUMENT,
                                "[filters] doesn't support arrays. Use a single object with multiple fields.");
                    }
                    new TreeMap<>(value.members())
                            .forEach((filter, query) -> matrix.addKeys(filter)
                                    .addFilters(QueryParser.parseMember("adjacency_matrix", key, query, context)));
                }
                case "separator" -> matrix.setSeparator(value.asText());
                case "show_only_intersecting" -> matrix.setOnlyIntersections(value.asBoolean());
                default -> throw AggregationParameters.unknownField("adjacency_matrix", key, value);
            }
        });
        if (matrix.getFiltersCount() == 0) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "[" + name + "] is missing : filters parameter");
        }
        aggregation.setTerms(allBuckets("_key").setAdjacencyMatrix(matrix));
    }

    /** The response has every bucket with documents. */
    private static TermsAggregation.Builder allBuckets(String ascending) {
        return TermsAggregation.newBuilder()
                .setSize(Integer.MAX_VALUE)
                .setShardSize(Integer.MAX_VALUE)
                .setMinDocCount(1)
                .addOrder(BucketOrderParser.order(ascending, true));
    }

    /** Reads a parameter that both aggregations have. Returns false for others. */
    private static boolean readCommon(String key, Json value, String name, TermsAggregation.Builder terms) {
        switch (key) {
            case "include" -> IncludeExclude.include(value, terms);
            case "exclude" -> IncludeExclude.exclude(value, terms);
            default -> {
                return readSize(key, value, name, terms)
                        || AggregationParameters.readValueSource(key, value, terms.getSourceBuilder());
            }
        }
        return true;
    }

    /**
     * Reads a parameter that says which buckets are returned by their number or their documents. Returns false for
     * others.
     */
    static boolean readSize(String key, Json value, String name, TermsAggregation.Builder terms) {
        switch (key) {
            case "size" -> terms.setSize(AggregationParameters.positive(value, "size", name));
            case "shard_size" -> terms.setShardSize(AggregationParameters.positive(value, "shard_size", name));
            case "min_doc_count" ->
                terms.setMinDocCount(AggregationParameters.nonNegative(value, "min_doc_count", name));
            case "shard_min_doc_count" ->
                terms.setShardMinDocCount(AggregationParameters.nonNegative(value, "shard_min_doc_count", name));
            default -> {
                return false;
            }
        }
        return true;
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
