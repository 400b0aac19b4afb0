package io.diagon.coordinator.core.search.pipeline;

import io.diagon.coordinator.core.search.model.PipelineTrace;
import io.diagon.coordinator.core.search.model.PipelineTrace.Run;
import io.diagon.coordinator.core.search.model.PipelineTrace.Step;
import io.diagon.coordinator.core.search.model.SearchHits.SearchHit;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.core.search.pipeline.SearchPipelines.Configured;
import io.diagon.coordinator.core.search.pipeline.SearchPipelines.Pipeline;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.ingest.pipeline.OperationStats;
import io.diagon.memory.RequestScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the processors of one search, and traces them for {@code verbose_pipeline}. Used by one thread at a time. */
final class PipelineExecution {
    /** @param options those of the request that the processor has changed */
    private record Change(Run run, Map<String, @Nullable Object> options) {}

    private final Pipeline pipeline;
    private final SearchPipelineStats.Runs runs;
    private final PipelineSearch search;
    private final @Nullable Json verboseBody;
    /** By the position of the request processor, because filters run last. */
    private final SortedMap<Integer, Change> changes = new TreeMap<>();

    PipelineExecution(
            Pipeline pipeline, SearchPipelineStats.Runs runs, PipelineSearch search, @Nullable Json verboseBody) {
        this.runs = runs;
        this.pipeline = pipeline;
        this.search = search;
        this.verboseBody = verboseBody;
    }

    /** Runs either the filters among the request processors, or all others. */
    void changeRequest(boolean filters) {
        for (int i = 0; i < pipeline.request().size(); i++) {
            var processor = pipeline.request().get(i);
            if (processor.step() instanceof RequestSteps.Filter != filters) {
                continue;
            }
            var before = verboseBody == null ? null : RequestSteps.options(search.body());
            Run run = run(
                    processor, runs.request().steps().get(i).stats(), step -> step.accept(search), verboseBody != null);
            if (before != null) {
                var changed = RequestSteps.options(search.body());
                changed.entrySet().removeAll(before.entrySet());
                changes.put(i, new Change(run, changed));
            }
        }
    }

    void configurePhases() {
        pipeline.phaseResults()
                .forEach(processor -> run(processor, new OperationStats(), step -> step.accept(search), false));
    }

    boolean changesResponse() {
        return verboseBody != null || !pipeline.response().isEmpty();
    }

    SearchResponse changeResponse(SearchResponse response) {
        List<EditableHit> hits = new ArrayList<>();
        response.hits()
                .hits()
                .forEach(hit -> hits.add(new EditableHit(hit, response.plan().request())));
        List<Step<List<SearchHit>>> steps = new ArrayList<>();
        runs.response().measure(() -> {
            for (int i = 0; i < pipeline.response().size(); i++) {
                RequestScope.current().checkCancelled();
                Run run = run(
                        pipeline.response().get(i),
                        runs.response().steps().get(i).stats(),
                        step -> step.apply(hits, search),
                        verboseBody != null);
                if (verboseBody != null) {
                    List<SearchHit> output =
                            hits.stream().map(EditableHit::toHit).toList();
                    steps.add(new Step<>(
                            run,
                            steps.isEmpty()
                                    ? response.hits().hits()
                                    : steps.getLast().output(),
                            output));
                }
            }
        });
        return response.with(
                response.hits().with(hits.stream().map(EditableHit::toHit).toList()),
                verboseBody == null ? PipelineTrace.EMPTY : new PipelineTrace(requestSteps(verboseBody), steps));
    }

    /** Repeats the changes in the JSON of the client. */
    private List<Step<Json>> requestSteps(Json body) {
        List<Step<Json>> steps = new ArrayList<>();
        changes.forEach((position, change) -> {
            Json input = steps.isEmpty() ? body : steps.getLast().output();
            Json output = change.run.error() == null
                            && pipeline.request().get(position).step() instanceof RequestSteps.Filter filter
                    ? filter.addTo(input)
                    : input.withAll(RequestSteps.json(change.options));
            steps.add(new Step<>(change.run, input, output));
        });
        return steps;
    }

    /** As in OpenSearch, a processor that is traced does not fail the search. */
    private static <T> Run run(Configured<T> processor, OperationStats stats, Consumer<T> apply, boolean isTraced) {
        long start = System.nanoTime();
        String error = null;
        try {
            stats.measure(() -> apply.accept(processor.step()));
        } catch (SearchException failure) {
            if (!processor.ignoresFailure() && !isTraced) {
                throw failure;
            }
            error = failure.toFailure().getReason();
        }
        return new Run(
                processor.type(), processor.tag(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start), error);
    }
}
