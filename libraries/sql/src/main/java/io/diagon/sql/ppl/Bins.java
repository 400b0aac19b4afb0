package io.diagon.sql.ppl;

import io.diagon.sql.function.Buckets;
import io.diagon.sql.ppl.Pipe.Named;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.value.Times;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The command {@code bin}. Without a span, it first reads the range of the field. So the width is a constant, which the
 * engine can group by.
 */
record Bins(Pipe pipe, Expr value, Options options) {
    private static final int MAX_BINS = 50_000;
    private static final Pattern LOGARITHMIC = Pattern.compile("([\\d.]*)log([\\d.]*)");
    /** Those of the aggregation {@code auto_date_histogram}. */
    private static final List<Span> INTERVALS = Stream.of(
                    "1s 5s 10s 30s 1m 5m 10m 30m 1h 3h 12h 1d 7d 1M 3M 1y 5y 10y 20y 50y 100y 10000y".split(" ", -1))
            .map(Span::parse)
            .toList();

    static Pipe plan(Pipe pipe) {
        Expr.Name field = pipe.words().field();
        Expr bin = of(pipe, field, pipe.words().options("span", "minspan", "bins", "aligntime", "start", "end"));
        return pipe.set(pipe.words().alias(field.toString()), bin);
    }

    /** The start of the bin of a time, or the range of the bin of a number as a text. */
    private static Expr of(Pipe pipe, Expr field, Options options) {
        Type type = pipe.type(field);
        Bins bins =
                new Bins(pipe, type.isTemporal() || type.isNumeric() ? field : pipe.call("tonumber", field), options);
        if (options.count("bins", 2) < 2 || options.count("bins", 2) > MAX_BINS) {
            throw pipe.query().invalid("[bins] must be from 2 to " + MAX_BINS);
        }
        if (type.isTemporal() ? options.has("start") || options.has("end") : options.has("aligntime")) {
            throw pipe.query().invalid("[start] and [end] are for numbers, and [aligntime] is for times");
        }
        return type.isTemporal() ? bins.ofTime() : bins.ofNumber();
    }

    /** The least and the greatest value. */
    private List<Object> range(Object ofNoRows) {
        Object[] row = pipe.query()
                .rows(pipe.group(
                        List.of(new Named("min", pipe.call("min", value)), new Named("max", pipe.call("max", value)))))
                .getFirst();
        return row[0] == null ? List.of(ofNoRows, ofNoRows) : List.of(row);
    }

    private Expr ofTime() {
        Span span = options.has("span") || !(options.has("bins") || options.has("minspan"))
                ? options.get("span", "1h", Span::parse)
                : interval();
        if (!options.has("aligntime") || !Set.of("us", "ms", "s", "m", "h").contains(span.unit())) {
            return span.of(pipe, value);
        }
        int end = List.of("earliest", "latest").indexOf(options.text("aligntime", ""));
        return pipe.call(
                "span from",
                value,
                span.width(),
                span.unit(),
                end >= 0
                        ? range(Times.ofMillis(0)).get(end)
                        : options.get("aligntime", "", text -> RelativeTimes.parse(text, pipe.query().planning)));
    }

    private Span interval() {
        List<LocalDateTime> range =
                range(Times.ofMillis(0)).stream().map(Times::toTimestamp).toList();
        Function<Span, LocalDateTime> end =
                span -> Span.add(range.getFirst(), span.width().longValue(), span.unit());
        LocalDateTime least = options.get("minspan", "1s", end.compose(Span::parse));
        return INTERVALS.stream()
                .filter(span -> !end.apply(span).isBefore(least))
                .filter(span -> Span.add(
                                Buckets.floor(range.getFirst(), span.width().longValue(), span.unit()),
                                span.width().longValue() * options.count("bins", 100),
                                span.unit())
                        .isAfter(range.getLast()))
                .findFirst()
                .orElse(INTERVALS.getLast());
    }

    private Expr ofNumber() {
        Matcher logarithmic = LOGARITHMIC.matcher(options.text("span", ""));
        if (logarithmic.matches()) {
            double factor = logarithmic.group(1).isEmpty() ? 1 : Values.toDouble(logarithmic.group(1));
            double base = logarithmic.group(2).isEmpty() ? 10 : Values.toDouble(logarithmic.group(2));
            if (factor <= 0 || base <= 1) {
                throw pipe.query().invalid("a logarithmic span has a factor above 0 and a base above 1");
            }
            return pipe.call("logarithmic bin of", value, factor, base);
        }
        Number width = options.has("span") ? options.get("span", "", Values::toNumber) : width();
        if (width.doubleValue() <= 0 || !Double.isFinite(width.doubleValue())) {
            throw pipe.query().invalid("the width of a bin must be a number above 0");
        }
        return pipe.call("bin of", value, width);
    }

    /** A power of ten. Without any option, OpenSearch writes the bounds with decimals. */
    private Number width() {
        List<Object> range = range(0L);
        double least = Math.min(
                Values.toDouble(range.getFirst()),
                options.get("start", range.getFirst().toString(), Values::toDouble));
        double greatest = Math.max(
                Values.toDouble(range.getLast()),
                options.get("end", range.getLast().toString(), Values::toDouble));
        double digits = least == greatest ? 0 : Math.log10(greatest - least);
        double exponent;
        if (options.has("minspan")) {
            exponent =
                    Math.max(Math.floor(digits), Math.ceil(Math.log10(options.get("minspan", "", Values::toDouble))));
        } else if (options.has("bins") && least < greatest) {
            int bins = options.count("bins", 0);
            exponent = Math.ceil(Math.log10((greatest - least) / bins));
            exponent +=
                    Math.floor(greatest / Math.pow(10, exponent)) - Math.floor(least / Math.pow(10, exponent)) >= bins
                            ? 1
                            : 0;
        } else if (options.has("start") || options.has("end")) {
            exponent = Math.ceil(digits) - 1;
        } else {
            return Math.pow(10, Math.floor(digits));
        }
        return exponent < 0 || exponent > 18
                ? (Number) (1 / Math.pow(10, -exponent))
                : (Number) (long) Math.pow(10, exponent);
    }
}
