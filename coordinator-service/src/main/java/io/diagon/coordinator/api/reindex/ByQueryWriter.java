package io.diagon.coordinator.api.reindex;

import io.diagon.coordinator.http.RestErrors;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.write.WriteResult.Outcome;
import io.diagon.text.LowerCase;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import tools.jackson.core.JsonGenerator;

/** Writes the counts and failures of a {@link ByQueryRun}, for its response and for {@code _tasks}. */
final class ByQueryWriter {
    /** The front reads the status of each background task once a second, and no user pays for that. */
    private static final int MAX_SLICES_IN_STATUS = 128;

    private final ByQueryRun run;
    private final Set<Outcome> impossible;

    /** @param impossible the outcomes that this kind of run never has; the response has no count for them */
    ByQueryWriter(ByQueryRun run, Set<Outcome> impossible) {
        this.run = run;
        this.impossible = impossible;
    }

    static int status(ByQueryRun.FailedWrite failed) {
        return ErrorCode.of(failed.cause().getCode()).status();
    }

    void write(long took, JsonGenerator json) {
        json.writeNumberProperty("took", took);
        json.writeBooleanProperty("timed_out", false); // a search that times out is among the failures
        writeProgress(Integer.MAX_VALUE, json);
        if (run.isCancelled()) {
            json.writeStringProperty("canceled", "by user request");
        }
        writeFailures(json);
    }

    /** Writes how far the run is. */
    void writeStatus(JsonGenerator json) {
        writeProgress(MAX_SLICES_IN_STATUS, json);
    }

    private void writeProgress(int maxSlices, JsonGenerator json) {
        writeSums(run.progress(), json);
        if (run.progress().size() > 1 && run.progress().size() <= maxSlices) {
            JsonMembers.writeObjects(json, "slices", run.progress(), slice -> writeSlice(slice, json));
        }
    }

    void writeSlice(SliceProgress slice, JsonGenerator json) {
        json.writeNumberProperty("slice_id", slice.id);
        writeSums(List.of(slice), json);
    }

    private void writeSums(List<SliceProgress> slices, JsonGenerator json) {
        float perSecond = (float)
                slices.stream().mapToDouble(slice -> slice.documentsPerSecond).sum();
        json.writeNumberProperty("total", sum(slices, slice -> slice.total.get()));
        for (Outcome outcome : List.of(Outcome.UPDATED, Outcome.CREATED, Outcome.DELETED)) {
            if (!impossible.contains(outcome)) {
                json.writeNumberProperty(LowerCase.of(outcome.name()), sum(slices, slice -> slice.count(outcome)));
            }
        }
        json.writeNumberProperty("batches", sum(slices, slice -> slice.batches.get()));
        json.writeNumberProperty("version_conflicts", sum(slices, slice -> slice.conflicts.get()));
        json.writeNumberProperty("noops", sum(slices, slice -> slice.count(Outcome.NOOP)));
        // A run does not repeat a rejected write, and typed clients require both fields.
        json.writeObjectPropertyStart("retries");
        json.writeNumberProperty("bulk", 0);
        json.writeNumberProperty("search", sum(slices, slice -> slice.searchRetries.get()));
        json.writeEndObject();
        json.writeNumberProperty(
                "throttled_millis", TimeUnit.NANOSECONDS.toMillis(sum(slices, slice -> slice.throttledNanos.get())));
        json.writeNumberProperty("requests_per_second", Float.isInfinite(perSecond) ? -1 : perSecond);
        json.writeNumberProperty(
                "throttled_until_millis",
                slices.stream()
                        .mapToLong(SliceProgress::remainingPauseMillis)
                        .min()
                        .orElseThrow());
    }

    private static long sum(List<SliceProgress> slices, ToLongFunction<SliceProgress> count) {
        return slices.stream().mapToLong(count).sum();
    }

    private void writeFailures(JsonGenerator json) {
        JsonMembers.writeObjects(json, "failures", run.failures(), failed -> {
            json.writeStringProperty("index", failed.index());
            json.writeStringProperty("id", failed.id());
            JsonMembers.writeObject(json, "cause", () -> RestErrors.writeFailure(failed.cause(), json));
            json.writeNumberProperty("status", status(failed));
        });
    }
}
