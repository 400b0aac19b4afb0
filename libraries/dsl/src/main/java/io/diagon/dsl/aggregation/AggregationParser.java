package io.diagon.dsl.aggregation;

import io.diagon.dsl.FieldCatalog.UnmappedType;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.BucketOrder;
import io.diagon.protocol.aggregation.NestedAggregation;
import io.diagon.protocol.aggregation.PipelineAggregation;
import io.diagon.protocol.aggregation.SamplerAggregation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Parses {@code aggs} with their sub-aggregations. New aggregation types are registered here. */
public final class AggregationParser {
    private static final int MAX_DEPTH = 20;
    /** The documents that {@code sampler} takes from each shard. */
    private static final int DEFAULT_SAMPLE = 100;

    private static final Pattern NAME = Pattern.compile("[^\\[\\]>]+");

    /** Parses the parameters of one aggregation type. */
    @FunctionalInterface
    private interface TypeParser {
        void parse(String name, Json body, Aggregation.Builder aggregation, QueryContext context);
    }

    private static final Map<String, TypeParser> TYPES = Map.ofEntries(
            Map.entry("terms", TermsAggregations::terms),
            Map.entry("significant_terms", TermsAggregations::significantTerms),
            Map.entry("composite", CompositeAggregations::composite),
            Map.entry("multi_terms", CompositeAggregations::multiTerms),
            Map.entry("significant_text", TermsAggregations::significantText),
            Map.entry("rare_terms", TermsAggregations::rareTerms),
            Map.entry("adjacency_matrix", TermsAggregations::adjacencyMatrix),
            Map.entry("sampler", AggregationParser::sampler),
            Map.entry("diversified_sampler", AggregationParser::diversifiedSampler),
            Map.entry("histogram", HistogramAggregations::histogram),
            Map.entry("date_histogram", HistogramAggregations::dateHistogram),
            Map.entry("auto_date_histogram", AutoHistogramAggregations::date),
            Map.entry("variable_width_histogram", AutoHistogramAggregations::variableWidth),
            Map.entry("range", RangeAggregations::range),
            Map.entry("date_range", RangeAggregations::dateRange),
            Map.entry("geo_distance", RangeAggregations::geoDistance),
            Map.entry("ip_range", IpRangeAggregations::ipRange),
            Map.entry("geohash_grid", GeoAggregations::geohashGrid),
            Map.entry("geotile_grid", GeoAggregations::geotileGrid),
            Map.entry("geo_bounds", GeoAggregations::bounds),
            Map.entry("geo_centroid", GeoAggregations::centroid),
            Map.entry("filters", RangeAggregations::filters),
            Map.entry("filter", RangeAggregations::filter),
            Map.entry("missing", RangeAggregations::missing),
            Map.entry("global", RangeAggregations::global),
            Map.entry("nested", AggregationParser::nested),
            Map.entry("reverse_nested", AggregationParser::reverseNested),
            Map.entry("children", (name, body, aggregation, context) -> join(name, body, aggregation, false)),
            Map.entry("parent", (name, body, aggregation, context) -> join(name, body, aggregation, true)),
            Map.entry("derivative", pipeline(PipelineAggregation.Type.DERIVATIVE)),
            Map.entry("cumulative_sum", pipeline(PipelineAggregation.Type.CUMULATIVE_SUM)),
            Map.entry("serial_diff", pipeline(PipelineAggregation.Type.SERIAL_DIFF)),
            Map.entry("moving_fn", pipeline(PipelineAggregation.Type.MOVING_FN)),
            Map.entry("moving_avg", pipeline(PipelineAggregation.Type.MOVING_AVG)),
            Map.entry("bucket_sort", pipeline(PipelineAggregation.Type.BUCKET_SORT)),
            Map.entry("bucket_script", pipeline(PipelineAggregation.Type.BUCKET_SCRIPT)),
            Map.entry("bucket_selector", pipeline(PipelineAggregation.Type.BUCKET_SELECTOR)),
            Map.entry("avg_bucket", pipeline(PipelineAggregation.Type.AVG_BUCKET)),
            Map.entry("min_bucket", pipeline(PipelineAggregation.Type.MIN_BUCKET)),
            Map.entry("max_bucket", pipeline(PipelineAggregation.Type.MAX_BUCKET)),
            Map.entry("sum_bucket", pipeline(PipelineAggregation.Type.SUM_BUCKET)),
            Map.entry("stats_bucket", pipeline(PipelineAggregation.Type.STATS_BUCKET)),
            Map.entry("extended_stats_bucket", pipeline(PipelineAggregation.Type.EXTENDED_STATS_BUCKET)),
            Map.entry("percentiles_bucket", pipeline(PipelineAggregation.Type.PERCENTILES_BUCKET)),
            Map.entry("percentile_ranks", MetricAggregations::percentileRanks),
            Map.entry("median_absolute_deviation", MetricAggregations::medianAbsoluteDeviation),
            Map.entry("weighted_avg", MetricAggregations::weightedAvg),
            Map.entry("string_stats", MetricAggregations::stringStats),
            Map.entry("matrix_stats", MetricAggregations::matrixStats),
            Map.entry("top_hits", TopHitsAggregations::topHits),
            Map.entry("scripted_metric", ScriptAggregations::scriptedMetric),
            Map.entry("avg", MetricAggregations::avg),
            Map.entry("min", MetricAggregations::min),
            Map.entry("max", MetricAggregations::max),
            Map.entry("sum", MetricAggregations::sum),
            Map.entry("value_count", MetricAggregations::valueCount),
            Map.entry("stats", MetricAggregations::stats),
            Map.entry("extended_stats", MetricAggregations::extendedStats),
            Map.entry("percentiles", MetricAggregations::percentiles),
            Map.entry("cardinality", MetricAggregations::cardinality));

