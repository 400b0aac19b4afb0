package io.diagon.script.sandbox;

import java.util.regex.Pattern;

/**
 * Compiles the regular expressions of users, in linear time. The caller limits their matches with a
 * {@link LimitedText}.
 */
public final class UserPatterns {
    /**
     * For a literal at the beginning, {@link Pattern} builds tables for Boyer-Moore. They speed up matches, but take
     * quadratic time to build.
     */
    private static final int MAX_LENGTH_WITH_TABLES = 1000;

    private UserPatterns() {}

    /** @throws IllegalArgumentException if the expression is invalid, or is one of {@link EmptyMatches} */
    public static Pattern compile(String expression, int flags) {
        boolean isLiteral = (flags & Pattern.LITERAL) != 0;
        Pattern pattern = expression.length() <= MAX_LENGTH_WITH_TABLES
                ? Pattern.compile(expression, flags)
                : Pattern.compile(
                        "(?:)" + (isLiteral ? Pattern.quote(expression) : expression), flags & ~Pattern.LITERAL);
        if (!isLiteral && EmptyMatches.areTooMany(expression)) {
            throw new IllegalArgumentException("the regular expression matches an empty text in too many ways");
        }
        return pattern;
    }
}
