package io.diagon.ingest.processors;

import io.diagon.error.SearchException;
import io.diagon.ingest.document.IngestDocument;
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
    /** A part takes 50 bytes of heap, however short it is. */
    private static final int MAX_PARTS = 500_000;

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
        if (text.length() > MAX_PARTS
                && pattern.splitAsStream(limited(text))
                        .skip(MAX_PARTS)
                        .findFirst()
                        .isPresent()) {
            throw SearchException.invalid("the text has more than [" + MAX_PARTS + "] parts");
        }
        return pattern.split(limited(text), limit);
    }

    /** Like {@link String#replaceAll}. */
    String replaceAll(String text, String replacement, IngestDocument document) {
        Matcher matcher = matcher(text);
        if (!matcher.find()) {
            return text;
        }
        StringBuilder out = new StringBuilder(text.length());
        int reserved = 0;
        do {
            matcher.appendReplacement(out, replacement);
            if (out.length() - reserved > text.length()) {
                document.reserve(out.length() - reserved);
                reserved = out.length();
            }
        } while (matcher.find());
        return matcher.appendTail(out).toString();
    }
}
