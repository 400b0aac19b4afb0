package io.diagon.sql.ppl;

import io.diagon.sql.ppl.Pipe.Named;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.syntax.Token;
import io.diagon.sql.syntax.Tokens;
import io.diagon.sql.value.Values;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands {@code chart} and {@code timechart}. A row has a position, a series and a value. */
final class Charts {
    private static final Map<String, Integer> RATES =
            Map.of("per_second", 1, "per_minute", 60, "per_hour", 3600, "per_day", 86_400);
    /** The aggregates whose results can be merged, with the aggregate that does it. */
    private static final Map<String, String> MERGES = Map.of("count", "sum", "sum", "sum", "min", "min", "max", "max");

    private Charts() {}

    static Pipe chart(Pipe pipe) {
        Options options = pipe.words().options("limit", "useother", "usenull", "nullstr", "otherstr");
        Named aggregate = Aggregates.one(pipe);
        if (!pipe.tokens().accept("over") && !pipe.tokens().accept("by")) {
            return pipe.group(List.of(aggregate));
        }
        Named position = split(pipe, options);
        boolean hasSeries = pipe.tokens().accept("by")
                || pipe.tokens().accept(",")
                || !pipe.words().isAtEnd();
        return plan(pipe, position, hasSeries ? split(pipe, options) : null, aggregate, options);
    }

    private static Named split(Pipe pipe, Options options) {
        int offset = pipe.tokens().peek().start();
        Expr field = pipe.words().field();
        String name = pipe.tokens().since(offset);
        Expr key = pipe.tokens().accept("span", "=") ? span(pipe).of(pipe, field) : field;
        options.read();
        return new Named(name, key);
    }

    private static Span span(Pipe pipe) {
        int offset = pipe.tokens().peek().start();
        String text = pipe.words().word("a span");
        return pipe.tokens().text.located(offset, () -> Span.parse(text));
    }

    static Pipe timechart(Pipe pipe) {
        Tokens tokens = pipe.tokens();
        Options options =
                pipe.words().options("timefield", "span", "limit", "useother", "usenull", "nullstr", "otherstr");
        Token function = tokens.peek();
        Integer seconds = RATES.get(function.lowerCase());
        Named aggregate;
        if (seconds == null) {
            aggregate = Aggregates.one(pipe);
        } else {
            tokens.expect(function.text(), "(");
            Expr sum = pipe.call("sum", pipe.query().expressions.parse());
            tokens.expect(")");
            aggregate = new Named(pipe.words().alias(tokens.since(function.start())), sum);
        }
        options.read();
        Named series = tokens.accept("by") ? new Named(pipe.words().field()) : null;
        Span span = options.read().get("span", "1m", Span::parse);
        Expr.Name time = options.field("timefield", RelativeTimes.FIELD);
        Pipe chart = plan(pipe, new Named(time.toString(), span.of(pipe, time)), series, aggregate, options);
        if (seconds == null) {
            return chart;
        }
        Expr micros = pipe.call(
                "timestampdiff",
                "microsecond",
                chart.at(0),
                pipe.call("timestampadd", Span.names(span.unit()).get(1), span.width(), chart.at(0)));
        return chart.set(
                aggregate.name(),
                pipe.call("divide", pipe.call("multiply", chart.at(series == null ? 1 : 2), 1e6 * seconds), micros));
    }

    private static Pipe plan(Pipe input, Named position, @Nullable Named series, Named aggregate, Options options) {
        Expr.Call function = (Expr.Call) aggregate.value();
        Pipe rows = input.where(Aggregates.hasGroup(
                        input,
                        series == null || options.flag("usenull", true) ? List.of(position) : List.of(position, series),
                        false))
                .where(input.present(function.arguments().stream()
                        .limit(1)
                        .filter(Expr.Name.class::isInstance)
                        .toList()));
        if (series == null) {
            return rows.group(List.of(position, aggregate)).sort(input.at(0), false);
        }
        Pipe groups = rows.group(List.of(position, series, aggregate));
        String nullName = options.text("nullstr", "NULL");
        UnaryOperator<Expr> name = key -> input.call("ifnull", input.call("to keyword", key), nullName);
        List<Object> leaders = leaders(groups, options);
        UnaryOperator<Expr> isShown = key -> input.call(
                "in", Stream.concat(Stream.of(key, nullName), leaders.stream()).toArray());
        Function<Expr, Named> orOther = key ->
                new Named(series.name(), input.call("if", isShown.apply(key), key, options.text("otherstr", "OTHER")));
        Pipe result = groups.set(series.name(), name.apply(input.at(1)));
        String merge = function.isDistinct() ? null : MERGES.get(function.name());
        if (!options.flag("useother", true) || leaders.isEmpty()) {
            result = leaders.isEmpty() ? result : result.where(isShown.apply(input.at(1)));
        } else if (merge != null) {
            result = result.group(List.of(
                    new Named(position.name(), input.at(0)),
                    orOther.apply(input.at(1)),
                    new Named(aggregate.name(), input.call(merge, input.at(2)))));
        } else {
            Pipe named = rows.append(name.apply(series.value()));
            result = ArrayCommands.expand(named, named.columns().size() - 1)
                    .group(List.of(position, orOther.apply(named.last()), aggregate));
        }
        return result.sort(List.of(Pipe.order(input.at(0), false), Pipe.order(input.at(1), false)));
    }

    /** Reads the names of the series with the greatest or least totals. Returns none if all series fit. */
    private static List<Object> leaders(Pipe groups, Options options) {
        String limit = options.text("limit", "10").toLowerCase(Locale.ROOT);
        int size = options.get("limit", "", _ -> Options.count(limit.replaceFirst("^(top|bottom)", "")));
        if (size == 0) {
            return List.of();
        }
        Expr total = groups.call(groups.type(groups.at(2)).isNumeric() ? "sum" : "max", groups.at(2));
        List<Object[]> first = groups.query()
                .rows(groups.where(groups.call("isnotnull", groups.at(1)))
                        .group(List.of(new Named("series", groups.at(1)), new Named("total", total)))
                        .sort(List.of(
                                Pipe.order(groups.at(1), !limit.startsWith("bottom")), Pipe.order(groups.at(0), false)))
                        .head(0, size + 1));
        return first.stream()
                .limit(first.size() > size ? size : 0)
                .<Object>map(row -> Values.toText(row[0]))
                .toList();
    }
}
