package io.diagon.coordinator.core.search.model;

import io.diagon.coordinator.core.search.model.SearchHits.SearchHit;
import io.diagon.dsl.json.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The input and output of each processor of a search with {@code verbose_pipeline}. */
public record PipelineTrace(List<Step<Json>> request, List<Step<List<SearchHit>>> response) {
    public static final PipelineTrace EMPTY = new PipelineTrace(List.of(), List.of());

    /** @param error null: the processor has succeeded */
    public record Run(
            String type,
            @Nullable String tag,
            long millis,
            @Nullable String error) {}

    /** The request or the hits before and after a run. */
    public record Step<T>(Run run, T input, T output) {}
}
