package io.diagon.testing;

import java.util.Objects;

/**
 * The differences between {@code make test} and {@code make test-full}. The first is short and repeatable. The second
 * has more volume and a new seed, and also runs the tests with {@code @Tag("full")}. The engine's tests read the same
 * environment variables.
 */
public final class Suite {
    private static final boolean IS_FULL = "full".equals(System.getenv("DIAGON_SUITE"));
    private static final long SEED =
            Long.getLong("diagon.seed", Long.parseLong(Objects.requireNonNullElse(System.getenv("DIAGON_SEED"), "42")));

    static {
        System.out.println("DIAGON_SEED=" + SEED);
    }

    private Suite() {}

    /**
     * Whether {@code make test-full} runs. It runs one test at a time, so only there may a test check a documented time
     * limit.
     */
    public static boolean isFull() {
        return IS_FULL;
    }

    /** Chooses a number of documents, requests or rounds. */
    public static int volume(int quick, int full) {
        return IS_FULL ? full : quick;
    }

    /** The seed of random tests: {@code -Ddiagon.seed}, or else {@code DIAGON_SEED}, or else 42. */
    public static long seed() {
        return SEED;
    }
}
