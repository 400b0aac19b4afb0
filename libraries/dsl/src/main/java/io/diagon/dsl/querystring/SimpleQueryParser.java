package io.diagon.dsl.querystring;

import io.diagon.dsl.Queries;
import io.diagon.protocol.query.Operator;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.QueryStringQuery;
import io.diagon.protocol.query.QueryStringQuery.Clause;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parses the syntax of {@code simple_query_string}: {@code +} for AND, {@code |} for OR, {@code -} for NOT, quotes for
 * phrases, {@code *} after a prefix, parentheses, and {@code ~} for edits or slop. Invalid parts are ignored. Lucene's
 * parser can not be used: it joins clauses while it parses, and only a shard knows which of them have tokens.
 */
final class SimpleQueryParser {
    /**
     * The operators that the parameter {@code flags} enables, in the order of their bits. Disabled operators are
     * ordinary text.
     */
    enum Feature {
        AND,
        NOT,
        OR,
        PREFIX,
        PHRASE,
        PRECEDENCE,
        ESCAPE,
        WHITESPACE,
        FUZZY,
        SLOP
    }

    private static final int MAX_EDITS = 2;

    private final String text;
    private final QueryStringOptions options;
    private final FieldQueries fields;
    private final Set<Feature> features;
    private final int depth;
    private final QueryStringQuery.Builder group = QueryStringQuery.newBuilder().setIsSimple(true);
    private int position;

    /** The first operator since the last clause. */
    private @Nullable Operator conjunction;

    private boolean isNegated;

    /** Whether a search for a closing quote has reached the end of the text. Later ones would too. */
    private boolean lacksQuote;

    private SimpleQueryParser(
            String text, QueryStringOptions options, FieldQueries fields, Set<Feature> features, int depth) {
        QueryStringQueries.checkDepth(depth);
        this.text = text;
        this.options = options;
        this.fields = fields;
        this.features = features;
        this.depth = depth;
    }

    static Query parse(String text, QueryStringOptions options, FieldQueries fields, Set<Feature> features) {
        return text.trim().equals("*")
                ? Queries.matchAll()
                : new SimpleQueryParser(text, options, fields, features, 0).group();
    }

    private Query group() {
        while (position < text.length()) {
            if (isAt('-', Feature.NOT)) {
                position++;
                isNegated = !isNegated;
                continue;
            }
            if (isAt('(', Feature.PRECEDENCE)) {
                parentheses();
            } else if (isAt('"', Feature.PHRASE)) {
                phrase();
            } else if (isAtEndOfWord()) {
                if (conjunction == null && (isAt('+', Feature.AND) || isAt('|', Feature.OR))) {
                    conjunction = isAt('+', Feature.AND) ? Operator.AND : Operator.OR;
                }
                position++;
            } else {
                word();
            }
            isNegated = false;
        }
        return Query.newBuilder()
                .setQueryString(group.setDefaultOperator(options.operator()))
                .build();
    }

    /** @param query null for {@code ()} and {@code ""} */
    private void add(@Nullable Query query) {
        Clause.Builder clause = Clause.newBuilder();
        if (query != null) {
            clause.setQuery(query).setModifier(isNegated ? Clause.Modifier.PROHIBITED : Clause.Modifier.NONE);
        }
        if (conjunction != null) {
            clause.setConjunction(conjunction);
        }
        conjunction = null;
        fields.charge(0);
        group.addClauses(clause);
    }

    private boolean isAt(char operator, Feature feature) {
        return position < text.length() && text.charAt(position) == operator && features.contains(feature);
    }

    private boolean isAtEndOfWord() {
        return position >= text.length()
                || switch (text.charAt(position)) {
                    case '"' -> features.contains(Feature.PHRASE);
                    case '|' -> features.contains(Feature.OR);
                    case '+' -> features.contains(Feature.AND);
                    case '(', ')' -> features.contains(Feature.PRECEDENCE);
                    case ' ', '\t', '\n', '\r' -> features.contains(Feature.WHITESPACE);
                    default -> false;
                };
    }

    /** Ignores an opening parenthesis without a closing one. */
    private void parentheses() {
        int start = ++position;
        for (int open = 1; position < text.length(); position += isAt('\\', Feature.ESCAPE) ? 2 : 1) {
            open += text.charAt(position) == '(' ? 1 : text.charAt(position) == ')' ? -1 : 0;
            if (open == 0) {
                fields.charge(2L * (position - start));
                String inner = text.substring(start, position++);
                add(
                        inner.isEmpty()
                                ? null
                                : new SimpleQueryParser(inner, options, fields, features, depth + 1).group());
                return;
            }
        }
        fields.charge(text.length() - start); // it bounds the time of many such searches
        position = start;
    }

    /** Ignores an opening quote without a closing one. */
    private void phrase() {
        int start = ++position;
        StringBuilder phrase = new StringBuilder();
        while (!lacksQuote && position < text.length() && text.charAt(position) != '"') {
            unescape(phrase);
        }
        if (lacksQuote || position >= text.length()) {
            lacksQuote = true;
            position = start;
            return;
        }
        boolean isEmpty = position++ == start;
        int slop = 0;
        if (isAt('~', Feature.SLOP)) {
            isEmpty = false;
            slop = position + 1 < text.length() ? numberAfterTilde() : 0;
            position++; // Lucene skips the character after the number too
        }
        add(isEmpty ? null : fields.phrase(null, phrase.toString(), slop));
    }

    private void word() {
        StringBuilder word = new StringBuilder();
        boolean isPrefix = false;
        while (!isAtEndOfWord() && (word.isEmpty() || !isAt('~', Feature.FUZZY))) {
            isPrefix = !word.isEmpty() && isAt('*', Feature.PREFIX);
            unescape(word);
        }
        if (word.isEmpty()) {
            return;
        }
        if (isAt('~', Feature.FUZZY)) {
            int edits = Math.min(numberAfterTilde(), MAX_EDITS);
            add(edits == 0 ? fields.match(null, word.toString()) : fields.fuzzy(null, word.toString(), edits));
        } else {
            add(
                    isPrefix
                            ? fields.prefix(null, word.substring(0, word.length() - 1))
                            : fields.match(null, word.toString()));
        }
    }

    private void unescape(StringBuilder target) {
        if (isAt('\\', Feature.ESCAPE)) {
            position++;
        }
        if (position < text.length()) {
            target.append(text.charAt(position++));
        }
    }

    /** Reads the rest of the word. Returns 2 if there is none, and 0 if it is no positive number. */
    private int numberAfterTilde() {
        int start = ++position;
        while (!isAtEndOfWord()) {
            position++;
        }
        try {
            return start == position ? MAX_EDITS : Math.max(0, Integer.parseInt(text, start, position, 10));
        } catch (NumberFormatException ignored) {
            return 0;
        }
    }
}
