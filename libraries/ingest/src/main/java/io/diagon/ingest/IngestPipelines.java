package io.diagon.ingest;

import static io.diagon.error.SearchException.invalid;

import io.diagon.cluster.ClusterState;
import io.diagon.error.SearchException;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.ingest.pipeline.OperationStats;
import io.diagon.ingest.pipeline.Pipeline;
import io.diagon.ingest.pipeline.PipelineParser;
import io.diagon.ingest.pipeline.ProcessorFailure;
import io.diagon.ingest.processors.ProcessorFiles;
import io.diagon.ingest.processors.Processors;
import io.diagon.ingest.processors.TextEmbedder;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.ThreadPoolStats;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.script.ScriptThreads;
import io.diagon.script.Scripts;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.IndexSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The ingest pipelines of the cluster state. Each is parsed when a document first needs it. Thread-safe. */
public final class IngestPipelines implements AutoCloseable {
    /** For the scripts of a request. The deadline of a worker is usually earlier. */
    private static final Duration MAX_TIME = Duration.ofHours(1);

    private record Parsed(StoredCode definition, Pipeline pipeline) {}

    private final Supplier<ClusterState> state;
    private final PipelineParser parser;
    private final ScriptThreads threads;
    private final OperationStats total = new OperationStats();
    private final Map<String, Parsed> parsed = new ConcurrentHashMap<>();

    /** @param threads how many documents go through pipelines at the same time */
    public IngestPipelines(
            Supplier<ClusterState> state, Scripts scripts, TextEmbedder embeddings, ProcessorFiles files, int threads) {
        this.threads = new ScriptThreads("ingest", threads, MAX_TIME, scripts);
        this.state = state;
        this.parser = Processors.parser(this::find, scripts, embeddings, files);
    }

    /** Runs a task with pipelines on the threads for them, and waits for it. */
    public <T> T call(Supplier<T> task) {
        return threads.call(_ -> task.get());
    }

    /** The statistics of the threads that run pipelines. */
    public ThreadPoolStats threadStats() {
        return threads.stats();
    }

    /** The statistics of all pipelines together. */
    public OperationStats total() {
        return total;
    }

    @Override
    public void close() {
        threads.close();
    }

    /**
     * Runs a pipeline over a document. Returns false if the document was dropped.
     *
     * @param id {@code _none}: nothing to run
     * @param fields the source and the metadata, which the pipeline changes
     * @throws SearchException if the pipeline does not exist or fails
     */
    public boolean run(String id, Map<String, @Nullable Object> fields) {
        Pipeline pipeline = id.equals(IndexSettings.NO_PIPELINE) ? null : get(id);
        if (pipeline == null || pipeline.steps().isEmpty()) {
            return true;
        }
        IngestDocument document = IngestDocument.of(fields);
        long start = System.nanoTime();
        boolean hasFailed = true;
        total.start();
        try {
            pipeline.run(document, null);
            hasFailed = false;
        } catch (ProcessorFailure failure) {
            throw failure.error();
        } finally {
            total.end(System.nanoTime() - start, hasFailed);
        }
        return !document.isDropped();
    }

    /** Returns null if there is no such pipeline. */
    @SuppressWarnings("ReferenceEquality") // equal definitions are only compared once for each cluster state
    public @Nullable Pipeline find(String id) {
        StoredCode definition = state.get().code(StoredCode.Kind.INGEST_PIPELINE, id);
        if (definition == null) {
            parsed.remove(id);
            return null;
        }
        Parsed known = parsed.get(id);
        if (known == null || known.definition != definition) {
            Parsed next = parse(definition, known); // may take long, so it holds no lock
            known = parsed.merge(
                    id, next, (other, _) -> other.definition.equals(definition) ? parse(definition, other) : next);
        }
        return known.pipeline;
    }

    /** Every cluster state has new objects for the same definitions. A changed pipeline keeps its statistics. */
    private Parsed parse(StoredCode definition, @Nullable Parsed old) {
        if (old != null && old.definition.equals(definition)) {
            return new Parsed(definition, old.pipeline);
        }
        OperationStats stats = old == null ? new OperationStats() : old.pipeline.stats();
        return new Parsed(
                definition, parser.parse(definition.getId(), JsonMaps.readObject(definition.getDefinition()), stats));
    }

    /** @throws SearchException ILLEGAL_ARGUMENT if there is no such pipeline */
    public Pipeline get(String id) {
        Pipeline pipeline = find(id);
        if (pipeline == null) {
            throw invalid("pipeline with id [" + id + "] does not exist");
        }
        return pipeline;
    }

    /** The pipelines that documents have used, in the order of their ids. */
    public List<Pipeline> used() {
        return state.get().code(StoredCode.Kind.INGEST_PIPELINE).stream()
                .map(StoredCode::getId)
                .map(parsed::get)
                .filter(one -> one != null)
                .map(Parsed::pipeline)
                .toList();
    }

    /** Frees the heap of the parsed pipelines, which outlive their requests. Their statistics start at zero. */
    public void evict() {
        parsed.clear();
    }

    /** The types of processors. */
    public Set<String> types() {
        return parser.factories().keySet();
    }

    /** Parses a pipeline that is not stored. */
    public Pipeline parse(String id, Map<String, @Nullable Object> definition) {
        return parser.parse(id, definition, new OperationStats());
    }

    /** @throws SearchException if the pipeline can not be stored */
    public void check(StoredCode pipeline) {
        int processors = call(() -> parse(
                        pipeline.getId(), JsonMaps.readObject(pipeline.getDefinition(), MemoryAccount.ofDefinition())))
                .size();
        int most = ClusterSettings.MAX_INGEST_PROCESSORS.in(state.get().settings());
        if (processors > most) {
            throw invalid(
                    "Cannot use more than the maximum processors allowed. Number of processors being configured is ["
                            + processors + "] which exceeds the maximum allowed configuration of [" + most
                            + "] processors.");
        }
    }
}
