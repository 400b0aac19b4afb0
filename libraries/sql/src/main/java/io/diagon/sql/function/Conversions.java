package io.diagon.sql.function;

import io.diagon.error.SearchException;
import io.diagon.sql.value.Times;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Numbers and times from texts with units, and back. A text that does not fit gives null. */
final class Conversions {
    private static final String NUMBER = "([-+]?(?:\\d++\\.?+\\d*+|\\.\\d++)(?:[eE][-+]?\\d++)?)";
    private static final Pattern LEADING = Pattern.compile(NUMBER);
    private static final Pattern MEMORY = Pattern.compile(NUMBER + "([kmgKMG]?)");
    private static final Pattern HOURS = Pattern.compile("\\d++(:[0-5]?\\d){2}|" + NUMBER);
    private static final Pattern MINUTES = Pattern.compile("\\d++:[0-5]?\\d(\\.\\d++)?|" + NUMBER);
    private static final Pattern SPECIFIER = Pattern.compile("%([1-9]?[NQ]|:{0,3}z|Ez|.)");
    /** A larger number is a time in milliseconds. */
    private static final double MAX_SECONDS = 1e11;

    private Conversions() {}

    static void define(Functions.Chapter table) {
        for (Type type : Type.values()) {
            table.function("to " + type + "(value)", type).takingArrays().body(call -> {
                if (type == Type.INTEGER) {
                    Values.each(call.get(0)).forEach(value -> {
                        var _ = Math.toIntExact(Values.toLong(value));
                    });
                }
                return call.get(0);
            });
        }
        // A cast takes the shortest digits of a float, so it makes 1073741800 of 1073741824.
        table.function("to exact double(float)", Type.DOUBLE)
                .takingArrays()
                .body(call -> Values.convert(call.get(0), Type.FLOAT));
        table.function("boolean or null(text)", Type.BOOLEAN)
                .body(call -> Values.unwrap(Values.each(call.get(0))
                        .map(text -> Values.parseBoolean(text.toString()))
                        .toList()));
        table.function("number or null(value)", Type.STRUCT)
                .body(call -> call.get(0) instanceof List ? call.get(0) : number(call.text(0)));
        table.function("tonumber(text, base?)", Type.DOUBLE)
                .example("tonumber('ff', 16)", "255.0")
                .body(call -> call.small(1, 10) == 10
                        ? number(call.text(0))
                        : (Object) Long.parseLong(call.text(0), call.small(1, 10)));
        table.function("tostring(value, format?)", Type.KEYWORD)
                .example("tostring(3661, 'duration')", "01:01:01")
                .body(call -> call.size() == 2
                        ? format(call)
                        : call.get(0) instanceof Boolean ? call.text(0).toUpperCase(Locale.ROOT) : call.get(0));
        table.function("strftime(time, format)", Type.KEYWORD)
                .example("strftime(86400, '%F')", "1970-01-02")
                .body(call -> {
                    LocalDateTime time = call.get(0) instanceof Number || number(call.text(0)) != null
                            ? Times.ofMillis(0)
                                    .plus(DateFunctions.seconds(
                                            call.real(0) / (Math.abs(call.real(0)) < MAX_SECONDS ? 1 : 1000)))
                            : call.time(0);
                    return DateFormats.format(time, toMySql(call.text(1), time), DateFormats.Syntax.SPECIFIERS);
                });
        table.function("convert mktime(time, format)", Type.DOUBLE)
                .body(call -> (call.get(0) instanceof LocalDateTime time
                                ? time
                                : DateFormats.parse(
                                        call.text(0),
                                        toMySql(call.text(1), Times.ofMillis(0)),
                                        DateFormats.Syntax.SPECIFIERS))
                        .toEpochSecond(ZoneOffset.UTC));
        table.function("convert auto(text)", Type.DOUBLE)
                .body(call -> MEMORY.matcher(call.text(0).strip()).matches()
                        ? kilobytes(call.text(0))
                        : lenient(call.text(0)));
        table.function("convert num(text)", Type.DOUBLE).body(call -> lenient(call.text(0)));
        table.function("convert rmcomma(text)", Type.DOUBLE)
                .body(call -> number(call.text(0).replace(",", "")));
        table.function("convert rmunit(text)", Type.DOUBLE).body(call -> leading(call.text(0)));
        table.function("convert memk(text)", Type.DOUBLE).body(call -> kilobytes(call.text(0)));
        table.function("convert dur2sec(text)", Type.DOUBLE).body(call -> seconds(HOURS, call.text(0)));
        table.function("convert mstime(text)", Type.DOUBLE).body(call -> seconds(MINUTES, call.text(0)));
    }

