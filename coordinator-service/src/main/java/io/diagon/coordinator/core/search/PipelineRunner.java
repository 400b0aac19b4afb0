package io.diagon.coordinator.core.search;

import io.diagon.coordinator.core.index.ResolvedIndex;
import io.diagon.coordinator.core.search.model.PipelineChoice;
import io.diagon.coordinator.core.search.model.SearchSteps;
import io.diagon.dsl.QueryContext;
import io.diagon.protocol.search.SearchBody;
import java.util.List;

/** Runs the pipelines of searches. */
public interface PipelineRunner {
    /**
     * Runs the processors that change the body, and returns those that change the response. Blocks if the search has a
     * pipeline.
     *
     * @param indices whose default pipeline applies
     */
    SearchSteps start(
            PipelineChoice choice, List<ResolvedIndex> indices, SearchBody.Builder body, QueryContext context);
}
