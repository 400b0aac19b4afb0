package io.diagon.dsl.querystring;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.dsl.declaration.MemberType.FLOAT;
import static io.diagon.dsl.declaration.MemberType.TIME_ZONE;
import static io.diagon.dsl.declaration.QueryParameters.ANALYZER;
import static io.diagon.dsl.declaration.QueryParameters.BOOSTED_FIELD;
import static io.diagon.dsl.declaration.QueryParameters.FIELD;
import static io.diagon.dsl.declaration.QueryParameters.FROM_ONE;
import static io.diagon.dsl.declaration.QueryParameters.FROM_ZERO;
import static io.diagon.dsl.declaration.QueryParameters.FUZZINESS;
import static io.diagon.dsl.declaration.QueryParameters.MATCH_TYPE;
import static io.diagon.dsl.declaration.QueryParameters.MINIMUM;
import static io.diagon.dsl.declaration.QueryParameters.OPERATOR;
import static io.diagon.dsl.declaration.QueryParameters.REWRITE;
import static io.diagon.error.ErrorCode.PARSING;

import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.common.TimeZone;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.query.EachFieldQuery;
import io.diagon.protocol.query.FieldAndBoost;
import io.diagon.protocol.query.FieldSelection;
import io.diagon.protocol.query.Fuzziness;
import io.diagon.protocol.query.FuzzyQuery;
import io.diagon.protocol.query.MatchQuery;
import io.diagon.protocol.query.MultiMatchQuery;
import io.diagon.protocol.query.Operator;
import io.diagon.protocol.query.RegexpQuery;
import io.diagon.protocol.query.Rewrite;
import io.diagon.protocol.query.WildcardQuery;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The parameters of a {@code query_string} or {@code simple_query_string}. */
final class QueryStringOptions {
    /** Those of both types. */
    static final Members<QueryStringOptions> SHARED = new Members<QueryStringOptions>()
            .deferred("query", MemberType.text("text"))
            .deferred("minimum_should_match", MemberType.json(MINIMUM.description(), "2"))
            .optional(
                    "fields",
                    BOOSTED_FIELD
                            .unless(Json::isNull, PARSING, "[query_string] field name in [fields] cannot be null")
                            .list()
                            .map(QueryParameters::distinct),
                    (options, value) -> options.fields.addAll(value))
            .optional("default_operator", OPERATOR, (options, value) -> options.operator = value)
            .optional("analyzer", ANALYZER, (options, value) -> options.analyzer = value)
            .optional("lenient", BOOLEAN.like("true"), (options, value) -> options.lenient = value)
            .optional("fuzzy_prefix_length", FROM_ZERO, (options, value) -> options.fuzzy.setPrefixLength(value))
            .optional("fuzzy_max_expansions", FROM_ONE, (options, value) -> options.fuzzy.setMaxExpansions(value))
            .optional("fuzzy_transpositions", BOOLEAN, (options, value) -> options.fuzzy.setTranspositions(value))
            .optional(
                    "auto_generate_synonyms_phrase_query",
                    BOOLEAN,
                    (options, value) -> options.synonymsMatchAllWords = !value)
            .optional(
                    "quote_field_suffix",
                    MemberType.text("text", ".exact"),
                    (options, value) -> options.quoteFieldSuffix = value)
            .optional("analyze_wildcard", BOOLEAN, (options, value) -> options.analyzesWildcards = value);

    /** Those of {@code query_string}. */
    static final Members<QueryStringOptions> FULL = SHARED.optional(
                    "default_field", FIELD.like("'title'"), (options, value) -> options.defaultField = value)
            .optional("type", MATCH_TYPE, (options, value) -> options.type = value)
            .optional("quote_analyzer", ANALYZER, (options, value) -> options.quoteAnalyzer = value)
            .optional("tie_breaker", FLOAT, (options, value) -> options.tieBreaker = value)
            .optional("time_zone", TIME_ZONE, (options, value) -> options.timeZone = value)
            .optional("fuzziness", FUZZINESS, (options, value) -> options.fuzziness = value)
            .optional("phrase_slop", FROM_ZERO, (options, value) -> options.phraseSlop = value)
            .optional("allow_leading_wildcard", BOOLEAN, (options, value) -> options.allowLeadingWildcard = value)
            .optional("escape", BOOLEAN, (options, value) -> options.escapes = value)
            .optional("enable_position_increments", BOOLEAN, (options, value) -> options.ignoresGaps = !value)
            .optional("rewrite", REWRITE, (options, value) -> {
                options.regexp.setRewrite(value);
                options.wildcard.setRewrite(value);
            })
            .optional("fuzzy_rewrite", REWRITE, (options, value) -> options.fuzzy.setRewrite(value))
            .optional(
                    "max_determinized_states",
                    FROM_ONE.like("1000"),
                    (options, value) -> options.regexp.setMaxDeterminizedStates(value))
            .then((options, _, place) ->
                    options.lenientByDefault = place.context().lenientQueryStrings());

