package io.diagon.dsl.mapping;

import com.google.protobuf.ByteString;
import io.diagon.index.FieldTypes;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The field types, and the parameters that each accepts. */
public final class FieldParameters {
    /** Parameters that the mapping keeps as JSON. The engine reads some of them. */
    static final Set<String> AS_JSON = Set.of(
            "meta",
            "similarity",
            "term_vector",
            "fielddata",
            "fielddata_frequency_filter",
            "locale",
            "search_quote_analyzer",
            "skip_list",
            "print_format",
            "preserve_position_increments");

    /**
     * The parameters of the collator of an {@code icu_collation_keyword}. ICU ignores the last one since version 50,
     * also in OpenSearch.
     */
    static final Set<String> COLLATOR = Set.of(
            "language",
            "country",
            "variant",
            "rules",
            "strength",
            "decomposition",
            "alternate",
            "case_level",
            "case_first",
            "numeric",
            "variable_top",
            "hiragana_quaternary_mode");

    private static final Set<String> ANY = Set.of("type", "fields", "copy_to", "meta", "boost");
    private static final Set<String> TEXT = Set.of(
            "index",
            "store",
            "analyzer",
            "search_analyzer",
            "search_quote_analyzer",
            "norms",
            "index_options",
            "term_vector",
            "fielddata",
            "fielddata_frequency_filter",
            "eager_global_ordinals",
            "similarity",
            "position_increment_gap",
            "index_phrases",
            "index_prefixes");
    private static final Set<String> MATCH_ONLY_TEXT = Set.of(
            "norms",
            "index_options",
            "similarity",
            "term_vector",
            "fielddata_frequency_filter",
            "analyzer",
            "search_analyzer",
            "search_quote_analyzer",
            "position_increment_gap",
            "store",
            "index",
            "fielddata",
            "eager_global_ordinals");
    private static final Set<String> WILDCARD = Set.of("doc_values", "ignore_above", "null_value", "normalizer");
    private static final Set<String> BINARY = Set.of("doc_values", "store");
    private static final Set<String> KEYWORD = Set.of(
            "index",
            "store",
            "doc_values",
            "ignore_above",
            "null_value",
            "normalizer",
            "norms",
            "index_options",
            "eager_global_ordinals",
            "similarity",
            "use_similarity",
            "split_queries_on_whitespace");
    private static final Set<String> NUMBER =
            Set.of("index", "store", "doc_values", "coerce", "ignore_malformed", "null_value", "skip_list");
    private static final Set<String> SCALED = plus(NUMBER, "scaling_factor");
    private static final Set<String> BOOLEAN = Set.of("index", "store", "doc_values", "null_value");
    private static final Set<String> IP = plus(BOOLEAN, "ignore_malformed");
    private static final Set<String> RANGE = Set.of("index", "doc_values", "store", "coerce");
    private static final Set<String> GEO_POINT = Set.of(
            "type",
            "fields",
            "copy_to",
            "meta",
            "index",
            "store",
            "doc_values",
            "ignore_malformed",
            "ignore_z_value",
            "null_value");
    private static final Set<String> GEO_SHAPE = Set.of(
            "orientation",
            "coerce",
            "ignore_malformed",
            "ignore_z_value",
            "index",
            "store",
            "doc_values",
            "similarity",
            "tree",
            "precision",
            "tree_levels",
            "distance_error_pct",
            "strategy",
            "points_only");
    private static final Set<String> COMPLETION = Set.of(
            "analyzer",
            "search_analyzer",
            "preserve_separators",
            "preserve_position_increments",
            "max_input_length",
            "contexts");
    private static final Set<String> OBJECT = Set.of("type", "properties", "dynamic", "enabled", "disable_objects");
    private static final Set<String> NESTED = Set.of("include_in_parent", "include_in_root");
    private static final Set<String> DATE = plus(IP, "format", "locale", "print_format", "skip_list");

    private static final Map<String, FieldType> TYPES = Stream.of(FieldType.values())
            .filter(type -> type != FieldType.FIELD_TYPE_UNSPECIFIED && type != FieldType.UNRECOGNIZED)
            .collect(Collectors.toUnmodifiableMap(FieldParameters::name, Function.identity()));

    private FieldParameters() {}

    static Optional<FieldType> type(String name) {
        return Optional.ofNullable(TYPES.get(name));
    }

    static String name(FieldType type) {
        return type.name().toLowerCase(Locale.ROOT);
    }

    /** The type that responses show: the fields of a join field for the ids of parents have the type {@code parent}. */
    public static String typeName(FieldMapping field) {
        boolean isParentId =
                field.getType() == FieldType.JOIN && field.getName().indexOf('#') >= 0;
        return isParentId ? "parent" : name(field.getType());
    }

