package io.diagon.dsl.query;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.dsl.declaration.MemberType.FLOAT;
import static io.diagon.dsl.declaration.QueryParameters.ANALYZER;
import static io.diagon.dsl.declaration.QueryParameters.BOOSTED_FIELD;
import static io.diagon.dsl.declaration.QueryParameters.FROM_ONE;
import static io.diagon.dsl.declaration.QueryParameters.FROM_ZERO;
import static io.diagon.dsl.declaration.QueryParameters.FUZZINESS;
import static io.diagon.dsl.declaration.QueryParameters.MATCH_TYPE;
import static io.diagon.dsl.declaration.QueryParameters.MINIMUM;
import static io.diagon.dsl.declaration.QueryParameters.OPERATOR;
import static io.diagon.dsl.declaration.QueryParameters.REWRITE;
import static io.diagon.error.ErrorCode.ILLEGAL_ARGUMENT;
import static io.diagon.error.ErrorCode.PARSING;

import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.QueryParameters;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.query.CombinedFieldsQuery;
import io.diagon.protocol.query.MatchPhraseQuery;
import io.diagon.protocol.query.MatchQuery;
import io.diagon.protocol.query.MultiMatchQuery;
import io.diagon.protocol.query.Query;
import io.diagon.text.LowerCase;
import java.util.List;

/** The queries that analyze a text. */
final class FullTextQueries {

    private static final String NO_TEXT = "[<type>] requires query value";
    private static final MemberType<Value> TEXT =
            MemberType.of("text", Json::asValue).unless(Json::isNull, ILLEGAL_ARGUMENT, "value cannot be null");
    private static final MemberType<Boolean> MATCHES_ALL = MemberType.oneOf("none", "all")
            .map("all"::equals)
            .unless(
                    value -> !value.asText().matches("(?i)none|all"),
                    PARSING,
                    "Unsupported zero_terms_query value [<value>]");

    private static final Members<MatchQuery.Builder> OPTIONS = new Members<MatchQuery.Builder>()
            .optional("query", TEXT, MatchQuery.Builder::setQuery)
            .optional("operator", OPERATOR, MatchQuery.Builder::setOperator)
            .optional("analyzer", ANALYZER, MatchQuery.Builder::setAnalyzer)
            .optional("minimum_should_match", MINIMUM, MatchQuery.Builder::setMinimumShouldMatch)
            .optional("fuzziness", FUZZINESS, MatchQuery.Builder::setFuzziness)
            .optional("prefix_length", FROM_ZERO, MatchQuery.Builder::setPrefixLength)
            .optional("max_expansions", FROM_ONE, MatchQuery.Builder::setMaxExpansions)
            .optional("fuzzy_transpositions", BOOLEAN, MatchQuery.Builder::setFuzzyTranspositions)
            .optional("fuzzy_rewrite", REWRITE, MatchQuery.Builder::setFuzzyRewrite)
            .optional("zero_terms_query", MATCHES_ALL, MatchQuery.Builder::setZeroTermsAll)
            .optional("lenient", BOOLEAN, MatchQuery.Builder::setLenient)
            .optional(
                    "auto_generate_synonyms_phrase_query",
                    BOOLEAN.map(phrases -> !phrases),
                    MatchQuery.Builder::setSynonymsMatchAllWords)
            .optional(
                    "cutoff_frequency",
                    FLOAT.unless(value -> !(value.asFloat() >= 0), ILLEGAL_ARGUMENT, "[<key>] must not be negative"),
                    MatchQuery.Builder::setCutoffFrequency);

    private static final Members<MatchQuery.Builder> MATCH = OPTIONS.needs("query", ILLEGAL_ARGUMENT, NO_TEXT);

    private static final Members<MatchPhraseQuery.Builder> PHRASE = new Members<MatchPhraseQuery.Builder>()
            .optional("query", TEXT, MatchPhraseQuery.Builder::setQuery)
            .optional("slop", FROM_ZERO, MatchPhraseQuery.Builder::setSlop)
            .optional("analyzer", ANALYZER, MatchPhraseQuery.Builder::setAnalyzer)
            .optional("zero_terms_query", MATCHES_ALL, MatchPhraseQuery.Builder::setZeroTermsAll)
            .needs("query", ILLEGAL_ARGUMENT, NO_TEXT);

