package io.diagon.dsl.format;

import io.diagon.date.DateFormat;
import io.diagon.error.SearchException;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;

/**
 * Resolves date math in index names, such as {@code <logs-{now/d}>}, {@code <logs-{now/M{yyyy.MM|+02:00}}>} and {@code
 * <logs-{2026-05-01||/M{yyyy-MM-dd}}>}. A backslash escapes a brace.
 */
public final class DateMathNames {
    /** A name whose number a rollover increments. The groups are the text before it, the number, and the rest. */
    public static final Pattern NUMBERED = Pattern.compile("(.*-)(\\d{1,18})(>?)");

    private static final String DEFAULT_PATTERN = "uuuu.MM.dd";
    private static final int MAX_LENGTH = 1024;

    private DateMathNames() {}

    /** @param expression index names joined by commas. A minus before a name excludes it. */
    public static String resolve(String expression, long nowMillis) {
        return resolve(expression, (name, placeholder) -> date(name, placeholder, nowMillis));
    }

    /** Replaces the digits and letters of each date with {@code *}. */
    public static String toPattern(String name) {
        return resolve(name, (whole, placeholder) -> date(whole, placeholder, 0).replaceAll("\\p{Alnum}+", "*"));
    }

    /** Returns the name. Fails if it is too long, because policies resolve stored names outside of any request. */
    public static String requireShort(String name) {
        if (name.length() > MAX_LENGTH) {
            throw SearchException.invalid("a name of an index or alias has more than [" + MAX_LENGTH + "] characters");
        }
        return name;
    }

    private static String resolve(String expression, BinaryOperator<String> dates) {
        if (expression.indexOf('<') < 0) {
            return expression;
        }
        StringBuilder resolved = new StringBuilder();
        int start = 0;
        boolean inside = false;
        for (int i = 0; i <= expression.length(); i++) {
            char c = i < expression.length() ? expression.charAt(i) : ',';
            inside = c == '<' || (inside && c != '>' && i < expression.length());
            if (c == ',' && !inside) {
                resolved.append(start == 0 ? "" : ",").append(resolveOne(expression.substring(start, i), dates));
                start = i + 1;
            }
        }
        return resolved.toString();
    }

    private static String resolveOne(String name, BinaryOperator<String> dates) {
        String minus = name.startsWith("-") ? "-" : "";
        String bare = name.substring(minus.length());
        if (!bare.startsWith("<") || !bare.endsWith(">")) {
            return name;
        }
        requireShort(bare);
        StringBuilder resolved = new StringBuilder(minus);
        int end = bare.length() - 1;
        for (int i = 1; i < end; i++) {
            char c = bare.charAt(i);
            if (c == '\\' && i + 1 < end) {
                resolved.append(bare.charAt(++i));
            } else if (c == '{') {
                int close = closing(bare, i, end);
                resolved.append(dates.apply(bare, bare.substring(i + 1, close)));
                i = close;
            } else if (c == '}') {
                throw invalid(bare, "unexpected [}] at position [" + i + "]");
            } else {
                resolved.append(c);
            }
        }
        if (resolved.length() == minus.length()) {
            throw invalid(bare, "nothing captured");
        }
        return resolved.toString();
    }

    private static int closing(String name, int open, int end) {
        int depth = 0;
        for (int i = open; i < end; i++) {
            switch (name.charAt(i)) {
                case '{' -> depth++;
                case '}' -> {
                    if (--depth == 0) {
                        return i;
                    }
                }
                default -> {}
            }
        }
        throw invalid(name, "date math placeholder is open ended");
    }

    private static String date(String name, String placeholder, long nowMillis) {
        String pattern = DEFAULT_PATTERN;
        ZoneId zone = ZoneOffset.UTC;
        String math = placeholder;
        int brace = placeholder.indexOf('{');
        if (brace >= 0) {
            if (!placeholder.endsWith("}")) {
                throw invalid(name, "missing closing [}] for the date math format");
            }
            math = placeholder.substring(0, brace);
            pattern = placeholder.substring(brace + 1, placeholder.length() - 1);
            int bar = pattern.indexOf('|');
            if (bar >= 0) {
                zone = zone(name, pattern.substring(bar + 1));
                pattern = pattern.substring(0, bar);
            }
        }
        if (!(math.startsWith("now") || math.contains("||")) || pattern.isEmpty()) {
            throw invalid(name, "a placeholder must start with [now] or a date, and must not have an empty format");
        }
        return DateFormat.of(pattern).format(DateFormat.of("").parseMath(math, zone, nowMillis, false), zone);
    }

    private static ZoneId zone(String name, String text) {
        try {
            return ZoneId.of(text);
        } catch (DateTimeException unknown) {
            throw invalid(name, "unknown time zone [" + text + "]");
        }
    }

    private static SearchException invalid(String name, String why) {
        return SearchException.invalid("invalid dynamic name expression [" + name + "], " + why);
    }
}
