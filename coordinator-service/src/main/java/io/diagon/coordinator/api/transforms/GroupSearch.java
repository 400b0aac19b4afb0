package io.diagon.coordinator.api.transforms;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.core.search.model.SearchSource;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.RawJson;
import io.diagon.dsl.reduce.AggregationWriter;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.aggregation.TermsPartial;
import java.util.List;
import java.util.stream.IntStream;

/** Builds the searches for pages of groups, and reads their responses. One thread uses it. */
record GroupSearch(Searches searches, Pivot pivot, Caller caller, SearchOptions options) {

    /** @param after the JSON of the last key; empty: no page follows */
    record Page(List<Pivot.Group> groups, ByteString after) {}

    /** Checks the permissions, and finds the source indices. */
    SearchRequest ofSources() {
        return searches.prepare(caller, pivot.source(), SearchSource.DEFAULTS, options);
    }

    /** @param after the JSON of a key; empty for the first page */
    SearchRequest of(List<Json> filters, Json metrics, ByteString after) {
        Json composite = Json.array(Lists.transform(pivot.dimensions(), Dimension::toSource))
                .under("sources")
                .with("size", Json.of(pivot.pageSize()))
                .with("after", after.isEmpty() ? null : Json.parse(after));
        Json body = composite
                .under("composite")
                .with("aggs", metrics)
                .under("groups")
                .under("aggs")
                .with("query", Json.array(filters).under("filter").under("bool"))
                .with("size", Json.of(0))
                .with("track_total_hits", Json.of(false));
        return searches.prepare(
                caller, pivot.source(), (search, context) -> SearchBodyParser.parse(body, search, context), options);
    }

    Page read(SearchResponse response) {
        if (response.aggregations().isEmpty()) {
            return new Page(List.of(), ByteString.EMPTY);
        }
        byte[] written = RawJson.bytes(json -> {
            new AggregationWriter(json.writeStartObject(), false, (_, _) -> {})
                    .write(response.plan().body().getAggregationsList(), response.aggregations());
            json.writeEndObject();
        });
        List<Json> buckets = Json.parse(ByteString.copyFrom(written), caller.memory())
                .at("groups", "buckets")
                .elements();
        TermsPartial merged = response.aggregations().getFirst().getTerms();
        List<Pivot.Group> groups = IntStream.range(0, buckets.size())
                .mapToObj(i ->
                        new Pivot.Group(buckets.get(i), merged.getBuckets(i).getSubAggregationsList()))
                .toList();
        return new Page(
                groups,
                groups.size() < pivot.pageSize()
                        ? ByteString.EMPTY
                        : groups.getLast().key().toBytes());
    }

    GroupSearch with(RequestMemory memory) {
        return new GroupSearch(
                searches, pivot, Caller.ofTask(caller.access(), memory).at(caller.nowMillis()), options);
    }
}
