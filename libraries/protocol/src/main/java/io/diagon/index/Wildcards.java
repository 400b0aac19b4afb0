package io.diagon.index;

import io.diagon.memory.RequestScope;
import java.util.List;

/** Matches names against patterns in which {@code *} stands for any sequence of characters, also an empty one. */
public final class Wildcards {
    /** A call takes about as long as so many comparisons. */
    private static final int STEPS_OF_CALL = 8;

    private static final int STEPS_PER_REPORT = 1 << 16;

    private Wildcards() {}

    /** Whether the text has a {@code *}. A question mark is no wildcard. */
    public static boolean isPattern(String text) {
        return text.indexOf('*') >= 0;
    }

    /**
     * Takes at most the product of both lengths, because only the last {@code *} is ever tried again. The request
     * {@linkplain RequestScope#spend spends} these steps.
     */
    public static boolean matches(String pattern, String text) {
        return matches(pattern, text, false);
    }

    /** @param hasQuestionMarks whether {@code ?} stands for one character */
    public static boolean matches(String pattern, String text, boolean hasQuestionMarks) {
        int p = 0;
        int t = 0;
        int star = -1;
        int retry = 0;
        int steps = STEPS_OF_CALL;
        while (t < text.length()) {
            if (++steps == STEPS_PER_REPORT) {
                RequestScope.current().spend(steps);
                steps = 0;
            }
            if (p < pattern.length() && pattern.charAt(p) == '*') {
                star = p++;
                retry = t;
            } else if (p < pattern.length() && pattern.charAt(p) == text.charAt(t)) {
                p++;
                t++;
            } else if (hasQuestionMarks && p < pattern.length() && pattern.charAt(p) == '?') {
                p++;
                t = text.offsetByCodePoints(t, 1);
            } else if (star >= 0) {
                p = star + 1;
                t = ++retry;
            } else {
                break;
            }
        }
        while (p < pattern.length() && pattern.charAt(p) == '*') {
            p++;
        }
        RequestScope.current().spend((long) steps + p);
        return t == text.length() && p == pattern.length();
    }

    /** Whether one of the patterns matches the text; false without patterns. */
    public static boolean matchesAny(List<String> patterns, String text) {
        return patterns.stream().anyMatch(pattern -> matches(pattern, text));
    }

    /** Whether the last of the patterns that matches the name has no minus before it. {@code _all} matches all. */
    public static boolean selects(List<String> patterns, String name) {
        for (String part : patterns.reversed()) {
            boolean excludes = part.startsWith("-");
            String pattern = excludes ? part.substring(1) : part;
            if (pattern.equals("_all") || matches(pattern, name)) {
                return !excludes;
            }
        }
        return false;
    }

    /** Whether a text exists that matches both patterns. */
    public static boolean overlap(String one, String other) {
        if (!isPattern(one) || !isPattern(other)) {
            return isPattern(one) ? matches(one, other) : matches(other, one);
        }
        RequestScope.current().spend((long) STEPS_OF_CALL + one.length() + other.length());
        // A star of each takes up the middle of the other, so only their beginnings and their ends can differ.
        int head = Math.min(one.indexOf('*'), other.indexOf('*'));
        int tail = Math.min(one.length() - one.lastIndexOf('*'), other.length() - other.lastIndexOf('*')) - 1;
        return one.regionMatches(0, other, 0, head)
                && one.regionMatches(one.length() - tail, other, other.length() - tail, tail);
    }
}
