package io.diagon.dsl.aggregation;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.dsl.declaration.MemberType.NUMBER;
import static io.diagon.dsl.declaration.MemberType.POSITIVE;

import com.google.common.base.CaseFormat;
import io.diagon.dsl.aggregation.type.AggregationType;
import io.diagon.dsl.aggregation.type.Input;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.AggregationOrBuilder;
import io.diagon.protocol.aggregation.CompositeAggregation;
import io.diagon.protocol.aggregation.DateHistogramAggregation;
import io.diagon.protocol.aggregation.HistogramAggregation;
import io.diagon.protocol.aggregation.KeySource;
import io.diagon.protocol.common.Value;
import io.diagon.text.LowerCase;
import io.diagon.text.UpperCase;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** {@code composite}, whose keys have the values of several sources. */
final class CompositeAggregations {
    private static final int DEFAULT_SIZE = 10;

    private static final Members<KeySource.Builder> KEY = new Members<KeySource.Builder>()
            .optional("missing_bucket", BOOLEAN, KeySource.Builder::setMissingBucket)
            .optional("order", MemberType.oneOf("asc", "desc").map("desc"::equals), KeySource.Builder::setDescending)
            .deferred("missing_order", MemberType.json("choice"))
            .then((key, body, _) ->
                    key.setMissingLast(isMissingLast(body.members().get("missing_order"), key)));

    private static final Map<String, Members<KeySource.Builder>> SOURCES = Map.of(
            "terms",
                    source(Input.KEYS.members(KeySource.Builder::getTermsBuilder))
                            .without("format"),
            "histogram",
                    source(Input.NUMBERS
                            .members(HistogramAggregation.Builder::getSourceBuilder)
                            .without("format")
                            .required(
                                    "interval",
                                    NUMBER.where(width -> width > 0, "greater than 0"),
                                    HistogramAggregation.Builder::setInterval)
                            .within(KeySource.Builder::getHistogramBuilder)),
            "date_histogram",
                    source(Input.DATES
                            .members(DateHistogramAggregation.Builder::getSourceBuilder)
                            .with(HistogramAggregations.INTERVALS)
                            .within(KeySource.Builder::getDateHistogramBuilder)),
            "geotile_grid",
                    source(Input.POINTS
                            .members(KeySource.Builder::getTermsBuilder)
                            .without("format")
                            .with(GeoAggregations.TILES.within(KeySource.Builder::getGridBuilder))));

    static final AggregationType COMPOSITE = AggregationType.of(
            "composite",
            "{'sources': [{'a': {'terms': {'field': 'tag'}}}]}",
            new Members<CompositeAggregation.Builder>()
                    .deferred(
                            "sources",
                            MemberType.json(
                                    "sources",
                                    "[{'a': {'histogram': {'field': 'price', 'interval': 9, 'missing_bucket': true}}}]",
                                    "[{'a': {'date_histogram': {'field': 'sold', 'fixed_interval': '2d'}}}]",
                                    "[{'a': {'geotile_grid': {'field': 'place', 'order': 'desc'}}}]"))
                    .optional("size", POSITIVE, CompositeAggregation.Builder::setSize)
                    .deferred("after", MemberType.json("key", "{'a': 't1'}"))
                    .then(CompositeAggregations::readSources),
            each -> each.getCompositeBuilder().setSize(DEFAULT_SIZE));

    private CompositeAggregations() {}

    private static Members<KeySource.Builder> source(Members<KeySource.Builder> own) {
        return own.without("missing", "valueType").with(KEY);
    }

    private static void readSources(CompositeAggregation.Builder composite, Json body, Place place) {
        body.required("sources").asList().forEach(source -> composite.addSources(readSource(source, place)));
        requireDistinctNames(body, composite);
        Json after = body.members().get("after");
        if (after != null) {
            parseAfter(after, composite);
        }
    }

    private static void requireDistinctNames(Json body, CompositeAggregation.Builder composite) {
        if (composite.getSourcesCount() == 0) {
            throw body.invalid("Composite [sources] cannot be null or empty");
        }
        Set<String> names = new HashSet<>();
        Set<String> duplicates = new TreeSet<>();
        for (KeySource source : composite.getSourcesList()) {
            if (!names.add(source.getName())) {
                duplicates.add(source.getName());
            }
        }
        if (!duplicates.isEmpty()) {
            throw body.invalid("Composite source names must be unique, found duplicates: " + duplicates);
        }
    }

    private static KeySource readSource(Json definition, Place place) {
        Map.Entry<String, Json> source = onlyMember(definition);
        Map.Entry<String, Json> type = onlyMember(source.getValue());
        requireObject(type.getValue());
        KeySource.Builder key = KeySource.newBuilder().setName(source.getKey());
        Members<KeySource.Builder> members = SOURCES.get(type.getKey());
        if (members == null) {
            throw definition.malformed("invalid source type: " + type.getKey());
        }
        if (type.getKey().equals("geotile_grid")) {
            key.setGrid(GeoAggregations.DEFAULT_TILES);
        }
        members.read(key, type.getValue(), place.enter(type.getKey()));
        return key.build();
    }

    /** By default, a missing value is lower than all others. */
    private static boolean isMissingLast(@Nullable Json order, KeySource.Builder key) {
        if (order == null) {
            return key.getDescending();
        }
        String text = LowerCase.of(order.asText());
        if (!text.equals("default") && !key.getMissingBucket()) {
            throw order.invalid("missing_order require missing_bucket is true");
        }
        return switch (text) {
            case "default" -> key.getDescending();
            case "first" -> false;
            case "last" -> true;
            default ->
                throw order.invalid("No enum constant org.opensearch.search.aggregations.bucket.missing.MissingOrder."
                        + UpperCase.of(text));
        };
    }

    private static void parseAfter(Json after, CompositeAggregation.Builder composite) {
        if (!after.isObject()) {
            throw after.malformed("[composite] after doesn't support values of type: "
                    + after.kind().token());
        }
        Map<String, Json> values = after.members();
        if (values.size() != composite.getSourcesCount()) {
            throw after.invalid(
                    "[after] has " + values.size() + " value(s) but [sources] has " + composite.getSourcesCount());
        }
        for (KeySource source : composite.getSourcesList()) {
            Json value = values.get(source.getName());
            if (value == null) {
                throw after.invalid("Missing value for [after." + source.getName() + "]");
            }
            if (value.isNull() && source.getMissingBucket()) {
                composite.addAfter(Value.getDefaultInstance());
            } else if (value.isScalar() && !value.isNull()) {
                composite.addAfter(value.asValue());
            } else {
                throw value.invalid("Invalid value for [after." + source.getName() + "], expected comparable, got ["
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
        String name = CaseFormat.LOWER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, type);
        boolean ownPackage = type.equals("composite") || type.equals("multi_terms");
        return name + (ownPackage ? "AggregationFactory" : "AggregatorFactory");
    }

    private static Map.Entry<String, Json> onlyMember(Json object) {
        requireObject(object);
        if (object.members().isEmpty()) {
            throw object.malformed(
                    "Failed to parse object: expecting token of type [FIELD_NAME] but found [END_OBJECT]");
        }
        if (object.members().size() > 1) {
            throw object.malformed("a source has one name and one type, but found "
                    + object.members().keySet());
        }
        return object.members().entrySet().iterator().next();
    }

    private static void requireObject(Json value) {
        if (!value.isObject()) {
            throw value.malformed("Failed to parse object: expecting token of type [START_OBJECT] but found ["
                    + value.kind().token() + "]");
        }
    }
}
