package io.diagon.comparison.generators;

import io.diagon.comparison.differences.KnownDifferences;
import java.util.Random;

/** The random numbers of the generators. It also tells them which differences from OpenSearch to avoid. */
public final class RandomSource extends Random {
    private static final long serialVersionUID = 1;

    private final boolean isRestricted;

    private RandomSource(long seed, boolean isRestricted) {
        super(seed);
        this.isRestricted = isRestricted;
    }

    /** For requests whose responses are compared. */
    public static RandomSource avoidingDifferences(long seed) {
        return new RandomSource(seed, true);
    }

    static RandomSource unrestricted(long seed) {
        return new RandomSource(seed, false);
    }

    /** @param difference its name in the list of known differences */
    boolean avoids(String difference) {
        return KnownDifferences.isAvoided(difference) && isRestricted;
    }
}
