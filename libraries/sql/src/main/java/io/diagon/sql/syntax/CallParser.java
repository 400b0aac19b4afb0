package io.diagon.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Parses calls of functions, and the forms that have keywords among their arguments. A unit or a type becomes a text.
 */
final class CallParser {
    private static final Map<String, String> TIME_LITERALS = Map.of(
            "date", "date", "d", "date", "time", "time", "t", "time", "timestamp", "timestamp", "ts", "timestamp");

    private static final Set<String> BEGIN_WITH_A_KEYWORD =
            Set.of("extract", "get_format", "timestampadd", "timestampdiff");

    private final Tokens tokens;
    private final ExpressionParser expressions;

    CallParser(Tokens tokens, ExpressionParser expressions) {
        this.tokens = tokens;
        this.expressions = expressions;
    }

    /** Returns empty if a name follows, or no expression. */
    Optional<Expr> special() {
        Token token = tokens.peek();
        int offset = token.start();
        boolean isBraced = tokens.accept("{");
        String type = TIME_LITERALS.get(tokens.peek().lowerCase());
        if (type != null && tokens.peek(1).kind() == Token.Kind.STRING && (isBraced || token.is(type))) {
            tokens.next();
            Expr literal = new Expr.Call(type, offset, text(tokens.next()));
            if (isBraced) {
                tokens.expect("}");
            }
            return Optional.of(literal);
        } else if (isBraced) {
            throw tokens.expected("a date, a time or a timestamp");
        } else if (tokens.language == Language.SQL && tokens.accept("case")) {
            return Optional.of(branches(offset));
        } else if (tokens.accept("[")) {
            Expr fields = new Expr.Call("fields", tokens.list(this::boostedField), offset);
            tokens.expect("]");
            return Optional.of(fields);
        } else if (token.kind() == Token.Kind.WORD && tokens.peek(1).is("(")) {
            return Optional.of(call(tokens.next().lowerCase(), offset));
        }
        boolean isClock =
                Stream.of("current_date", "current_time", "current_timestamp").anyMatch(token::is);
        return isClock ? Optional.of(new Expr.Call(tokens.next().lowerCase(), offset)) : Optional.empty();
    }

    private static Expr text(Token token) {
        return new Expr.Literal(token.text(), token.start());
    }

    private Expr keyword() {
        int offset = tokens.peek().start();
        return new Expr.Literal(tokens.name().toLowerCase(Locale.ROOT), offset);
    }

    /** Such as {@code 'title' ^ 2}. */
    private Expr boostedField() {
        int offset = tokens.peek().start();
        String field = tokens.pattern();
        boolean hasBoost = tokens.accept("^") || tokens.peek().kind() == Token.Kind.NUMBER;
        return new Expr.Literal(field + (hasBoost ? "^" + tokens.next().text() : ""), offset);
    }

    /** The arguments are conditions and results in turn, and then the default. */
    private Expr branches(int offset) {
        Expr subject = tokens.peek().is("when") ? null : expressions.parse();
        List<Expr> arguments = new ArrayList<>();
        do {
            tokens.expect("when");
            Expr condition = expressions.parse();
            arguments.add(subject == null ? condition : new Expr.Call("=", condition.offset(), subject, condition));
            tokens.expect("then");
            arguments.add(expressions.parse());
        } while (tokens.peek().is("when"));
        arguments.add(tokens.accept("else") ? expressions.parse() : new Expr.Literal(null, offset));
        tokens.expect("end");
        return new Expr.Call("case", arguments, offset);
    }

    boolean startsInterval() {
        return tokens.peek().is("interval")
                && !tokens.peek(1).is(",")
                && !tokens.peek(1).is(")")
                && !tokens.peek(1).is("from");
    }

    Expr.Call interval(String function, Expr time) {
        int offset = tokens.next().start();
        return new Expr.Call(function, offset, time, expressions.sum(), keyword());
    }

