package io.diagon.sql.syntax;

import io.diagon.error.ErrorCode;
import io.diagon.sql.value.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Parses expressions by precedence climbing. It reads each token once. */
public final class ExpressionParser {
    private static final Set<String> COMPARISONS = Set.of("=", "==", "<>", "!=", "<", "<=", ">", ">=");
    private static final Map<String, String> OPPOSITES =
            Map.of("=", "<>", "<>", "=", "<", ">=", "<=", ">", ">", "<=", ">=", "<");
    private static final List<Map<String, String>> ARITHMETIC = List.of(
            Map.of("+", "add", "-", "subtract", "||", "concat"),
            Map.of("*", "multiply", "/", "divide", "div", "div", "%", "mod", "mod", "mod"));

    private final Tokens tokens;
    private final boolean isPpl;
    private final Supplier<Select> query;
    private final CallParser calls;

    /** @param query parses a subquery */
    public ExpressionParser(Tokens tokens, Supplier<Select> query) {
        this.tokens = tokens;
        this.isPpl = tokens.language == Language.PPL;
        this.query = query;
        this.calls = new CallParser(tokens, this);
    }

    /** Reads one whole expression, and stops before the first token that cannot continue it. */
    public Expr parse() {
        return tokens.nested(() -> chain("or", () -> chain("xor", () -> chain("and", this::negation))));
    }

    private Expr chain(String operator, Supplier<Expr> operand) {
        List<Expr> operands = tokens.list(operator, operand);
        return operands.size() == 1
                ? operands.getFirst()
                : new Expr.Call(operator, operands, operands.getFirst().offset());
    }

    private Expr negation() {
        int offset = tokens.peek().start();
        return tokens.accept("not") ? new Expr.Call("not", offset, tokens.nested(this::negation)) : predicate();
    }

    private Expr predicate() {
        Expr left = sum();
        for (int count = 0; ; count++) {
            int offset = tokens.peek().start();
            boolean isNegated = tokens.accept("not");
            if (tokens.accept("is")) {
                isNegated = tokens.accept("not");
                if (tokens.accept("distinct", "from")) {
                    isNegated = !isNegated;
                    left = new Expr.Call("<=>", offset, left, sum());
                } else {
                    left = tokens.accept("null") || tokens.accept("missing")
                            ? new Expr.Call("isnull", offset, left)
                            : new Expr.Call(
                                    "ifnull",
                                    offset,
                                    new Expr.Call("=", offset, left, primary()),
                                    new Expr.Literal(false, offset));
                }
            } else if (tokens.accept("between")) {
                Expr low = sum();
                tokens.expect("and");
                left = new Expr.Call("between", offset, left, low, sum());
            } else if (tokens.accept("in")) {
                left = in(left, offset);
            } else if (tokens.peek().is("like")
                    || tokens.peek().is("regexp")
                    || (isPpl && (tokens.peek().is("ilike") || tokens.peek().is("contains")))) {
                String operator = tokens.next().lowerCase();
                left = new Expr.Call(operator, offset, left, operator.endsWith("like") ? likePattern() : sum());
            } else if (isNegated) {
                throw tokens.expected("BETWEEN, IN, LIKE or REGEXP");
            } else if (tokens.peek().kind() == Token.Kind.SYMBOL
                    && COMPARISONS.contains(tokens.peek().text())) {
                left = comparison(left, offset);
            } else {
                return left;
            }
            left = isNegated ? new Expr.Call("not", offset, left) : left;
            if (count > 0) {
                tokens.descend();
            }
        }
    }

    private Expr likePattern() {
        Expr pattern = sum();
        return (tokens.peek(1).kind() == Token.Kind.STRING || tokens.peek(1).is("?")) && tokens.accept("escape")
                ? new Expr.Call("pattern with escape", pattern.offset(), pattern, primary())
                : pattern;
    }

    /** A comparison holds for all rows unless its opposite holds for any. */
    private Expr comparison(Expr left, int offset) {
        String operator = tokens.next().text().replace("==", "=").replace("!=", "<>");
        if (!isPpl && tokens.accept("all", "(")) {
            return new Expr.Call("not", offset, any(left, Objects.requireNonNull(OPPOSITES.get(operator)), offset));
        }
        if (!isPpl && (tokens.accept("any", "(") || tokens.accept("some", "("))) {
            return any(left, operator, offset);
        }
        return operator.equals("<>")
                ? new Expr.Call("not", offset, new Expr.Call("=", offset, left, sum()))
                : new Expr.Call(operator, offset, left, sum());
    }

    private Expr any(Expr left, String operator, int offset) {
        Select rows = query.get();
        tokens.expect(")");
        return new Expr.Subquery(rows, false, left, operator, offset);
    }

