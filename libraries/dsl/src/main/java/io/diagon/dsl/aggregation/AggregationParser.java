package io.diagon.dsl.aggregation;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.aggregation.metric.Metric;
import io.diagon.dsl.aggregation.metric.Metrics;
import io.diagon.dsl.aggregation.type.AggregationType;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.reduce.OrderPaths;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.BucketOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Parses {@code aggs} with their sub-aggregations. A new type joins the list here, or that of {@link Metrics}. */
public final class AggregationParser {
    private static final int MAX_DEPTH = 20;

    private static final Pattern NAME = Pattern.compile("[^\\[\\]>]+");

    private static final List<AggregationType> WITH_BUCKETS = List.of(
            TermsAggregations.TERMS,
            TermsAggregations.MULTI_TERMS,
            TermsAggregations.RARE_TERMS,
            TermsAggregations.SIGNIFICANT_TERMS,
            TermsAggregations.SIGNIFICANT_TEXT,
            TermsAggregations.ADJACENCY_MATRIX,
            CompositeAggregations.COMPOSITE,
            HistogramAggregations.HISTOGRAM,
            HistogramAggregations.DATE_HISTOGRAM,
            AutoHistogramAggregations.OF_DATES,
            AutoHistogramAggregations.VARIABLE_WIDTH,
            RangeAggregations.RANGE,
            RangeAggregations.DATE_RANGE,
            RangeAggregations.GEO_DISTANCE,
            IpRangeAggregations.IP_RANGE,
            GeoAggregations.GEOHASH_GRID,
            GeoAggregations.GEOTILE_GRID,
            GeoAggregations.GEOHEX_GRID,
            FilterAggregations.FILTERS,
            FilterAggregations.FILTER,
            FilterAggregations.MISSING,
            FilterAggregations.GLOBAL,
            FilterAggregations.NESTED,
            FilterAggregations.REVERSE_NESTED,
            FilterAggregations.CHILDREN,
            FilterAggregations.PARENT,
            FilterAggregations.SAMPLER,
            FilterAggregations.DIVERSIFIED_SAMPLER);

    private static final Map<String, AggregationType> TYPES = Stream.concat(
                    WITH_BUCKETS.stream(),
                    Stream.concat(Metrics.ofShards().stream(), Metrics.pipelines().stream())
                            .map(Metric::type))
            .collect(Collectors.toUnmodifiableMap(AggregationType::name, type -> type));

    /** Their reduces take time in proportion to their buckets. Every other type moves its request to the worker. */
    private static final Set<String> OF_FRONT = Set.of("""
            auto_date_histogram avg cardinality composite date_histogram date_range extended_stats filter filters
            geo_bounds geo_centroid geohash_grid geohex_grid geotile_grid global histogram max min missing multi_terms
            nested percentiles range rare_terms reverse_nested significant_terms significant_text stats sum terms
            top_hits value_count weighted_avg""".split("\\s"));

    private AggregationParser() {}

    /** All types, in the order of their names. */
    public static List<AggregationType> types() {
        return names().stream().map(TYPES::get).toList();
    }

    /** The names of all types. */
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
            throw body.invalid("aggregations are nested deeper than the maximum of [" + MAX_DEPTH + "]");
        }
        if (!body.isObject()) {
            throw body.malformed("Unexpected token " + body.kind().token()
                    + " in [aggs]: aggregations definitions must start with an object");
        }
        List<Aggregation> aggregations = new ArrayList<>();
        body.members().forEach((name, definition) -> aggregations.add(parseOne(name, definition, context, depth)));
        return aggregations;
    }

    private static Aggregation parseOne(String name, Json definition, QueryContext context, int depth) {
        if (!NAME.matcher(name).matches()) {
            throw definition.malformed("Invalid aggregation name [" + name
                    + "]. Aggregation names can contain any character except '[', ']', and '>'");
        }
        if (!definition.isObject()) {
            throw definition.malformed("Aggregation definition for [" + name + " starts with a ["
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
                        throw value.malformed("Found two aggregation type definitions in [" + name + "]: [" + type
                                + "] and [" + member.getKey() + "]");
                    }
                    type = member.getKey();
                    parseType(name, type, value, aggregation, context);
                    context.aggregationTypes().add(type);
                }
            }
        }
        if (type.isEmpty()) {
            throw definition.malformed("Missing definition for aggregation [" + name + "]");
        }
        validate(definition, type, aggregation);
        return aggregation.build();
    }

    private static void parseType(
            String name, String type, Json value, Aggregation.Builder aggregation, QueryContext context) {
        AggregationType declared = TYPES.get(type);
        if (declared == null) {
            throw value.malformed("Unknown aggregation type [" + type + "]");
        }
        if (!value.isObject()) {
            throw value.malformed("Expected [START_OBJECT] under [" + type + "], but got a ["
                    + value.kind().token() + "] in [" + name + "]");
        }
        if (!OF_FRONT.contains(type)) {
            RequestScope.current().preferWorker();
        }
        declared.parser().accept(value, new Place(type, aggregation, context));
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
                            throw definition.invalid("Aggregator [" + aggregation.getName() + "] of type [" + type
                                    + "] cannot accept sub-aggregations");
                        }
                        yield List.of();
                    }
                };
        if (!CompositeAggregations.canContainComposite(aggregation)
                && CompositeAggregations.containsComposite(aggregation.getSubAggregationsList())) {
            throw definition.invalid("[composite] aggregation cannot be used with a parent aggregation of type: ["
                    + CompositeAggregations.factoryName(type) + "]");
        }
        for (Aggregation sub : aggregation.getSubAggregationsList()) {
            if (sub.getFilters().getSingleBucketType().equals("global")) {
                throw definition.invalid(
                        "Aggregation [" + aggregation.getName() + "] cannot have a global sub-aggregation ["
                                + sub.getName()
                                + "]. Global aggregations can only be defined as top level aggregations");
            }
        }
        OrderPaths.validate(orders, aggregation.getSubAggregationsList(), definition);
    }
}
