package io.diagon.ingest.pipeline;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.ingest.document.IngestDocument;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The processor that runs another pipeline. */
public record PipelineCall(FieldName name, Function<String, @Nullable Pipeline> pipelines) implements Operation {
    @Override
    public void apply(IngestDocument document) {
        called(document).run(document, null);
    }

    void run(IngestDocument document, @Nullable ProcessorTrace trace, ProcessorStep step) {
        Pipeline pipeline = called(document);
        pipeline.requireNoCycle(document);
        if (trace != null) {
            trace.called(step);
        }
        pipeline.run(document, trace);
    }

    private Pipeline called(IngestDocument document) {
        String id = name.render(document);
        Pipeline pipeline = pipelines.apply(id);
        if (pipeline == null) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_STATE, "Pipeline processor configured for non-existent pipeline [" + id + "]");
        }
        return pipeline;
    }
}
