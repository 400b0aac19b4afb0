package io.diagon.coordinator.core.search.model;

import io.diagon.dsl.json.Json;
import io.diagon.settings.IndexSettings;
import org.jspecify.annotations.Nullable;

/**
 * Selects the pipeline of a search. Without a name and a definition, the default pipeline of the indices runs.
 *
 * @param name from the URL
 * @param inBody a name or a definition
 * @param changesHits whether the response processors run
 * @param verboseBody the body of a search with {@code verbose_pipeline}; otherwise null
 */
public record PipelineChoice(
        @Nullable String name,
        @Nullable Json inBody,
        boolean changesHits,
        @Nullable Json verboseBody) {
    public static final PipelineChoice DEFAULT = new PipelineChoice(null, null, true, null);

    /** For APIs that use a search but are none. */
    public static final PipelineChoice NONE = new PipelineChoice(IndexSettings.NO_PIPELINE, null, false, null);

    /** For callers that need the documents that a search finds, but as they are stored. */
    public PipelineChoice forRequest() {
        return new PipelineChoice(name, inBody, false, null);
    }
}
