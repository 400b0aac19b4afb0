package io.diagon.coordinator.api.ingest;

import io.diagon.cluster.ClusterState;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.ingest.IngestPipelines;
import io.diagon.ingest.pipeline.OperationStats;
import io.diagon.ingest.pipeline.Pipeline;
import io.diagon.ingest.pipeline.ProcessorStep;
import io.diagon.protocol.cluster.StoredCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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
    public static void writeStats(OperationStats total, List<Pipeline> used, JsonGenerator json) {
        json.writeObjectPropertyStart("ingest");
        JsonMembers.writeObject(json, "total", () -> write(total, json));
        JsonMembers.writeByKey(json, "pipelines", used, Pipeline::id, pipeline -> {
            write(pipeline.stats(), json);
            JsonMembers.writeObjects(json, "processors", pipeline.steps(), step -> write(step, json));
        });
        json.writeEndObject();
    }

    /**
     * Writes the {@code ingest} member of the cluster stats: the sums for each type of processor.
     *
     * @param nodes objects with the member that {@link #writeStats} writes
     */
    public static void writeSums(ClusterState state, List<Json> nodes, JsonGenerator json) {
        Map<String, Map<String, Long>> sums = new TreeMap<>();
        nodes.stream()
                .flatMap(node -> node.required("ingest").required("pipelines").members().values().stream())
                .flatMap(pipeline -> pipeline.required("processors").elements().stream())
                .flatMap(named -> named.members().values().stream())
                .forEach(step -> {
                    var sum = sums.computeIfAbsent(step.required("type").asText(), _ -> new TreeMap<>());
                    step.required("stats")
                            .members()
                            .forEach((name, value) -> sum.merge(name, value.asLong(), Long::sum));
                });
        json.writeObjectPropertyStart("ingest");
        json.writeNumberProperty(
                "number_of_pipelines",
                state.code(StoredCode.Kind.INGEST_PIPELINE).size());
        JsonMembers.writeByKey(json, "processor_stats", sums, sum -> sum.forEach(json::writeNumberProperty));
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
