package io.diagon.sql.function;

import static io.diagon.error.SearchException.invalid;

import java.text.ParsePosition;
import java.time.DayOfWeek;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.WeekFields;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToIntBiFunction;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The formats of MySQL's {@code DATE_FORMAT}, and its eight ways to count weeks. */
final class DateFormats {

    /** How a format is cut into parts. The group 1 is the letter after a percent sign, and 2 is a pattern of Java. */
    enum Syntax {
        /** Only a percent sign has a meaning. */
        SPECIFIERS("%(.)|[^%]+"),
        /** OpenSearch also reads these letters of Java, and quotes. Superset's time grains have only those. */
        WITH_LETTERS("%(.)|((?:[aydmshHMYDSEL]++|'[^'%]*+')++)|.");

        private final Pattern part;

        Syntax(String part) {
            this.part = Pattern.compile(part, Pattern.DOTALL);
        }
    }

    /** The patterns of {@link DateTimeFormatter}, by the letter after the {@code %}. */
    private static final Map<String, String> PATTERNS = Stream.of(
                    "a EEE",
                    "b MMM",
                    "c M",
                    "d dd",
                    "e d",
                    "f SSSSSS",
                    "H HH",
                    "h hh",
                    "I hh",
                    "i mm",
                    "j DDD",
                    "k H",
                    "l h",
                    "M MMMM",
                    "m MM",
                    "p a",
                    "r hh:mm:ss a",
                    "S ss",
                    "s ss",
                    "T HH:mm:ss",
                    "W EEEE",
                    "Y uuuu",
                    "y uu")
            .collect(Collectors.toMap(entry -> entry.substring(0, 1), entry -> entry.substring(2)));

    private static final Map<String, DateTimeFormatter> FORMATTERS = PATTERNS.entrySet().stream()
            .collect(Collectors.toMap(
                    Map.Entry::getKey, entry -> DateTimeFormatter.ofPattern(entry.getValue(), Locale.ENGLISH)));

    /** The formats of a date and of a time, by the name of a standard. */
    private static final Map<String, List<String>> STANDARDS = Map.of(
            "usa", List.of("%m.%d.%Y", "%h:%i:%s %p", "%Y-%m-%d %H.%i.%s"),
            "eur", List.of("%d.%m.%Y", "%H.%i.%s", "%Y-%m-%d %H.%i.%s"),
            "jis", List.of("%Y-%m-%d", "%H:%i:%s", "%Y-%m-%d %H:%i:%s"),
            "iso", List.of("%Y-%m-%d", "%H:%i:%s", "%Y-%m-%d %H:%i:%s"),
            "internal", List.of("%Y%m%d", "%H%i%s", "%Y%m%d%H%i%s"));

    private DateFormats() {}

    static @Nullable String standard(String type, String name) {
        List<String> formats = STANDARDS.get(name.toLowerCase(Locale.ROOT));
        return formats == null ? null : formats.get(type.equals("date") ? 0 : type.equals("time") ? 1 : 2);
    }

    private static Matcher parts(String format, Syntax syntax) {
        return syntax.part.matcher(format);
    }

    /** Returns null unless the part is a pattern of Java. */
    private static @Nullable DateTimeFormatter letters(MatchResult part) {
        try {
            return part.groupCount() < 2 || part.group(2) == null
                    ? null
                    : DateTimeFormatter.ofPattern(part.group(), Locale.ENGLISH);
        } catch (IllegalArgumentException malformed) {
            throw invalid("the format of a date repeats a letter too often [" + part.group() + "]", malformed);
        }
    }

    static String format(LocalDateTime time, String format) {
        return format(time, format, Syntax.WITH_LETTERS);
    }

    static String format(LocalDateTime time, String format, Syntax syntax) {
        return parts(format, syntax).replaceAll(part -> {
            DateTimeFormatter letters = letters(part);
            return Matcher.quoteReplacement(
                    letters != null
                            ? letters.format(time)
                            : part.group(1) == null ? part.group() : specifier(time, part.group(1)));
        });
    }

    private static String specifier(LocalDateTime time, String letter) {
        DateTimeFormatter formatter = FORMATTERS.get(letter);
        int day = time.getDayOfMonth();
        return formatter != null
                ? formatter.format(time)
                : switch (letter) {
                    case "D" ->
                        day
                                + (day / 10 == 1 || day % 10 > 3
                                        ? "th"
                                        : List.of("th", "st", "nd", "rd").get(day % 10));
                    case "U", "u", "V", "v" -> String.format(Locale.ROOT, "%02d", week(time, "UuVv".indexOf(letter)));
                    case "X", "x" -> Integer.toString(weekYear(time, letter.equals("X") ? 2 : 3));
                    case "w" -> Integer.toString(time.getDayOfWeek().getValue() % 7);
                    default -> letter;
                };
    }

    /** @throws DateTimeException if the text does not begin with the format */
    static LocalDateTime parse(String text, String format, Syntax syntax) {
        DateTimeFormatterBuilder builder =
                new DateTimeFormatterBuilder().parseCaseInsensitive().parseLenient();
        for (Matcher part = parts(format, syntax); part.find(); ) {
            String pattern =
                    part.group(1) != null ? PATTERNS.get(part.group(1)) : letters(part) == null ? null : part.group();
            builder = pattern != null
                    ? builder.appendPattern(pattern)
                    : builder.appendLiteral(Objects.requireNonNullElse(part.group(1), part.group()));
        }
        TemporalAccessor parsed = builder.toFormatter(Locale.ENGLISH).parse(text, new ParsePosition(0));
        ToIntBiFunction<ChronoField, Integer> field =
                (name, otherwise) -> parsed.isSupported(name) ? parsed.get(name) : otherwise;
        return LocalDateTime.of(
                field.applyAsInt(ChronoField.YEAR, 2000),
                field.applyAsInt(ChronoField.MONTH_OF_YEAR, 1),
                field.applyAsInt(ChronoField.DAY_OF_MONTH, 1),
                field.applyAsInt(ChronoField.HOUR_OF_DAY, field.applyAsInt(ChronoField.HOUR_OF_AMPM, 0)),
                field.applyAsInt(ChronoField.MINUTE_OF_HOUR, 0),
                field.applyAsInt(ChronoField.SECOND_OF_MINUTE, 0),
                field.applyAsInt(ChronoField.NANO_OF_SECOND, 0));
    }

    /**
     * In an odd mode, weeks begin on Monday. With the bit 2, the days before the first week are in the last one of the
     * year before, and not in week 0.
     */
    static int week(LocalDateTime time, int mode) {
        return time.get((mode & 2) == 0 ? weeks(mode).weekOfYear() : weeks(mode).weekOfWeekBasedYear());
    }

    static int weekYear(LocalDateTime time, int mode) {
        return time.get(weeks(mode).weekBasedYear());
    }

    private static WeekFields weeks(int mode) {
        if (mode < 0 || mode > 7) {
            throw invalid("the mode of weeks must be from 0 to 7 [" + mode + "]");
        }
        boolean beginsOnMonday = mode % 2 == 1;
        return WeekFields.of(
                beginsOnMonday ? DayOfWeek.MONDAY : DayOfWeek.SUNDAY, beginsOnMonday == (mode < 4) ? 4 : 7);
    }
}
