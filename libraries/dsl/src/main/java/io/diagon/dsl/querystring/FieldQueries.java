package io.diagon.dsl.querystring;

import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.Queries;
import io.diagon.dsl.QueryContext;
import io.diagon.index.Wildcards;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.query.ExistsQuery;
import io.diagon.protocol.query.Fuzziness;
import io.diagon.protocol.query.PrefixQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.RangeQuery;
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
    private final QueryContext context;

    FieldQueries(QueryStringOptions options, QueryContext context) {
        this.context = context;
        this.options = options;
        this.catalog = context.fields();
    }

    Query match(@Nullable String field, String text) {
        return charged(Query.newBuilder().setMultiMatch(options.newMatch(field, text(text))));
    }

    Query phrase(@Nullable String field, String text, int slop) {
        return charged(Query.newBuilder()
                .setMultiMatch(options.newPhrase(field, text(text)).setSlop(slop)));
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
        PrefixQuery.Builder query = PrefixQuery.newBuilder().setValue(prefix).setRewrite(options.prefixRewrite());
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
        String name = options.fieldOrDefault(field);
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
        String name = options.fieldOrDefault(field);
        FieldType type = name == null || options.timeZone().getId().isEmpty() ? null : catalog.type(name);
        return type == FieldType.DATE || type == FieldType.DATE_NANOS;
    }

    private Query onEachField(@Nullable String field, Query.Builder leaf) {
        return charged(
                Query.newBuilder().setEachField(options.newEachField(field).setQuery(leaf)));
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

    /** Counts a clause and more bytes. */
    void charge(long bytes) {
        context.expand(CLAUSE_BYTES + bytes);
    }
}
