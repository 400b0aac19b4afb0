package io.diagon.text;

import java.util.Locale;
import java.util.function.IntUnaryOperator;

/**
 * Lower case in linear time. The JDK's rule for a final sigma is quadratic: 32,000 digits before one took 5 s, and
 * nothing can stop such a call.
 */
public final class LowerCase {
    static final int MAX_NAME_LENGTH = 255;

    private LowerCase() {}

    /** A name follows the rules of the root locale. In a longer text, each character changes by itself. */
    public static String of(String text) {
        return text.length() <= MAX_NAME_LENGTH ? text.toLowerCase(Locale.ROOT) : mapped(text, Character::toLowerCase);
    }

    static String mapped(String text, IntUnaryOperator ofCodePoint) {
        StringBuilder mapped = new StringBuilder(text.length());
        text.codePoints().map(ofCodePoint).forEach(mapped::appendCodePoint);
        return mapped.toString();
    }
}
