package io.diagon.index;

import io.diagon.text.LowerCase;
import java.util.List;
import java.util.stream.Stream;

/** The parameters of fields. {@link FieldDeclarations} says which type has which, partly by ranges of this order. */
public enum FieldParameter {
    TYPE,
    FIELDS("{'raw': {'type': 'keyword'}}"),
    COPY_TO("['other']"),
    META("{'unit': 'm'}"),
    BOOST("2.0"),
    INDEX("false"),
    STORE("true"),
    DOC_VALUES("false", "true"),
    NULL_VALUE,
    COERCE("false"),
    IGNORE_MALFORMED("true"),
    IGNORE_Z_VALUE("false"),
    SKIP_LIST("true"),
    SCALING_FACTOR("4.0"),
    FORMAT("'yyyy-MM-dd'"),
    PRINT_FORMAT("'yyyy'"),
    LOCALE("'de'"),
    ANALYZER("'whitespace'"),
    SEARCH_ANALYZER,
    SEARCH_QUOTE_ANALYZER,
    NORMALIZER("'lowercase'"),
    NORMS("false"),
    INDEX_OPTIONS("'docs'", "'positions'"),
    TERM_VECTOR("'yes'"),
    FIELDDATA("true"),
    FIELDDATA_FREQUENCY_FILTER,
    EAGER_GLOBAL_ORDINALS("true"),
    SIMILARITY("'boolean'"),
    USE_SIMILARITY("true"),
    POSITION_INCREMENT_GAP("5"),
    INDEX_PHRASES("true"),
    INDEX_PREFIXES("{'min_chars': 1, 'max_chars': 3}"),
    IGNORE_ABOVE("2"),
    SPLIT_QUERIES_ON_WHITESPACE("true"),
    ENABLE_POSITION_INCREMENTS("false"),
    MAX_SHINGLE_SIZE("2"),
    VALUE,
    RELATIONS,
    PATH,
    POSITIVE_SCORE_IMPACT("false"),
    PRESERVE_SEPARATORS("false"),
    PRESERVE_POSITION_INCREMENTS("false"),
    MAX_INPUT_LENGTH("9"),
    CONTEXTS,
    PROPERTIES("{'a': {'type': 'long'}}"),
    DYNAMIC("'false'"),
    ENABLED("false"),
    DISABLE_OBJECTS,
    INCLUDE_IN_PARENT("true"),
    INCLUDE_IN_ROOT("true"),
    ORIENTATION("'left'"),
    TREE,
    PRECISION,
    TREE_LEVELS,
    DISTANCE_ERROR_PCT,
    STRATEGY,
    POINTS_ONLY,
    LANGUAGE("'de'"),
    COUNTRY,
    VARIANT,
    RULES,
    STRENGTH("'primary'"),
    DECOMPOSITION,
    ALTERNATE,
    CASE_LEVEL,
    CASE_FIRST,
    NUMERIC,
    VARIABLE_TOP,
    HIRAGANA_QUATERNARY_MODE,
    MODEL_ID,
    DIMENSION,
    DATA_TYPE("'byte'"),
    SPACE_TYPE("'cosinesimil'"),
    METHOD,
    MODE,
    COMPRESSION_LEVEL,
    SEARCH_MODEL_ID,
    CHUNKING,
    RAW_FIELD_TYPE;

    @SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
    private final List<String> examples;

    FieldParameter(String... examples) {
        this.examples = Stream.of(examples).map(each -> each.replace('\'', '"')).toList();
    }

    /** The name in a mapping. */
    public String key() {
        return LowerCase.of(name());
    }

    /** Values as JSON, which suit every type that has the parameter. */
    public List<String> examples() {
        return examples;
    }
}
