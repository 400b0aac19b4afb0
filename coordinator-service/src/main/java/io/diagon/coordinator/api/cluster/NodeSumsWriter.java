package io.diagon.coordinator.api.cluster;

import com.google.common.collect.Maps;
import io.diagon.cluster.ClusterState;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.shard.JvmAndHost;
import io.diagon.settings.ClusterSettings;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import tools.jackson.core.JsonGenerator;

/** Writes {@code nodes} of {@code _cluster/stats}. A process, machine or disk that nodes share counts once. */
final class NodeSumsWriter {
    private final Map<Node, JvmAndHost> nodes;
    private final JsonGenerator json;

    NodeSumsWriter(Map<Node, JvmAndHost> nodes, JsonGenerator json) {
        this.nodes = nodes;
        this.json = json;
    }

    void write(ClusterState state, Predicate<String> isWanted) {
        JsonMembers.writeObject(json, "count", this::writeCounts);
        JsonMembers.writeTexts(json, "versions", List.of(ClusterSettings.REPORTED_VERSION.in(state.settings())));
        Map<String, Runnable> sections = new TreeMap<>(Map.of(
                "os",
                this::writeMachines,
                "process",
                this::writeProcesses,
                "jvm",
                this::writeJvms,
                "fs",
                this::writeDisks,
                "network_types",
                this::writeNetwork,
                "discovery_types",
                () -> json.writeNumberProperty("raft", count(NodeRole.MASTER))));
        sections.keySet().removeIf(isWanted.negate());
        sections.forEach((name, members) -> JsonMembers.writeObject(json, name, members));
        if (isWanted.test("plugins")) {
            json.writeArrayPropertyStart("plugins").writeEndArray();
        }
        if (isWanted.test("packaging_types")) {
            writeGroups("packaging_types", _ -> "diagon", type -> json.writeStringProperty("type", type));
        }
    }

    private void writeCounts() {
        long searchOnly = nodes.keySet().stream().filter(Node::getSearchOnly).count();
        json.writeNumberProperty("total", nodes.size());
        json.writeNumberProperty("data", count(NodeRole.DATA) - searchOnly);
        json.writeNumberProperty("search", searchOnly);
        json.writeNumberProperty("cluster_manager", count(NodeRole.MASTER));
        json.writeNumberProperty("master", count(NodeRole.MASTER));
        json.writeNumberProperty("coordinating_only", count(NodeRole.COORDINATOR));
        json.writeNumberProperty("ingest", count(NodeRole.COORDINATOR));
        json.writeNumberProperty("remote_cluster_client", 0);
    }

    private void writeMachines() {
        Collection<JvmAndHost> machines = distinct(nodes, JvmAndHost::getMemoryTotalBytes);
        json.writeNumberProperty("available_processors", sum(machines, JvmAndHost::getProcessors));
        json.writeNumberProperty("allocated_processors", sum(machines, JvmAndHost::getProcessors));
        for (String key : List.of("name", "pretty_name")) {
            writeGroups(key + "s", JvmAndHost::getOsName, name -> json.writeStringProperty(key, name));
        }
        NodeStatsWriter.writeMemory(
                sum(machines, JvmAndHost::getMemoryTotalBytes), sum(machines, JvmAndHost::getMemoryFreeBytes), json);
    }

    private void writeProcesses() {
        Collection<JvmAndHost> processes = distinct(nodes, JvmAndHost::getPid);
        long percent = sum(processes, process -> Math.round(process.getCpuPercent()));
        JsonMembers.writeObject(json, "cpu", () -> json.writeNumberProperty("percent", percent));
        LongSummaryStatistics files =
                processes.stream().mapToLong(JvmAndHost::getOpenFiles).summaryStatistics();
        json.writeObjectPropertyStart("open_file_descriptors");
        json.writeNumberProperty("min", processes.isEmpty() ? -1 : files.getMin());
        json.writeNumberProperty("max", processes.isEmpty() ? -1 : files.getMax());
        json.writeNumberProperty("avg", Math.round(files.getAverage()));
        json.writeEndObject();
    }

    private void writeJvms() {
        record Jvm(String version, String name, String vendor) {}
        Collection<JvmAndHost> processes = distinct(nodes, JvmAndHost::getPid);
        json.writeNumberProperty(
                "max_uptime_in_millis",
                processes.stream().mapToLong(JvmAndHost::getUptimeMillis).max().orElse(0));
        writeGroups("versions", host -> new Jvm(host.getJvmVersion(), host.getJvmName(), host.getJvmVendor()), jvm -> {
            json.writeStringProperty("version", jvm.version());
            json.writeStringProperty("vm_name", jvm.name());
            json.writeStringProperty("vm_version", jvm.version());
            json.writeStringProperty("vm_vendor", jvm.vendor());
            json.writeBooleanProperty("bundled_jdk", false);
            json.writeBooleanProperty("using_bundled_jdk", false);
        });
        json.writeObjectPropertyStart("mem");
        json.writeNumberProperty("heap_used_in_bytes", sum(processes, JvmAndHost::getHeapUsedBytes));
        json.writeNumberProperty("heap_max_in_bytes", sum(processes, JvmAndHost::getHeapMaxBytes));
        json.writeEndObject();
        json.writeNumberProperty("threads", sum(processes, JvmAndHost::getThreads));
    }

    /** Only the disks of data nodes have room for shards. */
    private void writeDisks() {
        Collection<JvmAndHost> disks = distinct(withRole(NodeRole.DATA), JvmAndHost::getDiskTotalBytes);
        NodeStatsWriter.writeSpace(
                sum(disks, JvmAndHost::getDiskTotalBytes), sum(disks, JvmAndHost::getDiskFreeBytes), json);
    }

    private void writeNetwork() {
        JsonMembers.writeObject(json, "transport_types", () -> json.writeNumberProperty("grpc", nodes.size()));
        JsonMembers.writeObject(
                json, "http_types", () -> json.writeNumberProperty("netty", count(NodeRole.COORDINATOR)));
    }

    /** Writes an array with each key and the number of its nodes. */
    private <K> void writeGroups(String name, Function<JvmAndHost, K> key, Consumer<K> members) {
        Map<K, Long> counts = nodes.values().stream().collect(Collectors.groupingBy(key, Collectors.counting()));
        JsonMembers.writeObjects(json, name, counts, (group, count) -> {
            members.accept(group);
            json.writeNumberProperty("count", count);
        });
    }

    private Map<Node, JvmAndHost> withRole(NodeRole role) {
        return Maps.filterKeys(nodes, node -> node.getRolesList().contains(role));
    }

    private int count(NodeRole role) {
        return withRole(role).size();
    }

    /** Keeps one of the nodes that have the same host and the same key. */
    private static Collection<JvmAndHost> distinct(Map<Node, JvmAndHost> nodes, ToLongFunction<JvmAndHost> key) {
        Map<String, JvmAndHost> distinct = new HashMap<>();
        nodes.forEach((node, host) -> distinct.put(node.getHost() + "/" + key.applyAsLong(host), host));
        return distinct.values();
    }

    private static long sum(Collection<JvmAndHost> hosts, ToLongFunction<JvmAndHost> value) {
        return hosts.stream().mapToLong(value).sum();
    }
}
