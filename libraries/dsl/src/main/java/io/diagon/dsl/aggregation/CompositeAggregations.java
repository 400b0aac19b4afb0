package io.diagon.dsl.aggregation;

import io.diagon.dsl.FieldCatalog.UnmappedType;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.TimeZones;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.AggregationOrBuilder;
import io.diagon.protocol.aggregation.CompositeAggregation;
import io.diagon.protocol.aggregation.DateHistogramAggregation;
import io.diagon.protocol.aggregation.GeoGrid;
import io.diagon.protocol.aggregation.KeySource;
import io.diagon.protocol.aggregation.TermsAggregation;
import io.diagon.protocol.aggregation.ValueSource;
import io.diagon.protocol.common.Value;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Parses {@code composite} and {@code multi_terms}, whose keys have the values of several sources. */
final class CompositeAggregations {
    private static final int DEFAULT_SIZE = 10;
    private static final int DEFAULT_ZOOM = 7;

    private CompositeAggregations() {}

    static void composite(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        CompositeAggregation.Builder composite =
                CompositeAggregation.newBuilder().setSize(DEFAULT_SIZE);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "sources" -> value.asList().forEach(source -> composite.addSources(source(source, context)));
                case "size" -> composite.setSize(AggregationParameters.positive(value, key, name));
                case "after" -> {}
                default -> throw AggregationParameters.unknownField("composite", key, value);
            }
        });
        if (!body.members().containsKey("sources")) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "Required [sources]");
        }
        requireDistinctNames(body, composite);
        Json after = body.members().get("after");
        if (after != null) {
            parseAfter(after, composite);
        }
        aggregation.setComposite(composite);
    }

    private static void requireDistinctNames(Json body, CompositeAggregation.Builder composite) {
        if (composite.getSourcesCount() == 0) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "Composite [sources] cannot be null or empty");
        }
        Set<String> names = new HashSet<>();
        Set<String> duplicates = new TreeSet<>();
        for (KeySource source : composite.getSourcesList()) {
            if (!names.add(source.getName())) {
                duplicates.add(source.getName());
            }
        }
        if (!duplicates.isEmpty()) {
            throw body.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "Composite source names must be unique, found duplicates: " + duplicates);
        }
    }

    private static KeySource source(Json definition, QueryContext context) {
        Map.Entry<String, Json> source = onlyMember(definition);
        Map.Entry<String, Json> type = onlyMember(source.getValue());
        if (!type.getValue().isObject()) {
            throw unexpectedToken("START_OBJECT", type.getValue());
        }
        KeySource.Builder key = KeySource.newBuilder().setName(source.getKey());
        ValueSource.Builder values =
                switch (type.getKey()) {
                    case "terms" -> key.getTermsBuilder();
                    case "histogram" -> key.getHistogramBuilder().getSourceBuilder();
                    case "date_histogram" -> key.getDateHistogramBuilder().getSourceBuilder();
                    case "geotile_grid" -> {
                        key.getGridBuilder().setTiles(true).setPrecision(DEFAULT_ZOOM);
                        yield key.getTermsBuilder();
                    }
                    default -> throw definition.error(ErrorCode.PARSING, "invalid source type: " + type.getKey());
                };
        Map<String, Json> parameters = type.getValue().members();
        parameters.forEach((name, value) -> {
            switch (name) {
                case "field" -> values.setField(value.asText());
                case "value_type" -> values.setValueType(AggregationParameters.valueType(value));
                case "missing_bucket" -> key.setMissingBucket(value.asBoolean());
                case "missing_order" -> {}
                case "order" -> key.setDescending(isDescending(value));
                case "script" ->
                    throw value.error(ErrorCode.ILLEGAL_ARGUMENT, "this aggregation does not support [script]");
                default -> {
                    if (!readTypeParameter(name, value, key, values)) {
                        throw AggregationParameters.unknownField(type.getKey(), name, value);
                    }
                }
            }
        });
        key.setMissingLast(isMissingLast(parameters.get("missing_order"), key));
        AggregationParameters.requireField(definition, values);
        if (parameters.containsKey("format")) {
            context.fields().checkFormat(values.getField(), parameters.get("format"), UnmappedType.DATE);
        }
        if (key.hasDateHistogram()) {
            HistogramAggregations.requireInterval(definition, key.getDateHistogramBuilder());
        }
        if (key.hasHistogram() && !(key.getHistogram().getInterval() > 0)) {
            throw definition.error(
                    ErrorCode.ILLEGAL_ARGUMENT, "[interval] must be greater than 0 for [histogram] source");
        }
        return key.build();
    }

    private static boolean readTypeParameter(
            String name, Json value, KeySource.Builder key, ValueSource.Builder values) {
        if (key.hasDateHistogram()) {
            DateHistogramAggregation.Builder histogram = key.getDateHistogramBuilder();
            if (name.equals("format")) {
                values.setFormat(value.asText());
                return true;
            }
            return HistogramAggregations.readInterval(name, value, histogram);
        }
        if (key.hasHistogram() && name.equals("interval")) {
            key.getHistogramBuilder().setInterval(value.asDouble());
            return true;
        }
        if (key.hasGrid()) {
            GeoGrid.Builder grid = key.getGridBuilder();
            switch (name) {
                case "precision" -> grid.setPrecision(GeoAggregations.zoom(value));
                case "bounds" -> GeoAggregations.bounds(value, grid);
                default -> {
                    return false;
                }
            }
            return true;
        }
        return false;
    }

    private static boolean isDescending(Json order) {
        return switch (order.asText().toLowerCase(Locale.ROOT)) {
            case "asc" -> false;
            case "desc" -> true;
            default ->
                throw order.error(
                        ErrorCode.ILLEGAL_ARGUMENT,
                        "No enum constant org.opensearch.search.sort.SortOrder."
                                + order.asText().toUpperCase(Locale.ROOT));
        };
    }

    /** By default, a missing value is lower than all others. */
    private static boolean isMissingLast(@Nullable Json order, KeySource.Builder key) {
        if (order == null) {
            return key.getDescending();
        }
        String text = order.asText().toLowerCase(Locale.ROOT);
        if (!text.equals("default") && !key.getMissingBucket()) {
            throw order.error(ErrorCode.ILLEGAL_ARGUMENT, "missing_order require missing_bucket is true");
        }
        return switch (text) {
            case "default" -> key.getDescending();
            case "first" -> false;
            case "last" -> true;
            default ->
                throw order.error(
                        ErrorCode.ILLEGAL_ARGUMENT,
                        "No enum constant org.opensearch.search.aggregations.bucket.missing.MissingOrder."
                                + text.toUpperCase(Locale.ROOT));
        };
    }

    private static void parseAfter(Json after, CompositeAggregation.Builder composite) {
        if (!after.isObject()) {
            throw after.error(
                    ErrorCode.PARSING,
                    "[composite] after doesn't support values of type: "
                            + after.kind().token());
        }
        Map<String, Json> values = after.members();
        if (values.size() != composite.getSourcesCount()) {
            throw after.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "[after] has " + values.size() + " value(s) but [sources] has " + composite.getSourcesCount());
        }
        for (KeySource source : composite.getSourcesList()) {
            Json value = values.get(source.getName());
            if (value == null) {
                throw after.error(ErrorCode.ILLEGAL_ARGUMENT, "Missing value for [after." + source.getName() + "]");
            }
            if (value.isNull() && source.getMissingBucket()) {
                composite.addAfter(Value.getDefaultInstance());
            } else if (value.isScalar() && !value.isNull()) {
                composite.addAfter(value.asValue());
            } else {
                throw value.error(
                        ErrorCode.ILLEGAL_ARGUMENT,
                        "Invalid value for [after." + source.getName() + "], expected comparable, got ["
                                + (value.isNull() ? "null" : value.isArray() ? "ArrayList" : "LinkedHashMap") + "]");
            }
        }
    }

    /** A composite aggregation must be in no more than one bucket. */
    static boolean canContainComposite(AggregationOrBuilder parent) {
        return parent.hasNested() || parent.getFilters().getSingleBucketType().equals("filter");
    }

    static boolean containsComposite(List<Aggregation> aggregations) {
        return aggregations.stream()
                .anyMatch(each -> each.hasComposite()
                        || canContainComposite(each) && containsComposite(each.getSubAggregationsList()));
    }

    /** Returns the class name that OpenSearch has in its error message. */
    static String factoryName(String type) {
        StringBuilder name = new StringBuilder();
        for (String word : type.split("_", -1)) {
            name.append(Character.toUpperCase(word.charAt(0))).append(word, 1, word.length());
        }
        boolean ownPackage = type.equals("composite") || type.equals("multi_terms");
        return name.append(ownPackage ? "AggregationFactory" : "AggregatorFactory")
                .toString();
    }

    private static Map.Entry<String, Json> onlyMember(Json object) {
        if (!object.isObject()) {
            throw unexpectedToken("START_OBJECT", object);
        }
        if (object.members().isEmpty()) {
            throw object.error(
                    ErrorCode.PARSING,
                    "Failed to parse object: expecting token of type [FIELD_NAME] but found [END_OBJECT]");
        }
        if (object.members().size() > 1) {
            throw object.error(
                    ErrorCode.PARSING,
                    "a source has one name and one type, but found "
                            + object.members().keySet());
        }
        return object.members().entrySet().iterator().next();
    }

    private static RuntimeException unexpectedToken(String expected, Json found) {
        return found.error(
                ErrorCode.PARSING,
                "Failed to parse object: expecting token of type [" + expected + "] but found ["
                        + found.kind().token() + "]");
    }

    static void multiTerms(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        TermsAggregation.Builder terms = TermsAggregations.builder(1);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "terms" ->
                    value.asList().forEach(source -> terms.addKeySources(multiTermsSource(source, context)));
                case "order" -> terms.clearOrder().addAllOrder(BucketOrderParser.parse(value));
                case "show_term_doc_count_error" -> terms.setShowTermDocCountError(value.asBoolean());
                case "collect_mode" -> value.asText();
                default -> {
                    if (!TermsAggregations.readSize(key, value, name, terms)) {
                        throw AggregationParameters.unknownField("multi_terms", key, value);
                    }
                }
            }
        });
        int sources = terms.getKeySourcesCount();
        if (sources < 2) {
            throw body.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "multi term aggregation must has at least 2 terms. Found [" + sources + "] in [" + name + "]"
                            + (sources == 1 ? " Use terms aggregation for single term aggregation" : ""));
        }
        terms.setShardSize(TermsAggregations.shardSize(terms));
        aggregation.setTerms(terms);
    }

    private static KeySource multiTermsSource(Json definition, QueryContext context) {
        KeySource.Builder source = KeySource.newBuilder();
        ValueSource.Builder values = source.getTermsBuilder();
        definition.members().forEach((key, value) -> {
            switch (key) {
                case "time_zone" -> source.setTimeZone(TimeZones.parse(value));
                default -> {
                    if (!AggregationParameters.readValueSource(key, value, values)) {
                        throw AggregationParameters.unknownField("field_config", key, value);
                    }
                }
            }
        });
        if (values.getField().isEmpty()) {
            throw definition.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "[field] and [script] cannot both be null.  Please specify one or the other.");
        }
        AggregationParameters.inferValueType(values, context);
        Json format = definition.members().get("format");
        if (format != null) {
            context.fields().checkFormat(values.getField(), format, UnmappedType.NONE);
        }
        return source.build();
    }
}
