package io.diagon.coordinator.api.ingest;

import io.diagon.dsl.json.JsonMembers;
import io.diagon.ingest.IngestPipelines;
import io.diagon.ingest.pipeline.OperationStats;
import io.diagon.ingest.pipeline.Pipeline;
import io.diagon.ingest.pipeline.ProcessorStep;
import tools.jackson.core.JsonGenerator;

/** Writes the processors of the ingest pipelines and their statistics. Each coordinator only knows its own. */
public final class IngestStatsWriter {
    private IngestStatsWriter() {}

    /** Writes the {@code ingest} member of the nodes info API into an open object. */
    public static void writeTypes(IngestPipelines pipelines, JsonGenerator json) {
        json.writeObjectPropertyStart("ingest");
        JsonMembers.writeObjects(json, "processors", pipelines.types(), type -> json.writeStringProperty("type", type));
        json.writeEndObject();
    }

    /** Writes the {@code ingest} member of the node stats: the total, then each used pipeline with its processors. */
    public static void writeStats(IngestPipelines pipelines, JsonGenerator json) {
        json.writeObjectPropertyStart("ingest");
        JsonMembers.writeObject(json, "total", () -> write(pipelines.total(), json));
        JsonMembers.writeByKey(json, "pipelines", pipelines.used(), Pipeline::id, pipeline -> {
            write(pipeline.stats(), json);
            JsonMembers.writeObjects(json, "processors", pipeline.steps(), step -> write(step, json));
        });
        json.writeEndObject();
    }

    private static void write(ProcessorStep step, JsonGenerator json) {
        json.writeObjectPropertyStart(step.type() + (step.tag() == null ? "" : ":" + step.tag()));
        json.writeStringProperty("type", step.type());
        JsonMembers.writeObject(json, "stats", () -> write(step.stats(), json));
        json.writeEndObject();
    }

    private static void write(OperationStats stats, JsonGenerator json) {
        json.writeNumberProperty("count", stats.count());
        json.writeNumberProperty("time_in_millis", stats.millis());
        json.writeNumberProperty("current", stats.current());
        json.writeNumberProperty("failed", stats.failed());
    }
}
