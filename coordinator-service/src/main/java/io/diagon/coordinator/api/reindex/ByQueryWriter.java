package io.diagon.coordinator.api.reindex;

import io.diagon.coordinator.core.write.BulkExecutor.BulkItemResponse;
import io.diagon.coordinator.http.RestErrors;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.write.WriteResult.Outcome;
import tools.jackson.core.JsonGenerator;

/** Writes the counts and failures of a {@link ByQueryRun}, for its response and for {@code _tasks}. */
final class ByQueryWriter {
    private ByQueryWriter() {}

    static int status(BulkItemResponse response) {
        return ErrorCode.of(response.result().getFailure().getCode()).status();
    }

    static void write(ByQueryRun run, long took, JsonGenerator json) {
        json.writeNumberProperty("took", took);
        json.writeBooleanProperty("timed_out", false);
        writeStatus(run, json);
        if (run.isCancelled()) {
            json.writeStringProperty("canceled", "by user request");
        }
        writeFailures(run, json);
    }

    /** Writes how far the run is. */
    static void writeStatus(ByQueryRun run, JsonGenerator json) {
        json.writeNumberProperty("total", run.total());
        json.writeNumberProperty("updated", run.count(Outcome.UPDATED));
        json.writeNumberProperty("created", run.count(Outcome.CREATED));
        json.writeNumberProperty("deleted", run.count(Outcome.DELETED));
        json.writeNumberProperty("batches", run.batches());
        json.writeNumberProperty("version_conflicts", run.conflicts());
        json.writeNumberProperty("noops", run.count(Outcome.NOOP));
        json.writeObjectPropertyStart("retries");
        json.writeNumberProperty("bulk", 0);
        json.writeNumberProperty("search", 0);
        json.writeEndObject();
        json.writeNumberProperty("throttled_millis", run.throttledMillis());
        double perSecond = run.documentsPerSecond();
        json.writeNumberProperty("requests_per_second", Double.isInfinite(perSecond) ? -1.0 : perSecond);
        json.writeNumberProperty("throttled_until_millis", 0);
    }

    private static void writeFailures(ByQueryRun run, JsonGenerator json) {
        json.writeArrayPropertyStart("failures");
        for (BulkItemResponse failed : run.failures()) {
            json.writeStartObject();
            json.writeStringProperty("index", failed.index());
            json.writeStringProperty("id", failed.id());
            json.writeObjectPropertyStart("cause");
            RestErrors.writeFailure(failed.result().getFailure(), json);
            json.writeEndObject();
            json.writeNumberProperty("status", status(failed));
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
