package io.diagon.coordinator.core.search.model;

import io.diagon.dsl.QueryContext;
import io.diagon.protocol.search.SearchBody;

/**
 * The body of a search. It is written after the indices are resolved, because queries are parsed with their mappings.
 */
@FunctionalInterface
public interface SearchSource {
    /** Matches all documents and returns ten. */
    SearchSource DEFAULTS = (body, context) -> {};

    /** @param body has the defaults */
    void writeTo(SearchBody.Builder body, QueryContext context);

    /** Whether the body names a point in time, which replaces the index expression. */
    default boolean hasPointInTime() {
        return false;
    }

    /** Whether the search reads the new indices of running rebuilds. */
    default boolean readsRebuilt() {
        return false;
    }
}
