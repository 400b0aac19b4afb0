package io.diagon.dsl.querystring;

import io.diagon.dsl.Queries;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.Fuzziness;
import io.diagon.protocol.query.Operator;
import io.diagon.protocol.query.Query;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parses the syntax of {@code simple_query_string}: {@code +} for AND, {@code |} for OR, {@code -} for NOT, quotes for phrases, {@code *} after
 * a prefix, parentheses, and {@code ~} for edits or slop. Invalid parts are ignored, so only a text with too many clauses is an error.
 */
final class SimpleQueryParser {
    /** The operators that the parameter {@code flags} enables. Disabled operators are ordinary text. */
    enum Feature {
        AND,
        OR,
        NOT,
        PREFIX,
        PHRASE,
        PRECEDENCE,
        ESCAPE,
        WHITESPACE,
        FUZZY,
        SLOP
    }

    private static final int MAX_DEPTH = 20;

    private final String text;
    private final QueryStringOptions options;
    private final FieldQueries fields;
    private final Set<Feature> features;
    private int position;
    /** Of the whole text. Each clause copies the bool query that it joins, so their number needs a limit. */
    private int leaves;

    SimpleQueryParser(String text, QueryStringOptions options, FieldQueries fields, Set<Feature> features) {
        this.text = text;
        this.options = options;
        this.fields = fields;
        this.features = features;
    }

    Query parse() {
        Query query = clauses(0);
        return query == null ? Queries.matchNone() : query;
    }

    private @Nullable Query clauses(int depth) {
        PartialQuery partial = new PartialQuery(options.operator());
        while (position < text.length()) {
            char c = text.charAt(position);
            if (c == ')' && features.contains(Feature.PRECEDENCE)) {
                position++;
                if (depth > 0) {
                    return partial.query;
                }
            } else if (c == '(' && features.contains(Feature.PRECEDENCE)) {
                position++;
                partial.add(depth < MAX_DEPTH ? clauses(depth + 1) : null);
            } else if (c == '+' && features.contains(Feature.AND)) {
                position++;
                partial.operator(Operator.AND);
            } else if (c == '|' && features.contains(Feature.OR)) {
                position++;
                partial.operator(Operator.OR);
            } else if (c == '-' && features.contains(Feature.NOT)) {
                position++;
                partial.negate();
            } else if (Character.isWhitespace(c) && features.contains(Feature.WHITESPACE)) {
                position++;
            } else if (c == '"' && features.contains(Feature.PHRASE)) {
                partial.add(counted(phrase()));
            } else {
                partial.add(counted(word()));
            }
        }
        return partial.query;
    }

    private @Nullable Query counted(@Nullable Query leaf) {
        if (leaf != null && ++leaves > Queries.MAX_CLAUSES) {
            throw new SearchException(ErrorCode.TOO_MANY_CLAUSES, "maxClauseCount is set to " + Queries.MAX_CLAUSES);
        }
        return leaf;
    }

    /** Ignores an opening quote without a closing one. */
    private @Nullable Query phrase() {
        int start = ++position;
        StringBuilder phrase = new StringBuilder();
        while (position < text.length() && text.charAt(position) != '"') {
            unescape(phrase);
        }
        if (position >= text.length()) {
            position = start;
            return null;
        }
        position++;
        int slop = features.contains(Feature.SLOP) ? Math.max(0, numberAfterTilde()) : 0;
        return phrase.isEmpty() ? null : fields.phrase(null, phrase.toString(), slop);
    }

    private @Nullable Query word() {
        StringBuilder word = new StringBuilder();
        boolean star = false;
        int edits = -1;
        while (position < text.length() && !ends(text.charAt(position))) {
            if (text.charAt(position) == '~' && features.contains(Feature.FUZZY) && !word.isEmpty()) {
                edits = numberAfterTilde();
                continue;
            }
            star = text.charAt(position) == '*';
            unescape(word);
        }
        if (star && features.contains(Feature.PREFIX) && word.length() > 1) {
            return fields.prefix(null, word.substring(0, word.length() - 1));
        }
        if (edits >= 0) {
            return fields.fuzzy(
                    null,
                    word.toString(),
                    Fuzziness.newBuilder().setEdits(Math.min(2, edits)).build());
        }
        return word.isEmpty() ? null : fields.match(null, word.toString());
    }

    private boolean ends(char c) {
        return switch (c) {
            case '"' -> features.contains(Feature.PHRASE);
            case '|' -> features.contains(Feature.OR);
            case '+' -> features.contains(Feature.AND);
            case '(', ')' -> features.contains(Feature.PRECEDENCE);
            default -> Character.isWhitespace(c) && features.contains(Feature.WHITESPACE);
        };
    }

    private void unescape(StringBuilder target) {
        char c = text.charAt(position++);
        if (c == '\\' && features.contains(Feature.ESCAPE) && position < text.length()) {
            c = text.charAt(position++);
        }
        target.append(c);
    }

    /** Returns the number after a {@code ~}, 2 if the {@code ~} has no number, or -1 if there is no {@code ~}. */
    private int numberAfterTilde() {
        if (position >= text.length() || text.charAt(position) != '~') {
            return -1;
        }
        int start = ++position;
        while (position < text.length() && Character.isDigit(text.charAt(position)) && position - start < 4) {
            position++;
        }
        return start == position ? 2 : Integer.parseInt(text.substring(start, position));
    }

    /** The query so far. When the operator changes, the query so far becomes the first clause of a new bool query. */
    private static final class PartialQuery {
        private final Operator defaultOperator;
        private @Nullable Query query;
        private @Nullable Operator current;
        private @Nullable Operator previous;
        private boolean negated;

        PartialQuery(Operator defaultOperator) {
            this.defaultOperator = defaultOperator;
        }

        /** Sets the operator before the next clause. Ignored before the first clause and after another operator. */
        void operator(Operator operator) {
            if (query != null && current == null) {
                current = operator;
            }
        }

        void negate() {
            negated = !negated;
        }

        void add(@Nullable Query clause) {
            if (clause == null) {
                return;
            }
            Query added = negated ? negation(clause) : clause;
            negated = false;
            if (query == null) {
                query = added;
                current = null;
                return;
            }
            Operator operator = current == null ? defaultOperator : current;
            BoolQuery.Builder bool;
            if (operator == previous && query.hasBool()) {
                bool = query.getBool().toBuilder();
            } else {
                bool = BoolQuery.newBuilder().setIgnoreEmptyClauses(true);
                addClause(bool, operator, query);
            }
            addClause(bool, operator, added);
            query = Query.newBuilder().setBool(bool).build();
            previous = operator;
            current = null;
        }

        private static void addClause(BoolQuery.Builder bool, Operator operator, Query clause) {
            if (operator == Operator.AND) {
                bool.addMust(clause);
            } else {
                bool.addShould(clause);
            }
        }

        private static Query negation(Query clause) {
            return Query.newBuilder()
                    .setBool(BoolQuery.newBuilder()
                            .setIgnoreEmptyClauses(true)
                            .addMustNot(clause)
                            .addShould(Queries.matchAll()))
                    .build();
        }
    }
}
