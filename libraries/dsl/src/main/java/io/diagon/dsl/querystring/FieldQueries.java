package io.diagon.dsl.querystring;

import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.Queries;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.query.DisMaxQuery;
import io.diagon.protocol.query.ExistsQuery;
import io.diagon.protocol.query.FieldAndBoost;
import io.diagon.protocol.query.Fuzziness;
import io.diagon.protocol.query.MatchPhraseQuery;
import io.diagon.protocol.query.MatchQuery;
import io.diagon.protocol.query.MultiMatchQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.RangeQuery;
import io.diagon.protocol.query.WildcardQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Builds the query for one clause of a query string. A clause without a field name searches the fields of the options.
 * The parameter {@code field} is null for such a clause.
 */
final class FieldQueries {
    /** Patterns that expand to more fields are rejected. */
    private static final int MAX_FIELDS = Queries.MAX_CLAUSES;
    /** The heap of a query without its texts. */
    private static final int QUERY_BYTES = 256;

    private final QueryStringOptions options;
    private final FieldCatalog catalog;
    private final MemoryAccount memory;

    FieldQueries(QueryStringOptions options, FieldCatalog catalog, MemoryAccount memory) {
        this.memory = memory.inSteps();
        this.options = options;
        this.catalog = catalog;
    }

    /** Returns whether adjacent words are analyzed as one text. Otherwise each word becomes a clause of its own. */
    boolean joinsAdjacentWords(@Nullable String field) {
        return !options.splitOnWhitespace()
                || searchesSeveralFields(field)
                || catalog.type(fields(field).get(0).getField()) != FieldType.TEXT;
    }

    private boolean searchesSeveralFields(@Nullable String field) {
        List<FieldAndBoost> fields = fields(field);
        return fields.size() != 1 || Wildcards.isPattern(fields.get(0).getField());
    }

    Query match(@Nullable String field, String text) {
        MatchQuery.Builder match = MatchQuery.newBuilder()
                .setQuery(text(text))
                .setOperator(options.operator())
                .setAnalyzer(options.analyzer())
                .setSynonymsMatchAllWords(options.synonymsMatchAllWords())
                .setLenient(options.lenient());
        List<FieldAndBoost> fields = fields(field);
        if (!searchesSeveralFields(field)) {
            return withBoost(
                    fields.get(0),
                    Query.newBuilder().setMatch(match.setField(fields.get(0).getField())));
        }
        return multiMatch(fields, options.type(), match, 0, options.tieBreaker());
    }

    /** Matches terms that are similar to the text. The text is normalized but not analyzed. */
    Query fuzzy(@Nullable String field, String text, Fuzziness fuzziness) {
        return forEachField(
                field,
                true,
                (name, query) -> query.setFuzzy(options.newFuzzy()
                        .setField(name)
                        .setValue(text(text))
                        .setNormalize(true)
                        .setFuzziness(fuzziness)));
    }

    private static Value text(String text) {
        return Value.newBuilder().setStringValue(text).build();
    }

    Query phrase(@Nullable String field, String text, int slop) {
        List<FieldAndBoost> fields =
                options.quoteFieldSuffix().isEmpty() ? fields(field) : withQuoteSuffix(fields(field));
        Value value = text(text);
        if (!searchesSeveralFields(field)) {
            MatchPhraseQuery phrase = MatchPhraseQuery.newBuilder()
                    .setField(fields.get(0).getField())
                    .setQuery(value)
                    .setSlop(slop)
                    .setAnalyzer(options.quoteAnalyzer())
                    .setLenient(options.lenient())
                    .build();
            return withBoost(fields.get(0), Query.newBuilder().setMatchPhrase(phrase));
        }
        MatchQuery.Builder match = MatchQuery.newBuilder()
                .setQuery(value)
                .setAnalyzer(options.quoteAnalyzer())
                .setLenient(options.lenient());
        return multiMatch(fields, MultiMatchQuery.Type.PHRASE, match, slop, options.phraseTieBreaker());
    }

    /** Replaces each field by the one with {@code quote_field_suffix}, if that exists. */
    private List<FieldAndBoost> withQuoteSuffix(List<FieldAndBoost> fields) {
        List<FieldAndBoost> replaced = new ArrayList<>();
        for (FieldAndBoost each : fields) {
            for (String name : catalog.expand(each.getField())) {
                String quoted = name + options.quoteFieldSuffix();
                replaced.add(each.toBuilder()
                        .setField(catalog.type(quoted) == null ? name : quoted)
                        .build());
            }
        }
        return replaced.isEmpty() ? fields : replaced;
    }

