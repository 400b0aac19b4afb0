package io.diagon.coordinator.core.search.pipeline;

import static io.diagon.error.SearchException.invalid;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.cluster.EventLoops;
import io.diagon.coordinator.core.index.ResolvedIndex;
import io.diagon.coordinator.core.search.PipelineRunner;
import io.diagon.coordinator.core.search.model.PipelineChoice;
import io.diagon.coordinator.core.search.model.SearchSteps;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.protocol.search.SearchBody;
import io.diagon.script.ScriptThreads;
import io.diagon.script.runtime.JsonMaps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds, parses and runs the pipelines of searches. Their scripts and response processors run on the
 * {@link ScriptThreads}. Thread-safe.
 */
public final class SearchPipelines implements PipelineRunner {
    private static final String REQUEST = "request_processors";
    private static final String PHASE_RESULTS = "phase_results_processors";
    private static final String RESPONSE = "response_processors";

    record Configured<T>(String type, @Nullable String tag, T step, boolean ignoresFailure) {}

    record Pipeline(
            List<Configured<Consumer<PipelineSearch>>> request,
            List<Configured<Consumer<PipelineSearch>>> phaseResults,
            List<Configured<ResponseSteps.Step>> response) {}

    private final ScriptThreads threads;
    private final SearchPipelineStats stats = new SearchPipelineStats();

    public SearchPipelines(ScriptThreads threads) {
        this.threads = threads;
    }

    /** The types of processors, by the name of their list in a pipeline. */
    public Map<String, Set<String>> types() {
        return Map.of(
                REQUEST,
                RequestSteps.types(threads.scripts()).keySet(),
                PHASE_RESULTS,
                PhaseResultsSteps.TYPES.keySet(),
                RESPONSE,
                ResponseSteps.TYPES.keySet());
    }

    /** The runs on this coordinator. */
    public SearchPipelineStats stats() {
        return stats;
    }

    @Override
    public SearchSteps start(
            PipelineChoice choice, List<ResolvedIndex> indices, SearchBody.Builder body, QueryContext context) {
        StoredCode definition = choice.find(context.state(), Lists.transform(indices, ResolvedIndex::index));
        if (definition == null) {
            if (choice.verboseBody() != null) {
                throw invalid("The 'verbose pipeline' option requires a search pipeline to be defined.");
            }
            return SearchSteps.NONE;
        }
        EventLoops.requireOtherThread();
        SearchSteps steps = start(definition, new PipelineSearch(body, context, new HashMap<>()), choice.verboseBody());
        return choice.changesHits() ? steps : SearchSteps.NONE;
    }

    /** @throws SearchException if the pipeline can not be stored */
    public void check(StoredCode pipeline) {
        var _ = threads.call(_ -> parse(pipeline.getDefinition()));
    }

    private SearchSteps start(StoredCode code, PipelineSearch search, @Nullable Json verboseBody) {
        Pipeline pipeline = threads.call(_ -> parse(code.getDefinition()));
        SearchPipelineStats.Runs runs =
                stats.of(code, pipeline, search.context().state());
        PipelineExecution execution = new PipelineExecution(pipeline, runs, search, verboseBody);
        runs.request().measure(() -> {
            if (!pipeline.request().stream().allMatch(processor -> processor.step() instanceof RequestSteps.Filter)) {
                var _ = threads.call(_ -> {
                    execution.changeRequest(false);
                    return execution;
                });
            }
            execution.changeRequest(true);
        });
        execution.configurePhases();
        return response ->
                execution.changesResponse() ? threads.call(_ -> execution.changeResponse(response)) : response;
    }

    private Pipeline parse(ByteString definition) {
        ProcessorOptions options =
                new ProcessorOptions(null, null, JsonMaps.readObject(definition, MemoryAccount.ofDefinition()));
        var _ = options.optionalText("description");
        var _ = options.number("version", 0);
        Pipeline pipeline = new Pipeline(
                parse(options, REQUEST, RequestSteps.types(threads.scripts())),
                parse(options, PHASE_RESULTS, PhaseResultsSteps.TYPES),
                parse(options, RESPONSE, ResponseSteps.TYPES));
        options.requireAllRead("the pipeline");
        return pipeline;
    }

    private static <T> List<Configured<T>> parse(
            ProcessorOptions pipeline, String list, Map<String, Function<ProcessorOptions, T>> types) {
        List<Configured<T>> processors = new ArrayList<>();
        for (Object definition : Objects.requireNonNullElse(pipeline.optionalList(list), List.of())) {
            if (!(definition instanceof Map<?, ?> byType)) {
                throw pipeline.error(list, "a processor has to be an object");
            }
            for (String type : JsonMaps.cast(byType).keySet()) {
                Function<ProcessorOptions, T> factory = types.get(type);
                if (factory == null) {
                    throw invalid("Invalid processor type " + type);
                }
                ProcessorOptions general = new ProcessorOptions(
                        type, null, new ProcessorOptions(type, null, JsonMaps.cast(byType)).map(type));
                var _ = general.optionalText("description");
                String tag = general.optionalText("tag");
                ProcessorOptions options = general.of(type, tag);
                processors.add(
                        new Configured<>(type, tag, factory.apply(options), options.flag("ignore_failure", false)));
                options.requireAllRead("processor [" + type + "]");
            }
        }
        return processors;
    }
}
