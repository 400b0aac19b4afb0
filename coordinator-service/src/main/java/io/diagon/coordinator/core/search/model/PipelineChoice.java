package io.diagon.coordinator.core.search.model;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.settings.IndexSettings;
import java.util.List;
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

    /** @param definition as JSON; empty: no pipeline */
    public static PipelineChoice of(ByteString definition) {
        return definition.isEmpty() ? NONE : new PipelineChoice(null, Json.parse(definition), true, null);
    }

    /** Whether the request overrides the default pipeline of its indices. */
    public boolean isNamed() {
        return name != null || inBody != null;
    }

    /**
     * Returns the definition of the pipeline of a search; null: it has none. Indices with different default pipelines
     * have none.
     */
    public @Nullable StoredCode find(ClusterState state, List<IndexMetadata> indices) {
        if (inBody != null && inBody.isObject()) {
            if (name != null) {
                throw SearchException.invalid(
                        "Both named and inline search pipeline were specified. Please only specify one or the other.");
            }
            return StoredCode.newBuilder().setDefinition(inBody.toBytes()).build();
        }
        String id = name != null ? name : inBody != null ? inBody.asText() : defaultOf(indices);
        if (id.equals(IndexSettings.NO_PIPELINE)) {
            return null;
        }
        StoredCode stored = state.code(StoredCode.Kind.SEARCH_PIPELINE, id);
        if (stored == null) {
            throw SearchException.invalid("Pipeline " + id + " is not defined");
        }
        return stored;
    }

    private static String defaultOf(List<IndexMetadata> indices) {
        String common = IndexSettings.NO_PIPELINE;
        for (IndexMetadata index : indices) {
            String own = IndexSettings.DEFAULT_SEARCH_PIPELINE.in(index.getSettingsMap(), common);
            if (!common.equals(IndexSettings.NO_PIPELINE) && !common.equals(own)) {
                return IndexSettings.NO_PIPELINE;
            }
            common = own;
        }
        return common;
    }
}