    private static @Nullable Number number(String text) {
        return LEADING.matcher(text.strip()).matches() ? Values.toNumber(text) : null;
    }

    private static @Nullable Number leading(String text) {
        Matcher number = LEADING.matcher(text.strip());
        return number.lookingAt() ? Double.valueOf(number.group()) : null;
    }

    private static @Nullable Number lenient(String text) {
        return text.chars().anyMatch(Character::isLetter) ? leading(text) : number(text.replace(",", ""));
    }

    private static @Nullable Number kilobytes(String text) {
        Matcher size = MEMORY.matcher(text.strip());
        return size.matches()
                ? Math.scalb(
                        Double.parseDouble(size.group(1)),
                        10 * "kmg".indexOf(size.group(2).toLowerCase(Locale.ROOT)))
                : null;
    }

    private static @Nullable Number seconds(Pattern form, String text) {
        return form.matcher(text.strip()).matches()
                ? Stream.of(text.split(":", -1)).map(Double::valueOf).reduce(0.0, (sum, part) -> 60 * sum + part)
                : null;
    }

    private static @Nullable String format(Arguments call) {
        Number number = number(call.text(0));
        return number == null
                ? null
                : switch (call.text(1)) {
                    case "binary" -> Long.toString(number.longValue(), 2);
                    case "hex" -> Long.toString(number.longValue(), 16);
                    case "commas" ->
                        new DecimalFormat("#,##0.##", DecimalFormatSymbols.getInstance(Locale.ROOT)).format(number);
                    case "duration", "duration_millis" -> {
                        long seconds =
                                Math.abs(number.longValue()) / (call.text(1).equals("duration") ? 1 : 1000);
                        yield String.format(
                                Locale.ROOT,
                                "%s%02d:%02d:%02d",
                                number.longValue() < 0 ? "-" : "",
                                seconds / 3600,
                                seconds / 60 % 60,
                                seconds % 60);
                    }
                    default ->
                        throw SearchException.invalid(
                                "the format of [tostring] is binary, hex, commas, duration or duration_millis");
                };
    }

    /** Translates a format of {@code strftime}. A part that MySQL lacks becomes its text for this time. */
    private static String toMySql(String format, LocalDateTime time) {
        return SPECIFIER.matcher(format).replaceAll(part -> {
            String name = part.group(1);
            char letter = name.charAt(name.length() - 1);
            return Matcher.quoteReplacement(
                    switch (letter) {
                        case 'A' -> "%W";
                        case 'B' -> "%M";
                        case 'M' -> "%i";
                        case 'F' -> "%Y-%m-%d";
                        case 'D' -> "%m/%d/%y";
                        case 'x' -> "%m/%d/%Y";
                        case 'X' -> "%T";
                        case 'R' -> "%H:%i";
                        case 'c' -> "%a %b %d %T %Y";
                        case '+' -> "%a %b %d %T UTC %Y";
                        case 'V' -> "%v";
                        case 'G' -> "%x";
                        case 'Z' -> "UTC";
                        case 'z' ->
                            name.equals("Ez")
                                    ? "+0"
                                    : List.of("+0000", "+00:00", "+00:00:00", "+00")
                                            .get(name.length() - 1);
                        case 'e' -> time.getDayOfMonth() < 10 ? " %e" : "%e";
                        case 'k' -> time.getHour() < 10 ? " %k" : "%k";
                        case 'g' -> String.format(Locale.ROOT, "%02d", DateFormats.weekYear(time, 3) % 100);
                        case 'C' -> Integer.toString(time.getYear() / 100);
                        case 'u' -> Integer.toString(time.getDayOfWeek().getValue());
                        case 's' -> Long.toString(time.toEpochSecond(ZoneOffset.UTC));
                        case 'N', 'Q' ->
                            String.format(Locale.ROOT, "%09d", time.get(ChronoField.NANO_OF_SECOND))
                                    .substring(0, name.length() > 1 ? name.charAt(0) - '0' : letter == 'N' ? 9 : 3);
                        default -> part.group();
                    });
        });
    }
}
