package io.diagon.ingest.pipeline;

import static io.diagon.error.SearchException.invalid;

import io.diagon.error.SearchException;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.script.Script;
import io.diagon.script.Scripts;
import io.diagon.script.runtime.PlainValues;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A processor of a pipeline with the options that all types have.
 *
 * @param condition the {@code if}; null: always
 * @param ignoresFailure whether the pipeline goes on with the next processor if this one fails
 * @param onFailure the processors that run if this one fails
 */
public record ProcessorStep(
        String type,
        @Nullable String tag,
        @Nullable String description,
        @Nullable Condition condition,
        Operation operation,
        boolean ignoresFailure,
        List<ProcessorStep> onFailure,
        OperationStats stats) {

    record Condition(Script script, Scripts scripts) {
        String text() {
            return script.hasId() ? script.getId() : script.getSource();
        }

        boolean holds(IngestDocument document) {
            return Boolean.TRUE.equals(
                    scripts.run(script, variables -> variables.ctx = PlainValues.readOnly(document.fields())));
        }
    }

    /** @param trace records what each processor did; null: not recorded */
    public void run(IngestDocument document, @Nullable ProcessorTrace trace) {
        if (condition != null && !isWanted(condition, document)) {
            if (trace != null) {
                trace.skipped(this);
            }
            return;
        }
        try {
            execute(document, trace);
        } catch (ProcessorFailure failure) {
            if (!ignoresFailure) {
                recover(failure, onFailure, document, trace);
            }
        }
    }

    private boolean isWanted(Condition when, IngestDocument document) {
        try {
            return when.holds(document);
        } catch (SearchException error) {
            throw new ProcessorFailure(error, "conditional", tag, document.pipelines());
        }
    }

    private void execute(IngestDocument document, @Nullable ProcessorTrace trace) {
        RequestScope.current().checkCancelled();
        long start = System.nanoTime();
        boolean hasFailed = true;
        stats.start();
        try {

            if (operation instanceof PipelineCall call) {
                call.run(document, trace, this);
            } else {
                operation.apply(document);
                if (trace != null) {
                    trace.succeeded(this, document);
                }
            }
            hasFailed = false;
        } catch (ProcessorFailure inner) { // of a processor in a called pipeline
            throw inner;
        } catch (RuntimeException | StackOverflowError failure) {
            SearchException error = error(failure);
            if (trace != null) {
                trace.failed(this, error, document);
            }
            throw new ProcessorFailure(error, type, tag, document.pipelines());
        } finally {
            stats.end(System.nanoTime() - start, hasFailed);
        }
    }

    private static SearchException error(Throwable failure) {
        return switch (failure) {
            case SearchException error -> error;
            case StackOverflowError _ -> invalid("the value is nested too deeply, or too long for the expression");
            default -> invalid(String.valueOf(failure.getMessage()), failure);
        };
    }

    /** Runs all steps. If one fails, runs those of {@code onFailure} instead of the rest. */
    static void runAll(
            List<ProcessorStep> steps,
            List<ProcessorStep> onFailure,
            IngestDocument document,
            @Nullable ProcessorTrace trace) {
        try {
            for (ProcessorStep step : steps) {
                step.run(document, trace);
                if (document.isDropped()) {
                    return;
                }
            }
        } catch (ProcessorFailure failure) {
            recover(failure, onFailure, document, trace);
        }
    }

    private static void recover(
            ProcessorFailure failure,
            List<ProcessorStep> onFailure,
            IngestDocument document,
            @Nullable ProcessorTrace trace) {
        if (onFailure.isEmpty()) {
            throw failure;
        }
        failure.describe(document.ingest());
        try {
            runAll(onFailure, List.of(), document, trace);
        } finally {
            ProcessorFailure.undescribe(document.ingest());
        }
    }
}
