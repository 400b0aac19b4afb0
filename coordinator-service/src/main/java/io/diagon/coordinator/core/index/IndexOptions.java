package io.diagon.coordinator.core.index;

import io.diagon.error.ErrorCode;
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
 */
public record IndexOptions(
        boolean ignoreUnavailable,
        boolean allowNoIndices,
        boolean expandOpen,
        boolean expandClosed,
        boolean expandHidden) {
    /** The defaults of a search. */
    public static final IndexOptions SEARCH = new IndexOptions(false, true, true, false, false);

    /** @param states the values of {@code expand_wildcards} */
    public IndexOptions expanding(List<String> states) {
        for (String state : states) {
            if (!List.of("open", "closed", "hidden", "all", "none").contains(state)) {
                throw new SearchException(ErrorCode.ILLEGAL_ARGUMENT, "No valid expand wildcard value [" + state + "]");
            }
        }
        boolean all = states.contains("all");
        return new IndexOptions(
                ignoreUnavailable,
                allowNoIndices,
                all || states.contains("open"),
                all || states.contains("closed"),
                all || states.contains("hidden"));
    }
}
