package io.diagon.coordinator.api.cat;

import static io.diagon.coordinator.api.cluster.NodeWriter.percent;

import com.google.common.base.Ascii;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.api.cat.CatTable.Cell;
import io.diagon.coordinator.api.cat.CatTable.Column;
import io.diagon.coordinator.core.access.Action;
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
import io.diagon.index.Wildcards;
import io.diagon.memory.ThreadPoolStats;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.shard.JvmAndHost;
import io.diagon.protocol.shard.NodeStats;
import io.diagon.protocol.shard.ShardStats;
import io.diagon.settings.ClusterSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * {@code _cat/nodes}, {@code _cat/fielddata}, {@code _cat/thread_pool} and {@code _cat/nodeattrs}. Shard allocation
 * awareness and filtering use the node attributes.
 */
@Component
final class CatNodesEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> FULL_ID = Parameter.flag("full_id");
    private static final Parameter<List<String>> FIELDS = Parameter.list("fields");

    private static final List<Column> NODES = List.of(
            Column.text("ip", "i", "ip address"),
            Column.number("heap.current", "hc,heapCurrent", "used heap").hidden(),
            Column.number("heap.percent", "hp,heapPercent", "used heap ratio"),
            Column.number("heap.max", "hm,heapMax", "max configured heap").hidden(),
            Column.number("ram.percent", "rp,ramPercent", "used machine memory ratio"),
            Column.number("cpu", "", "recent cpu usage"),
            Column.number("load_1m", "l", "1m load avg"),
            Column.number("load_5m", "", "5m load avg"),
            Column.number("load_15m", "", "15m load avg"),
            Column.text(
                    "node.role",
                    "r,role,nodeRole",
                    "m:cluster_manager eligible node, d:data node, -:coordinating node only"),
            Column.text("node.roles", "rs,all roles", "names of the roles"),
            Column.text("cluster_manager", "m,master", "*:current cluster manager"),
            Column.text("name", "n", "node name"),
            Column.text("id", "nodeId", "unique node id").hidden(),
            Column.text("port", "po", "bound transport port").hidden(),
            Column.text("version", "v", "version").hidden(),
            Column.number("disk.total", "dt,diskTotal", "total disk space").hidden(),
            Column.number("disk.used", "du,diskUsed", "used disk space").hidden(),
            Column.number("disk.avail", "d,da,disk,diskAvail", "available disk space")
                    .hidden(),
            Column.number("disk.used_percent", "dup,diskUsedPercent", "used disk space percentage")
                    .hidden(),
            Column.number("file_desc.current", "fdc,fileDescriptorCurrent", "used file descriptors")
                    .hidden(),
            Column.number("file_desc.percent", "fdp,fileDescriptorPercent", "used file descriptor ratio")
                    .hidden(),
            Column.number("file_desc.max", "fdm,fileDescriptorMax", "max file descriptors")
                    .hidden(),
            Column.number("pid", "p", "process id").hidden(),
            Column.text("jdk", "j", "version of Java").hidden(),
            Column.number("uptime", "u", "node uptime").hidden(),
            Column.number("ram.current", "rc,ramCurrent", "used machine memory").hidden(),
            Column.number("ram.max", "rm,ramMax", "total machine memory").hidden(),
            Column.text("http_address", "http", "bound http address").hidden());
    private static final List<Column> THREAD_POOLS = List.of(
            Column.text("node_name", "nn", "node name"),
            Column.text("node_id", "id", "persistent node id").hidden(),
            Column.number("pid", "p", "process id").hidden(),
            Column.text("host", "h", "host name").hidden(),
            Column.text("ip", "i", "ip address").hidden(),
            Column.number("port", "po", "bound transport port").hidden(),
            Column.text("name", "n", "thread pool name"),
            Column.text("type", "t", "thread pool type").hidden(),
            Column.number("active", "a", "number of active threads"),
            Column.number("size", "sz", "number of threads").hidden(),
            Column.number("queue", "q", "number of tasks currently in queue"),
            Column.number("queue_size", "qs", "limit of waiting tasks").hidden(),
            Column.number("rejected", "r", "number of rejected tasks"),
            Column.number("completed", "c", "number of completed tasks").hidden());
    private static final List<Column> NODE_ATTRIBUTES = List.of(
            Column.text("node", "name", "node name"),
            Column.text("id", "nodeId", "unique node id").hidden(),
            Column.number("pid", "p", "process id").hidden(),
            Column.text("host", "h", "host name"),
            Column.text("ip", "i", "ip address"),
            Column.number("port", "po", "bound transport port").hidden(),
            Column.text("attr", "attr.name", "attribute description"),
            Column.text("value", "attr.value", "attribute value"));

    private static final List<Column> FIELDDATA = List.of(
            Column.text("id", "", "node id"),
            Column.text("host", "h", "host name"),
            Column.text("ip", "", "ip address"),
            Column.text("node", "n", "node name"),
            Column.text("field", "f", "field name"),
            Column.number("size", "s", "field data usage"));

    private final ClusterStateWatcher watcher;
    private final StatsCollector stats;
    private final CoordinatorClient peers;

    CatNodesEndpoint(ClusterStateWatcher watcher, StatsCollector stats, CoordinatorClient peers) {
        this.peers = peers;
        this.watcher = watcher;
        this.stats = stats;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get("/_cat/nodes", Action.NODES_STATS, this::nodes, CatResponse.WITH_TIMEOUT, FULL_ID);
        routes.get("/_cat/nodeattrs", Action.NODES_INFO, this::attributes, CatResponse.PARAMETERS);
        routes.get("/_cat/fielddata", Action.NODES_STATS, this::fielddata, CatResponse.PARAMETERS, FIELDS);
        routes.get("/_cat/fielddata/{fields}", Action.NODES_STATS, this::fielddata, CatResponse.PARAMETERS);
        routes.get("/_cat/thread_pool", Action.NODES_STATS, this::threadPools, CatResponse.PARAMETERS);
        routes.get(
                "/_cat/thread_pool/{thread_pool_patterns}",
                Action.NODES_STATS,
                this::threadPools,
                CatResponse.PARAMETERS);
    }

    private RestResponse nodes(RestRequest request) {
        ClusterState state = watcher.current();
        Map<Node, JvmAndHost> hosts = new HashMap<>();
        Map<Node, NodeStats> answers = stats.within(TimeoutParameters.statistics(request))
                .ofNodes(state.nodes().values())
                .nodes();
        answers.forEach((node, own) -> hosts.put(node, own.getHost()));
        hosts.putAll(CoordinatorHosts.collect(
                peers, state.nodes().values(), stats.ownId(), TimeoutParameters.statistics(request)));
        var sums = ShardColumns.sums();
        CatTable table = new CatTable(
                Stream.concat(NODES.stream(), sums.keySet().stream()).toList());
        for (Node node : state.nodes().values()) {
            List<Cell> row = new ArrayList<>(node(state, node, hosts.get(node), request.get(FULL_ID, false)));
            List<ShardStats> copies =
                    answers.getOrDefault(node, NodeStats.getDefaultInstance()).getShardsList();
            sums.values().forEach(sum -> row.add(hosts.containsKey(node) ? sum.apply(copies) : Cell.EMPTY));
            table.add(row);
        }
        return CatResponse.of(request, table);
    }

    /** The memory of text fields that aggregations and sorts have read. */
    private RestResponse fielddata(RestRequest request) {
        List<String> selected = request.list(FIELDS);
        CatTable table = new CatTable(FIELDDATA);
        stats.ofNodes(watcher.current().nodes().values()).nodes().forEach((node, nodeStats) -> {
            Map<String, Long> sizes = new TreeMap<>();
            StatsCollector.withVisibleNames(nodeStats, request.view(watcher.current())).getShardsList().stream()
                    .flatMap(shard -> shard.getEngine().getFielddataList().stream())
                    .forEach(field -> sizes.merge(field.getField(), field.getBytes(), Long::sum));
            sizes.forEach((field, bytes) -> {
                if (selected.isEmpty() || Wildcards.matchesAny(selected, field)) {
                    table.add(List.of(
                            Cell.of(node.getId()),
                            Cell.of(node.getHost()),
                            Cell.of(node.getHost()),
                            Cell.of(node.getName()),
                            Cell.of(field),
                            Cell.bytes(bytes)));
                }
            });
        });
        return CatResponse.of(request, table);
    }

    private RestResponse threadPools(RestRequest request) {
        List<String> patterns = request.variableList("thread_pool_patterns");
        CatTable table = new CatTable(THREAD_POOLS);
        stats.ofNodes(watcher.current().nodes().values()).nodes().forEach((node, nodeStats) -> {
            JvmAndHost host = nodeStats.getHost();
            if (!node.getRolesList().contains(NodeRole.DATA)) {
                return;
            }
            for (ThreadPoolStats pool : ThreadPoolStats.of(host, true)) {
                if (patterns.isEmpty() || Wildcards.matchesAny(patterns, pool.name())) {
                    table.add(List.of(
                            Cell.of(node.getName()),
                            Cell.of(node.getId()),
                            Cell.of(host.getPid()),
                            Cell.of(node.getHost()),
                            Cell.of(node.getHost()),
                            Cell.of(node.getGrpcPort()),
                            Cell.of(pool.name()),
                            Cell.of(pool.type()),
                            Cell.of(pool.active()),
                            Cell.of(pool.threads()),
                            Cell.of(pool.queue()),
                            Cell.of(pool.queueCapacity()),
                            Cell.of(pool.rejected()),
                            Cell.of(pool.completed())));
                }
            }
        });
        return CatResponse.of(request, table);
    }

    private static List<Cell> node(ClusterState state, Node node, @Nullable JvmAndHost nullableHost, boolean fullId) {
        boolean hasStats = nullableHost != null;
        JvmAndHost host = nullableHost == null ? JvmAndHost.getDefaultInstance() : nullableHost;
        long diskTotal = host.getDiskTotalBytes();
        long diskUsed = diskTotal - host.getDiskFreeBytes();
        boolean hasDisk = diskTotal > 0;
        return List.of(
                Cell.of(node.getHost()),
                hasStats ? Cell.bytes(host.getHeapUsedBytes()) : Cell.EMPTY,
                hasStats ? Cell.of(percent(host.getHeapUsedBytes(), host.getHeapMaxBytes())) : Cell.EMPTY,
                hasStats ? Cell.bytes(host.getHeapMaxBytes()) : Cell.EMPTY,
                hasStats
                        ? Cell.of(percent(
                                host.getMemoryTotalBytes() - host.getMemoryFreeBytes(), host.getMemoryTotalBytes()))
                        : Cell.EMPTY,
                hasStats ? Cell.of(Math.round(host.getCpuPercent())) : Cell.EMPTY,
                hasStats && host.getLoadAverage() >= 0 ? decimal(host.getLoadAverage()) : Cell.EMPTY,
                host.getLoadAverage5M() > 0 ? decimal(host.getLoadAverage5M()) : Cell.EMPTY,
                host.getLoadAverage15M() > 0 ? decimal(host.getLoadAverage15M()) : Cell.EMPTY,
                Cell.of(letters(node)),
                Cell.of(
                        node.getSearchOnly()
                                ? "search"
                                : node.getRolesList().stream()
                                        .map(CatNodesEndpoint::role)
                                        .collect(Collectors.joining(","))),
                Cell.of(node.getId().equals(state.masterNodeId()) ? "*" : "-"),
                Cell.of(node.getName()),
                Cell.of(fullId ? node.getId() : Ascii.truncate(node.getId(), 4, "")),
                Cell.of(node.getGrpcPort()),
                Cell.of(ClusterSettings.REPORTED_VERSION.in(state.settings())),
                hasDisk ? Cell.bytes(diskTotal) : Cell.EMPTY,
                hasDisk ? Cell.bytes(diskUsed) : Cell.EMPTY,
                hasDisk ? Cell.bytes(host.getDiskFreeBytes()) : Cell.EMPTY,
                hasDisk ? decimal(100.0 * diskUsed / diskTotal) : Cell.EMPTY,
                hasStats ? Cell.of(host.getOpenFiles()) : Cell.EMPTY,
                hasStats ? Cell.of(percent(host.getOpenFiles(), host.getMaxFiles())) : Cell.EMPTY,
                hasStats ? Cell.of(host.getMaxFiles()) : Cell.EMPTY,
                hasStats ? Cell.of(host.getPid()) : Cell.EMPTY,
                Cell.of(host.getJvmVersion()),
                hasStats ? Cell.duration(host.getUptimeMillis()) : Cell.EMPTY,
                hasStats ? Cell.bytes(host.getMemoryTotalBytes() - host.getMemoryFreeBytes()) : Cell.EMPTY,
                hasStats ? Cell.bytes(host.getMemoryTotalBytes()) : Cell.EMPTY,
                node.getRolesList().contains(NodeRole.COORDINATOR)
                        ? Cell.of(node.getHost() + ":" + node.getHttpPort())
                        : Cell.of("-"));
    }

    private static Cell decimal(double value) {
        return new Cell(String.format(Locale.ROOT, "%.2f", value), value);
    }

    private static String letters(Node node) {
        String letters = (node.getRolesList().contains(NodeRole.DATA) ? (node.getSearchOnly() ? "s" : "d") : "")
                + (node.getRolesList().contains(NodeRole.MASTER) ? "m" : "");
        return letters.isEmpty() ? "-" : letters;
    }

    private static String role(NodeRole role) {
        return switch (role) {
            case MASTER -> "cluster_manager";
            case DATA -> "data";
            case COORDINATOR, NODE_ROLE_UNSPECIFIED, UNRECOGNIZED -> "-";
        };
    }

    private RestResponse attributes(RestRequest request) {
        CatTable table = new CatTable(NODE_ATTRIBUTES);
        ClusterState state = watcher.current();
        Map<Node, NodeStats> collected = stats.ofNodes(state.nodes().values()).nodes();
        List<Node> nodes = state.nodes().values().stream()
                .sorted(Comparator.comparing(Node::getName))
                .toList();
        for (Node node : nodes) {
            new TreeMap<>(node.getAttributesMap())
                    .forEach((attribute, value) -> table.add(List.of(
                            Cell.of(node.getName()),
                            Cell.of(node.getId()),
                            collected.containsKey(node)
                                    ? Cell.of(collected.get(node).getHost().getPid())
                                    : Cell.EMPTY,
                            Cell.of(node.getHost()),
                            Cell.of(node.getHost()),
                            Cell.of(node.getGrpcPort()),
                            Cell.of(attribute),
                            Cell.of(value))));
        }
        return CatResponse.of(request, table);
    }
}
