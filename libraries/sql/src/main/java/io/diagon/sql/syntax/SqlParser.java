package io.diagon.sql.syntax;

import io.diagon.error.SearchException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Parses OpenSearch's dialect of SQL, in which double quotes make a string and backticks a name. */
public final class SqlParser {
    /** These words end an expression or a table, so a name like them needs backticks. */
    private static final Set<String> RESERVED = Set.of(
            "select",
            "from",
            "where",
            "group",
            "having",
            "order",
            "limit",
            "offset",
            "union",
            "intersect",
            "except",
            "minus",
            "on",
            "join",
            "inner",
            "left",
            "right",
            "full",
            "cross",
            "as",
            "and",
            "or",
            "when",
            "then",
            "else",
            "using",
            "natural");

    private final Tokens tokens;
    private final Set<String> tableNames = new HashSet<>();
    private final ExpressionParser expressions;

    private SqlParser(Tokens tokens) {
        this.tokens = tokens;
        this.expressions = new ExpressionParser(tokens, this::query);
    }

    /** @throws SearchException PARSING, with the place in the text */
    public static Statement parse(Tokens tokens) {
        Statement statement = new SqlParser(tokens).statement();
        tokens.accept(";");
        if (tokens.peek().kind() != Token.Kind.END) {
            throw tokens.expected("the end of the query");
        }
        return statement;
    }

    static boolean isReserved(Token token) {
        return token.kind() == Token.Kind.WORD && RESERVED.contains(token.lowerCase());
    }

    private Statement statement() {
        if (tokens.accept("show", "tables")) {
            return new Statement.ShowTables(tokens.accept("like") ? tokens.pattern() : "%");
        }
        if (tokens.accept("describe")) {
            tokens.accept("tables", "like");
            return new Statement.DescribeTables(
                    tokens.pattern(), tokens.accept("columns", "like") ? tokens.pattern() : "%");
        }
        return new Statement.Query(query());
    }

    private Select query() {
        return tokens.nested(() -> {
            Map<String, Select> tables = new LinkedHashMap<>();
            if (tokens.accept("with")) {
                do {
                    String name = tokens.name();
                    UnaryOperator<Select> renaming = columnNames();
                    tokens.expect("as");
                    tokens.descend();
                    tables.put(name, renaming.apply(parenthesized()));
                } while (tokens.accept(","));
            }
            Select body = withTail(combination(false));
            return tables.isEmpty() ? body : new Select.With(tables, body);
        });
    }

    /** Reads the optional list after the name of a query. */
    private UnaryOperator<Select> columnNames() {
        int offset = tokens.peek().start();
        if (!tokens.accept("(")) {
            return query -> query;
        }
        List<String> names = tokens.list(tokens::name);
        tokens.expect(")");
        return query -> new Select.Renamed(query, names, offset);
    }

    private Select parenthesized() {
        tokens.expect("(");
        Select query = query();
        tokens.expect(")");
        return query;
    }

    /** {@code INTERSECT} binds more tightly than the other operators. */
    private Select combination(boolean isIntersection) {
        Supplier<Select> operand =
                () -> !isIntersection ? combination(true) : tokens.peek().is("(") ? parenthesized() : core();
        Select left = operand.get();
        while ((isIntersection ? Stream.of("intersect") : Stream.of("union", "except", "minus"))
                .anyMatch(tokens.peek()::is)) {
            tokens.descend();
            Token operator = tokens.next();
            boolean keepsDuplicates = operator.is("union") && !tokens.accept("distinct") && tokens.accept("all");
            left = new Select.Combination(
                    operator.is("minus") ? "except" : operator.lowerCase(),
                    keepsDuplicates,
                    left,
                    operand.get(),
                    operator.start());
        }
        return left;
    }

