package io.diagon.coordinator.api.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.api.ingest.IngestStatsWriter;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.CoordinatorClient;
import io.diagon.coordinator.core.index.SettingsWriter;
import io.diagon.coordinator.core.search.pipeline.SearchPipelines;
import io.diagon.coordinator.http.GlobalParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.aggregation.AggregationParser;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.SearchException;
import io.diagon.ingest.IngestPipelines;
import io.diagon.memory.ThreadPoolStats;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.shard.HotThreadsRequest;
import io.diagon.protocol.shard.JvmAndHost;
import io.diagon.protocol.shard.NodeStats;
import io.diagon.script.ScriptThreads;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;
import org.springframework.util.unit.DataSize;
import tools.jackson.core.JsonGenerator;

/** {@code _nodes} and {@code _nodes/hot_threads}. */
@Component
final class NodesInfoEndpoint implements RestEndpoint {

    private static final Parameter<Boolean> FLAT_SETTINGS = Parameter.flag("flat_settings");
    private static final Parameter<Integer> THREADS = Parameter.integer("threads");
    private static final Parameter<Duration> INTERVAL = Parameter.time("interval");
    private static final Parameter<Integer> SNAPSHOTS = Parameter.integer("snapshots");
    private static final Parameter<Boolean> IGNORE_IDLE_THREADS = Parameter.flag("ignore_idle_threads");
    private static final Parameter<String> TYPE = Parameter.text("type");

    /** A node must answer before the call to it times out. */
    private static final int MAX_INTERVAL_MILLIS = 5000;

    private static final int MAX_SNAPSHOTS = 100;

    private static final Set<String> INFO_METRICS = Set.of(
            "_all",
            "settings",
            "os",
            "process",
            "jvm",
            "thread_pool",
            "transport",
            "http",
            "plugins",
            "ingest",
            "search_pipelines",
            "aggregations",
            "indices");

    private final ClusterStateWatcher watcher;
    private final StatsCollector stats;
    private final IngestPipelines pipelines;
    private final SearchPipelines searchPipelines;
    private final ScriptThreads scripts;
    private final CoordinatorClient peers;
    private final long maxContentBytes;

    NodesInfoEndpoint(
            ClusterStateWatcher watcher,
            StatsCollector stats,
            IngestPipelines pipelines,
            SearchPipelines searchPipelines,
            ScriptThreads scripts,
            CoordinatorClient peers,
            @Value("${diagon.http.max-content-length:100MB}") DataSize maxContentLength) {
        this.watcher = watcher;
        this.stats = stats;
        this.pipelines = pipelines;
        this.searchPipelines = searchPipelines;
        this.scripts = scripts;
        this.peers = peers;
        this.maxContentBytes = maxContentLength.toBytes();
    }

    @Override
    public void register(RestRoutes routes) {
        for (String path : List.of("/_nodes", "/_nodes/{node}", "/_nodes/{node}/{metric}")) {
            routes.get(path, Action.NODES_INFO, this::nodes, FLAT_SETTINGS, TimeoutParameters.TIMEOUT);
        }
        for (String path : List.of(
                "/_nodes/hot_threads",
                "/_nodes/{node}/hot_threads",
                "/_cluster/nodes/hot_threads",
                "/_cluster/nodes/{node}/hot_threads")) {
            routes.get(
                    path,
                    Action.HOT_THREADS,
                    this::hotThreads,
                    THREADS,
                    INTERVAL,
                    SNAPSHOTS,
                    IGNORE_IDLE_THREADS,
                    TYPE,
                    TimeoutParameters.TIMEOUT);
        }
    }

