package io.diagon.script.painless;

import io.diagon.script.sandbox.LimitedText;
import io.diagon.script.sandbox.Sandbox;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code text.replaceAll(pattern, function)}. The methods of Painless limit neither the match nor the result. */
public final class Replacements {
    /** {@link LimitedText} reports after so many reads. */
    private static final int READS_PER_REPORT = 256;

    private Replacements() {}

    /** Replaces each match by the result of the function, in which no character is special. */
    public static String replaceAll(CharSequence text, Pattern pattern, Function<Matcher, String> replacement) {
        return replace(text, pattern, replacement, Integer.MAX_VALUE);
    }

    /** The same for the first match. */
    public static String replaceFirst(CharSequence text, Pattern pattern, Function<Matcher, String> replacement) {
        return replace(text, pattern, replacement, 1);
    }

    private static String replace(CharSequence text, Pattern pattern, Function<Matcher, String> replacement, int most) {
        Sandbox.expect(text.length());
        Matcher matcher = pattern.matcher(new LimitedText(text.toString(), _ -> Sandbox.count(READS_PER_REPORT)));
        StringBuilder result = new StringBuilder();
        for (int done = 0; done < most && matcher.find(); done++) {
            String next = replacement.apply(matcher);
            Sandbox.expect(2L * next.length() + 1);
            matcher.appendReplacement(result, Matcher.quoteReplacement(next));
        }
        Sandbox.expect(result.length());
        return matcher.appendTail(result).toString();
    }
}
