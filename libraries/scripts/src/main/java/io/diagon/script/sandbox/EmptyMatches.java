package io.diagon.script.sandbox;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds regular expressions such as {@code (|)(|)(|)…} and {@code ((){1000}){1000}}. Matches are limited when they read
 * a character, but these run for long without reading one.
 */
public final class EmptyMatches {
    private static final double MAX_WAYS = 10_000;
    private static final Pattern TOKEN = Pattern.compile(
            "(?s)(?<open>\\((?:\\?(?:<?[=!]|<\\w+>|[a-zA-Z-]*:|>)?)?)|\\{(?<least>\\d+)(?:,\\d*)?}[?+]?|[?*+][?+]?"
                    + "|(?<empty>[$^\\s]|\\\\[bBAGZz1-9]|\\\\k<\\w+>|\\\\Q\\\\E)|\\[\\^?]?(?:[^]\\\\]++|\\\\.)*+]|"
                    + "\\\\[pPx]\\{\\w+}|\\\\?.");

    private final Matcher tokens;
    private double most;
    private boolean hasTokens = true;

    private EmptyMatches(String pattern) {
        tokens = TOKEN.matcher(pattern);
    }

    /** Whether a part of the pattern has, by estimate, more than 10,000 ways or steps to match an empty text. */
    public static boolean areTooMany(String pattern) {
        EmptyMatches matches = new EmptyMatches(pattern);
        while (matches.hasTokens) {
            var _ = matches.group();
        }
        return !(matches.most <= MAX_WAYS);
    }

    /** Reads up to the end of a group, and returns in how many ways or steps it matches without a character. */
    private double group() {
        double alternatives = 0;
        double run = 1; // the ways of the elements since the last one that needs a character
        double last = 1;
        boolean needsCharacter = false;
        while (true) {
            hasTokens = hasTokens && tokens.find();
            char token = hasTokens ? tokens.group().charAt(0) : ')';
            if (token == '?' || token == '*') {
                last += 1;
            } else if (token == '{' && tokens.group("least") != null) {
                double least = Double.parseDouble(tokens.group("least"));
                last = least == 0 ? last + 1 : Math.pow(last, least) * least;
            } else if (token != '+') {
                needsCharacter |= last == 0;
                run = last == 0 ? 1 : run * last;
                most = Math.max(most, run);
                if (token == '|' || token == ')') {
                    alternatives += needsCharacter ? 0 : run;
                    if (token == ')') {
                        return alternatives;
                    }
                    needsCharacter = false;
                    run = 1;
                }
                last = token == '('
                        ? nested(tokens.group("open"))
                        : token == '|' || tokens.group("empty") != null ? 1 : 0;
            }
        }
    }

    /** Lookarounds and flags consume nothing. */
    private double nested(String opening) {
        return Math.max(group(), opening.matches(".*[=!?]") ? 1 : 0);
    }
}
