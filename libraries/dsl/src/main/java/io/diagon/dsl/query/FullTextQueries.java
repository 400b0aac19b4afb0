package io.diagon.dsl.query;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.query.FieldAndBoost;
import io.diagon.protocol.query.MatchPhraseQuery;
import io.diagon.protocol.query.MatchQuery;
import io.diagon.protocol.query.MultiMatchQuery;
import io.diagon.protocol.query.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Parses the full-text queries {@code match}, {@code match_bool_prefix}, {@code match_phrase},
 * {@code match_phrase_prefix} and {@code multi_match}.
 */
final class FullTextQueries {
    private FullTextQueries() {}

    static Query match(Json body, QueryContext context) {
        return match("match", body, false);
    }

    static Query matchBoolPrefix(Json body, QueryContext context) {
        return match("match_bool_prefix", body, true);
    }

    private static Query match(String name, Json body, boolean lastTokenIsPrefix) {
        Query.Builder query = Query.newBuilder();
        FieldClause clause = FieldClause.parse(name, body, query);
        MatchQuery.Builder match =
                MatchQuery.newBuilder().setField(clause.field()).setLastTokenIsPrefix(lastTokenIsPrefix);
        clause.parameters().forEach((key, value) -> {
            if (key.equals("cutoff_frequency") && !lastTokenIsPrefix) {
                match.setCutoffFrequency(cutoffFrequency(value));
            } else if (!key.equals("query")
                    && !readMatchParameter(key, value, match)
                    && !QueryParameters.readBoostOrName(key, value, query)) {
                throw QueryParameters.unsupported(name, key, value);
            }
        });
        if (clause.value() == null && !clause.parameters().containsKey("query")) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "[" + name + "] requires query value");
        }
        return query.setMatch(match.setQuery(clause.required("query").asValue()))
                .build();
    }

    /** Reads a parameter that match and multi_match share. Returns false for any other parameter. */
    private static boolean readMatchParameter(String key, Json value, MatchQuery.Builder match) {
        switch (key) {
            case "operator" -> match.setOperator(QueryParameters.operator(value));
            case "analyzer" -> match.setAnalyzer(value.asText());
            case "minimum_should_match" -> match.setMinimumShouldMatch(QueryParameters.minimumShouldMatch(value));
            case "fuzziness" -> match.setFuzziness(QueryParameters.fuzziness(value));
            case "prefix_length" -> match.setPrefixLength(QueryParameters.nonNegative(value, "prefix_length"));
            case "max_expansions" -> match.setMaxExpansions(QueryParameters.positive(value, "max_expansions"));
            case "fuzzy_transpositions" -> match.setFuzzyTranspositions(value.asBoolean());
            case "zero_terms_query" -> match.setZeroTermsAll(zeroTermsAll(value));
            case "lenient" -> match.setLenient(value.asBoolean());
            case "auto_generate_synonyms_phrase_query" -> match.setSynonymsMatchAllWords(!value.asBoolean());
            case "fuzzy_rewrite" -> match.setFuzzyRewrite(QueryParameters.rewrite(value));
            default -> {
                return false;
            }
        }
        return true;
    }

    private static float cutoffFrequency(Json value) {
        float frequency = value.asFloat();
        if (!(frequency >= 0)) {
            throw value.error(ErrorCode.ILLEGAL_ARGUMENT, "[cutoff_frequency] must not be negative");
        }
        return frequency;
    }

    private static boolean zeroTermsAll(Json value) {
        return switch (value.asText().toLowerCase(Locale.ROOT)) {
            case "none" -> false;
            case "all" -> true;
            default ->
                throw value.error(ErrorCode.PARSING, "Unsupported zero_terms_query value [" + value.asText() + "]");
        };
    }

    static Query matchPhrase(Json body, QueryContext context) {
        return phrase("match_phrase", body, false);
    }

    static Query matchPhrasePrefix(Json body, QueryContext context) {
        return phrase("match_phrase_prefix", body, true);
    }

    private static Query phrase(String name, Json body, boolean prefix) {
        Query.Builder query = Query.newBuilder();
        FieldClause clause = FieldClause.parse(name, body, query);
        MatchPhraseQuery.Builder phrase =
                MatchPhraseQuery.newBuilder().setField(clause.field()).setLastTokenIsPrefix(prefix);
        clause.parameters().forEach((key, value) -> {
            switch (key) {
                case "query" -> {}
                case "slop" -> phrase.setSlop(QueryParameters.nonNegative(value, "slop"));
                case "analyzer" -> phrase.setAnalyzer(value.asText());
                case "zero_terms_query" -> phrase.setZeroTermsAll(zeroTermsAll(value));
                default -> {
                    if (prefix && key.equals("max_expansions")) {
                        phrase.setMaxExpansions(QueryParameters.positive(value, key));
                    } else if (!QueryParameters.readBoostOrName(key, value, query)) {
                        throw QueryParameters.unsupported(name, key, value);
                    }
                }
            }
        });
        if (clause.value() == null && !clause.parameters().containsKey("query")) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "[" + name + "] requires query value");
        }
        return query.setMatchPhrase(phrase.setQuery(clause.required("query").asValue()))
                .build();
    }

    static Query multiMatch(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        MultiMatchQuery.Builder multi = MultiMatchQuery.newBuilder();
        MatchQuery.Builder match = MatchQuery.newBuilder();
        List<FieldAndBoost> fields = new ArrayList<>();
        Json type = body.members().get("type");
        if (type != null && QueryParameters.multiMatchType(type) == MultiMatchQuery.Type.BOOL_PREFIX) {
            for (String parameter : List.of("slop", "cutoff_frequency")) {
                if (body.members().containsKey(parameter)) {
                    throw body.error(ErrorCode.PARSING, "[" + parameter + "] not allowed for type [bool_prefix]");
                }
            }
        }
        body.members().forEach((key, value) -> {
            switch (key) {
                case "query" -> match.setQuery(value.asValue());
                case "fields" -> value.asList().forEach(field -> QueryParameters.addField(field, fields));
                case "type" -> multi.setType(QueryParameters.multiMatchType(value));
                case "tie_breaker" -> multi.setTieBreaker(value.asFloat());
                case "cutoff_frequency" -> match.setCutoffFrequency(cutoffFrequency(value));
                case "slop" -> multi.setSlop(QueryParameters.nonNegative(value, "slop"));
                default -> {
                    if (!readMatchParameter(key, value, match) && !QueryParameters.readBoostOrName(key, value, query)) {
                        throw QueryParameters.unsupported("multi_match", key, value);
                    }
                }
            }
        });
        if (!match.hasQuery()) {
            throw body.error(ErrorCode.PARSING, "No text specified for multi_match query");
        }
        if (match.hasFuzziness()
                && multi.getType().getNumber() >= MultiMatchQuery.Type.CROSS_FIELDS_VALUE
                && multi.getType() != MultiMatchQuery.Type.BOOL_PREFIX) {
            throw body.error(
                    ErrorCode.PARSING,
                    "Fuzziness not allowed for type [" + multi.getType().name().toLowerCase(Locale.ROOT) + "]");
        }
        if (body.find("lenient").isEmpty()) {
            match.setLenient(fields.stream().anyMatch(field -> field.getField().equals("*")));
            if (fields.isEmpty()) {
                multi.getSelectionBuilder().setIsLenientWithAllFields(true);
            }
        }
        return query.setMultiMatch(multi.addAllFields(fields).setMatch(match)).build();
    }
}