    private RestResponse nodes(RestRequest request) {
        ClusterState state = watcher.current();
        List<Node> nodes = NodeWriter.select(
                state,
                request.variableList("node").stream()
                        .filter(expression -> !INFO_METRICS.contains(expression))
                        .toList(),
                stats.ownId());
        Set<String> sections = infoMetrics(request);
        boolean flat = request.get(FLAT_SETTINGS, false);
        List<Node> asked = Collections.disjoint(sections, Set.of("settings", "os", "process", "jvm", "thread_pool"))
                ? List.of()
                : nodes;
        Map<Node, NodeStats> processes = stats.within(TimeoutParameters.statistics(request))
                .ofProcesses(asked)
                .nodes();
        Map<Node, Optional<Json>> ofPeers = peers.entries(
                asked,
                stats.ownId(),
                String.join(",", sections) + "?flat_settings=" + flat + "&human="
                        + request.get(GlobalParameters.HUMAN, false),
                TimeoutParameters.statistics(request),
                request.memory());
        return RestResponse.object(json -> {
            NodeWriter.writeHeader(state, nodes.size(), 0, json);
            NodeWriter.writeEntries(nodes, ofPeers, json, node -> {
                NodeWriter.write(state, node, json);
                if (node.getWriteBufferBytes() > 0 && sections.contains("indices")) {
                    json.writeNumberProperty("total_indexing_buffer_in_bytes", node.getWriteBufferBytes());
                }
                NodeStats process = processes.get(node);
                if (process != null && sections.contains("settings")) {
                    SortedMap<String, List<String>> settings = settings(state, node);
                    settings.put("path.home", List.of(process.getHost().getHomePath()));
                    settings.put("path.logs", List.of(process.getHost().getLogPath()));
                    SettingsWriter.write(settings, flat, json.writeName("settings"));
                }
                if (process != null) {
                    writeProcess(process.getHost(), sections, json);
                }
                if (process != null && sections.contains("thread_pool")) {
                    writeThreadPools(node, process.getHost(), json);
                }
                writeAddresses(node, sections, json);
                if (sections.contains("plugins")) {
                    json.writeArrayPropertyStart("plugins").writeEndArray();
                    json.writeArrayPropertyStart("modules").writeEndArray();
                }
                if (sections.contains("ingest") && node.getRolesList().contains(NodeRole.COORDINATOR)) {
                    IngestStatsWriter.writeTypes("ingest", Map.of("processors", pipelines.types()), json);
                }
                if (sections.contains("search_pipelines") && node.getRolesList().contains(NodeRole.COORDINATOR)) {
                    IngestStatsWriter.writeTypes("search_pipelines", searchPipelines.types(), json);
                }
                if (sections.contains("aggregations")) {
                    writeAggregations(json);
                }
            });
        });
    }

    /** The sections of the response. They are named by the metric, or by the only element of the path. */
    private static Set<String> infoMetrics(RestRequest request) {
        Set<String> metrics = new HashSet<>(request.variableList(request.hasVariable("metric") ? "metric" : "node"));
        metrics.retainAll(INFO_METRICS);
        return metrics.isEmpty() || metrics.contains("_all") ? INFO_METRICS : metrics;
    }

    private void writeThreadPools(Node node, JvmAndHost host, JsonGenerator json) {
        List<ThreadPoolStats> pools =
                ThreadPoolStats.of(host, node.getRolesList().contains(NodeRole.DATA));
        if (node.getId().equals(stats.ownId())) {
            pools.addAll(List.of(pipelines.threadStats(), scripts.stats()));
        }
        JsonMembers.writeByKey(json, "thread_pool", pools, ThreadPoolStats::name, pool -> {
            json.writeStringProperty("type", pool.type());
            if (pool.isFixed()) {
                json.writeNumberProperty("size", pool.threads());
            }
            json.writeNumberProperty("queue_size", pool.queueCapacity());
        });
    }