    private Select withTail(Select query) {
        int start = tokens.peek().start();
        List<Expr.Order> order = tokens.accept("order", "by") ? tokens.list(expressions::order) : List.of();
        int limit = tokens.accept("limit") ? expressions.count() : -1;
        int offset = 0;
        if (limit >= 0 && tokens.accept(",")) {
            offset = limit;
            limit = expressions.count();
        } else if (tokens.accept("offset")) {
            offset = expressions.count();
        }
        Select.Tail tail = new Select.Tail(order, offset, limit);
        if (query instanceof Select.Core core && core.tail().equals(Select.Tail.NONE)) {
            return new Select.Core(
                    core.isDistinct(), core.items(), core.from(), core.where(), core.groups(), core.having(), tail);
        }
        List<Select.Item> all = List.of(new Select.Item(new Expr.Star("", start), "*", ""));
        return tail.equals(Select.Tail.NONE)
                ? query
                : new Select.Core(false, all, new Select.Derived(query, ""), null, List.of(), null, tail);
    }

    private Select core() {
        tokens.expect("select");
        boolean isDistinct = !tokens.accept("all") && tokens.accept("distinct");
        return new Select.Core(
                isDistinct,
                tokens.list(this::item),
                tokens.accept("from") ? from() : null,
                tokens.accept("where") ? expressions.parse() : null,
                tokens.accept("group", "by") ? groups() : List.of(),
                tokens.accept("having") ? expressions.parse() : null,
                Select.Tail.NONE);
    }

    private List<Expr> groups() {
        List<Expr> keys = tokens.list(expressions::parse);
        return tokens.accept("with", "rollup")
                ? List.of(new Expr.Call("rollup", keys, keys.getFirst().offset()))
                : keys;
    }

    private Select.Item item() {
        int start = tokens.peek().start();
        Expr value = tokens.accept("*") ? new Expr.Star("", start) : expressions.parse();
        return new Select.Item(value, tokens.since(start), alias());
    }

    private String alias() {
        if (tokens.accept("as")) {
            return tokens.peek().kind() == Token.Kind.STRING ? tokens.next().text() : tokens.name();
        }
        return tokens.peek().isName() && !isReserved(tokens.peek()) ? tokens.name() : "";
    }

    private Select.From from() {
        Select.From left = joins(table());
        while (tokens.accept(",")) {
            tokens.descend();
            Select.From next = table();
            // A field of an earlier table needs the rows of that table.
            boolean isField = next instanceof Select.Table table
                    && table.pattern().contains(".")
                    && tableNames.contains(
                            table.pattern().substring(0, table.pattern().indexOf('.')));
            left = isField
                    ? joins(new Select.Join("inner", left, next, null))
                    : new Select.Join("inner", left, joins(next), null);
        }
        return left;
    }

    private Select.From joins(Select.From first) {
        Select.From left = first;
        while (Stream.of("join", "inner", "cross", "left", "right", "full").anyMatch(tokens.peek()::is)) {
            tokens.descend();
            String type = tokens.peek().is("join")
                    ? "inner"
                    : tokens.next().lowerCase().replace("cross", "inner");
            tokens.accept("outer");
            tokens.expect("join");
            Select.Join join = new Select.Join(type, left, table(), tokens.accept("on") ? expressions.parse() : null);
            left = join.condition() == null && tokens.accept("using", "(") ? using(join) : join;
        }
        return left;
    }

    private Select.From using(Select.Join pairs) {
        int offset = tokens.peek().start();
        List<Expr.Name> fields = tokens.list(() -> new Expr.Name(tokens.list(".", tokens::name), offset));
        tokens.expect(")");
        return new Select.JoinUsing(pairs, fields.stream().distinct().toList());
    }

    private Select.From table() {
        int offset = tokens.peek().start();
        Select query = tokens.peek().is("(") ? parenthesized() : null;
        String pattern = query == null ? tokens.pattern() : "";
        String alias = alias();
        tableNames.add(alias.isEmpty() ? pattern : alias);
        return query == null
                ? new Select.Table(pattern, alias, offset)
                : new Select.Derived(columnNames().apply(query), alias);
    }
}
