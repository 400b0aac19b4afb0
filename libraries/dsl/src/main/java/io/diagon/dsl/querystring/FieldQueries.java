package io.diagon.dsl.querystring;

import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.Queries;
import io.diagon.index.Wildcards;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.query.EachFieldQuery;
import io.diagon.protocol.query.ExistsQuery;
import io.diagon.protocol.query.FieldAndBoost;
import io.diagon.protocol.query.FieldSelection;
import io.diagon.protocol.query.Fuzziness;
import io.diagon.protocol.query.MatchQuery;
import io.diagon.protocol.query.MultiMatchQuery;
import io.diagon.protocol.query.PrefixQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.RangeQuery;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the query for one clause of a query string. The shards expand its fields. The parameter {@code field} is null
 * if the clause names none; then it searches the fields of the options.
 */
final class FieldQueries {
    /** The heap of a clause without its texts. */
    private static final int CLAUSE_BYTES = 256;

    private final QueryStringOptions options;
    private final FieldCatalog catalog;
    private final MemoryAccount memory;

    FieldQueries(QueryStringOptions options, FieldCatalog catalog, MemoryAccount memory) {
        this.memory = memory.inSteps();
        this.options = options;
        this.catalog = catalog;
    }

    Query match(@Nullable String field, String text) {
        return charged(Query.newBuilder()
                .setMultiMatch(multiMatch(field, text, options.analyzer()).setType(options.type())));
    }

    Query phrase(@Nullable String field, String text, int slop) {
        MultiMatchQuery.Builder phrase = multiMatch(field, text, options.quoteAnalyzer())
                .setType(MultiMatchQuery.Type.PHRASE)
                .setSlop(slop);
        phrase.getSelectionBuilder().setSuffix(options.quoteFieldSuffix());
        if (options.isSimple()) {
            phrase.clearTieBreaker(); // a word has the sum of the scores of its fields, a phrase the best one
        }
        return charged(Query.newBuilder().setMultiMatch(phrase));
    }

    private MultiMatchQuery.Builder multiMatch(@Nullable String field, String text, String analyzer) {
        return MultiMatchQuery.newBuilder()
                .addAllFields(fields(field))
                .setSelection(selection(field))
                .setTieBreaker(options.tieBreaker())
                .setSlop(options.phraseSlop())
                .setIgnoresGaps(options.ignoresGaps())
                .setMatch(MatchQuery.newBuilder()
                        .setQuery(text(text))
                        .setOperator(options.operator())
                        .setAnalyzer(analyzer)
                        .setSynonymsMatchAllWords(options.synonymsMatchAllWords())
                        .setLenient(options.lenient()));
    }

    Query fuzzy(@Nullable String field, String text, int edits) {
        return onEachField(
                field,
                Query.newBuilder()
                        .setFuzzy(options.newFuzzy()
                                .setValue(text(text))
                                .setFuzziness(Fuzziness.newBuilder().setEdits(edits))));
    }

    Query prefix(@Nullable String field, String prefix) {
        PrefixQuery.Builder query = PrefixQuery.newBuilder()
                .setValue(prefix)
                .setRewrite(options.newWildcard().getRewrite());
        return onEachField(field, Query.newBuilder().setPrefix(query));
    }

    Query wildcard(@Nullable String field, String pattern) {
        return onEachField(
                field, Query.newBuilder().setWildcard(options.newWildcard().setValue(pattern)));
    }

    /**
     * Whether a clause names a field that no searched index has. Metadata fields and paths in flat objects count as
     * mapped.
     */
    boolean isUnmapped(@Nullable String field) {
        return field != null
                && !field.startsWith("_")
                && !Wildcards.isPattern(field)
                && !catalog.isDerived(field)
                && catalog.type(field) == null
                && catalog.type(field.split("\\.", 2)[0]) != FieldType.KEYWORD;
    }

    Query regexp(@Nullable String field, String pattern) {
        return onEachField(
                field, Query.newBuilder().setRegexp(options.newRegexp().setValue(pattern)));
    }

    /** The clause {@code *}. */
    Query any(@Nullable String field) {
        String name = field == null ? options.defaultField() : field;
        if (name == null) {
            return onEachField(null, exists("").toBuilder());
        }
        return name.equals("*") ? Queries.matchAll() : exists(name);
    }

    static Query exists(String field) {
        return Query.newBuilder()
                .setExists(ExistsQuery.newBuilder().setField(field))
                .build();
    }

    /** A bound that is null or {@code *} is open. */
    Query range(
            @Nullable String field,
            @Nullable String from,
            @Nullable String to,
            boolean includesFrom,
            boolean includesTo) {
        RangeQuery.Builder range =
                RangeQuery.newBuilder().setIncludeFrom(includesFrom).setIncludeTo(includesTo);
        if (from != null && !from.equals("*")) {
            range.setFrom(text(from));
        }
        if (to != null && !to.equals("*")) {
            range.setTo(text(to));
        }
        if (!options.timeZone().getId().isEmpty()) {
            range.setTimeZone(options.timeZone());
        }
        return onEachField(field, Query.newBuilder().setRange(range));
    }

    /** Whether a word in this field is a date that the parameter {@code time_zone} applies to. */
    boolean isDateInZone(@Nullable String field) {
        String name = field == null ? options.defaultField() : field;
        FieldType type = name == null || options.timeZone().getId().isEmpty() ? null : catalog.type(name);
        return type == FieldType.DATE || type == FieldType.DATE_NANOS;
    }

    private Query onEachField(@Nullable String field, Query.Builder leaf) {
        return charged(Query.newBuilder()
                .setEachField(EachFieldQuery.newBuilder()
                        .addAllFields(fields(field))
                        .setSelection(selection(field))
                        .setQuery(leaf)
                        .setTieBreaker(options.tieBreaker())
                        .setLenient(options.lenient())
                        .setAnalyzer(options.analyzer())
                        .setAnalyzesPrefix(options.analyzesWildcards())
                        .setDefaultOperator(options.operator())
                        .setIsSimple(options.isSimple())));
    }

    private List<FieldAndBoost> fields(@Nullable String field) {
        String name = field == null ? options.defaultField() : field;
        return name == null
                ? options.fields()
                : List.of(FieldAndBoost.newBuilder().setField(name).build());
    }

    private FieldSelection.Builder selection(@Nullable String field) {
        return FieldSelection.newBuilder()
                .setIsInText(field != null || options.defaultField() != null)
                .setIsLenientWithAllFields(options.isLenientWithAllFields());
    }

    private static Value text(String text) {
        return Value.newBuilder().setStringValue(text).build();
    }

    /** Each clause repeats the list of fields, so the queries can be thousands of times as large as the text. */
    private Query charged(Query.Builder builder) {
        Query query = builder.build();
        charge(2L * query.getSerializedSize());
        return query;
    }

    /** Pays for a clause and for more bytes. */
    void charge(long bytes) {
        memory.add(CLAUSE_BYTES + bytes, "<query_string>");
    }
}
