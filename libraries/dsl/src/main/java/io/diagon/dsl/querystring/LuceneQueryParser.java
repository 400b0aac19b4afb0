package io.diagon.dsl.querystring;

import io.diagon.dsl.Queries;
import io.diagon.dsl.declaration.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.query.Fuzziness;
import io.diagon.protocol.query.QueryStringQuery;
import io.diagon.protocol.query.QueryStringQuery.Clause;
import java.io.StringReader;
import java.util.List;
import org.apache.lucene.queryparser.charstream.FastCharStream;
import org.apache.lucene.queryparser.classic.ParseException;
import org.apache.lucene.queryparser.classic.QueryParser;
import org.apache.lucene.queryparser.classic.QueryParserTokenManager;
import org.apache.lucene.queryparser.classic.Token;
import org.apache.lucene.search.BooleanClause;
import org.apache.lucene.search.BoostQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.QueryVisitor;
import org.jspecify.annotations.Nullable;

/**
 * Parses the syntax of {@code query_string} with Lucene's own grammar: {@code title:(quick OR brown) AND -"lazy dog"~2
 * +date:[2020 TO now} jo?n*}. It only records the clauses and their operators. The shards analyze and join them, see
 * {@link QueryStringQuery}. Parses one text.
 */
final class LuceneQueryParser extends QueryParser {
    // The values that the grammar passes to addClause. Lucene does not export them.
    private static final int AND_CONJUNCTION = 1;
    private static final int OR_CONJUNCTION = 2;
    private static final int NOT_MODIFIER = 10;
    private static final int REQUIRED_MODIFIER = 11;

    private final QueryStringOptions options;
    private final FieldQueries fields;

    LuceneQueryParser(QueryStringOptions options, FieldQueries fields) {
        super(new Tokens());
        this.options = options;
        this.fields = fields;
        setSplitOnWhitespace(false);
        setPhraseSlop(options.phraseSlop());
    }

    /** @throws SearchException QUERY_SHARD if the text is malformed */
    io.diagon.protocol.query.Query parseText(String text) {
        try {
            return unwrap(parse(text));
        } catch (ParseException | IllegalArgumentException malformed) {
            throw SearchException.causedBy(
                    new SearchException(ErrorCode.PARSING, String.valueOf(malformed.getMessage())),
                    ErrorCode.QUERY_SHARD,
                    "Failed to parse query [" + text + "]");
        }
    }

    /** A negative distance becomes one that the engine rejects, so that a lenient query ignores the clause. */
    private static Fuzziness fuzziness(String text) {
        try {
            String unsigned = text.replaceFirst("^-(?=[\\d.])", "");
            Fuzziness read = QueryParameters.fuzziness(Json.of(unsigned));
            return unsigned.equals(text) || read.getEdits() == 0
                    ? read
                    : Fuzziness.newBuilder().setEdits(Integer.MAX_VALUE).build();
        } catch (SearchException malformed) {
            throw SearchException.causedBy(
                    malformed, ErrorCode.QUERY_SHARD, "failed to create query: For input string: \"" + text + "\"");
        }
    }

    /** Limits the depth of groups, because the parser recurses once for each level. */
    private static final class Tokens extends QueryParserTokenManager {
        private int depth;

        Tokens() {
            super(new FastCharStream(new StringReader("")));
        }

        @Override
        public Token getNextToken() {
            Token next = super.getNextToken();
            depth += next.kind == LPAREN ? 1 : next.kind == RPAREN ? -1 : 0;
            QueryStringQueries.checkDepth(depth);
            return next;
        }
    }

    /** Carries a clause through the grammar, which only knows Lucene's queries. */
    private static final class Parsed extends Query {
        private final Clause clause;

        Parsed(Clause.Builder clause) {
            this.clause = clause.build();
        }

        @Override
        public String toString(String field) {
            return clause.toString();
        }

        @Override
        public void visit(QueryVisitor visitor) {
            visitor.visitLeaf(this);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Parsed parsed && parsed.clause.equals(clause);
        }

        @Override
        public int hashCode() {
            return clause.hashCode();
        }
    }

    private static Query wrap(io.diagon.protocol.query.Query query) {
        return new Parsed(Clause.newBuilder().setQuery(query));
    }

