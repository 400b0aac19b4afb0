package io.diagon.sql.ppl;

import io.diagon.date.DateFormat;
import io.diagon.error.SearchException;
import io.diagon.sql.function.Buckets;
import io.diagon.sql.plan.Planning;
import io.diagon.sql.value.Times;
import io.diagon.sql.value.Values;
import java.time.DayOfWeek;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAdjusters;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads times such as {@code -2d@d}: each sign shifts the present, and each {@code @} rounds it down. */
final class RelativeTimes {
    /** The field of commands that name none. */
    static final String FIELD = "@timestamp";

    private static final Pattern STEP = Pattern.compile("\\G(?:([-+])(\\d{0,9})([a-zA-Z]++)|@w([0-7])|@([a-zA-Z]++))");
    /** The year 9999 has no end that a constant can hold. */
    private static final Pattern ABSOLUTE =
            Pattern.compile("(?!.*9999)\\d+[-/]\\d+[-/]\\d+([ T:]\\d+:\\d+(:\\d+)? ?(?:Z|[-+][\\d:]+)?)?");

    private static final DateTimeFormatter AMERICAN = DateTimeFormatter.ofPattern("MM/dd/uuuu:HH:mm:ss", Locale.ROOT);

    private RelativeTimes() {}

    /**
     * Returns the first instant after the day, the minute or the second that the text names. A range query rounds its
     * upper bound in the same way. It is empty for a text that means one instant.
     */
    static Optional<LocalDateTime> end(String text, Planning planning) {
        LocalDateTime start = parse(text, planning);
        if (text.matches("(?i)now(\\(\\))?")) {
            return Optional.of(start.plusSeconds(1));
        } else if (isDateMath(text)) {
            return Optional.of(dateMath(text, planning, true).plus(1, ChronoUnit.MILLIS));
        }
        Matcher parts = ABSOLUTE.matcher(text);
        return parts.matches()
                ? Optional.of(start.plus(
                        1,
                        parts.group(1) == null
                                ? ChronoUnit.DAYS
                                : parts.group(2) == null ? ChronoUnit.MINUTES : ChronoUnit.SECONDS))
                : Optional.empty();
    }

    private static boolean isDateMath(String text) {
        return text.startsWith("now") || text.contains("||");
    }

    private static LocalDateTime dateMath(String text, Planning planning, boolean roundsUp) {
        long now = planning.now().toInstant(ZoneOffset.UTC).toEpochMilli();
        return Times.ofMillis(DateFormat.of("").parseMath(text, ZoneOffset.UTC, now, roundsUp));
    }

    /** Also reads timestamps, seconds since 1970 and the date math of searches. */
    static LocalDateTime parse(String text, Planning planning) {
        if (text.matches("\\d++(\\.\\d++)?")) {
            return Times.ofMillis(Math.round(1000 * Values.toDouble(text)));
        } else if (text.equalsIgnoreCase("now") || text.equalsIgnoreCase("now()")) {
            return planning.now();
        } else if (isDateMath(text)) {
            return dateMath(text, planning, false);
        } else if (!text.matches("[-+@].*")) {
            return text.contains("/") ? LocalDateTime.parse(text, AMERICAN) : Times.toTimestamp(text);
        }
        LocalDateTime time = planning.now();
        int end = 0;
        for (Matcher step = STEP.matcher(text); step.find(); end = step.end()) {
            if (step.group(1) != null) {
                time = Span.add(
                        time,
                        Long.parseLong(step.group(1) + (step.group(2).isEmpty() ? "1" : step.group(2))),
                        Span.names(step.group(3)).getFirst());
            } else if (step.group(4) != null) {
                time = Buckets.floor(time, 1, "d")
                        .with(TemporalAdjusters.previousOrSame(DayOfWeek.SUNDAY.plus(Long.parseLong(step.group(4)))));
            } else {
                time = Buckets.floor(time, 1, Span.names(step.group(5)).getFirst());
            }
        }
        if (end < text.length()) {
            throw SearchException.invalid("the relative time is not valid [" + text + "]");
        }
        return time;
    }
}