    private static final Members<MultiMatchQuery.Builder> MULTI_MATCH = OPTIONS.within(
                    MultiMatchQuery.Builder::getMatchBuilder)
            .optional(
                    "fields",
                    BOOSTED_FIELD.list().map(QueryParameters::distinct),
                    MultiMatchQuery.Builder::addAllFields)
            .optional("type", MATCH_TYPE, MultiMatchQuery.Builder::setType)
            .optional("tie_breaker", FLOAT, MultiMatchQuery.Builder::setTieBreaker)
            .optional("slop", FROM_ZERO, MultiMatchQuery.Builder::setSlop)
            .needs("query", PARSING, "No text specified for multi_match query")
            .then((multi, body, _) -> complete(multi, body));

    private static final Members<CombinedFieldsQuery.Builder> COMBINED_FIELDS = new Members<
                    CombinedFieldsQuery.Builder>()
            .required("query", MemberType.text("text"), CombinedFieldsQuery.Builder::setQuery)
            .optional("fields", BOOSTED_FIELD.list(), CombinedFieldsQuery.Builder::addAllFields)
            .optional("operator", OPERATOR, CombinedFieldsQuery.Builder::setOperator)
            .optional("minimum_should_match", MINIMUM, CombinedFieldsQuery.Builder::setMinimumShouldMatch)
            .refusing(QueryType.UNKNOWN);

    private static final String WORDS = "{'title': {'query': 't1 new'}}";
    private static final String TYPED = "{'title': {'query': 't1 ne'}}";
    private static final String IN_FIELDS = "{'query': 't1 new', 'fields': ['title']}";

    static final List<QueryType> TYPES = List.of(
            QueryType.onField("match", WORDS, "query", FullTextQueries::match, MATCH),
            QueryType.onField(
                    "match_bool_prefix",
                    TYPED,
                    "query",
                    (query, field) -> match(query, field).setLastTokenIsPrefix(true),
                    MATCH.without(
                            "cutoff_frequency", "zero_terms_query", "lenient", "auto_generate_synonyms_phrase_query")),
            QueryType.onField("match_phrase", WORDS, "query", FullTextQueries::phrase, PHRASE),
            QueryType.onField(
                    "match_phrase_prefix",
                    TYPED,
                    "query",
                    (query, field) -> phrase(query, field).setLastTokenIsPrefix(true),
                    PHRASE.optional("max_expansions", FROM_ONE, MatchPhraseQuery.Builder::setMaxExpansions)),
            QueryType.of("multi_match", IN_FIELDS, Query.Builder::getMultiMatchBuilder, MULTI_MATCH),
            QueryType.of("combined_fields", IN_FIELDS, Query.Builder::getCombinedFieldsBuilder, COMBINED_FIELDS));

    private FullTextQueries() {}

    private static MatchQuery.Builder match(Query.Builder query, String field) {
        return query.getMatchBuilder().setField(field);
    }

    private static MatchPhraseQuery.Builder phrase(Query.Builder query, String field) {
        return query.getMatchPhraseBuilder().setField(field);
    }

    private static void complete(MultiMatchQuery.Builder multi, Json body) {
        List<String> refused =
                switch (multi.getType()) {
                    case BOOL_PREFIX -> List.of("slop", "cutoff_frequency");
                    case CROSS_FIELDS, PHRASE, PHRASE_PREFIX -> List.of("fuzziness");
                    default -> List.of();
                };
        for (String member : refused) {
            if (body.members().containsKey(member)) {
                String type = LowerCase.of(multi.getType().name());
                String subject = member.equals("fuzziness") ? "Fuzziness" : "[" + member + "]";
                throw body.malformed(subject + " not allowed for type [" + type + "]");
            }
        }
        if (body.find("lenient").isEmpty()) {
            multi.getMatchBuilder()
                    .setLenient(multi.getFieldsList().stream()
                            .anyMatch(field -> field.getField().equals("*")));
            if (multi.getFieldsCount() == 0) {
                multi.getSelectionBuilder().setIsLenientWithAllFields(true);
            }
        }
    }
}