    private AggregationParser() {}

    private static TypeParser pipeline(PipelineAggregation.Type type) {
        return (name, body, aggregation, context) ->
                aggregation.setPipeline(PipelineAggregations.parse(type, name, body, context));
    }

    /** The types of aggregations. */
    public static SortedSet<String> names() {
        return new TreeSet<>(TYPES.keySet());
    }

    /** Returns the aggregations of the response. Among those with the same parent, pipeline aggregations come last. */
    public static List<Aggregation> parse(Json body, QueryContext context) {
        return PipelineOrder.resolve(parse(body, context, 1));
    }

    /** Returns the aggregations without the pipeline aggregations. */
    public static List<Aggregation> ofShards(List<Aggregation> aggregations) {
        return PipelineOrder.withoutPipelines(aggregations);
    }

    private static List<Aggregation> parse(Json body, QueryContext context, int depth) {
        if (depth > MAX_DEPTH) {
            throw body.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "aggregations are nested deeper than the maximum of [" + MAX_DEPTH + "]");
        }
        if (!body.isObject()) {
            throw body.error(
                    ErrorCode.PARSING,
                    "Unexpected token " + body.kind().token()
                            + " in [aggs]: aggregations definitions must start with an object");
        }
        List<Aggregation> aggregations = new ArrayList<>();
        body.members().forEach((name, definition) -> aggregations.add(parseOne(name, definition, context, depth)));
        return aggregations;
    }

    private static Aggregation parseOne(String name, Json definition, QueryContext context, int depth) {
        if (!NAME.matcher(name).matches()) {
            throw definition.error(
                    ErrorCode.PARSING,
                    "Invalid aggregation name [" + name
                            + "]. Aggregation names can contain any character except '[', ']', and '>'");
        }
        if (!definition.isObject()) {
            throw definition.error(
                    ErrorCode.PARSING,
                    "Aggregation definition for [" + name + " starts with a ["
                            + definition.kind().token() + "], expected a [START_OBJECT].");
        }
        Aggregation.Builder aggregation = Aggregation.newBuilder().setName(name);
        String type = "";
        for (Map.Entry<String, Json> member : definition.members().entrySet()) {
            Json value = member.getValue();
            switch (member.getKey()) {
                case "aggs", "aggregations" -> aggregation.addAllSubAggregations(parse(value, context, depth + 1));
                case "meta" -> aggregation.setMeta(value.toBytes());
                default -> {
                    if (!type.isEmpty()) {
                        throw value.error(
                                ErrorCode.PARSING,
                                "Found two aggregation type definitions in [" + name + "]: [" + type + "] and ["
                                        + member.getKey() + "]");
                    }
                    type = member.getKey();
                    parseType(name, type, value, aggregation, context);
                    checkFormat(type, value, context);
                }
            }
        }
        if (type.isEmpty()) {
            throw definition.error(ErrorCode.PARSING, "Missing definition for aggregation [" + name + "]");
        }
        validate(definition, type, aggregation);
        return aggregation.build();
    }

    private static void parseType(
            String name, String type, Json value, Aggregation.Builder aggregation, QueryContext context) {
        TypeParser parser = TYPES.get(type);

        if (parser == null) {
            throw value.error(ErrorCode.PARSING, "Unknown aggregation type [" + type + "]");
        }
        if (!value.isObject()) {
            throw value.error(
                    ErrorCode.PARSING,
                    "Expected [START_OBJECT] under [" + type + "], but got a ["
                            + value.kind().token() + "] in [" + name + "]");
        }
        parser.parse(name, ScriptAggregations.toFields(type, value, aggregation, context), aggregation, context);
    }

    private static void nested(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        readPath("nested", body, aggregation.getNestedBuilder());
        if (aggregation.getNested().getPath().isEmpty()) {
            throw body.error(ErrorCode.PARSING, "Missing [path] field for nested aggregation [" + name + "]");
        }
    }

    private static void reverseNested(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        readPath("reverse_nested", body, aggregation.getNestedBuilder().setReverse(true));
    }

    private static void join(String name, Json body, Aggregation.Builder aggregation, boolean toParents) {
        body.members().forEach((key, value) -> {
            String token = value.kind().token();
            if (!value.isString()) {
                throw value.error(ErrorCode.PARSING, "Unexpected token " + token + " in [" + name + "].");
            }
            if (!key.equals("type")) {
                throw value.error(
                        ErrorCode.PARSING, "Unknown key for a " + token + " in [" + name + "]: [" + key + "].");
            }
            aggregation.getJoinBuilder().setType(value.asText()).setParent(toParents);
        });
        if (!aggregation.hasJoin()) {
            throw body.error(
                    ErrorCode.PARSING,
                    "Missing [child_type] field for " + (toParents ? "parent" : "children") + " aggregation [" + name
                            + "]");
        }
    }

    private static void sampler(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        aggregation.getSamplerBuilder().setShardSize(DEFAULT_SAMPLE);
        body.members().forEach((key, value) -> {
            if (!key.equals("shard_size")) {
                throw AggregationParameters.unknownField("sampler", key, value);
            }
            aggregation.getSamplerBuilder().setShardSize(AggregationParameters.positive(value, key, name));
        });
    }

    private static void diversifiedSampler(
            String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        SamplerAggregation.Builder sampler =
                aggregation.getSamplerBuilder().setShardSize(DEFAULT_SAMPLE).setMaxDocsPerValue(1);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "shard_size" -> sampler.setShardSize(AggregationParameters.positive(value, key, name));
                case "max_docs_per_value" ->
                    sampler.setMaxDocsPerValue(
                            (int) Math.min(Integer.MAX_VALUE, AggregationParameters.nonNegative(value, key, name)));
                default -> {
                    if (!AggregationParameters.readValueSource(key, value, sampler.getSourceBuilder())) {
                        throw AggregationParameters.unknownField("diversified_sampler", key, value);
                    }
                }
            }
        });
        AggregationParameters.requireField(body, sampler.getSourceBuilder());
    }

    private static void readPath(String type, Json body, NestedAggregation.Builder nested) {
        body.members().forEach((key, value) -> {
            if (!key.equals("path")) {
                throw AggregationParameters.unknownField(type, key, value);
            }
            nested.setPath(value.asText());
        });
    }

    private static void checkFormat(String type, Json parameters, QueryContext context) {
        Json format = parameters.members().get("format");
        Json field = parameters.members().get("field");
        if (format != null && field != null) {
            UnmappedType unmapped =
                    switch (type) {
                        case "terms", "significant_terms" -> UnmappedType.NONE;
                        case "date_histogram", "date_range", "auto_date_histogram" -> UnmappedType.DATE;
                        default -> UnmappedType.NUMBER;
                    };
            context.fields().checkFormat(field.asText(), format, unmapped);
        }
    }

    private static void validate(Json definition, String type, Aggregation.Builder aggregation) {
        List<BucketOrder> orders =
                switch (aggregation.getKindCase()) {
                    case TERMS -> aggregation.getTerms().getOrderList();
                    case HISTOGRAM -> aggregation.getHistogram().getOrderList();
                    case DATE_HISTOGRAM -> aggregation.getDateHistogram().getOrderList();
                    case RANGE, FILTERS, NESTED, SAMPLER, JOIN, COMPOSITE, AUTO_HISTOGRAM -> List.of();
                    default -> {
                        if (aggregation.getSubAggregationsCount() > 0) {
                            throw definition.error(
                                    ErrorCode.ILLEGAL_ARGUMENT,
                                    "Aggregator [" + aggregation.getName() + "] of type [" + type
                                            + "] cannot accept sub-aggregations");
                        }
                        yield List.of();
                    }
                };
        if (!CompositeAggregations.canContainComposite(aggregation)
                && CompositeAggregations.containsComposite(aggregation.getSubAggregationsList())) {
            throw definition.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "[composite] aggregation cannot be used with a parent aggregation of type: ["
                            + CompositeAggregations.factoryName(type) + "]");
        }
        for (Aggregation sub : aggregation.getSubAggregationsList()) {
            if (sub.getFilters().getSingleBucketType().equals("global")) {
                throw definition.error(
                        ErrorCode.ILLEGAL_ARGUMENT,
                        "Aggregation [" + aggregation.getName() + "] cannot have a global sub-aggregation ["
                                + sub.getName()
                                + "]. Global aggregations can only be defined as top level aggregations");
            }
        }
        BucketOrderParser.validate(orders, aggregation.getSubAggregationsList(), definition);
    }
}
