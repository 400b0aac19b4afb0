package io.diagon.ingest.pipeline;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.ingest.document.IngestDocument;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed pipeline. Used by several threads at the same time.
 *
 * @param onFailure the processors that run if one of {@code steps} fails
 */
public record Pipeline(String id, List<ProcessorStep> steps, List<ProcessorStep> onFailure, OperationStats stats) {
    /**
     * @param trace records what each processor did; null: not recorded
     * @throws ProcessorFailure if a processor fails and no other handles that
     */
    public void run(IngestDocument document, @Nullable ProcessorTrace trace) {
        requireNoCycle(document);
        long start = System.nanoTime();
        boolean hasFailed = true;
        stats.start();
        document.pipelines().add(id);
        Object outer = document.ingest().put("pipeline", id);
        try {
            ProcessorStep.runAll(steps, onFailure, document, trace);
            hasFailed = false;
        } finally {
            document.pipelines().removeLast();
            if (outer == null) {
                document.ingest().remove("pipeline");
            } else {
                document.ingest().put("pipeline", outer);
            }
            stats.end(System.nanoTime() - start, hasFailed);
        }
    }

    /** The number of processors, including those that handle failures. */
    public int size() {
        return size(steps) + size(onFailure);
    }

    private static int size(List<ProcessorStep> steps) {
        return steps.stream().mapToInt(step -> 1 + size(step.onFailure())).sum();
    }

    void requireNoCycle(IngestDocument document) {
        if (document.pipelines().contains(id)) {
            throw new SearchException(ErrorCode.ILLEGAL_STATE, "Cycle detected for pipeline: " + id);
        }
    }
}
