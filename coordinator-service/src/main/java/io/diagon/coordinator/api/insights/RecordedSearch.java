package io.diagon.coordinator.api.insights;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.cluster.RequestCost;
import io.diagon.coordinator.core.cluster.TimedPhase;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.RequestShape;
import io.diagon.memory.MessageHeap;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.tracing.Trace;
import io.diagon.tracing.Tracing;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * A search in a {@link Ranking}. It takes about 25 KB at most, and keeps nothing else of its request.
 *
 * @param shards 0 if it has failed
 */
record RecordedSearch(
        String id,
        List<String> indices,
        String source,
        boolean isTruncated,
        String shape,
        boolean hasStatistics,
        int shards,
        boolean hasFailed,
        long queryMillis,
        long fetchMillis,
        String user,
        String opaqueId,
        String traceId) {
    private static final int MAX_NAME_BYTES = 8 << 10;

    static RecordedSearch of(SearchRequest search, @Nullable SearchResponse response, int maxSourceBytes) {
        ByteString source = search.caller().source();
        RequestCost cost = search.cancellation().cost();
        return new RecordedSearch(
                UUID.randomUUID().toString(),
                firstNames(indices(search, response)),
                source.isEmpty()
                        ? "{}"
                        : source.substring(0, Math.min(source.size(), maxSourceBytes))
                                .toStringUtf8(),
                source.size() > maxSourceBytes,
                shape(search),
                search.options().statistics(),
                response == null ? 0 : response.plan().totalShards(),
                response == null,
                cost.millis(TimedPhase.QUERY) + cost.millis(TimedPhase.DFS_QUERY),
                cost.millis(TimedPhase.FETCH),
                search.access().user().name(),
                Trace.current().opaqueId(),
                Trace.current().id());
    }

    private static List<String> firstNames(Stream<String> names) {
        int[] bytes = {0};
        return names.takeWhile(name -> (bytes[0] += MessageHeap.OBJECT_BYTES + 2 * name.length()) <= MAX_NAME_BYTES)
                .toList();
    }

    /** Only the plan names the indices of a point in time. */
    static Stream<String> indices(SearchRequest search, @Nullable SearchResponse response) {
        return search.targets().isEmpty() && response != null
                ? response.plan().shards().stream()
                        .map(shard -> shard.id().getIndexName())
                        .distinct()
                : search.targets().stream().map(target -> target.index().getName());
    }

    /** The query, the aggregations and the sort, with the names of fields but without values. */
    static String shape(SearchRequest search) {
        ShardSearchRequest request = search.body().getShard();
        return RequestShape.of(ShardSearchRequest.newBuilder()
                .setQuery(request.getQuery())
                .addAllAggregations(request.getAggregationsList())
                .addAllSort(request.getSortList())
                .build());
    }

    /** Writes members of an object. */
    void write(boolean isVerbose, JsonGenerator json) {
        json.writeStringProperty("id", id);
        JsonMembers.writeTexts(json, "indices", indices);
        json.writeStringProperty("search_type", hasStatistics ? "dfs_query_then_fetch" : "query_then_fetch");
        json.writeNumberProperty("total_shards", shards);
        json.writeBooleanProperty("failed", hasFailed);
        json.writeStringProperty("query_shape", shape);
        json.writeStringProperty(
                "query_group_hashcode",
                UUID.nameUUIDFromBytes(shape.getBytes(StandardCharsets.UTF_8))
                        .toString()
                        .replace("-", ""));
        JsonMembers.writeIfAny(json, "username", user);
        json.writeObjectPropertyStart("labels");
        JsonMembers.writeIfAny(json, Tracing.OPAQUE_ID, opaqueId);
        JsonMembers.writeIfAny(json, "trace_id", traceId);
        json.writeEndObject();
        if (isVerbose) {
            json.writeStringProperty("source", source);
            json.writeBooleanProperty("source_truncated", isTruncated);
            json.writeObjectPropertyStart("phase_latency_map");
            json.writeNumberProperty("query", queryMillis);
            json.writeNumberProperty("fetch", fetchMillis);
            json.writeEndObject();
        }
    }
}