    private Expr call(String name, int offset) {
        tokens.expect("(");
        boolean isDistinct = tokens.accept("distinct");
        List<Expr> arguments =
                tokens.peek().is(")") || (name.equals("count") && tokens.accept("*")) ? List.of() : arguments(name);
        tokens.expect(")");
        Expr filter = null;
        if (tokens.accept("filter", "(", "where")) {
            filter = expressions.parse();
            tokens.expect(")");
        }
        return new Expr.Call(name, arguments, isDistinct, filter, tokens.accept("over", "(") ? window() : null, offset);
    }

    private List<Expr> arguments(String name) {
        if (name.equals("cast")) {
            Expr value = expressions.parse();
            tokens.expect("as");
            String typeName = tokens.peek().lowerCase();
            Expr type = keyword();
            if (tokens.accept("precision") || !tokens.accept("(")) {
                return List.of(value, type);
            }
            List<Integer> sizes = tokens.list(expressions::count);
            tokens.expect(")");
            boolean isText = typeName.endsWith("char");
            if (isText || typeName.equals("decimal") || typeName.equals("numeric")) {
                long size = isText ? sizes.getFirst() : sizes.size() > 1 ? sizes.get(1) : 0;
                value = new Expr.Call(
                        isText ? "left" : "round",
                        List.of(
                                new Expr.Call("cast", List.of(value, type), value.offset()),
                                new Expr.Literal(size, value.offset())),
                        value.offset());
            }
            return List.of(value, type);
        }
        if (name.equals("position")) {
            Expr part = expressions.sum();
            tokens.expect("in");
            return List.of(part, expressions.parse());
        }
        if (name.equals("trim") && Stream.of("leading", "trailing", "both").anyMatch(tokens.peek()::is)) {
            Expr side = keyword();
            Expr part = tokens.peek().is("from") ? new Expr.Literal(" ", side.offset()) : expressions.parse();
            tokens.expect("from");
            return List.of(expressions.parse(), part, side);
        }
        List<Expr> arguments = new ArrayList<>();
        arguments.add(BEGIN_WITH_A_KEYWORD.contains(name) ? keyword() : expressions.parse());
        while (tokens.accept(",")
                || tokens.accept("from")
                || tokens.accept("for")
                || (name.equals("case") && tokens.accept("else"))) {
            if (startsInterval()) {
                arguments.addAll(
                        interval(name, arguments.getFirst()).arguments().subList(1, 3));
            } else {
                arguments.add(startsLambda() ? lambda() : expressions.parse());
            }
        }
        return arguments;
    }

    private boolean startsLambda() {
        int arrow = !tokens.peek().is("(") ? 1 : tokens.peek(2).is(")") ? 3 : 5;
        return tokens.language == Language.PPL
                && tokens.peek(arrow).is("-")
                && tokens.peek(arrow + 1).is(">");
    }

    /** The arguments are the names of the variables, and then the body. */
    private Expr lambda() {
        int offset = tokens.peek().start();
        boolean isList = tokens.accept("(");
        List<Expr> parts = tokens.list(() -> new Expr.Name(List.of(tokens.name()), offset));
        if (isList) {
            tokens.expect(")");
        }
        tokens.expect("-", ">");
        parts.add(expressions.parse());
        return new Expr.Call("->", parts, offset);
    }

    private Expr.Window window() {
        List<Expr> partition = tokens.accept("partition", "by") ? tokens.list(expressions::parse) : List.of();
        List<Expr.Order> order = tokens.accept("order", "by") ? tokens.list(expressions::order) : List.of();
        Expr.Frame frame = null;
        if (tokens.accept("rows", "between")) {
            int first = bound();
            tokens.expect("and");
            frame = new Expr.Frame(first, bound());
        } else if (tokens.accept("rows")) {
            frame = new Expr.Frame(bound(), 0);
        }
        tokens.expect(")");
        return new Expr.Window(partition, order, frame);
    }

    private int bound() {
        if (tokens.accept("current", "row")) {
            return 0;
        }
        int rows = tokens.accept("unbounded") ? Integer.MAX_VALUE : expressions.count();
        if (tokens.accept("following")) {
            return rows;
        }
        tokens.expect("preceding");
        return -rows;
    }
}