    /** Each aggregation accepts every type of field that it supports, so they have no types of their own. */
    private static void writeAggregations(JsonGenerator json) {
        json.writeObjectPropertyStart("aggregations");
        for (String aggregation : AggregationParser.names()) {
            json.writeObjectPropertyStart(aggregation);
            json.writeArrayPropertyStart("types").writeString("other").writeEndArray();
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    static SortedMap<String, List<String>> settings(ClusterState state, Node node) {
        SortedMap<String, List<String>> settings = new TreeMap<>();
        settings.put("client.type", List.of("node"));
        settings.put("cluster.name", List.of(state.clusterName()));
        settings.put("http.type", List.of("netty"));
        settings.put("transport.type", List.of("grpc"));
        settings.put("node.name", List.of(node.getName()));
        node.getAttributesMap().forEach((name, value) -> settings.put("node.attr." + name, List.of(value)));
        return settings;
    }

    /** Clients that sniff send their requests to every HTTP address, so only coordinators have one. */
    private void writeAddresses(Node node, Set<String> sections, JsonGenerator json) {
        if (sections.contains("transport")) {
            json.writeObjectPropertyStart("transport");
            writeAddress(NodeWriter.transportAddress(node), json);
            json.writeObjectPropertyStart("profiles").writeEndObject();
            json.writeEndObject();
        }
        if (sections.contains("http") && node.getRolesList().contains(NodeRole.COORDINATOR)) {
            json.writeObjectPropertyStart("http");
            writeAddress(node.getHost() + ":" + node.getHttpPort(), json);
            json.writeNumberProperty("max_content_length_in_bytes", maxContentBytes);
            json.writeEndObject();
        }
    }

    private static void writeAddress(String address, JsonGenerator json) {
        json.writeArrayPropertyStart("bound_address").writeString(address).writeEndArray();
        json.writeStringProperty("publish_address", address);
    }

    /** The refresh intervals are 0, because each request reads the statistics anew. */
    private static void writeProcess(JvmAndHost host, Set<String> sections, JsonGenerator json) {
        if (sections.contains("os")) {
            json.writeObjectPropertyStart("os");
            json.writeNumberProperty("refresh_interval_in_millis", 0);
            json.writeStringProperty("name", host.getOsName());
            json.writeStringProperty("arch", host.getOsArch());
            json.writeStringProperty("version", host.getOsVersion());
            json.writeNumberProperty("available_processors", host.getProcessors());
            json.writeNumberProperty("allocated_processors", host.getProcessors());
            json.writeEndObject();
        }
        if (sections.contains("process")) {
            json.writeObjectPropertyStart("process");
            json.writeNumberProperty("refresh_interval_in_millis", 0);
            json.writeNumberProperty("id", host.getPid());
            json.writeBooleanProperty("mlockall", false);
            json.writeEndObject();
        }
        if (sections.contains("jvm")) {
            json.writeObjectPropertyStart("jvm");
            json.writeNumberProperty("pid", host.getPid());
            json.writeStringProperty("version", host.getJvmVersion());
            json.writeStringProperty("vm_name", host.getJvmName());
            json.writeStringProperty("vm_vendor", host.getJvmVendor());
            json.writeBooleanProperty("bundled_jdk", false);
            json.writeNumberProperty("start_time_in_millis", System.currentTimeMillis() - host.getUptimeMillis());
            json.writeObjectPropertyStart("mem");
            json.writeNumberProperty("heap_init_in_bytes", host.getHeapInitBytes());
            json.writeNumberProperty("heap_max_in_bytes", host.getHeapMaxBytes());
            json.writeNumberProperty("non_heap_init_in_bytes", host.getNonHeapInitBytes());
            json.writeNumberProperty("non_heap_max_in_bytes", 0); // 0: unknown, as in OpenSearch
            json.writeNumberProperty("direct_max_in_bytes", 0);
            json.writeEndObject();
            json.writeEndObject();
        }
    }

    private RestResponse hotThreads(RestRequest request) {
        HotThreadsRequest.Type type =
                switch (request.get(TYPE, "cpu")) {
                    case "cpu" -> HotThreadsRequest.Type.CPU;
                    case "wait" -> HotThreadsRequest.Type.WAIT;
                    case "block" -> HotThreadsRequest.Type.BLOCK;
                    default -> throw SearchException.invalid("type not supported [" + request.get(TYPE, "") + "]");
                };
        HotThreadsRequest asked = HotThreadsRequest.newBuilder()
                .setType(type)
                .setThreads(Math.max(0, request.get(THREADS, 3)))
                .setIntervalMillis(
                        Math.clamp(request.get(INTERVAL, Duration.ofMillis(500)).toMillis(), 1, MAX_INTERVAL_MILLIS))
                .setSnapshots(Math.clamp(request.get(SNAPSHOTS, 10), 1, MAX_SNAPSHOTS))
                .setIgnoreIdleThreads(request.get(IGNORE_IDLE_THREADS, true))
                .build();
        StringBuilder text = new StringBuilder();
        stats.within(TimeoutParameters.statistics(request))
                .hotThreads(NodeWriter.select(watcher.current(), request.variableList("node"), stats.ownId()), asked)
                .nodes()
                .forEach((node, answer) -> text.append("::: {" + node.getName() + "}{" + node.getId() + "}{"
                        + node.getHost() + "}\n" + answer.getHotThreads() + "\n"));
        return RestResponse.text(text.toString());
    }
}
