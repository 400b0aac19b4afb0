package io.diagon.coordinator.api.lifecycle;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.DataStreams;
import io.diagon.coordinator.api.cluster.CopyStatsWriter;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ClusterHealth;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.index.IndexBlocks;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.core.index.IndexResolver.Names;
import io.diagon.coordinator.core.index.ResolvedIndex;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.SearchException;
import io.diagon.index.IndexNames;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.CreateIndexCommand;
import io.diagon.protocol.cluster.DeleteIndexCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.BackingIndex;
import io.diagon.protocol.shard.ShardStats;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.springframework.stereotype.Component;

/** {@code _data_stream}. */
@Component
final class DataStreamEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> FORBID_CLOSED = Parameter.flag("forbid_closed_indices");

    private final IndexCommands commands;
    private final StatsCollector stats;
    private final LatestTimestamps timestamps;

    DataStreamEndpoint(IndexCommands commands, StatsCollector stats, LatestTimestamps timestamps) {
        this.commands = commands;
        this.stats = stats;
        this.timestamps = timestamps;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.put(
                "/_data_stream/{index}",
                Action.CREATE_DATA_STREAM,
                this::create,
                TimeoutParameters.MASTER,
                TimeoutParameters.TIMEOUT);
        routes.delete("/_data_stream/{index}", Action.DELETE_DATA_STREAM, this::delete, TimeoutParameters.CHANGE);
        for (String path : List.of("/_data_stream", "/_data_stream/{index}")) {
            routes.get(path, Action.GET_DATA_STREAM, this::get, TimeoutParameters.UNUSED);
            routes.get(path + "/_stats", Action.DATA_STREAM_STATS, this::stats, IndexParameters.OPTIONS, FORBID_CLOSED);
        }
    }

    private RestResponse create(RestRequest request) {
        String name = request.variable("index");
        IndexNames.check(name);
        commands.create(
                CreateIndexCommand.newBuilder()
                        .setName(name)
                        .setDataStream(true)
                        .build(),
                1,
                TimeoutParameters.master(request),
                TimeoutParameters.nodes(request));
        return RestResponse.acknowledged(true);
    }

    /** The backing indices that the user may see, by data stream. */
    private SortedMap<String, List<IndexMetadata>> select(RestRequest request, IndexOptions options, Names kinds) {
        ClusterState view = request.view(commands.state());
        SortedMap<String, List<IndexMetadata>> found = new TreeMap<>();
        IndexResolver.resolve(
                        view,
                        request.variable("index", "*"),
                        options.lenientIf(!request.access().isUnrestricted()),
                        kinds)
                .stream()
                .filter(ResolvedIndex::isNamedByDataStream)
                .forEach(each -> found.computeIfAbsent(
                        each.index().getBacking().getDataStream(), name -> DataStreams.backingIndices(view, name)));
        return found;
    }

    private RestResponse delete(RestRequest request) {
        ClusterState view = request.view(commands.state());
        // As in OpenSearch, a name may be missing, and _all is a name like others. An excluded one must exist.
        List<String> parts = request.variableList("index").stream()
                .filter(part -> !part.equals("_all"))
                .toList();
        for (String part : parts) {
            if (part.startsWith("-")
                    && !Wildcards.isPattern(part)
                    && DataStreams.backingIndices(view, part.substring(1)).isEmpty()) {
                throw SearchException.noSuchIndex(part.substring(1));
            }
        }
        List<String> names = DataStreams.matching(view, parts);
        for (String name : names) {
            for (IndexMetadata index : DataStreams.backingIndices(commands.state(), name)) {
                request.access().checkName(commands.state(), index.getName());
                IndexBlocks.check(commands.state(), index, IndexBlocks.Level.DELETE);
            }
        }
        commands.execute(
                ClusterCommand.newBuilder()
                        .setDeleteIndex(DeleteIndexCommand.newBuilder().addAllDataStreams(names)),
                TimeoutParameters.master(request));
        return RestResponse.acknowledged(true);
    }

    private RestResponse get(RestRequest request) {
        SortedMap<String, List<IndexMetadata>> streams =
                select(request, IndexParameters.OPEN_AND_CLOSED, Names.WITHOUT_ALIASES);
        ClusterState state = commands.state();
        return RestResponse.object(json -> JsonMembers.writeObjects(json, "data_streams", streams, (name, indices) -> {
            BackingIndex newest = indices.getLast().getBacking();
            json.writeStringProperty("name", name);
            JsonMembers.writeObject(
                    json, "timestamp_field", () -> json.writeStringProperty("name", newest.getTimestampField()));
            JsonMembers.writeObjects(json, "indices", indices, index -> {
                json.writeStringProperty("index_name", index.getName());
                json.writeStringProperty("index_uuid", index.getUuid());
            });
            json.writeNumberProperty("generation", newest.getGeneration());
            json.writeStringProperty(
                    "status", ClusterHealth.of(state, indices).status().name());
            DataStreams.template(state, name)
                    .ifPresent(template -> json.writeStringProperty("template", template.getName()));
        }));
    }

    private RestResponse stats(RestRequest request) {
        IndexOptions options = IndexParameters.read(
                request, IndexParameters.OPEN_OR_NAMED.allowingClosed(!request.get(FORBID_CLOSED, false)));
        SortedMap<String, List<IndexMetadata>> streams = select(request, options, Names.ALL);
        ClusterState state = commands.state();
        List<IndexMetadata> all =
                streams.values().stream().flatMap(List::stream).toList();
        StatsCollector.Collected collected = stats.ofIndices(state, all);
        Map<String, List<ShardStats>> byIndex = collected.byIndex();
        ToLongFunction<List<IndexMetadata>> bytes = indices -> indices.stream()
                .mapToLong(index -> StatsCollector.storeBytes(byIndex.getOrDefault(index.getUuid(), List.of())))
                .sum();
        Map<String, Long> latest = new HashMap<>();
        streams.forEach((name, indices) -> {
            if (indices.stream().allMatch(request.access()::maySearch)) {
                latest.put(
                        name, timestamps.of(name, indices.getLast().getBacking().getTimestampField(), request));
            }
        });
        return RestResponse.object(json -> {
            CopyStatsWriter.writeShardCounts(state, all, collected, json);
            json.writeNumberProperty("data_stream_count", streams.size())
                    .writeNumberProperty("backing_indices", all.size())
                    .writeNumberProperty("total_store_size_bytes", bytes.applyAsLong(all));
            JsonMembers.writeObjects(json, "data_streams", streams, (name, indices) -> {
                json.writeStringProperty("data_stream", name);
                json.writeNumberProperty("backing_indices", indices.size());
                json.writeNumberProperty("store_size_bytes", bytes.applyAsLong(indices));
                json.writeNumberProperty("maximum_timestamp", latest.getOrDefault(name, 0L));
            });
        });
    }
}
