package io.diagon.coordinator.api.ingest;

import com.google.common.collect.Maps;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.search.pipeline.SearchPipelineStats;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.ingest.pipeline.OperationStats;
import io.diagon.ingest.pipeline.Pipeline;
import io.diagon.ingest.pipeline.ProcessorStep;
import io.diagon.protocol.cluster.StoredCode;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Writes the processors of pipelines and their statistics. Each coordinator only knows its own. */
public final class IngestStatsWriter {
    /** For the pipelines of one kind in one process: about 2,000 processors. The front keeps them as a tree. */
    private static final int MAX_LISTED_BYTES = 256 << 10;
    /** The JSON of a pipeline or a processor, without its name. */
    private static final long ENTRY_BYTES = 120;

    private IngestStatsWriter() {}

    /** Writes a section of the nodes info API: lists of the types of processors. */
    public static void writeTypes(String section, Map<String, ? extends Collection<String>> lists, JsonGenerator json) {
        json.writeObjectPropertyStart(section);
        new TreeMap<>(lists)
                .forEach((name, types) -> JsonMembers.writeObjects(
                        json, name, new TreeSet<>(types), type -> json.writeStringProperty("type", type)));
        json.writeEndObject();
    }

    /** Writes the {@code ingest} member of the node stats: the total, then each used pipeline with its processors. */
    public static void writeStats(OperationStats total, List<Pipeline> used, JsonGenerator json) {
        json.writeObjectPropertyStart("ingest");
        JsonMembers.writeObject(json, "total", () -> write(total, json));
        Map<String, Pipeline> listed = smallest(
                Maps.uniqueIndex(used, Pipeline::id),
                pipeline -> pipeline.steps().stream().map(ProcessorStep::tag));
        JsonMembers.writeByKey(json, "pipelines", listed, pipeline -> {
            write(pipeline.stats(), json);
            JsonMembers.writeObjects(
                    json, "processors", pipeline.steps(), step -> write(step.type(), step.tag(), step.stats(), json));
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

    /** Writes the {@code search_pipeline} member of the node stats. */
    public static void writeSearchStats(SearchPipelineStats stats, ClusterState state, JsonGenerator json) {
        json.writeObjectPropertyStart("search_pipeline");
        JsonMembers.writeObject(json, "total_request", () -> write(stats.requests(), json));
        JsonMembers.writeObject(json, "total_response", () -> write(stats.responses(), json));
        Map<String, SearchPipelineStats.Runs> listed = smallest(
                stats.used(state),
                runs -> Stream.concat(runs.request().steps().stream(), runs.response().steps().stream())
                        .map(SearchPipelineStats.Step::tag));
        JsonMembers.writeByKey(json, "pipelines", listed, runs -> {
            write("request", runs.request(), json);
            write("response", runs.response(), json);
        });
        json.writeEndObject();
    }

    /** Leaves out the largest pipelines, so one huge pipeline hides no others. */
    private static <T> Map<String, T> smallest(Map<String, T> byId, Function<T, Stream<@Nullable String>> tags) {
        Map<String, Long> bytes = new TreeMap<>();
        byId.forEach((id, pipeline) -> bytes.put(
                id,
                entryBytes(id)
                        + tags.apply(pipeline)
                                .mapToLong(IngestStatsWriter::entryBytes)
                                .sum()));
        long[] total = {0};
        Map<String, T> listed = new TreeMap<>();
        bytes.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .takeWhile(entry -> (total[0] += entry.getValue()) <= MAX_LISTED_BYTES)
                .forEach(entry -> listed.put(entry.getKey(), byId.get(entry.getKey())));
        return listed;
    }

    private static long entryBytes(@Nullable String name) {
        return ENTRY_BYTES + (name == null ? 0 : Json.of(name).toBytes().size());
    }

    private static void write(String name, SearchPipelineStats.Phase phase, JsonGenerator json) {
        JsonMembers.writeObject(json, name, () -> write(phase.stats(), json));
        JsonMembers.writeObjects(
                json, name + "_processors", phase.steps(), step -> write(step.type(), step.tag(), step.stats(), json));
    }

    private static void write(String type, @Nullable String tag, OperationStats stats, JsonGenerator json) {
        json.writeObjectPropertyStart(type + (tag == null ? "" : ":" + tag));
        json.writeStringProperty("type", type);
        JsonMembers.writeObject(json, "stats", () -> write(stats, json));
        json.writeEndObject();
    }

    private static void write(OperationStats stats, JsonGenerator json) {
        json.writeNumberProperty("count", stats.count());
        json.writeNumberProperty("time_in_millis", stats.millis());
        json.writeNumberProperty("current", stats.current());
        json.writeNumberProperty("failed", stats.failed());
    }
}
