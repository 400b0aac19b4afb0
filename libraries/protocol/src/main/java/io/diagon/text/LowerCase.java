package io.diagon.text;

import java.util.Locale;

/**
 * Lower case in linear time. The JDK's rule for a final sigma is quadratic: 32,000 digits before one took 5 s, and
 * nothing can stop such a call.
 */
public final class LowerCase {
    private static final int MAX_NAME_LENGTH = 255;

    private LowerCase() {}

    /** A name follows the rules of the root locale. In a longer text, each character changes by itself. */
    public static String of(String text) {
        if (text.length() <= MAX_NAME_LENGTH) {
            return text.toLowerCase(Locale.ROOT);
        }
        StringBuilder lower = new StringBuilder(text.length());
        text.codePoints().map(Character::toLowerCase).forEach(lower::appendCodePoint);
        return lower.toString();
    }
}