    private static io.diagon.protocol.query.Query unwrap(Query query) {
        return query instanceof BoostQuery boosted
                ? Queries.multiplyBoost(unwrap(boosted.getQuery()).toBuilder(), boosted.getBoost())
                        .build()
                : ((Parsed) query).clause.getQuery();
    }

    @Override
    protected void addClause(List<BooleanClause> clauses, int conjunction, int modifier, Query query) {
        Clause.Builder clause = Clause.newBuilder().setQuery(unwrap(query));
        if (conjunction == AND_CONJUNCTION || conjunction == OR_CONJUNCTION) {
            clause.setConjunction(
                    conjunction == AND_CONJUNCTION
                            ? io.diagon.protocol.query.Operator.AND
                            : io.diagon.protocol.query.Operator.OR);
        }
        if (modifier == NOT_MODIFIER || modifier == REQUIRED_MODIFIER) {
            clause.setModifier(modifier == NOT_MODIFIER ? Clause.Modifier.PROHIBITED : Clause.Modifier.REQUIRED);
        }
        clauses.add(new BooleanClause(new Parsed(clause), BooleanClause.Occur.SHOULD));
    }

    @Override
    protected void addMultiTermClauses(List<BooleanClause> clauses, Query words) {
        Clause.Builder clause = Clause.newBuilder().setQuery(unwrap(words)).setIsWords(true);
        clauses.add(new BooleanClause(new Parsed(clause), BooleanClause.Occur.SHOULD));
    }

    @Override
    protected Query getBooleanQuery(List<BooleanClause> clauses) {
        QueryStringQuery.Builder group = QueryStringQuery.newBuilder().setDefaultOperator(options.operator());
        clauses.forEach(each -> group.addClauses(((Parsed) each.query()).clause));
        return wrap(io.diagon.protocol.query.Query.newBuilder()
                .setQueryString(group)
                .build());
    }

    /** Also reads comparisons such as {@code >=5}, which are words to the grammar. */
    @Override
    protected Query getFieldQuery(@Nullable String field, String text, boolean isQuoted) {
        if (isQuoted || "_exists_".equals(field)) {
            return getFieldQuery(field, text, getPhraseSlop());
        }
        if (text.length() < 2 || (field == null && options.hasFieldList())) {
            return wrap(fields.match(field, text));
        }
        boolean isInclusive = text.length() > 2 && text.charAt(1) == '=';
        String bound = text.substring(isInclusive ? 2 : 1);
        return switch (text.charAt(0)) {
            case '>' -> getRangeQuery(field, bound, null, isInclusive, true);
            case '<' -> getRangeQuery(field, null, bound, true, isInclusive);
            default ->
                fields.isDateInZone(field)
                        ? getRangeQuery(field, text, text, true, true)
                        : wrap(fields.match(field, text));
        };
    }

    @Override
    protected Query getFieldQuery(@Nullable String field, String text, int slop) {
        return wrap("_exists_".equals(field) ? FieldQueries.exists(text) : fields.phrase(field, text, slop));
    }

    @Override
    protected Query getRangeQuery(
            @Nullable String field,
            @Nullable String from,
            @Nullable String to,
            boolean includesFrom,
            boolean includesTo) {
        return wrap(fields.range(field, from, to, includesFrom, includesTo));
    }

    /** Returns the edits, which {@link #getFuzzyQuery} gets. */
    @Override
    protected float getFuzzyDistance(Token suffix, String text) {
        return QueryParameters.edits(
                suffix.image.length() == 1 ? options.fuzziness() : fuzziness(suffix.image.substring(1)), text);
    }

    @Override
    protected Query getFuzzyQuery(@Nullable String field, String text, float edits) {
        return wrap(fields.fuzzy(field, text, (int) edits));
    }

    @Override
    protected Query getPrefixQuery(@Nullable String field, String prefix) {
        return wrap(fields.prefix(field, prefix));
    }

    @Override
    protected Query getWildcardQuery(@Nullable String field, String pattern) throws ParseException {
        if (pattern.equals("*")) {
            return wrap(fields.any(field));
        }
        if (!options.allowLeadingWildcard()
                && (pattern.startsWith("*") || pattern.startsWith("?"))
                && !fields.isUnmapped(field)) {
            throw new ParseException("'*' or '?' not allowed as first character in WildcardQuery");
        }
        return wrap(fields.wildcard(field, pattern));
    }

    @Override
    protected Query getRegexpQuery(@Nullable String field, String pattern) {
        return wrap(fields.regexp(field, pattern));
    }
}
