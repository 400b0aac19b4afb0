package io.diagon.ingest;

import static io.diagon.error.SearchException.invalid;

import io.diagon.error.SearchException;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.ingest.document.Metadata;
import io.diagon.ingest.document.Values;
import io.diagon.ingest.pipeline.Pipeline;
import io.diagon.ingest.pipeline.ProcessorFailure;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.ingest.pipeline.ProcessorTrace;
import io.diagon.script.runtime.JsonMaps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Runs a pipeline over the documents of a request, without indexing them. */
public record Simulation(Pipeline pipeline, List<IngestDocument> documents) {
    private static final String ID = "_simulate_pipeline";
    private static final Set<String> VERSION_TYPES = Set.of("internal", "external", "external_gt", "external_gte");

    /**
     * @param document null if it was dropped or if the pipeline failed
     * @param error null if the pipeline did not fail
     * @param processors what each processor did; empty unless the simulation is verbose
     */
    public record Result(
            @Nullable IngestDocument document,
            @Nullable SearchException error,
            List<ProcessorTrace.Result> processors) {}

    /** @param id of a stored pipeline; null: the request has the definition */
    public static Simulation parse(
            Map<String, @Nullable Object> request, @Nullable String id, IngestPipelines pipelines) {
        ProcessorOptions options = new ProcessorOptions(null, null, request);
        Pipeline pipeline = id == null ? pipelines.parse(ID, options.map("pipeline")) : pipelines.find(id);
        if (pipeline == null) {
            throw invalid("pipeline [" + id + "] does not exist");
        }
        List<@Nullable Object> documents = options.list("docs");
        if (documents.isEmpty()) {
            throw invalid("must specify at least one document in [docs]");
        }
        return new Simulation(
                pipeline,
                documents.stream()
                        .map(document -> {
                            if (document instanceof Map<?, ?> map) {
                                return document(new ProcessorOptions(null, null, JsonMaps.cast(map)));
                            }
                            throw invalid("malformed [docs] section, should include an inner object");
                        })
                        .toList());
    }

    private static IngestDocument document(ProcessorOptions options) {
        Map<String, @Nullable Object> fields = options.map("_source");
        fields.put(Metadata.INDEX, text(Metadata.INDEX, options, Metadata.INDEX));
        fields.put(Metadata.ID, text(Metadata.ID, options, Metadata.ID));
        putIfPresent(fields, Metadata.ROUTING, text(Metadata.ROUTING, options, null));
        putIfPresent(fields, Metadata.VERSION, number(Metadata.VERSION, options));
        String versionType = options.optionalText(Metadata.VERSION_TYPE);
        if (versionType != null && !VERSION_TYPES.contains(versionType)) {
            throw invalid("No version type match [" + versionType + "]");
        }
        putIfPresent(fields, Metadata.VERSION_TYPE, versionType);
        putIfPresent(fields, Metadata.IF_SEQ_NO, number(Metadata.IF_SEQ_NO, options));
        putIfPresent(fields, Metadata.IF_PRIMARY_TERM, number(Metadata.IF_PRIMARY_TERM, options));
        return IngestDocument.of(fields);
    }

    private static void putIfPresent(Map<String, @Nullable Object> fields, String name, @Nullable Object value) {
        if (value != null) {
            fields.put(name, value);
        }
    }

    private static @Nullable String text(String name, ProcessorOptions options, @Nullable String otherwise) {
        Object value = options.optional(name);
        if (value == null || value instanceof String || value instanceof Integer) {
            return value == null ? otherwise : value.toString();
        }
        throw options.error(name, "property isn't a string or int, but of type [" + Values.typeName(value) + "]");
    }

    private static @Nullable Long number(String name, ProcessorOptions options) {
        Object value = options.optional(name);
        if (value == null || value instanceof Integer || value instanceof Long) {
            return value == null ? null : ((Number) value).longValue();
        }
        throw invalid("Failed to parse parameter [" + name + "], only int or long is accepted");
    }

    /** The results are in the order of the documents. */
    public List<Result> run(boolean isVerbose) {
        List<Result> results = new ArrayList<>(documents.size());
        for (IngestDocument document : documents) {
            ProcessorTrace trace = isVerbose ? new ProcessorTrace() : null;
            SearchException error = null;
            try {
                pipeline.run(document, trace);
            } catch (ProcessorFailure failure) {
                error = failure.error();
            }
            results.add(new Result(
                    error != null || document.isDropped() ? null : document,
                    error,
                    trace == null ? List.of() : trace.results()));
        }
        return results;
    }
}
