package io.diagon.analysis.meter;

import io.diagon.script.sandbox.LimitedText;
import io.diagon.script.sandbox.UserPatterns;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stand in for the methods of {@link Pattern} and {@link Matcher} with the same names, whose loops no class loader can
 * rewrite.
 */
public final class MeteredCalls {
    private MeteredCalls() {}

    /** Like {@link #compile(String, int)} without flags. */
    public static Pattern compile(String expression) {
        return compile(expression, 0);
    }

    /** Also throws IllegalArgumentException if the expression matches an empty text in too many ways. */
    public static Pattern compile(String expression, int flags) {
        return UserPatterns.compile(expression, flags);
    }

    /** The matcher counts its character reads as steps of the {@link Meter}. */
    public static Matcher matcher(Pattern pattern, CharSequence text) {
        return pattern.matcher(metered(text));
    }

    /** The matcher counts its reads of the new text as steps of the {@link Meter}. */
    public static Matcher reset(Matcher matcher, CharSequence text) {
        return matcher.reset(metered(text));
    }

    /** Reports the estimated size of the grown buffer to the {@link Meter} before it appends. */
    @SuppressWarnings("JdkObsolete") // Lucene uses it
    public static Matcher appendReplacement(Matcher matcher, StringBuffer out, String replacement) {
        expect(matcher, out, replacement);
        return matcher.appendReplacement(out, replacement);
    }

    /** Reports the estimated size of the grown builder to the {@link Meter} before it appends. */
    public static Matcher appendReplacement(Matcher matcher, StringBuilder out, String replacement) {
        expect(matcher, out, replacement);
        return matcher.appendReplacement(out, replacement);
    }

    /** Resets the matcher, and meters the memory of each replacement before it appends it. */
    public static String replaceAll(Matcher matcher, String replacement) {
        StringBuilder out = new StringBuilder();
        matcher.reset();
        while (matcher.find()) {
            appendReplacement(matcher, out, replacement);
        }
        return matcher.appendTail(out).toString();
    }

    /** Resets the matcher, and meters the memory of the replacement before it appends it. */
    public static String replaceFirst(Matcher matcher, String replacement) {
        StringBuilder out = new StringBuilder();
        if (matcher.reset().find()) {
            appendReplacement(matcher, out, replacement);
        }
        return matcher.appendTail(out).toString();
    }

    /** Each {@code $} may copy the longest group. The buffer may double, and a character has up to two bytes. */
    private static void expect(Matcher matcher, CharSequence out, String replacement) {
        long longest = 0;
        for (int group = 0; group <= matcher.groupCount(); group++) {
            longest = Math.max(longest, matcher.end(group) - matcher.start(group));
        }
        long length = (long) out.length() + replacement.length();
        for (int at = replacement.indexOf('$'); at >= 0; at = replacement.indexOf('$', at + 1)) {
            length += longest;
        }
        Meter.call();
        Meter.allocate(4 * length);
    }

    private static CharSequence metered(CharSequence text) {
        return new LimitedText(text, _ -> Meter.steps(LimitedText.READS_PER_CHECK));
    }
}
