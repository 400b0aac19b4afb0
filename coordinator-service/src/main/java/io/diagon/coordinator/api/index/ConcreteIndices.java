package io.diagon.coordinator.api.index;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.settings.IndexSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Resolves index expressions for operations that do not accept aliases, such as the deletion of indices. */
public final class ConcreteIndices {
    private ConcreteIndices() {}

    public static List<IndexMetadata> resolve(ClusterState state, String expression, IndexOptions options) {
        Map<String, IndexMetadata> found = new LinkedHashMap<>();
        for (String part : expression.split(",", -1)) {
            String pattern = part.equals("_all") ? "*" : part;
            if (part.startsWith("-") && !found.isEmpty()) {
                found.keySet().removeIf(name -> Wildcards.matches(part.substring(1), name));
            } else if (Wildcards.isPattern(pattern)) {
                List<IndexMetadata> matches = state.indices().values().stream()
                        .filter(index ->
                                Wildcards.matches(pattern, index.getName()) && expandsTo(index, pattern, options))
                        .toList();
                if (matches.isEmpty() && !options.allowNoIndices()) {
                    throw SearchException.noSuchIndex(part);
                }
                matches.forEach(index -> found.put(index.getName(), index));
            } else if (state.indices().containsKey(part)) {
                found.put(part, state.indices().get(part));
            } else if (isAlias(state, part) && !options.ignoreUnavailable()) {
                throw new SearchException(
                        ErrorCode.ILLEGAL_ARGUMENT,
                        "The provided expression [" + part
                                + "] matches an alias, specify the corresponding concrete indices instead.");
            } else if (!options.ignoreUnavailable()) {
                throw SearchException.noSuchIndex(part);
            }
        }
        return List.copyOf(found.values());
    }

    /** Only a pattern that begins with a dot matches backing indices. It also matches other hidden indices. */
    private static boolean expandsTo(IndexMetadata index, String pattern, IndexOptions options) {
        boolean isVisible =
                !index.hasBacking() && (options.expandHidden() || !IndexSettings.HIDDEN.in(index.getSettingsMap()));
        boolean isOpen = index.getState() == IndexMetadata.State.OPEN;
        return (isOpen ? options.expandOpen() : options.expandClosed()) && (isVisible || pattern.startsWith("."));
    }

    private static boolean isAlias(ClusterState state, String name) {
        return state.members(name).stream().anyMatch(index -> index.containsAliases(name));
    }
}