    /** Whether the field has doc values. Text never has them. */
    public static boolean hasDocValues(FieldMapping field) {
        FieldType type = field.getType();
        return type != FieldType.TEXT
                && type != FieldType.SEARCH_AS_YOU_TYPE
                && type != FieldType.SEMANTIC
                && type != FieldType.MATCH_ONLY_TEXT
                && (field.hasDocValues() ? field.getDocValues() : FieldTypes.hasDocValuesByDefault(type));
    }

    public static boolean hasFielddata(FieldMapping field) {
        return field.getOtherParametersOrDefault("fielddata", ByteString.EMPTY)
                .toStringUtf8()
                .equals("true");
    }

    /** Whether {@link VectorParameters} or {@link SemanticParameters} read the parameter. */
    static boolean isOfVectors(FieldType type, String parameter) {
        return type == FieldType.KNN_VECTOR
                ? VectorParameters.NAMES.contains(parameter)
                : type == FieldType.SEMANTIC && SemanticParameters.NAMES.contains(parameter);
    }

    static boolean accepts(FieldType type, String parameter) {
        return switch (type) {
            case TEXT -> ANY.contains(parameter) || TEXT.contains(parameter);
            case MATCH_ONLY_TEXT -> ANY.contains(parameter) || MATCH_ONLY_TEXT.contains(parameter);
            case WILDCARD -> ANY.contains(parameter) || WILDCARD.contains(parameter);
            case BINARY -> ANY.contains(parameter) || BINARY.contains(parameter);
            case KEYWORD -> ANY.contains(parameter) || KEYWORD.contains(parameter);
            case ICU_COLLATION_KEYWORD ->
                COLLATOR.contains(parameter)
                        || (accepts(FieldType.KEYWORD, parameter) && !parameter.equals("normalizer"));
            case LONG, INTEGER, SHORT, BYTE, DOUBLE, FLOAT, HALF_FLOAT, UNSIGNED_LONG ->
                ANY.contains(parameter) || NUMBER.contains(parameter);
            case SCALED_FLOAT -> ANY.contains(parameter) || SCALED.contains(parameter);
            case BOOLEAN -> ANY.contains(parameter) || BOOLEAN.contains(parameter);
            case DATE, DATE_NANOS -> ANY.contains(parameter) || DATE.contains(parameter);
            case IP -> ANY.contains(parameter) || IP.contains(parameter);
            case GEO_POINT -> GEO_POINT.contains(parameter);
            case GEO_SHAPE -> ANY.contains(parameter) || GEO_SHAPE.contains(parameter);
            case INTEGER_RANGE, LONG_RANGE, FLOAT_RANGE, DOUBLE_RANGE, IP_RANGE ->
                ANY.contains(parameter) || RANGE.contains(parameter);
            case DATE_RANGE ->
                ANY.contains(parameter)
                        || RANGE.contains(parameter)
                        || Set.of("format", "locale").contains(parameter);
            case FLAT_OBJECT, PERCOLATOR -> parameter.equals("type");
            case TOKEN_COUNT ->
                ANY.contains(parameter)
                        || Set.of(
                                        "analyzer",
                                        "enable_position_increments",
                                        "index",
                                        "doc_values",
                                        "store",
                                        "null_value")
                                .contains(parameter);
            case SEARCH_AS_YOU_TYPE ->
                ANY.contains(parameter)
                        || TEXT.contains(parameter)
                        || Set.of("max_shingle_size", "doc_values").contains(parameter);
            case VERSION ->
                Set.of("type", "fields", "copy_to", "meta", "index", "doc_values", "store")
                        .contains(parameter);
            case CONSTANT_KEYWORD -> Set.of("type", "value", "meta").contains(parameter);
            case JOIN -> Set.of("type", "relations", "eager_global_ordinals").contains(parameter);
            case COMPLETION -> ANY.contains(parameter) || COMPLETION.contains(parameter);
            case RANK_FEATURE, RANK_FEATURES ->
                ANY.contains(parameter)
                        || Set.of("index", "store", "doc_values").contains(parameter)
                        || parameter.equals("positive_score_impact");
            case KNN_VECTOR ->
                isOfVectors(type, parameter)
                        || Set.of("type", "meta", "store", "doc_values").contains(parameter);
            case SEMANTIC -> isOfVectors(type, parameter) || accepts(FieldType.TEXT, parameter);
            case OBJECT -> OBJECT.contains(parameter);
            case NESTED -> OBJECT.contains(parameter) || NESTED.contains(parameter);
            case ALIAS -> Set.of("type", "path").contains(parameter);
            case FIELD_TYPE_UNSPECIFIED, UNRECOGNIZED -> false;
        };
    }

    private static Set<String> plus(Set<String> names, String... more) {
        return Stream.concat(names.stream(), Stream.of(more)).collect(Collectors.toUnmodifiableSet());
    }
}
