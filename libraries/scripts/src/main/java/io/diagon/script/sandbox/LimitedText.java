package io.diagon.script.sandbox;

import io.diagon.error.SearchException;
import java.util.function.LongConsumer;

/**
 * A text for {@link java.util.regex.Pattern}, which has no limit of its own. It counts the characters that the matcher
 * reads, and so ends a match that backtracks for too long. That costs a virtual call for each character. For one
 * thread.
 */
public final class LimitedText implements CharSequence {
    private static final int READS_PER_CHECK = 256;
    /** About a second. A limit of time would also end a harmless match during a pause of the process. */
    private static final long MAX_READS = 250_000_000;
    /** The limit for a short text. Only a pattern with exponential time reaches it. */
    private static final long MIN_READS = 50_000_000;
    /** A harmless pattern such as {@code .*x} reads a text about once for each of its characters. */
    private static final double READS_PER_SQUARE = 4;
    /** A long text may be read this often besides. */
    private static final long MAX_PASSES = 10;

    private final CharSequence text;
    private final LongConsumer check;
    private long reads;

    /** @param check gets the number of reads after every {@link #READS_PER_CHECK}, and throws to end the match */
    public LimitedText(CharSequence text, LongConsumer check) {
        this.text = text;
        this.check = check;
    }

    /** Its matches fail with ILLEGAL_ARGUMENT above the usual limit. */
    public static LimitedText of(String text) {
        long quadratic = (long) (READS_PER_SQUARE * text.length() * text.length());
        long limit = Math.clamp(quadratic, MIN_READS, MAX_READS) + MAX_PASSES * text.length();
        return new LimitedText(text, reads -> {
            if (reads > limit) {
                throw SearchException.invalid("a pattern needs more than [" + limit + "] steps for one value");
            }
        });
    }

    @Override
    public char charAt(int index) {
        if (++reads % READS_PER_CHECK == 0) {
            check.accept(reads);
        }
        return text.charAt(index);
    }

    @Override
    public int length() {
        return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
        return text.subSequence(start, end);
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
