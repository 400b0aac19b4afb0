package io.diagon.sql.ppl;

import io.diagon.settings.QuerySettings;
import io.diagon.sql.ppl.Pipe.Named;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.syntax.Tokens;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.sql.validate.SqlValidatorUtil;

/** The commands that aggregate groups and windows. */
final class Statistics {
    private static final int ALL = Integer.MAX_VALUE;

    private Statistics() {}

    /** {@code partitions} is a hint, and a row is always once in each of its groups. */
    static Pipe stats(Pipe pipe) {
        Options options = pipe.words().options("bucket_nullable", "partitions", "dedup_splitvalues");
        List<Named> results = pipe.tokens().list(() -> Aggregates.withFilter(pipe, Aggregates.one(pipe)));
        List<Named> keys = Aggregates.keys(pipe);
        results.addAll(keys);
        // As in OpenSearch, a repeated name gets a number.
        Set<String> names = new HashSet<>();
        results.replaceAll(each -> new Named(
                SqlValidatorUtil.uniquify(each.name(), names, SqlValidatorUtil.EXPR_SUGGESTER), each.value()));
        return pipe.where(Aggregates.hasGroup(
                        pipe, keys, options.read().flag("bucket_nullable", pipe.setting(QuerySettings.LEGACY_SYNTAX))))
                .group(results);
    }

    static Pipe eventstats(Pipe pipe) {
        return windows(
                pipe,
                pipe.words().options("bucket_nullable"),
                new Expr.Window(List.of(), List.of(), new Expr.Frame(-ALL, ALL)));
    }

    static Pipe streamstats(Pipe input) {
        Options options = new Options(
                input.words(),
                List.of("bucket_nullable", "current", "window", "global", "reset_before", "reset_after"));
        Pipe pipe = input;
        // The number of the resets so far is one more key.
        List<Expr> resets = new ArrayList<>();
        while (pipe.words().startsOption()) {
            boolean isBefore = pipe.tokens().accept("reset_before", "=");
            if (isBefore || pipe.tokens().accept("reset_after", "=")) {
                pipe = pipe.append(Pipe.over(
                        pipe.call(
                                "count",
                                pipe.call("if", pipe.query().expressions.parse(), 1, null)),
                        List.of(),
                        -ALL,
                        isBefore ? 0 : -1));
                resets.add(pipe.last());
            } else {
                options.readOne();
            }
        }
        int size = options.count("window", 0);
        int last = options.flag("current", true) ? 0 : -1;
        boolean isGlobal = options.flag("global", true) && size > 0;
        pipe = isGlobal ? pipe.numbered(List.of()) : pipe;
        return windows(
                pipe,
                options,
                new Expr.Window(
                        resets,
                        isGlobal ? List.of(Pipe.order(pipe.last(), false)) : List.of(),
                        new Expr.Frame(size == 0 ? -ALL : last - size + 1, last, isGlobal)));
    }

    private static Pipe windows(Pipe pipe, Options options, Expr.Window ungrouped) {
        List<Named> aggregates = pipe.tokens().list(() -> {
            pipe.query().countNode();
            return Aggregates.one(pipe);
        });
        List<Named> keys = Aggregates.keys(pipe);
        Expr.Window window = new Expr.Window(
                Stream.concat(ungrouped.partition().stream(), keys.stream().map(Named::value))
                        .toList(),
                ungrouped.order(),
                ungrouped.frame());
        return pipe.set(aggregates.stream()
                .map(each -> {
                    Expr value = Pipe.over((Expr.Call) each.value(), window);
                    return new Named(
                            each.name(),
                            options.flag("bucket_nullable", pipe.setting(QuerySettings.LEGACY_SYNTAX))
                                    ? value
                                    : pipe.call("if", Aggregates.hasGroup(pipe, keys, false), value, null));
                })
                .toList());
    }

    /** As in OpenSearch, it leaves out the rows without a value. */
    static Pipe trendline(Pipe input) {
        Tokens tokens = input.tokens();
        Pipe pipe = tokens.accept("sort") ? input.sort(List.of(RowCommands.key(input))) : input;
        List<Named> averages = new ArrayList<>();
        do {
            boolean isWeighted = tokens.accept("wma", "(");
            if (!isWeighted && !tokens.accept("sma", "(")) {
                throw tokens.expected("SMA or WMA");
            }
            int size = pipe.count(0);
            if (size == 0) {
                throw tokens.expected("a number of rows above 0");
            }
            tokens.expect(",");
            Expr.Name field = pipe.words().field();
            tokens.expect(")");
            pipe = pipe.where(pipe.call("isnotnull", field));
            Expr average = Pipe.over(
                    isWeighted ? pipe.call("take", field, size) : pipe.call("avg", field), List.of(), 1 - size, 0);
            Expr isFull = pipe.call(">=", Pipe.over(pipe.call("row_number"), List.of(), -ALL, 0), size);
            averages.add(new Named(
                    pipe.words().alias(field + "_trendline"),
                    pipe.call("if", isFull, isWeighted ? pipe.call("weighted average", average) : average, null)));
        } while (tokens.accept(",") || !pipe.words().isAtEnd());
        return pipe.set(averages);
    }

    /** {@code top} and {@code rare}. Values with equal counts are in ascending order. */
    static Pipe frequent(Pipe input, boolean isTop) {
        int size = input.count(10);
        Options options = input.words().options("countfield", "showcount", "percentfield", "showperc", "usenull");
        List<Expr.Name> fields = input.words().someFields("by");
        options.read();
        List<Named> groups = Aggregates.keys(input);
        List<Named> results = new ArrayList<>(groups);
        fields.forEach(field -> results.add(new Named(field)));
        Pipe pipe = input.where(Aggregates.hasGroup(
                input, results, options.read().flag("usenull", input.setting(QuerySettings.LEGACY_SYNTAX))));
        List<Expr> keys = IntStream.range(0, results.size()).mapToObj(input::at).toList();
        results.add(new Named(
                options.flag("showcount", true) ? options.text("countfield", "count") : "", input.call("count")));
        pipe = pipe.group(results);
        Expr count = pipe.last();
        List<Expr> partition = keys.subList(0, groups.size());
        if (options.flag("showperc", false)) {
            pipe = pipe.set(
                    options.text("percentfield", "percent"),
                    pipe.call(
                            "divide",
                            pipe.call("multiply", count, 100.0),
                            Pipe.over(pipe.call("sum", count), partition, -ALL, ALL)));
        }
        List<Expr.Order> order =
                new ArrayList<>(keys.stream().map(key -> Pipe.order(key, false)).toList());
        order.add(groups.size(), Pipe.order(count, isTop));
        pipe = pipe.sort(order);
        return size == 0 ? pipe : groups.isEmpty() ? pipe.head(0, size) : pipe.firstOfEach(partition, size);
    }
}
