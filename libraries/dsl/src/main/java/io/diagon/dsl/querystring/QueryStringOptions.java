package io.diagon.dsl.querystring;

import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.TimeZones;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.common.TimeZone;
import io.diagon.protocol.query.FieldAndBoost;
import io.diagon.protocol.query.Fuzziness;
import io.diagon.protocol.query.FuzzyQuery;
import io.diagon.protocol.query.MultiMatchQuery;
import io.diagon.protocol.query.Operator;
import io.diagon.protocol.query.RegexpQuery;
import io.diagon.protocol.query.WildcardQuery;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The parameters of a {@code query_string} or {@code simple_query_string}. */
final class QueryStringOptions {
    private final boolean isSimple;
    private final boolean lenientByDefault;
    private final List<FieldAndBoost> fields = new ArrayList<>();
    private Operator operator = Operator.OR;
    private MultiMatchQuery.Type type = MultiMatchQuery.Type.BEST_FIELDS;
    private String analyzer = "";
    private String quoteAnalyzer = "";
    private @Nullable Boolean lenient;
    private @Nullable Float tieBreaker;
    private @Nullable String defaultField;
    private boolean ignoresGaps;
    private TimeZone timeZone = TimeZone.getDefaultInstance();
    private Fuzziness fuzziness = QueryParameters.FUZZINESS_AUTO;
    private final FuzzyQuery.Builder fuzzy = FuzzyQuery.newBuilder();
    private final WildcardQuery.Builder wildcard = WildcardQuery.newBuilder();
    private final RegexpQuery.Builder regexp = RegexpQuery.newBuilder();
    private boolean synonymsMatchAllWords;
    private String quoteFieldSuffix = "";
    private boolean escapes;
    private boolean analyzesWildcards;
    private int phraseSlop;
    private boolean allowLeadingWildcard = true;

    /**
     * @param isSimple whether the query is a {@code simple_query_string}
     * @param lenientByDefault the setting {@code index.query_string.lenient}
     */
    QueryStringOptions(boolean isSimple, boolean lenientByDefault) {
        this.isSimple = isSimple;
        this.lenientByDefault = lenientByDefault;
    }

    /** Reads a parameter that both query types have. Returns false for any other parameter. */
    boolean readSharedParameter(String key, Json value) {
        switch (key) {
            case "fields" ->
                value.asList().forEach(field -> {
                    if (field.isNull()) {
                        throw field.error(ErrorCode.PARSING, "[query_string] field name in [fields] cannot be null");
                    }
                    QueryParameters.addField(field, fields);
                });
            case "default_operator" -> operator = QueryParameters.operator(value);
            case "analyzer" -> analyzer = value.asText();
            case "lenient" -> lenient = value.asBoolean();
            case "fuzzy_prefix_length" -> fuzzy.setPrefixLength(QueryParameters.nonNegative(value, key));
            case "fuzzy_max_expansions" -> fuzzy.setMaxExpansions(QueryParameters.positive(value, key));
            case "fuzzy_transpositions" -> fuzzy.setTranspositions(value.asBoolean());
            case "auto_generate_synonyms_phrase_query" -> synonymsMatchAllWords = !value.asBoolean();
            case "quote_field_suffix" -> quoteFieldSuffix = value.asText();
            case "analyze_wildcard" -> analyzesWildcards = value.asBoolean();
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Reads a parameter that only {@code query_string} has. Returns false for any other parameter. */
    boolean readQueryStringParameter(String key, Json value) {
        switch (key) {
            case "default_field" -> defaultField = value.asText();
            case "type" -> type = QueryParameters.multiMatchType(value);
            case "quote_analyzer" -> quoteAnalyzer = value.asText();
            case "tie_breaker" -> tieBreaker = value.asFloat();
            case "time_zone" -> timeZone = TimeZones.parse(value);
            case "fuzziness" -> fuzziness = QueryParameters.fuzziness(value);
            case "phrase_slop" -> phraseSlop = QueryParameters.nonNegative(value, key);
            case "allow_leading_wildcard" -> allowLeadingWildcard = value.asBoolean();
            case "escape" -> escapes = value.asBoolean();
            case "enable_position_increments" -> ignoresGaps = !value.asBoolean();
            case "rewrite" ->
                regexp.setRewrite(
                        wildcard.setRewrite(QueryParameters.rewrite(value)).getRewrite());
            case "fuzzy_rewrite" -> fuzzy.setRewrite(QueryParameters.rewrite(value));
            case "max_determinized_states" -> regexp.setMaxDeterminizedStates(QueryParameters.positive(value, key));
            default -> {
                return false;
            }
        }
        return true;
    }

    boolean isSimple() {
        return isSimple;
    }

    /**
     * The parameter {@code fields}. If it is empty and there is no default field, the shards search
     * {@code index.query.default_field}.
     */
    List<FieldAndBoost> fields() {
        return fields;
    }

    boolean hasFieldList() {
        return !fields.isEmpty();
    }

    @Nullable
    String defaultField() {
        return defaultField;
    }

    Operator operator() {
        return operator;
    }

    MultiMatchQuery.Type type() {
        return type;
    }

    String analyzer() {
        return analyzer;
    }

    String quoteAnalyzer() {
        return quoteAnalyzer.isEmpty() ? analyzer : quoteAnalyzer;
    }

    /**
     * Defaults to true when all fields are searched, because a text can not be parsed as a value of every numeric
     * field.
     */
    boolean lenient() {
        return lenient == null
                ? lenientByDefault
                        || "*".equals(defaultField)
                        || fields.stream().anyMatch(field -> field.getField().equals("*"))
                : lenient;
    }

    /** Whether the setting {@code index.query.default_field} decides if the query is lenient. */
    boolean isLenientWithAllFields() {
        return lenient == null && defaultField == null && fields.isEmpty();
    }

    float tieBreaker() {
        boolean sums = isSimple || type == MultiMatchQuery.Type.MOST_FIELDS || type == MultiMatchQuery.Type.BOOL_PREFIX;
        return tieBreaker != null ? tieBreaker : sums ? 1 : 0;
    }

    boolean ignoresGaps() {
        return ignoresGaps;
    }

    TimeZone timeZone() {
        return timeZone;
    }

    Fuzziness fuzziness() {
        return fuzziness;
    }

    /** Returns a new query with the options of fuzzy clauses. The next two methods do the same for their clauses. */
    FuzzyQuery.Builder newFuzzy() {
        return fuzzy.clone();
    }

    WildcardQuery.Builder newWildcard() {
        return wildcard.clone();
    }

    RegexpQuery.Builder newRegexp() {
        return regexp.clone();
    }

    boolean synonymsMatchAllWords() {
        return synonymsMatchAllWords;
    }

    String quoteFieldSuffix() {
        return quoteFieldSuffix;
    }

    /** Whether the operators in the query are plain text. */
    boolean escapes() {
        return escapes;
    }

    /** Whether the text before a final {@code *} is analyzed. Other patterns are only normalized. */
    boolean analyzesWildcards() {
        return analyzesWildcards;
    }

    int phraseSlop() {
        return phraseSlop;
    }

    boolean allowLeadingWildcard() {
        return allowLeadingWildcard;
    }
}
