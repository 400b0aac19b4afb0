package io.diagon.index;

import static io.diagon.index.FieldDeclaration.Trait.*;
import static io.diagon.index.FieldDeclaration.declare;
import static io.diagon.index.FieldParameter.*;
import static io.diagon.protocol.mapping.FieldType.*;

import io.diagon.index.FieldDeclaration.Trait;
import io.diagon.protocol.mapping.FieldType;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** All types of fields. A new one also needs its number in mapping.proto, and its row in mapping/field_def.cpp. */
public final class FieldDeclarations {
    /** ICU ignores the last one since version 50, also in OpenSearch. */
    private static final Set<FieldParameter> COLLATOR = EnumSet.range(LANGUAGE, HIRAGANA_QUATERNARY_MODE);

    private static final Trait[] ALL_USES = Trait.values();
    private static final List<FieldParameter> COMMON = List.of(FIELDS, COPY_TO, META, BOOST);
    private static final List<FieldParameter> STORAGE = List.of(INDEX, STORE, DOC_VALUES);
    private static final String WORD = "'fox'";
    private static final String DAY = "'2024-01-05'";
    private static final String BOUNDS = "{'gte': 1, 'lte': 9}";

    private static final FieldDeclaration SCALAR =
            declare(BOOLEAN, "true", ALL_USES).with(COMMON).with(STORAGE).with(NULL_VALUE);
    private static final FieldDeclaration NUMBER =
            SCALAR.with(COERCE, IGNORE_MALFORMED, SKIP_LIST).ignoring(BOOST);
    private static final FieldDeclaration TIME = SCALAR.with(IGNORE_MALFORMED, FORMAT, LOCALE, PRINT_FORMAT, SKIP_LIST);
    private static final FieldDeclaration TERM = SCALAR.with(IGNORE_ABOVE, NORMS, INDEX_OPTIONS, EAGER_GLOBAL_ORDINALS)
            .with(SIMILARITY, USE_SIMILARITY, SPLIT_QUERIES_ON_WHITESPACE);
    private static final FieldDeclaration ANALYZED = declare(MATCH_ONLY_TEXT, WORD, INDEXED, TERM_QUERY, RANGE_QUERY)
            .with(COMMON)
            .with(INDEX, STORE, ANALYZER, SEARCH_ANALYZER, SEARCH_QUOTE_ANALYZER, NORMS, INDEX_OPTIONS, TERM_VECTOR)
            .with(SIMILARITY);
    private static final FieldDeclaration TOKENS =
            ANALYZED.with(FIELDDATA, FIELDDATA_FREQUENCY_FILTER, EAGER_GLOBAL_ORDINALS, POSITION_INCREMENT_GAP);
    private static final FieldDeclaration PHRASES = TOKENS.with(INDEX_PHRASES, INDEX_PREFIXES);
    private static final FieldDeclaration RANGE = declare(
                    INTEGER_RANGE, BOUNDS, INDEXED, COLUMN, TERM_QUERY, RANGE_QUERY)
            .with(COMMON)
            .with(STORAGE)
            .with(COERCE);
    private static final FieldDeclaration FEATURE = declare(RANK_FEATURE, "2", INDEXED)
            .with(COMMON)
            .with(POSITIVE_SCORE_IMPACT)
            .ignoring(BOOST, INDEX, STORE, DOC_VALUES);
    private static final FieldDeclaration PLACE = declare(GEO_POINT, "'POINT (1 2)'", INDEXED, COLUMN)
            .with(STORAGE)
            .with(FIELDS, COPY_TO, META, IGNORE_MALFORMED, IGNORE_Z_VALUE);
    private static final FieldDeclaration PARENT =
            declare(OBJECT, "{'a': 1}").with(PROPERTIES, DYNAMIC, ENABLED, DISABLE_OBJECTS);

