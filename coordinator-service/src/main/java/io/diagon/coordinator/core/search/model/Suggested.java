package io.diagon.coordinator.core.search.model;

import io.diagon.protocol.search.Corrections;
import java.util.List;

/**
 * The results of the suggesters of a search.
 *
 * @param completions for each completion suggester
 * @param corrections for each term suggester, then for each phrase suggester
 */
public record Suggested(List<List<Suggestion>> completions, List<Corrections> corrections) {
    /** Of a search without suggesters. */
    public static final Suggested NONE = new Suggested(List.of(), List.of());
}
