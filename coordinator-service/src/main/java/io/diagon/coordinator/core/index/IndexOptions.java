package io.diagon.coordinator.core.index;

import io.diagon.error.SearchException;
import java.util.List;

/**
 * How index expressions are resolved, OpenSearch's {@code IndicesOptions}.
 *
 * @param ignoreUnavailable whether missing and closed indices are skipped
 * @param allowNoIndices whether a pattern may match no index
 * @param expandOpen whether patterns match open indices
 * @param expandClosed whether patterns match closed indices
 * @param expandHidden whether patterns match hidden indices
 * @param allowClosed whether the request takes closed indices; otherwise they are unavailable
 * @param lenient whether an exclusion may name a missing index, and may follow a name or {@code _all}
 */
public record IndexOptions(
        boolean ignoreUnavailable,
        boolean allowNoIndices,
        boolean expandOpen,
        boolean expandClosed,
        boolean expandHidden,
        boolean allowClosed,
        boolean lenient) {
    /** The defaults of a search. */
    public static final IndexOptions SEARCH = new IndexOptions(false, true, true, false, false);

    /** For a request that takes closed indices if its patterns match them by default. */
    public IndexOptions(
            boolean ignoreUnavailable,
            boolean allowNoIndices,
            boolean expandOpen,
            boolean expandClosed,
            boolean expandHidden) {
        this(ignoreUnavailable, allowNoIndices, expandOpen, expandClosed, expandHidden, expandClosed, false);
    }

    /** False for {@code expand_wildcards=none}, where a pattern is a name. */
    public boolean expands() {
        return expandOpen || expandClosed;
    }

    /** A copy that accepts closed indices, or treats them as unavailable. Keeps {@code expandClosed}. */
    public IndexOptions allowingClosed(boolean allows) {
        return new IndexOptions(
                ignoreUnavailable, allowNoIndices, expandOpen, expandClosed, expandHidden, allows, lenient);
    }

    /** A restricted user may exclude a forbidden index, which is missing in the user's view. */
    public IndexOptions lenientIf(boolean holds) {
        return new IndexOptions(
                ignoreUnavailable, allowNoIndices, expandOpen, expandClosed, expandHidden, allowClosed, holds);
    }

    /** @param states the values of {@code expand_wildcards} */
    public IndexOptions expanding(List<String> states) {
        for (String state : states) {
            if (!List.of("open", "closed", "hidden", "all", "none").contains(state)) {
                throw SearchException.invalid("No valid expand wildcard value [" + state + "]");
            }
        }
        boolean all = states.contains("all");
        return new IndexOptions(
                ignoreUnavailable,
                allowNoIndices,
                all || states.contains("open"),
                all || states.contains("closed"),
                all || states.contains("hidden"),
                allowClosed,
                lenient);
    }
}