    private final boolean isSimple;
    /** The setting {@code index.query_string.lenient}. */
    private boolean lenientByDefault;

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
    /** Whether the text before a final {@code *} is analyzed. Other patterns are only normalized. */
    private boolean analyzesWildcards;

    private int phraseSlop;
    private boolean allowLeadingWildcard = true;

    /** @param isSimple whether the query is a {@code simple_query_string} */
    QueryStringOptions(boolean isSimple) {
        this.isSimple = isSimple;
    }

    Rewrite prefixRewrite() {
        return wildcard.hasRewrite()
                ? wildcard.getRewrite()
                : Rewrite.newBuilder().setIsBlended(!isSimple).build();
    }

    boolean hasFieldList() {
        return !fields.isEmpty();
    }

    @Nullable
    String defaultField() {
        return defaultField;
    }

    /** The field of a clause: its own, or the default one. Null: it searches the list of fields. */
    @Nullable
    String fieldOrDefault(@Nullable String field) {
        return field == null ? defaultField : field;
    }

    Operator operator() {
        return operator;
    }

    /**
     * Defaults to true when all fields are searched, because a text can not be parsed as a value of every numeric
     * field.
     */
    private boolean lenient() {
        return lenient == null
                ? lenientByDefault
                        || "*".equals(defaultField)
                        || fields.stream().anyMatch(field -> field.getField().equals("*"))
                : lenient;
    }

    private float tieBreaker() {
        boolean sums = isSimple || type == MultiMatchQuery.Type.MOST_FIELDS || type == MultiMatchQuery.Type.BOOL_PREFIX;
        return tieBreaker != null ? tieBreaker : sums ? 1 : 0;
    }

    TimeZone timeZone() {
        return timeZone;
    }

    Fuzziness fuzziness() {
        return fuzziness;
    }

    /** Returns the query for words. The field is null if the clause names none, also in the next two methods. */
    MultiMatchQuery.Builder newMatch(@Nullable String field, Value text) {
        return MultiMatchQuery.newBuilder()
                .addAllFields(fields(field))
                .setSelection(selection(field))
                .setType(type)
                .setTieBreaker(tieBreaker())
                .setSlop(phraseSlop)
                .setIgnoresGaps(ignoresGaps)
                .setMatch(MatchQuery.newBuilder()
                        .setQuery(text)
                        .setOperator(operator)
                        .setAnalyzer(analyzer)
                        .setSynonymsMatchAllWords(synonymsMatchAllWords)
                        .setLenient(lenient()));
    }

    MultiMatchQuery.Builder newPhrase(@Nullable String field, Value text) {
        MultiMatchQuery.Builder phrase = newMatch(field, text).setType(MultiMatchQuery.Type.PHRASE);
        phrase.getMatchBuilder().setAnalyzer(quoteAnalyzer.isEmpty() ? analyzer : quoteAnalyzer);
        phrase.getSelectionBuilder().setSuffix(quoteFieldSuffix);
        if (isSimple) {
            phrase.clearTieBreaker(); // a word has the sum of the scores of its fields, a phrase the best one
        }
        return phrase;
    }

    EachFieldQuery.Builder newEachField(@Nullable String field) {
        return EachFieldQuery.newBuilder()
                .addAllFields(fields(field))
                .setSelection(selection(field))
                .setTieBreaker(tieBreaker())
                .setLenient(lenient())
                .setAnalyzer(analyzer)
                .setAnalyzesPrefix(analyzesWildcards)
                .setDefaultOperator(operator)
                .setIsSimple(isSimple);
    }

    /** If the list is empty, the shards search {@code index.query.default_field}. */
    private List<FieldAndBoost> fields(@Nullable String field) {
        String name = fieldOrDefault(field);
        return name == null
                ? fields
                : List.of(FieldAndBoost.newBuilder().setField(name).build());
    }

    /** Without {@code lenient} and fields, {@code index.query.default_field} decides if the query is lenient. */
    private FieldSelection.Builder selection(@Nullable String field) {
        return FieldSelection.newBuilder()
                .setIsInText(fieldOrDefault(field) != null)
                .setIsLenientWithAllFields(lenient == null && defaultField == null && fields.isEmpty());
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

    /** Whether the operators in the query are plain text. */
    boolean escapes() {
        return escapes;
    }

    int phraseSlop() {
        return phraseSlop;
    }

    boolean allowLeadingWildcard() {
        return allowLeadingWildcard;
    }
}
