package io.diagon.ingest.processors;

import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.script.sandbox.LimitedText;
import io.diagon.script.sandbox.UserPatterns;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * A regular expression of a user. Some expressions take exponential time, so it reads a {@link LimitedText}.
 *
 * <p>RE2/J would need no limit, but has neither lookarounds nor backreferences, which pipelines for OpenSearch may use.
 * The limit costs a virtual call per character. Short expressions without operators can not take long, and do not pay
 * for it.
 */
public final class Regex {

    private static final int MAX_SHORT_LENGTH = 100;
    private static final String OPERATORS = "\\[](){}.*+?^$|";

    private final Pattern pattern;
    private final boolean isShortLiteral;

    /** @param option has the expression, and is named if that is invalid */
    public Regex(String option, String expression, ProcessorOptions options) {
        try {
            pattern = UserPatterns.compile(expression, 0);
        } catch (PatternSyntaxException invalid) {
            throw options.error(option, "Invalid regex pattern. " + invalid.getMessage());
        } catch (IllegalArgumentException refused) {
            throw options.error(option, String.valueOf(refused.getMessage()));
        }
        isShortLiteral =
                expression.length() <= MAX_SHORT_LENGTH && expression.chars().noneMatch(c -> OPERATORS.indexOf(c) >= 0);
    }

    Matcher matcher(String text) {
        return pattern.matcher(limited(text));
    }

    private CharSequence limited(String text) {
        return isShortLiteral ? text : LimitedText.of(text);
    }

    /** Like {@link String#split(String, int)}. */
    public String[] split(String text, int limit) {

        return pattern.split(limited(text), limit);
    }

    /** Like {@link String#replaceAll}. */
    String replaceAll(String text, String replacement) {
        return matcher(text).replaceAll(replacement);
    }
}
