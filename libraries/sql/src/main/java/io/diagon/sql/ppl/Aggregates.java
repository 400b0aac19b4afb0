package io.diagon.sql.ppl;

import io.diagon.settings.QuerySettings;
import io.diagon.sql.function.Aggregate;
import io.diagon.sql.ppl.Pipe.Named;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.syntax.Token;
import io.diagon.sql.syntax.Tokens;
import io.diagon.sql.value.Type;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the aggregates of a command, and the keys after its {@code by}. */
final class Aggregates {
    private static final Pattern PERCENTILE = Pattern.compile("p(?:erc)?(\\d{1,3}(?:\\.\\d{1,9})?)");
    private static final List<String> NAMES = List.of(
            "count",
            "c",
            "dc",
            "distinct_count",
            "distinct_count_approx",
            "estdc",
            "sum",
            "avg",
            "min",
            "max",
            "var_pop",
            "var_samp",
            "stddev_pop",
            "stddev_samp",
            "percentile",
            "percentile_approx",
            "median",
            "first",
            "last",
            "earliest",
            "latest",
            "take",
            "list",
            "values");
    /** The manual defines {@code list} as this many first values. */
    private static final int LISTED = 100;

    private Aggregates() {}

    /** Returns a call. Without an alias, its name is its text. */
    static Named one(Pipe pipe) {
        Tokens tokens = pipe.tokens();
        int offset = tokens.peek().start();
        String name = pipe.words().word("an aggregate").toLowerCase(Locale.ROOT);
        Matcher percentile = PERCENTILE.matcher(name);
        if (!percentile.matches() && !NAMES.contains(name)) {
            throw pipe.query().planning.unknown("aggregate", name, NAMES, offset);
        }
        List<Expr> arguments = new ArrayList<>();
        if (tokens.accept("(") && !tokens.accept(")") && !tokens.accept("*", ")")) {
            arguments.addAll(tokens.list(pipe.query().expressions::parse));
            tokens.expect(")");
        }
        boolean isDistinct = name.endsWith("dc") || name.startsWith("distinct_count");
        String function = isDistinct || name.equals("c")
                ? "count"
                : percentile.matches() || name.equals("median") ? "percentile" : name.replace("list", "take");
        boolean hasSecond = function.equals(name)
                && Aggregate.find(name).orElseThrow().declaration().minArguments() == 2;
        pipe.planner()
                .checkArguments(
                        new Expr.Call(name, arguments, offset),
                        function.equals("count") && !isDistinct ? 0 : 1,
                        hasSecond ? 2 : 1);
        if (arguments.size() == 1) {
            Object second =
                    switch (name) {
                        case "median" -> 50;
                        case "take" -> 10;
                        case "list" -> LISTED;
                        case "values" -> pipe.setting(QuerySettings.MAX_VALUES);
                        case "earliest", "latest" -> pipe.words().name(RelativeTimes.FIELD, offset);
                        default -> percentile.matches() ? Double.valueOf(percentile.group(1)) : null;
                    };
            Stream.ofNullable(second).map(pipe::expression).forEach(arguments::add);
            if (name.equals("list") || name.equals("values")) {
                arguments.set(0, pipe.call("to keyword", arguments.getFirst()));
            } else if (name.matches("sum|avg|var.*|std.*")
                    && arguments.getFirst() instanceof Expr.Name field
                    && pipe.type(field) == Type.KEYWORD) {
                arguments.set(0, pipe.call("tonumber", field));
            } else if (function.equals("count")
                    && !isDistinct
                    && arguments.getFirst() instanceof Expr.Call inner
                    && inner.name().equals("eval")
                    && inner.arguments().stream().anyMatch(each -> pipe.type(each) != Type.BOOLEAN)) {
                throw pipe.planner().invalid(inner, "the condition of count(eval(…)) must be a boolean");
            }
        }
        return new Named(
                pipe.words().alias(tokens.since(offset)),
                new Expr.Call(function, arguments, isDistinct, null, null, offset));
    }

    /** Turns {@code count(eval(a > 1))} into a count with a filter, which the engine can do. */
    static Named withFilter(Pipe pipe, Named aggregate) {
        return aggregate.value() instanceof Expr.Call call
                        && call.name().equals("count")
                        && !call.isDistinct()
                        && call.arguments().size() == 1
                        && call.arguments().getFirst() instanceof Expr.Call inner
                        && inner.name().equals("eval")
                        && inner.arguments().size() == 1
                ? new Named(
                        aggregate.name(),
                        new Expr.Call(
                                "count", List.of(), false, inner.arguments().getFirst(), null, call.offset()))
                : aggregate;
    }

    /** A span is the first key, wherever it stands. */
    static List<Named> keys(Pipe pipe) {
        List<Named> keys = new ArrayList<>();
        if (pipe.tokens().accept("by")) {
            do {
                pipe.query().countNode();
                keys.add(key(pipe));
            } while (pipe.tokens().accept(",")
                    || !(pipe.words().isAtEnd() || pipe.words().startsOption()));
        }
        keys.sort(Comparator.comparing(key -> key.value() instanceof Expr.Name));
        return keys;
    }

    private static Named key(Pipe pipe) {
        Tokens tokens = pipe.tokens();
        int offset = tokens.peek().start();
        if (!tokens.accept("span", "(")) {
            return new Named(pipe.words().field());
        }
        Expr field = tokens.peek().kind() == Token.Kind.NUMBER
                ? pipe.words().name(RelativeTimes.FIELD, offset)
                : pipe.query().expressions.parse();
        tokens.accept(",");
        Expr span = Span.read(pipe.words()).of(pipe, field);
        tokens.expect(")");
        return new Named(pipe.words().alias(tokens.since(offset).replaceAll("\\s", "")), span);
    }

    /** The condition for the rows that have a group. A span of time never has one for null. */
    static Expr hasGroup(Pipe pipe, List<Named> keys, boolean keepsNulls) {
        return pipe.present(keys.stream()
                .map(Named::value)
                .filter(key -> !keepsNulls
                        || (key instanceof Expr.Call && pipe.type(key).isTemporal()))
                .map(key -> key instanceof Expr.Call span ? span.arguments().getFirst() : key)
                .toList());
    }
}