    /** In the order of the reference. */
    public static final List<FieldDeclaration> ALL = List.of(
            PHRASES.as(TEXT, WORD),
            TOKENS.searchedAs(TEXT),
            ANALYZED.as(SEARCH_AS_YOU_TYPE, WORD)
                    .searchedAs(TEXT)
                    .with(MAX_SHINGLE_SIZE, DOC_VALUES)
                    .ignoring(BOOST),
            PHRASES.as(SEMANTIC, WORD)
                    .searchedAs(TEXT)
                    .with(MODEL_ID, DIMENSION, SEARCH_MODEL_ID, CHUNKING, RAW_FIELD_TYPE),
            TERM.as(KEYWORD, WORD).with(NORMALIZER),
            TERM.as(ICU_COLLATION_KEYWORD, WORD).searchedAs(KEYWORD).with(COLLATOR),
            declare(WILDCARD, WORD, ALL_USES)
                    .without(INDEX_SORT)
                    .searchedAs(KEYWORD)
                    .with(COMMON)
                    .with(DOC_VALUES, IGNORE_ABOVE, NULL_VALUE, NORMALIZER)
                    .ignoring(BOOST),
            declare(CONSTANT_KEYWORD, WORD, ALL_USES)
                    .searchedAs(KEYWORD)
                    .with(VALUE)
                    .requiring("'value': 'fox'"),
            declare(VERSION, "'1.2.3'", ALL_USES)
                    .searchedAs(KEYWORD)
                    .with(STORAGE)
                    .with(FIELDS, COPY_TO, META),
            declare(JOIN, WORD, ALL_USES)
                    .searchedAs(KEYWORD)
                    .with(RELATIONS, EAGER_GLOBAL_ORDINALS)
                    .requiring("'relations': {'fox': 'cub'}"),
            declare(FLAT_OBJECT, "{'a': 'fox'}", INDEXED, TERM_QUERY, RANGE_QUERY)
                    .searchedAs(KEYWORD),
            NUMBER.as(LONG, "7"),
            NUMBER.as(INTEGER, "7"),
            NUMBER.as(SHORT, "7"),
            NUMBER.as(BYTE, "7"),
            NUMBER.as(UNSIGNED_LONG, "7"),
            NUMBER.as(DOUBLE, "7.5"),
            NUMBER.as(FLOAT, "7.5"),
            NUMBER.as(HALF_FLOAT, "7.5").without(INDEX_SORT),
            NUMBER.as(SCALED_FLOAT, "7.5").with(SCALING_FACTOR).requiring("'scaling_factor': 10"),
            SCALAR.as(TOKEN_COUNT, "'1'")
                    .searchedAs(INTEGER)
                    .with(ANALYZER, ENABLE_POSITION_INCREMENTS)
                    .ignoring(BOOST)
                    .requiring("'analyzer': 'standard'"),
            declare(MURMUR3, WORD, COLUMN, SORT, TERMS_AGGREGATION)
                    .searchedAs(LONG)
                    .with(FIELDS, COPY_TO, META, STORE),
            SCALAR,
            TIME.as(DATE, DAY),
            TIME.as(DATE_NANOS, DAY),
            SCALAR.as(IP, "'10.0.0.1'")
                    .without(INDEX_SORT)
                    .with(IGNORE_MALFORMED)
                    .ignoring(BOOST),
            declare(BINARY, "'Zm94'").with(COMMON).with(DOC_VALUES, STORE).ignoring(BOOST),
            RANGE,
            RANGE.as(LONG_RANGE, BOUNDS),
            RANGE.as(FLOAT_RANGE, BOUNDS),
            RANGE.as(DOUBLE_RANGE, BOUNDS),
            RANGE.as(DATE_RANGE, "{'gte': '2024-01-05'}").with(FORMAT, LOCALE),
            RANGE.as(IP_RANGE, "{'gte': '10.0.0.1'}"),
            PLACE.with(NULL_VALUE),
            PLACE.as(GEO_SHAPE, "'POINT (1 2)'")
                    .with(BOOST, COERCE, SIMILARITY)
                    .with(EnumSet.range(ORIENTATION, POINTS_ONLY)),
            declare(COMPLETION, WORD, INDEXED)
                    .with(COMMON)
                    .with(ANALYZER, SEARCH_ANALYZER)
                    .ignoring(BOOST)
                    .with(EnumSet.range(PRESERVE_SEPARATORS, CONTEXTS)),
            declare(PERCOLATOR, "{'match_all': {}}"),
            FEATURE,
            FEATURE.as(RANK_FEATURES, "{'a': 2}").without(INDEXED),
            declare(KNN_VECTOR, "[1, 2]", INDEXED)
                    .with(META, STORE, DOC_VALUES)
                    .with(EnumSet.range(MODEL_ID, COMPRESSION_LEVEL))
                    .requiring("'dimension': 2"),
            PARENT,
            PARENT.as(NESTED, "{'a': 1}").with(INCLUDE_IN_PARENT, INCLUDE_IN_ROOT),
            declare(ALIAS, "", ALL_USES).without(INDEX_SORT).with(PATH).requiring("'path': 'other'"));

    private static final Map<FieldType, FieldDeclaration> BY_TYPE =
            new EnumMap<>(ALL.stream().collect(Collectors.toMap(FieldDeclaration::type, each -> each)));
    private static final Map<String, FieldDeclaration> BY_NAME =
            ALL.stream().collect(Collectors.toUnmodifiableMap(FieldDeclaration::name, each -> each));

    private FieldDeclarations() {}

    /** An unspecified type has no traits. */
    public static FieldDeclaration get(FieldType type) {
        return Objects.requireNonNullElseGet(BY_TYPE.get(type), () -> declare(type, ""));
    }

    /** @param name as in a mapping */
    public static Optional<FieldDeclaration> find(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }
}
