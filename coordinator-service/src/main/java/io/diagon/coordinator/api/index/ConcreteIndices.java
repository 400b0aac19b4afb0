package io.diagon.coordinator.api.index;

import io.diagon.cluster.ClusterState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.IndexMetadata;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Resolves index expressions for operations that do not accept aliases, such as the deletion of indices. */
public final class ConcreteIndices {
    private ConcreteIndices() {}

    /**
     * @param ignoreUnavailable whether names that are no index are skipped
     * @param allowNone whether a pattern may match no index
     */
    public static List<IndexMetadata> resolve(
            ClusterState state, String expression, boolean ignoreUnavailable, boolean allowNone) {
        Map<String, IndexMetadata> found = new LinkedHashMap<>();
        for (String part : expression.split(",", -1)) {
            String pattern = part.equals("_all") ? "*" : part;
            if (part.startsWith("-") && !found.isEmpty()) {
                found.keySet().removeIf(name -> Wildcards.matches(part.substring(1), name));
            } else if (Wildcards.isPattern(pattern)) {
                List<IndexMetadata> matches = state.indices().values().stream()
                        .filter(index -> Wildcards.matches(pattern, index.getName())
                                && (!index.hasBacking() || pattern.startsWith(".")))
                        .toList();
                if (matches.isEmpty() && !allowNone) {
                    throw SearchException.noSuchIndex(part);
                }
                matches.forEach(index -> found.put(index.getName(), index));
            } else if (state.indices().containsKey(part)) {
                found.put(part, state.indices().get(part));
            } else if (isAlias(state, part) && !ignoreUnavailable) {
                throw new SearchException(
                        ErrorCode.ILLEGAL_ARGUMENT,
                        "The provided expression [" + part
                                + "] matches an alias, specify the corresponding concrete indices instead.");
            } else if (!ignoreUnavailable) {
                throw SearchException.noSuchIndex(part);
            }
        }
        return List.copyOf(found.values());
    }

    private static boolean isAlias(ClusterState state, String name) {
        return state.members(name).stream().anyMatch(index -> index.containsAliases(name));
    }
}
