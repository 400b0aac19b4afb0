package io.diagon.coordinator.api.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.shard.SegmentStats;
import io.diagon.protocol.shard.ShardStats;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.lucene.util.Version;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _stats} and {@code _segments}. */
@Component
final class StatsEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> FORBID_CLOSED_INDICES = Parameter.flag("forbid_closed_indices");
    private static final Parameter<String> LEVEL = Parameter.text("level");

    private static final ParameterSet PARAMETERS = ParameterSet.of(
            IndexParameters.OPTIONS,
            ShardStatsWriter.SELECTION,
            LEVEL,
            TimeoutParameters.TIMEOUT,
            FORBID_CLOSED_INDICES,
            Parameter.withoutEffect("include_unloaded_segments", "All segments are loaded."));

    private final ClusterStateWatcher watcher;
    private final StatsCollector stats;

    StatsEndpoint(ClusterStateWatcher watcher, StatsCollector stats) {
        this.watcher = watcher;
        this.stats = stats;
    }

    @Override
    public void register(RestRoutes routes) {
        for (String prefix : List.of("", "/{index}")) {
            routes.get(prefix + "/_stats", Action.INDEX_STATS, this::stats, PARAMETERS);
            routes.get(prefix + "/_stats/{metric}", Action.INDEX_STATS, this::stats, PARAMETERS);
            routes.get(
                    prefix + "/_segments",
                    Action.SEGMENTS,
                    this::segments,
                    IndexParameters.OPTIONS,
                    Parameter.withoutEffect("verbose", "Segments have no further details, as in OpenSearch."));
        }
    }

    private RestResponse stats(RestRequest request) {
        ShardStatsWriter.Selection selection = ShardStatsWriter.Selection.parse(request, "metric");
        ClusterState state = request.view(watcher.current());
        List<IndexMetadata> indices = IndexParameters.resolve(
                state, request, IndexParameters.OPEN.allowingClosed(!request.get(FORBID_CLOSED_INDICES, true)));
        StatsCollector.Collected collected =
                stats.within(TimeoutParameters.statistics(request)).ofIndices(state, indices);
        Map<String, List<ShardStats>> shards = collected.byIndex();
        List<ShardStats> all = shards.values().stream().flatMap(List::stream).toList();
        String level = request.get(LEVEL, "indices");
        return RestResponse.object(json -> {
            CopyStatsWriter.writeShardCounts(state, indices, collected, json);
            JsonMembers.writeObject(json, "_all", () -> ShardStatsWriter.writePrimariesAndTotal(all, selection, json));
            if (level.equals("cluster")) {
                return;
            }
            JsonMembers.writeByKey(json, "indices", indices, IndexMetadata::getName, index -> {
                json.writeStringProperty("uuid", index.getUuid());
                ShardStatsWriter.writePrimariesAndTotal(
                        shards.getOrDefault(index.getUuid(), List.of()), selection, json);
                if (level.equals("shards")) {
                    writeCopies(state, index, collected, json, copy -> CopyStatsWriter.write(copy, selection, json));
                }
            });
        });
    }

    /**
     * Writes the copies of an index by the number of their shard. {@code content} writes what follows the routing of a
     * copy.
     */
    private static void writeCopies(
            ClusterState state,
            IndexMetadata index,
            StatsCollector.Collected collected,
            JsonGenerator json,
            Consumer<ShardStats> content) {
        Map<Integer, Map<ShardStats, Node>> byShard = new TreeMap<>();
        collected.nodes().forEach((node, nodeStats) -> {
            for (ShardStats copy : nodeStats.getShardsList()) {
                if (copy.getShard().getIndexUuid().equals(index.getUuid())) {
                    byShard.computeIfAbsent(copy.getShard().getNumber(), key -> new LinkedHashMap<>())
                            .put(copy, node);
                }
            }
        });
        json.writeObjectPropertyStart("shards");
        byShard.forEach((shard, copies) -> {
            JsonMembers.writeObjects(json, Integer.toString(shard), copies, (copy, node) -> {
                CopyStatsWriter.writeRouting(state, node, copy, json);
                content.accept(copy);
            });
        });
        json.writeEndObject();
    }

    private RestResponse segments(RestRequest request) {
        ClusterState state = request.view(watcher.current());
        List<IndexMetadata> indices = IndexParameters.resolve(state, request, IndexParameters.OPEN);
        StatsCollector.Collected collected = stats.ofIndices(state, indices);
        return RestResponse.object(json -> {
            CopyStatsWriter.writeShardCounts(state, indices, collected, json);
            JsonMembers.writeByKey(json, "indices", indices, IndexMetadata::getName, index -> {
                writeCopies(state, index, collected, json, copy -> writeSegments(copy, json));
            });
        });
    }

    private static void writeSegments(ShardStats copy, JsonGenerator json) {
        List<SegmentStats> segments = copy.getEngine().getSearchableSegmentsList();
        json.writeNumberProperty(
                "num_committed_segments",
                segments.stream().filter(SegmentStats::getCommitted).count());
        json.writeNumberProperty("num_search_segments", segments.size());
        JsonMembers.writeByKey(json, "segments", segments, SegmentNames::of, segment -> {
            json.writeNumberProperty("generation", segment.getGeneration());
            json.writeNumberProperty("num_docs", segment.getDocs());
            json.writeNumberProperty("deleted_docs", segment.getDeletedDocs());
            json.writeNumberProperty("size_in_bytes", segment.getBytes());
            json.writeNumberProperty("memory_in_bytes", 0); // segments are mapped files
            json.writeBooleanProperty("committed", segment.getCommitted());
            json.writeBooleanProperty("search", true);
            json.writeStringProperty("version", Version.LATEST.toString());
            json.writeBooleanProperty("compound", true);
            json.writeObjectPropertyStart("attributes").writeEndObject();
        });
    }
}
