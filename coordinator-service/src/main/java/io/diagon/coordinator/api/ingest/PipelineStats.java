package io.diagon.coordinator.api.ingest;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.search.pipeline.SearchPipelines;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.RawJson;
import io.diagon.ingest.IngestPipelines;
import io.diagon.memory.ThreadPoolStats;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.script.ScriptThreads;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** The statistics of pipelines and their threads, in all processes of this coordinator. Its methods block. */
@Component
public final class PipelineStats {
    private final Supplier<Json> ingest;
    private final Supplier<Json> search;
    private final Supplier<ThreadPoolStats[]> pools;

    PipelineStats(
            NodeProcesses processes,
            ClusterStateWatcher watcher,
            IngestPipelines ofIngest,
            SearchPipelines ofSearch,
            ScriptThreads scripts) {
        this.ingest = processes.sum(
                "ingest",
                Json.class,
                () -> object(json -> IngestStatsWriter.writeStats(ofIngest.total(), ofIngest.used(), json)),
                outlivesWorker(watcher, StoredCode.Kind.INGEST_PIPELINE));
        this.search = processes.sum(
                "search pipelines",
                Json.class,
                () -> object(json -> IngestStatsWriter.writeSearchStats(ofSearch.stats(), watcher.current(), json)),
                outlivesWorker(watcher, StoredCode.Kind.SEARCH_PIPELINE));
        this.pools = processes.sum(
                "thread pools",
                ThreadPoolStats[].class,
                () -> new ThreadPoolStats[] {ofIngest.threadStats(), scripts.stats()},
                NodeProcesses.gauges("threads", "queueCapacity", "queue", "active"));
    }

    private static Predicate<List<String>> outlivesWorker(ClusterStateWatcher watcher, StoredCode.Kind kind) {
        return path -> path.size() == 3 && path.get(1).equals("pipelines")
                ? watcher.current().code(kind, path.getLast()) != null
                : !path.getLast().equals("current");
    }

    private static Json object(Consumer<JsonGenerator> members) {
        byte[] text = RawJson.bytes(json -> {
            members.accept(json.writeStartObject());
            json.writeEndObject();
        });
        return Json.parse(ByteString.copyFrom(text));
    }

    /** An object with the member {@code ingest} of the node stats. */
    public Json ingest() {
        return ingest.get();
    }

    /** An object with the member {@code search_pipeline}. */
    public Json search() {
        return search.get();
    }

    /** The pools of ingest pipelines and of scripts. */
    public List<ThreadPoolStats> pools() {
        return List.of(pools.get());
    }
}
