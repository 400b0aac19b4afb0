package io.diagon.ingest.pipeline;

import io.diagon.error.SearchException;
import io.diagon.protocol.common.Failure;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The error of a processor, and where it happened. */
public final class ProcessorFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final SearchException error;
    private final String type;
    private final @Nullable String tag;
    /** Null if the processor is in the outermost pipeline. */
    private final @Nullable String pipeline;

    ProcessorFailure(SearchException error, String type, @Nullable String tag, List<String> pipelines) {
        super(error.getMessage(), error, false, false); // without a stack trace, because every document may fail
        this.error = error;
        this.type = type;
        this.tag = tag;
        this.pipeline = pipelines.size() > 1 ? pipelines.getLast() : null;
    }

    /** The error that the processor has thrown. It is also the cause of this exception. */
    public SearchException error() {
        return error;
    }

    /** Adds the members of {@code _ingest} that processors of {@code on_failure} can read. */
    void describe(Map<String, @Nullable Object> ingest) {
        Failure cause = error.toFailure();
        while (cause.hasCausedBy()) {
            cause = cause.getCausedBy();
        }
        ingest.put("on_failure_message", cause.getReason());
        ingest.put("on_failure_processor_type", type);
        ingest.put("on_failure_processor_tag", tag);
        if (pipeline != null) {
            ingest.put("on_failure_pipeline", pipeline);
        }
    }

    static void undescribe(Map<String, @Nullable Object> ingest) {
        ingest.keySet()
                .removeAll(List.of(
                        "on_failure_message",
                        "on_failure_processor_type",
                        "on_failure_processor_tag",
                        "on_failure_pipeline"));
    }
}
