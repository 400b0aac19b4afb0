package io.diagon.sql.ppl;

import static io.diagon.error.SearchException.invalid;

import io.diagon.sql.function.Buckets;
import io.diagon.sql.syntax.Expr;
import io.diagon.sql.syntax.Token;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The width of buckets, such as {@code 10} or {@code 5min}.
 *
 * @param unit one of {@link Buckets}; empty: the width is a number
 */
record Span(Number width, String unit) {
    private static final Pattern FORM = Pattern.compile("([\\d.]{0,19})([a-zA-Z]*)");
    /** The name in plans, the whole word, and other names. */
    private static final List<List<String>> UNITS = Stream.of(
                    "us microsecond",
                    "ms millisecond",
                    "s second sec",
                    "m minute min",
                    "h hour hr",
                    "d day",
                    "w week wk",
                    "M month mon",
                    "q quarter qtr",
                    "y year yr")
            .map(names -> List.of(names.split(" ", -1)))
            .toList();

    static Span parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (text.isEmpty() || !parts.matches()) {
            throw invalid("expected a span, such as [10] or [5m]");
        }
        Number width = parts.group(1).isEmpty() ? 1L : Values.toNumber(parts.group(1));
        String unit = parts.group(2);
        if (width.doubleValue() <= 0
                || (!unit.isEmpty() && (width instanceof Double || width.longValue() > Integer.MAX_VALUE))) {
            throw invalid("a span is above 0, and one of time is a whole number");
        }
        return switch (unit) {
            case "" -> new Span(width, "");
            case "cs", "ds" -> new Span(width.longValue() * (unit.equals("cs") ? 10 : 100), "ms");
            default -> new Span(width, names(unit).getFirst());
        };
    }

    /** Reads a span. A space may stand before its unit. */
    static Span read(Words words) {
        int offset = words.tokens().peek().start();
        String text = words.word("a span")
                + (words.tokens().peek().kind() == Token.Kind.WORD && !words.startsOption()
                        ? words.tokens().name()
                        : "");
        return words.tokens().text.located(offset, () -> parse(text));
    }

    /** Only {@code M} and {@code m} differ by their case. */
    static List<String> names(String unit) {
        String name = unit.equals("M") ? unit : unit.toLowerCase(Locale.ROOT).replaceFirst("(?<=..)s$", "");
        return UNITS.stream()
                .filter(names -> names.contains(name))
                .findFirst()
                .orElseThrow(() -> invalid("there is no such unit of time [" + unit + "]"));
    }

    static LocalDateTime add(LocalDateTime time, long count, String unit) {
        Duration length = Buckets.LENGTHS.get(unit);
        return length == null
                ? time.plusMonths(count * Buckets.MONTHS.getOrDefault(unit, 0))
                : time.plus(length.multipliedBy(count));
    }

    /** The start of the bucket of a value. */
    Expr of(Pipe pipe, Expr value) {
        Type type = pipe.type(value);
        if (unit.isEmpty() ? type.isTemporal() : type.isNumeric()) {
            throw pipe.planner().invalid(value, "the span of a time needs a unit, and that of a number has none");
        }
        return pipe.call(
                "span",
                type.isNumeric() || type.isTemporal()
                        ? value
                        : pipe.call(unit.isEmpty() ? "tonumber" : "timestamp", value),
                width,
                unit);
    }
}
