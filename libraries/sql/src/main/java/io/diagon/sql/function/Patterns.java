package io.diagon.sql.function;

import static io.diagon.error.SearchException.invalid;

import io.diagon.script.sandbox.LimitedText;
import io.diagon.script.sandbox.UserPatterns;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;

/** Regular expressions and the patterns of {@code LIKE}, with a bound on their work. Thread-safe. */
public final class Patterns {

    /** A search for a plain text may compare this many characters: a few tenths of a second. */
    private static final long MAX_READS = 20_000_000;

    private static final int CACHED = 200;
    private static final int CACHED_LENGTH = 2000;
    private static final Map<String, Pattern> REGULAR = new ConcurrentHashMap<>();
    private static final Map<String, Pattern> LIKE = new ConcurrentHashMap<>();

    private Patterns() {}

    /** ASCII letters match in both cases, as in the {@code wildcard} query that OpenSearch makes of it. */
    public static boolean like(String text, String pattern) {
        return likeWithCase(lowerCase(text), lowerCase(pattern));
    }

    private static String lowerCase(String text) {
        StringBuilder lower = new StringBuilder(text.length());
        for (int at = 0; at < text.length(); at++) {
            char c = text.charAt(at);
            lower.append(c < 0x80 ? Character.toLowerCase(c) : c);
        }
        return lower.toString();
    }

    /**
     * Returns -1 if the text lacks the part. {@link String#indexOf} may need the product of both lengths, and the
     * garbage collector waits for it.
     */
    public static int indexOf(String text, String part, int from) {
        if ((long) text.length() * part.length() <= MAX_READS) {
            return text.indexOf(part, from);
        }
        Matcher matcher = matcher(Pattern.quote(part), text);
        return from <= text.length() && matcher.find(from) ? matcher.start() : -1;
    }

    static boolean likeWithCase(String text, String pattern) {
        return compiled(LIKE, pattern, like -> Pattern.compile(likeToRegex(like)))
                .matcher(LimitedText.of(text))
                .matches();
    }

    /** Caches the compiled pattern. A match that takes too many steps fails with ILLEGAL_ARGUMENT. */
    public static Matcher matcher(String regex, String text) {
        return compiled(REGULAR, regex, each -> UserPatterns.compile(each, 0)).matcher(LimitedText.of(text));
    }

    /** Keeps empty parts. */
    static String[] split(String text, String separator) {
        return compiled(REGULAR, Pattern.quote(separator), Pattern::compile).split(LimitedText.of(text), -1);
    }

    private static Pattern compiled(Map<String, Pattern> cache, String pattern, Function<String, Pattern> compile) {
        if (cache.size() > CACHED) {
            cache.clear();
        }
        try {
            return pattern.length() > CACHED_LENGTH ? compile.apply(pattern) : cache.computeIfAbsent(pattern, compile);
        } catch (PatternSyntaxException malformed) {
            throw invalid("the regular expression is not valid: " + malformed.getDescription() + " [" + pattern + "]");
        } catch (IllegalArgumentException refused) {
            throw invalid(String.valueOf(refused.getMessage()));
        }
    }

    /** Each part between two {@code %} takes its first match for good, so the time stays linear in their number. */
    private static String likeToRegex(String pattern) {
        List<String> parts = split(pattern, ".", Pattern::quote);
        return "(?s)" + parts.getFirst()
                + parts.stream()
                        .skip(1)
                        .limit(Math.max(0, parts.size() - 2))
                        .map(part -> "(?>.*?" + part + ")")
                        .collect(Collectors.joining())
                + (parts.size() > 1 ? ".*" + parts.getLast() : "");
    }

    /** Makes the backslash the escape character of a pattern of {@code LIKE}. An empty escape means none. */
    static String withBackslashes(String pattern, String escape) {
        if (escape.codePointCount(0, escape.length()) > 1) {
            throw invalid("ESCAPE takes one character [" + escape + "]");
        }
        StringBuilder rewritten = new StringBuilder();
        int[] characters = pattern.codePoints().toArray();
        for (int i = 0; i < characters.length; i++) {
            boolean escapes = escape.indexOf(characters[i]) == 0;
            if (escapes && ++i == characters.length) {
                throw invalid("the pattern ends with its escape character [" + pattern + "]");
            }
            rewritten.append(escapes || characters[i] == '\\' ? "\\" : "").appendCodePoint(characters[i]);
        }
        return rewritten.toString();
    }

    /** The pattern of a {@code wildcard} query. */
    public static String likeToWildcard(String pattern) {
        return String.join(
                "*", split(pattern, "?", character -> "*?\\".contains(character) ? "\\" + character : character));
    }

    /** Returns the parts between the {@code %}. A backslash escapes the next character. */
    private static List<String> split(String pattern, String anyCharacter, UnaryOperator<String> quote) {
        List<String> parts = new ArrayList<>();
        StringBuilder part = new StringBuilder();
        int[] characters = pattern.codePoints().toArray();
        for (int i = 0; i < characters.length; i++) {
            if (characters[i] == '%') {
                parts.add(part.toString());
                part.setLength(0);
            } else if (characters[i] == '_') {
                part.append(anyCharacter);
            } else {
                i += characters[i] == '\\' && i + 1 < characters.length ? 1 : 0;
                part.append(quote.apply(Character.toString(characters[i])));
            }
        }
        parts.add(part.toString());
        return parts;
    }
}
