package io.diagon.dsl;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.SpaceType;
import io.diagon.text.UpperCase;

/** Parses a {@code space_type}. */
public final class SpaceTypes {
    private SpaceTypes() {}

    /** The name must be in lower case. An unknown name fails with the given error code. */
    public static SpaceType parse(String name, ErrorCode failure) {
        return switch (name) {
            case "l2", "cosinesimil", "l1", "linf", "innerproduct", "hamming" -> SpaceType.valueOf(UpperCase.of(name));
            default ->
                throw new SearchException(
                        failure,
                        "Unable to find space: " + name
                                + " . Valid values are: [l2, cosinesimil, l1, linf, innerproduct, hamming]");
        };
    }
}
