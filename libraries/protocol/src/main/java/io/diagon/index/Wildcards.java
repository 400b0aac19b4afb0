package io.diagon.index;

/** Matches names against patterns in which {@code *} stands for any sequence of characters, also an empty one. */
public final class Wildcards {
    private Wildcards() {}

    public static boolean isPattern(String text) {
        return text.indexOf('*') >= 0;
    }

    /** Takes at most the product of both lengths, because only the last {@code *} is ever tried again. */
    public static boolean matches(String pattern, String text) {
        int p = 0;
        int t = 0;
        int star = -1;
        int retry = 0;
        while (t < text.length()) {
            if (p < pattern.length() && pattern.charAt(p) == '*') {
                star = p++;
                retry = t;
            } else if (p < pattern.length() && pattern.charAt(p) == text.charAt(t)) {
                p++;
                t++;
            } else if (star >= 0) {
                p = star + 1;
                t = ++retry;
            } else {
                return false;
            }
        }
        while (p < pattern.length() && pattern.charAt(p) == '*') {
            p++;
        }
        return p == pattern.length();
    }

    /** Whether a text exists that matches both patterns. */
    public static boolean overlap(String one, String other) {
        // [i][j]: whether the rest of one from i on and the rest of other from j on overlap
        boolean[][] overlaps = new boolean[one.length() + 2][other.length() + 2];
        overlaps[one.length()][other.length()] = true;
        for (int i = one.length(); i >= 0; i--) {
            for (int j = other.length(); j >= 0; j--) {
                char a = i < one.length() ? one.charAt(i) : 0;
                char b = j < other.length() ? other.charAt(j) : 0;
                if (a == '*' || b == '*') {
                    overlaps[i][j] =
                            (i < one.length() && overlaps[i + 1][j]) || (j < other.length() && overlaps[i][j + 1]);
                } else if (a != 0 && a == b) {
                    overlaps[i][j] = overlaps[i + 1][j + 1];
                }
            }
        }
        return overlaps[0][0];
    }
}
