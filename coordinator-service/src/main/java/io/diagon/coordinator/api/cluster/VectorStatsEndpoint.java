package io.diagon.coordinator.api.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.NodeResolver;
import io.diagon.coordinator.core.embedding.Embeddings;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.shard.NodeStats;
import io.diagon.protocol.shard.ShardStats;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/**
 * {@code _plugins/_knn/stats} with the vectors of the data nodes, and {@code _plugins/_ml/stats} with the embeddings of
 * this coordinator.
 */
@Component
final class VectorStatsEndpoint implements RestEndpoint {
    private static final String INDICES = "indices_in_cache";
    /** As in OpenSearch, the memory is in kilobytes. */
    private static final Map<String, ToLongFunction<Stream<EngineStats>>> STATS = new TreeMap<>(Map.of(
            "graph_memory_usage",
                    shards -> Math.ceilDiv(
                            shards.mapToLong(EngineStats::getVectorIndexBytes).sum(), 1024),
            "graph_count",
                    shards -> shards.mapToLong(EngineStats::getVectorGraphs).sum(),
            "vector_count", shards -> shards.mapToLong(EngineStats::getVectors).sum()));

    private final ClusterStateWatcher watcher;
    private final StatsCollector collector;
    private final Supplier<Embeddings.Progress> embeddings;

    VectorStatsEndpoint(
            ClusterStateWatcher watcher, StatsCollector collector, Embeddings embeddings, NodeProcesses processes) {
        this.watcher = watcher;
        this.collector = collector;
        this.embeddings = processes.sum(
                "embeddings", Embeddings.Progress.class, embeddings::progress, NodeProcesses.gauges("pendingChunks"));
    }

    @Override
    public void register(RestRoutes routes) {
        for (String path : List.of("/stats", "/stats/{stats}", "/{nodes}/stats", "/{nodes}/stats/{stats}")) {
            routes.get("/_plugins/_knn" + path, Action.KNN_STATS, this::vectors, TimeoutParameters.TIMEOUT);
        }
        routes.get("/_plugins/_ml/stats", Action.EMBEDDING_STATS, _ -> embeddings());
    }

    private RestResponse vectors(RestRequest request) {
        List<String> names = request.variableList("stats");
        for (String name : names) {
            if (!STATS.containsKey(name) && !name.equals(INDICES)) {
                throw SearchException.invalid(
                        "request [" + request.path() + "] contains unrecognized stat: [" + name + "]");
            }
        }
        Predicate<String> isWanted = name -> names.isEmpty() || names.contains(name);
        ClusterState state = watcher.current();
        List<Node> selected = NodeResolver.resolve(state, request.variableList("nodes"), collector.ownId()).stream()
                .filter(node -> node.getRolesList().contains(NodeRole.DATA))
                .toList();
        Map<Node, NodeStats> nodes = new LinkedHashMap<>(collector
                .within(TimeoutParameters.statistics(request))
                .ofNodes(state.nodes().values())
                .nodes());
        nodes.keySet().retainAll(selected);
        return RestResponse.object(json -> {
            NodeWriter.writeHeader(state, selected.size(), selected.size() - nodes.size(), json);
            json.writeObjectPropertyStart("nodes");
            nodes.forEach((node, stats) -> {
                json.writeObjectPropertyStart(node.getId());
                writeNode(stats.getShardsList(), request.view(state), isWanted, json);
                json.writeEndObject();
            });
            json.writeEndObject();
        });
    }

    private static void writeNode(
            List<ShardStats> shards, ClusterState view, Predicate<String> isWanted, JsonGenerator json) {
        writeSums(shards, isWanted, json);
        if (isWanted.test(INDICES)) {
            Map<String, List<ShardStats>> byIndex = shards.stream()
                    .filter(shard -> shard.getEngine().getVectors() > 0
                            && view.indices().containsKey(shard.getShard().getIndexName()))
                    .collect(Collectors.groupingBy(shard -> shard.getShard().getIndexName()));
            JsonMembers.writeByKey(json, INDICES, byIndex, own -> writeSums(own, _ -> true, json));
        }
    }

    private static void writeSums(List<ShardStats> shards, Predicate<String> isWanted, JsonGenerator json) {
        STATS.forEach((name, sum) -> {
            if (isWanted.test(name)) {
                json.writeNumberProperty(name, sum.applyAsLong(shards.stream().map(ShardStats::getEngine)));
            }
        });
    }

    private RestResponse embeddings() {
        Embeddings.Progress progress = embeddings.get();
        return RestResponse.object(json -> {
            json.writeObjectPropertyStart("nodes");
            json.writeObjectPropertyStart(collector.ownId());
            json.writeNumberProperty("embedded_chunks", progress.chunks());
            json.writeNumberProperty("pending_chunks", progress.pendingChunks());
            json.writeNumberProperty("time_in_millis", progress.chunkNanos() / 1_000_000);
            json.writeNumberProperty(
                    "chunks_per_thread_second",
                    Math.round(progress.chunks() * 1e9 / (double) Math.max(1, progress.chunkNanos())));
            json.writeNumberProperty("queries", progress.queries());
            json.writeNumberProperty("cached_queries", progress.cachedQueries());
            json.writeNumberProperty("failures", progress.failures());
            json.writeEndObject();
            json.writeEndObject();
        });
    }
}
