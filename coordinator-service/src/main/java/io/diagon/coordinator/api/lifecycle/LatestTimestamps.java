package io.diagon.coordinator.api.lifecycle;

import io.diagon.coordinator.api.search.SearchParameters;
import io.diagon.coordinator.api.search.SearchRequestBuilder;
import io.diagon.coordinator.core.search.SearchService;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.RawJson;
import io.diagon.protocol.aggregation.PartialAggregation;
import java.util.Map;
import org.springframework.stereotype.Component;

/** Finds the latest timestamp of a data stream by a search, so that it counts only documents that the user may see. */
@Component
public final class LatestTimestamps {
    private final SearchRequestBuilder requests;
    private final SearchService service;

    LatestTimestamps(SearchRequestBuilder requests, SearchService service) {
        this.requests = requests;
        this.service = service;
    }

    /** In milliseconds since the epoch; 0 if there is no document. */
    public long of(String dataStream, String field, RestRequest request) {
        Json body = Json.parse(RawJson.bytes(json -> json.writeStartObject()
                .writeNumberProperty("size", 0)
                .writeObjectPropertyStart("aggs")
                .writeObjectPropertyStart("latest")
                .writeObjectPropertyStart("max")
                .writeStringProperty("field", field)
                .writeEndObject()
                .writeEndObject()
                .writeEndObject()
                .writeEndObject()));
        SearchParameters parameters = new SearchParameters(dataStream, Map.of("ignore_unavailable", "true"));
        return service
                .search(requests.build(request.access(), parameters, body, System.nanoTime(), request.memory()))
                .aggregations()
                .stream()
                .map(PartialAggregation::getStats)
                .filter(stats -> stats.getCount() > 0)
                .mapToLong(stats -> (long) stats.getMax())
                .max()
                .orElse(0);
    }
}
