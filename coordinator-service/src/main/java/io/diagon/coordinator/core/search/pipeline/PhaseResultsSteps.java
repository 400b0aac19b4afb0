package io.diagon.coordinator.core.search.pipeline;

import io.diagon.dsl.query.HybridQueries;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.protocol.search.ScoreFusion;
import io.diagon.protocol.search.ScoreFusion.Combination;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The phase results processors. They only set how a hybrid query combines its scores, unless the query says it itself.
 */
final class PhaseResultsSteps {
    static final Map<String, Function<ProcessorOptions, Consumer<PipelineSearch>>> TYPES = Map.of(
            "normalization-processor",
                    options -> fusion(options, Combination.ARITHMETIC_MEAN, "normalization", "combination"),
            "score-ranker-processor", options -> fusion(options, Combination.RRF, "combination"));

    private PhaseResultsSteps() {}

    private static Consumer<PipelineSearch> fusion(ProcessorOptions options, Combination otherwise, String... names) {
        Map<String, @Nullable Object> given = new HashMap<>();
        for (String name : names) {
            given.put(name, options.optionalMap(name));
        }
        ScoreFusion techniques = HybridQueries.techniques(RequestSteps.json(given), otherwise);
        return search -> {
            if (search.body().hasFusion() && search.body().getFusion().getOrigin() == ScoreFusion.Origin.DEFAULT) {
                search.body().getFusionBuilder().mergeFrom(techniques).setOrigin(ScoreFusion.Origin.PIPELINE);
            }
        };
    }
}
