package io.diagon.sql.ppl;

import io.diagon.sql.search.Relevance;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.syntax.Tokens;
import io.diagon.sql.value.Type;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalTableScan;

/**
 * Reads the terms of {@code search}. They may stand before their index, so each becomes a function of it. {@code OR}
 * binds more tightly than {@code AND}, and a term is false for a missing field.
 */
record SearchTerms(Pipelines query, boolean endsAtSource) {
    private static final Pattern SPECIAL =
            Pattern.compile("\\\\[*?]|([-+=&|><!(){}\\[\\]^\"~:\\\\/\\s]|^(?:AND|OR|NOT)$)");

    Function<Pipe, Expr> parse() {
        Tokens tokens = query.tokens;
        List<Function<Pipe, Expr>> terms = new ArrayList<>();
        while ((!terms.isEmpty() && tokens.accept("and"))
                || !(query.words.isAtEnd()
                        || tokens.peek().is(")")
                        || (endsAtSource
                                && tokens.peek(1).is("=")
                                && (tokens.peek().is("source") || tokens.peek().is("index"))))) {
            List<Function<Pipe, Expr>> alternatives = tokens.list("or", () -> tokens.nested(this::term));
            terms.add(any(alternatives));
        }
        return pipe -> pipe.all(terms.stream().map(term -> term.apply(pipe)).toList());
    }

    private static Function<Pipe, Expr> any(List<Function<Pipe, Expr>> terms) {
        return terms.size() == 1
                ? terms.getFirst()
                : pipe -> {
                    List<Expr> all =
                            terms.stream().map(term -> term.apply(pipe)).toList();
                    // The engine takes more alternatives in one text than in a condition.
                    List<String> texts = all.stream()
                            .flatMap(each -> each instanceof Expr.Call call
                                            && call.name().equals("query_string")
                                            && call.arguments().size() == 1
                                            && call.arguments().getFirst() instanceof Expr.Literal(String text, int _)
                                    ? Stream.of("(" + text + ")")
                                    : Stream.empty())
                            .toList();
                    return texts.size() == all.size()
                            ? pipe.call("query_string", String.join(" OR ", texts))
                            : pipe.call("or", all.toArray());
                };
    }

    private Function<Pipe, Expr> term() {
        Tokens tokens = query.tokens;
        if (tokens.accept("not")) {
            Function<Pipe, Expr> inner = tokens.nested(this::term);
            return pipe -> pipe.call("not", inner.apply(pipe));
        } else if (tokens.accept("(")) {
            Function<Pipe, Expr> inner = new SearchTerms(query, false).parse();
            tokens.expect(")");
            return inner;
        } else if (tokens.peek(1).is("(")
                && Relevance.queryType(tokens.peek().lowerCase()).isPresent()) {
            Expr call = query.expressions.sum();
            return _ -> call;
        }
        int offset = tokens.peek().start();
        String word = value();
        if (tokens.accept("in", "(")) {
            List<Function<Pipe, Expr>> values = tokens.list(() -> comparison(query.words.name(word, offset), "="));
            tokens.expect(")");
            return any(values);
        } else if (Stream.of("=", "==", "!=", "<", "<=", ">", ">=").noneMatch(tokens.peek()::is)) {
            return pipe -> pipe.call("query_string", termOrPhrase(word));
        }
        String operator = tokens.next().text().replace("==", "=");
        if (operator.equals("=") && (word.equalsIgnoreCase("earliest") || word.equalsIgnoreCase("latest"))) {
            return comparison(
                    query.words.name(RelativeTimes.FIELD, offset), word.equalsIgnoreCase("latest") ? "<=" : ">=");
        }
        return comparison(query.words.name(word, offset), operator);
    }

    private String value() {
        return query.tokens.accept("now", "(", ")")
                ? "now"
                : query.tokens.peek().is("?") ? String.valueOf(query.tokens.parameter()) : query.words.word("a term");
    }

    private Function<Pipe, Expr> comparison(Expr.Name field, String operator) {
        String value = value();
        boolean isNegated = operator.equals("!=");
        String positive = isNegated ? "=" : operator;
        return pipe -> {
            Type type = pipe.type(field);
            boolean isPattern = operator.matches("!?=") && (value.contains("*") || value.contains("?"));
            if (pipe.planner().scope().find(field) >= 0
                    && (!isIndexed(pipe.node()) || (type.isTemporal() && !isPattern))) {
                Expr test = isPattern
                        ? pipe.call(
                                "like",
                                field,
                                PplDialect.escapeLike(value).replace('*', '%').replace('?', '_'))
                        : type.isTemporal()
                                ? query.tokens.text.located(
                                        field.offset(), () -> compareTime(pipe, field, positive, value))
                                : pipe.call(positive, field, value);
                return pipe.call("and", pipe.call("isnotnull", field), isNegated ? pipe.call("not", test) : test);
            }
            String name = escape(field.toString());
            return pipe.call(
                    "query_string",
                    switch (operator) {
                        case "=" -> name + ":" + termOrPhrase(value);
                        case "!=" -> "_exists_:" + name + " AND NOT " + name + ":" + termOrPhrase(value);
                        case "<", "<=" -> name + ":[* TO " + phrase(value) + (operator.equals("<") ? "}" : "]");
                        default -> name + (operator.equals(">") ? ":{" : ":[") + phrase(value) + " TO *]";
                    });
        };
    }

    private Expr compareTime(Pipe pipe, Expr field, String operator, String text) {
        LocalDateTime start = RelativeTimes.parse(text, query.planning);
        return RelativeTimes.end(text, query.planning)
                .map(end -> switch (operator) {
                    case "<=" -> pipe.call("<", field, end);
                    case ">" -> pipe.call(">=", field, end);
                    case "=" -> pipe.call("and", pipe.call(">=", field, start), pipe.call("<", field, end));
                    default -> null;
                })
                .orElseGet(() -> pipe.call(operator, field, start));
    }

    /** Whether the rows are still those of an index. */
    private static boolean isIndexed(RelNode node) {
        return node instanceof LogicalTableScan || (node instanceof LogicalFilter && isIndexed(node.getInput(0)));
    }

    private static String termOrPhrase(String value) {
        return value.isEmpty() || (value.contains(" ") && !value.contains("*")) ? phrase(value) : escape(value);
    }

    private static String phrase(String value) {
        return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    /** Leaves the wildcards and their escapes. */
    private static String escape(String text) {
        return SPECIAL.matcher(text).replaceAll(match -> match.group(1) == null ? "$0" : "\\\\$0");
    }
}
