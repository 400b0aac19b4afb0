package io.diagon.coordinator.core.admin;

import io.diagon.coordinator.core.cluster.CoordinatorClient;
import io.diagon.dsl.json.Json;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.shard.JvmAndHost;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Reads the main statistics of other coordinators from their nodes API. */
public final class CoordinatorHosts {
    private static final String METRICS = "jvm,os,process";

    private CoordinatorHosts() {}

    /** Leaves out other nodes, and coordinators that do not answer. Blocks. */
    public static Map<Node, JvmAndHost> collect(
            CoordinatorClient peers, Collection<Node> nodes, String ownId, Duration timeout) {
        Map<Node, JvmAndHost> hosts = new HashMap<>();
        MemoryAccount memory = MemoryAccount.ofScope(); // no user can make these answers grow
        peers.entries(nodes, ownId, "stats/" + METRICS, timeout, memory)
                .forEach((node, entry) -> entry.ifPresent(stats -> hosts.put(node, host(stats))));
        peers.entries(hosts.keySet(), ownId, METRICS, timeout, memory)
                .forEach((node, entry) ->
                        entry.ifPresent(info -> hosts.computeIfPresent(node, (_, host) -> withVersions(host, info))));
        return hosts;
    }

    /** @param stats an entry of {@code _nodes/stats} */
    private static JvmAndHost host(Json stats) {
        ToDoubleFunction<String> number = path -> stats.valuesAt(path).stream()
                .mapToDouble(Json::asDouble)
                .findFirst()
                .orElse(-1);
        return JvmAndHost.newBuilder()
                .setHeapUsedBytes((long) number.applyAsDouble("jvm.mem.heap_used_in_bytes"))
                .setHeapMaxBytes((long) number.applyAsDouble("jvm.mem.heap_max_in_bytes"))
                .setMemoryTotalBytes((long) number.applyAsDouble("os.mem.total_in_bytes"))
                .setMemoryFreeBytes((long) number.applyAsDouble("os.mem.free_in_bytes"))
                .setCpuPercent(number.applyAsDouble("process.cpu.percent"))
                .setLoadAverage(number.applyAsDouble("os.cpu.load_average.1m"))
                .setLoadAverage5M(number.applyAsDouble("os.cpu.load_average.5m"))
                .setLoadAverage15M(number.applyAsDouble("os.cpu.load_average.15m"))
                .setOpenFiles((long) number.applyAsDouble("process.open_file_descriptors"))
                .setMaxFiles((long) number.applyAsDouble("process.max_file_descriptors"))
                .setPid((long) number.applyAsDouble("process.id"))
                .setUptimeMillis((long) number.applyAsDouble("jvm.uptime_in_millis"))
                .setThreads((int) number.applyAsDouble("jvm.threads.count"))
                .build();
    }

    /** @param info an entry of {@code _nodes} */
    private static JvmAndHost withVersions(JvmAndHost host, Json info) {
        Json os = info.required("os");
        Json jvm = info.required("jvm");
        return host.toBuilder()
                .setOsName(os.required("name").asText())
                .setProcessors(os.required("available_processors").asInt())
                .setJvmVersion(jvm.required("version").asText())
                .setJvmName(jvm.required("vm_name").asText())
                .setJvmVendor(jvm.required("vm_vendor").asText())
                .build();
    }
}