    private Expr in(Expr operand, int offset) {
        if (tokens.startsSubsearch()) {
            return new Expr.Subquery(query.get(), false, operand, offset);
        }
        tokens.expect("(");
        Expr in = startsQuery()
                ? new Expr.Subquery(query.get(), false, operand, offset)
                : new Expr.Call(
                        "in",
                        Stream.concat(Stream.of(operand), tokens.list(this::parse).stream())
                                .toList(),
                        offset);
        tokens.expect(")");
        return in;
    }

    private boolean startsQuery() {
        return !isPpl && (tokens.peek().is("select") || tokens.peek().is("with"));
    }

    /** Reads an arithmetic expression, and stops before a comparison or a logical operator. */
    public Expr sum() {
        return tokens.nested(() -> arithmetic(0));
    }

    private Expr arithmetic(int level) {
        if (level == ARITHMETIC.size()) {
            return signed();
        }
        Expr left = arithmetic(level + 1);
        while (ARITHMETIC.get(level).keySet().stream().anyMatch(tokens.peek()::is)) {
            tokens.descend();
            Token operator = tokens.next();
            String name = Objects.requireNonNull(ARITHMETIC.get(level).get(operator.lowerCase()));
            left = level == 0 && calls.startsInterval()
                    ? calls.interval(name.equals("add") ? "date_add" : "date_sub", left)
                    : new Expr.Call(name, operator.start(), left, arithmetic(level + 1));
        }
        return left;
    }

    private Expr signed() {
        int offset = tokens.peek().start();
        if (tokens.accept("-")) {
            return tokens.peek().kind() == Token.Kind.NUMBER
                    ? new Expr.Literal(Values.toNumber("-" + tokens.next().text()), offset)
                    : new Expr.Call("negate", offset, tokens.nested(this::signed));
        }
        return tokens.accept("+") ? tokens.nested(this::signed) : primary();
    }

    private Expr primary() {
        Token token = tokens.peek();
        int offset = token.start();
        if (token.kind() == Token.Kind.NUMBER) {
            return new Expr.Literal(Values.toNumber(tokens.next().text()), offset);
        } else if (token.kind() == Token.Kind.STRING) {
            return new Expr.Literal(tokens.next().text(), offset);
        } else if (tokens.accept("true") || tokens.accept("false") || tokens.accept("null")) {
            return new Expr.Literal(token.is("null") ? null : token.is("true"), offset);
        } else if (token.is("?")) {
            return new Expr.Literal(tokens.parameter(), offset);
        } else if (tokens.startsSubsearch() || (isPpl && tokens.peek(1).is("[") && tokens.accept("exists"))) {
            return new Expr.Subquery(query.get(), token.is("exists"), null, offset);
        } else if (tokens.accept("(") || (!isPpl && tokens.accept("exists", "("))) {
            Expr inner = token.is("exists") || startsQuery()
                    ? new Expr.Subquery(query.get(), token.is("exists"), null, offset)
                    : parse();
            if (isPpl && tokens.accept(",")) {
                inner = new Expr.Call(
                        "row",
                        Stream.concat(Stream.of(inner), tokens.list(this::parse).stream())
                                .toList(),
                        offset);
            }
            tokens.expect(")");
            return inner;
        }
        return calls.special().orElseGet(this::name);
    }

    private Expr name() {
        int offset = tokens.peek().start();
        if (!tokens.peek().isName() || (!isPpl && SqlParser.isReserved(tokens.peek()))) {
            throw tokens.expected("an expression");
        }
        List<String> parts = new ArrayList<>();
        do {
            if (tokens.accept("*")) {
                return new Expr.Star(String.join(".", parts), offset);
            }
            parts.add(tokens.name());
        } while (tokens.peek(1).kind() != Token.Kind.STRING && tokens.accept("."));
        return new Expr.Name(parts, offset);
    }

    /** Nulls are the smallest values, unless the query says otherwise. */
    Expr.Order order() {
        Expr key = parse();
        boolean isDescending = !tokens.accept("asc") && tokens.accept("desc");
        return new Expr.Order(
                key,
                isDescending,
                tokens.accept("nulls", "first") || (!tokens.accept("nulls", "last") && !isDescending));
    }

    /** A whole number from zero up, or a parameter. */
    public int count() {
        int offset = tokens.peek().start();
        if (!(primary() instanceof Expr.Literal(Long number, int _)) || number < 0 || number >= Integer.MAX_VALUE / 2) {
            throw tokens.text.error(ErrorCode.PARSING, offset, "expected a whole number from 0 to a billion");
        }
        return number.intValue();
    }
}