    private Query multiMatch(
            List<FieldAndBoost> fields,
            MultiMatchQuery.Type type,
            MatchQuery.Builder match,
            int slop,
            @Nullable Float tieBreaker) {
        MultiMatchQuery.Builder multi = MultiMatchQuery.newBuilder()
                .addAllFields(fields)
                .setType(type)
                .setMatch(match)
                .setSlop(slop);
        if (tieBreaker != null) {
            multi.setTieBreaker(tieBreaker);
        }
        return charged(Query.newBuilder().setMultiMatch(multi).build());
    }

    Query wildcard(@Nullable String field, String pattern) {
        if (pattern.equals("*")) {
            return field == null ? Queries.matchAll() : exists(field);
        }
        return forEachField(
                field,
                true,
                (name, query) -> query.setWildcard(
                        options.newWildcard().setField(name).setValue(pattern).setNormalize(true)));
    }

    /** Matches the terms that begin with the text. If the text is analyzed, only its last token is a prefix. */
    Query prefix(@Nullable String field, String text) {
        String pattern = text.replace("\\", "\\\\").replace("*", "\\*").replace("?", "\\?") + '*';
        return forEachField(field, true, (name, query) -> {
            WildcardQuery.Builder wildcard = options.newWildcard();
            if (!options.analyzesWildcards() || catalog.type(name) != FieldType.TEXT) {
                return query.setWildcard(
                        wildcard.setField(name).setValue(pattern).setNormalize(true));
            }
            return query.setMatch(MatchQuery.newBuilder()
                    .setField(name)
                    .setQuery(text(text))
                    .setOperator(options.operator())
                    .setAnalyzer(options.analyzer())
                    .setLastTokenIsPrefix(true)
                    .setWildcardRewrite(wildcard.getRewrite()));
        });
    }

    /** Like OpenSearch, normalizes the pattern for text, though the pattern of a {@code regexp} query is left as it is. */
    Query regexp(@Nullable String field, String pattern) {
        return forEachField(
                field,
                true,
                (name, query) -> query.setRegexp(
                        options.newRegexp().setField(name).setValue(pattern).setNormalize(true)));
    }

    Query exists(String field) {
        return Query.newBuilder()
                .setExists(ExistsQuery.newBuilder().setField(field))
                .build();
    }

    Query range(@Nullable String field, RangeQuery.Builder range) {
        if (!options.timeZone().getId().isEmpty()) {
            range.setTimeZone(options.timeZone());
        }
        return forEachField(
                field, false, (name, query) -> query.setRange(range.clone().setField(name)));
    }

    /**
     * Builds a query for each field, and combines them with {@code dis_max}.
     *
     * @param textOnly whether a field name pattern expands to text and keyword fields only
     */
    private Query forEachField(
            @Nullable String field, boolean textOnly, BiFunction<String, Query.Builder, Query.Builder> build) {
        List<Query> queries = new ArrayList<>();
        for (FieldAndBoost each : fields(field)) {
            boolean pattern = Wildcards.isPattern(each.getField());
            for (String name : catalog.expand(each.getField())) {
                if (!pattern || !textOnly || isText(catalog.type(name))) {
                    queries.add(withBoost(each, build.apply(name, Query.newBuilder())));
                }
            }
        }
        if (queries.size() > MAX_FIELDS) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "field expansion matches too many fields, limit: " + MAX_FIELDS + ", got: " + queries.size());
        }
        if (queries.size() == 1) {
            return queries.get(0);
        }
        return queries.isEmpty()
                ? Queries.matchNone()
                : Query.newBuilder()
                        .setDisMax(DisMaxQuery.newBuilder()
                                .addAllQueries(queries)
                                .setTieBreaker(options.tieBreaker() == null ? 0 : options.tieBreaker()))
                        .build();
    }

    private static boolean isText(@Nullable FieldType type) {
        return type == FieldType.TEXT || type == FieldType.KEYWORD;
    }

    private List<FieldAndBoost> fields(@Nullable String field) {
        return field == null
                ? options.fields()
                : List.of(FieldAndBoost.newBuilder().setField(field).build());
    }

    private Query withBoost(FieldAndBoost field, Query.Builder query) {
        if (field.hasBoost()) {
            query.setBoost(field.getBoost());
        }
        return charged(query.build());
    }

    /** Each clause is repeated for each field, so the queries can be thousands of times as large as the text. */
    private Query charged(Query query) {
        memory.add(QUERY_BYTES + 2L * query.getSerializedSize(), "<query_string>");
        return query;
    }
}
