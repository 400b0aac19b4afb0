package io.diagon.ingest.pipeline;

import io.diagon.error.SearchException;
import io.diagon.ingest.document.IngestDocument;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What each processor did to a document, for verbose simulations. */
public final class ProcessorTrace {
    public enum Status {
        SUCCESS,
        ERROR,
        ERROR_IGNORED,
        SKIPPED,
        DROPPED
    }

    /**
     * @param condition the text of the {@code if}; null: none
     * @param document after the processor; null if there is none
     */
    public record Result(
            ProcessorStep step,
            Status status,
            @Nullable String condition,
            @Nullable IngestDocument document,
            @Nullable SearchException error) {}

    private final List<Result> results = new ArrayList<>();

    /** The live list, in the order of execution. A pipeline call comes before the processors that it runs. */
    public List<Result> results() {
        return results;
    }

    void skipped(ProcessorStep step) {
        add(step, Status.SKIPPED, null, null);
    }

    void succeeded(ProcessorStep step, IngestDocument document) {
        if (document.isDropped()) {
            add(step, Status.DROPPED, null, null);
        } else {
            add(step, Status.SUCCESS, document.copy(), null);
        }
    }

    void failed(ProcessorStep step, SearchException error, IngestDocument document) {
        if (step.ignoresFailure()) {
            add(step, Status.ERROR_IGNORED, document.copy(), error);
        } else {
            add(step, Status.ERROR, null, error);
        }
    }

    /** A pipeline was called. The results of its processors follow. */
    void called(ProcessorStep step) {
        add(step, Status.SUCCESS, null, null);
    }

    private void add(
            ProcessorStep step, Status status, @Nullable IngestDocument document, @Nullable SearchException error) {
        String condition = step.condition() == null ? null : step.condition().text();
        results.add(new Result(step, status, condition, document, error));
    }
}
