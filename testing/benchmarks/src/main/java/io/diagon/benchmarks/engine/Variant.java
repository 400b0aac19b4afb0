package io.diagon.benchmarks.engine;

import java.util.Locale;

/** The segments of an index. */
enum Variant {
    /** One segment. */
    ONE,
    /** Ten segments, without a force merge. */
    NATURAL,
    /** One segment, with a tenth of the documents deleted. */
    DELETED;

    /** Number of segments of {@link #NATURAL}. */
    static final int SEGMENTS = 10;

    static Variant of(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT));
    }

    static boolean deleted(int document) {
        return Integer.remainderUnsigned(document * 0x9E3779B1, 10) == 0;
    }

    String label() {
        return switch (this) {
            case ONE -> "one segment";
            case NATURAL -> SEGMENTS + " segments";
            case DELETED -> "one segment, 10 % deleted";
        };
    }
}
