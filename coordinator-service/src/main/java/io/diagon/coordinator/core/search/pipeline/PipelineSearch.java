package io.diagon.coordinator.core.search.pipeline;

import io.diagon.dsl.QueryContext;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.protocol.search.SearchBody;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One search on its way through a pipeline.
 *
 * @param body request processors change it
 * @param attributes processors pass values to later ones; scripts see them as {@code request_context}
 */
record PipelineSearch(SearchBody.Builder body, QueryContext context, Map<String, @Nullable Object> attributes) {
    /** The attribute in which {@code oversample} leaves the size for {@code truncate_hits}. */
    static String originalSize(ProcessorOptions options) {
        String prefix = options.text("context_prefix", "");
        return (prefix.isEmpty() ? "" : prefix + ".") + "original_size";
    }
}
