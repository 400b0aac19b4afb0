package io.diagon.coordinator.api.lifecycle;

import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.model.PipelineChoice;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.ValueSource;
import org.springframework.stereotype.Component;

/** Finds the latest timestamp of a data stream by a search, so that it counts only documents that the user may see. */
@Component
final class LatestTimestamps {
    private static final SearchOptions OPTIONS = SearchOptions.DEFAULT
            .withIndices(new IndexOptions(true, true, true, false, false))
            .withPipeline(PipelineChoice.NONE);

    private final Searches searches;

    LatestTimestamps(Searches searches) {
        this.searches = searches;
    }

    /** In milliseconds since the epoch; 0 if there is no document. */
    long of(String dataStream, String field, RestRequest request) {
        Aggregation latest = Aggregation.newBuilder()
                .setName("latest")
                .setMax(ValueSource.newBuilder().setField(field))
                .build();
        SearchResponse response = searches.search(
                request.newCaller(),
                dataStream,
                (body, _) -> body.addAggregations(latest)
                        .getShardBuilder()
                        .addAggregations(latest)
                        .setSize(0),
                OPTIONS);
        return response.aggregations().stream()
                .map(PartialAggregation::getStats)
                .filter(stats -> stats.getCount() > 0)
                .mapToLong(stats -> (long) stats.getMax())
                .max()
                .orElse(0);
    }
}
