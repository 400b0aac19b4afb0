package io.diagon.coordinator.api.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.api.ingest.IngestStatsWriter;
import io.diagon.coordinator.api.ingest.PipelineStats;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ClusterHealth;
import io.diagon.coordinator.core.admin.CoordinatorHosts;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.CoordinatorClient;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.shard.JvmAndHost;
import io.diagon.protocol.shard.ShardStats;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _cluster/stats}: the sums of all nodes, or of the selected ones. */
@Component
final class ClusterStatsEndpoint implements RestEndpoint {
    private static final List<String> METRICS = List.of(
            "indices",
            "os",
            "process",
            "jvm",
            "fs",
            "plugins",
            "ingest",
            "network_types",
            "discovery_types",
            "packaging_types");
    private static final List<String> OF_COPIES =
            List.of("store", "fielddata", "query_cache", "completion", "segments");
    private static final List<String> INDEX_METRICS = Stream.concat(
                    OF_COPIES.stream(), Stream.of("shards", "docs", "mappings", "analysis"))
            .toList();

    private final ClusterStateWatcher watcher;
    private final StatsCollector stats;
    private final PipelineStats pipelines;
    private final CoordinatorClient peers;

    ClusterStatsEndpoint(
            ClusterStateWatcher watcher, StatsCollector stats, PipelineStats pipelines, CoordinatorClient peers) {
        this.watcher = watcher;
        this.stats = stats;
        this.pipelines = pipelines;
        this.peers = peers;
    }

    @Override
    public void register(RestRoutes routes) {
        for (String path :
                List.of("", "/nodes/{node}", "/{metric}/nodes/{node}", "/{metric}/{index_metric}/nodes/{node}")) {
            routes.get(
                    "/_cluster/stats" + path,
                    Action.CLUSTER_STATS,
                    this::stats,
                    TimeoutParameters.TIMEOUT,
                    Parameter.withoutEffect("flat_settings", "The response has no settings."));
        }
    }

    private static Predicate<String> wanted(RestRequest request, String variable, List<String> known) {
        Set<String> metrics = ShardStatsWriter.Selection.metrics(request, variable, known);
        return metric -> metrics.isEmpty() || metrics.contains(metric);
    }

    private RestResponse stats(RestRequest request) {
        Predicate<String> isWanted = wanted(request, "metric", METRICS);
        Predicate<String> isWantedOfIndices = wanted(request, "index_metric", INDEX_METRICS);
        if (request.hasVariable("index_metric") && !isWanted.test("indices")) {
            throw SearchException.invalid(
                    "request [" + request.path() + "] contains index metrics, but indices stats are not requested");
        }
        ClusterState state = watcher.current();
        List<Node> nodes = NodeWriter.select(state, request.variableList("node"), stats.ownId());
        Duration timeout = TimeoutParameters.statistics(request);
        StatsCollector.Collected collected = isWanted.test("indices")
                ? stats.within(timeout).ofNodes(nodes)
                : stats.within(timeout).ofProcesses(nodes);
        Map<Node, JvmAndHost> hosts = new HashMap<>(CoordinatorHosts.collect(peers, nodes, stats.ownId(), timeout));
        collected.nodes().forEach((node, own) -> hosts.put(node, own.getHost()));
        List<Json> ingest =
                isWanted.test("ingest") ? ingestStats(hosts.keySet(), timeout, request.memory()) : List.of();
        ClusterHealth health =
                ClusterHealth.of(state, List.copyOf(state.indices().values()));
        return RestResponse.object(json -> {
            NodeWriter.writeHeader(state, nodes.size(), nodes.size() - hosts.size(), json);
            json.writeStringProperty("cluster_uuid", state.clusterUuid());
            json.writeNumberProperty("timestamp", System.currentTimeMillis());
            json.writeStringProperty("status", health.status().text());
            if (isWanted.test("indices")) {
                JsonMembers.writeObject(json, "indices", () -> writeIndices(state, collected, isWantedOfIndices, json));
            }
            if (METRICS.stream().filter(isWanted).anyMatch(metric -> !metric.equals("indices"))) {
                json.writeObjectPropertyStart("nodes");
                new NodeSumsWriter(hosts, json).write(state, isWanted);
                if (isWanted.test("ingest")) {
                    IngestStatsWriter.writeSums(state, ingest, json);
                }
                json.writeEndObject();
            }
        });
    }

    /** The entries of {@code _nodes/stats/ingest} of the coordinators among the nodes. */
    private List<Json> ingestStats(Set<Node> nodes, Duration timeout, MemoryAccount memory) {
        List<Json> entries = new ArrayList<>();
        peers.entries(nodes, stats.ownId(), "stats/ingest", timeout, memory)
                .values()
                .forEach(entry -> entry.ifPresent(entries::add));
        if (nodes.stream().anyMatch(node -> node.getId().equals(stats.ownId()))) {
            entries.add(pipelines.ingest());
        }
        return entries;
    }

    private static void writeIndices(
            ClusterState state, StatsCollector.Collected collected, Predicate<String> isWanted, JsonGenerator json) {
        Collection<List<ShardStats>> indices = collected.byIndex().values();
        List<ShardStats> copies = indices.stream().flatMap(List::stream).toList();
        json.writeNumberProperty("count", indices.size());
        if (isWanted.test("shards")) {
            json.writeObjectPropertyStart("shards");
            json.writeNumberProperty("total", copies.size());
            json.writeNumberProperty("primaries", primaries(copies));
            json.writeNumberProperty("replication", replication(copies));
            if (!indices.isEmpty()) {
                JsonMembers.writeObject(json, "index", () -> writeRanges(indices, json));
            }
            json.writeEndObject();
        }
        if (isWanted.test("docs")) {
            ShardStatsWriter.write(StatsCollector.primaries(copies), ShardStatsWriter.Selection.of("docs"), json);
        }
        OF_COPIES.stream()
                .filter(isWanted)
                .forEach(metric -> ShardStatsWriter.write(copies, ShardStatsWriter.Selection.of(metric), json));
        if (isWanted.test("mappings")) {
            DefinitionStatsWriter.writeMappings(state.indices().values(), json);
        }
        if (isWanted.test("analysis")) {
            DefinitionStatsWriter.writeAnalysis(state.indices().values(), json);
        }
    }

    private static void writeRanges(Collection<List<ShardStats>> indices, JsonGenerator json) {
        writeRange("shards", indices.stream().mapToDouble(List::size), json);
        writeRange("primaries", indices.stream().mapToDouble(ClusterStatsEndpoint::primaries), json);
        writeRange("replication", indices.stream().mapToDouble(ClusterStatsEndpoint::replication), json);
    }

    private static void writeRange(String name, DoubleStream values, JsonGenerator json) {
        DoubleSummaryStatistics range = values.summaryStatistics();
        json.writeObjectPropertyStart(name);
        json.writeNumberProperty("min", withoutEmptyFraction(range.getMin()));
        json.writeNumberProperty("max", withoutEmptyFraction(range.getMax()));
        json.writeNumberProperty("avg", range.getAverage());
        json.writeEndObject();
    }

    /** Some clients read a number of shards only as an integer. */
    private static BigDecimal withoutEmptyFraction(double value) {
        return value == Math.rint(value) ? BigDecimal.valueOf((long) value) : BigDecimal.valueOf(value);
    }

    private static int primaries(List<ShardStats> copies) {
        return StatsCollector.primaries(copies).size();
    }

    /** The replicas for each primary. */
    private static double replication(List<ShardStats> copies) {
        int primaries = primaries(copies);
        return primaries == 0 ? 0 : (double) (copies.size() - primaries) / primaries;
    }
}
