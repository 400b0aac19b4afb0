package io.diagon.coordinator.api.cluster;

import static io.diagon.coordinator.api.cluster.NodeWriter.percent;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.cluster.NodeLoad;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.memory.ThreadPoolStats;
import io.diagon.protocol.cache.CacheStats;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.shard.JvmAndHost;
import io.diagon.protocol.shard.JvmAndHost.BufferPool;
import io.diagon.protocol.shard.NodeStats;
import io.diagon.protocol.shard.UncleanShutdown;
import io.diagon.text.HumanReadable;
import io.diagon.text.LowerCase;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import tools.jackson.core.JsonGenerator;

/** Writes the statistics of a node: its process, its machine, and problems with its shard copies. */
final class NodeStatsWriter {
    private NodeStatsWriter() {}

    /** What a request can select. Nodes have no statistics for the metrics that are not written here. */
    static final Set<String> METRICS = Set.of(
            "indices",
            "os",
            "process",
            "jvm",
            "thread_pool",
            "fs",
            "transport",
            "http",
            "breaker",
            "script",
            "discovery",
            "ingest",
            "adaptive_selection",
            "script_cache",
            "indexing_pressure",
            "search_backpressure",
            "caches",
            "admission_control",
            "cluster_manager_throttling",
            "file_cache",
            "repositories",
            "resource_usage_stats",
            "search_pipeline",
            "segment_replication_backpressure",
            "shard_indexing_pressure",
            "task_cancellation",
            "weighted_routing");

    /**
     * Monitoring programs expect the same sections of every node, so a section that a role lacks is empty.
     *
     * @param isWanted tests the name of a metric
     */
    static void write(JvmAndHost host, List<ThreadPoolStats> pools, Predicate<String> isWanted, JsonGenerator json) {
        if (isWanted.test("os")) {
            writeMachine(host, json);
        }
        if (isWanted.test("process")) {
            writeProcess(host, json);
        }
        if (isWanted.test("jvm")) {
            writeJvm(host, json);
        }
        if (isWanted.test("thread_pool")) {
            writeThreadPools(pools, json);
        }
        if (isWanted.test("fs")) {
            writeDisk(host, json);
        }
        if (host.hasFileCache() && isWanted.test("file_cache")) {
            writeFileCache(host, json);
        }
        if (host.hasTransport() && isWanted.test("transport")) {
            writeTransport(host.getTransport(), json);
        }
        if (isWanted.test("breaker")) {
            JsonMembers.writeObject(json, "breakers", () -> writeBreakers(host, json));
        }
        if (isWanted.test("script")) {
            writeScripts("script", host, json);
        }
        if (isWanted.test("script_cache")) {
            JsonMembers.writeObject(json, "script_cache", () -> writeScripts("sum", host, json));
        }
        if (host.getPublishedStates() + host.getPublishedDiffs() > 0 && isWanted.test("discovery")) {
            writeDiscovery(host, json);
        }
        if (isWanted.test("indexing_pressure")) {
            JsonMembers.writeObject(json, "indexing_pressure", () -> writeIndexingPressure(host, json));
        }
    }

    private static void writeMachine(JvmAndHost host, JsonGenerator json) {
        json.writeObjectPropertyStart("os");
        json.writeNumberProperty("timestamp", System.currentTimeMillis());
        json.writeObjectPropertyStart("cpu");
        json.writeNumberProperty("percent", Math.round(host.getHostCpuPercent()));
        if (host.getLoadAverage() >= 0) {
            json.writeObjectPropertyStart("load_average");
            json.writeNumberProperty("1m", host.getLoadAverage());
            json.writeNumberProperty("5m", host.getLoadAverage5M());
            json.writeNumberProperty("15m", host.getLoadAverage15M());
            json.writeEndObject();
        }
        json.writeEndObject();
        writeMemory(host.getMemoryTotalBytes(), host.getMemoryFreeBytes(), json);
        JsonMembers.writeObject(json, "swap", () -> writeUse(host.getSwapTotalBytes(), host.getSwapFreeBytes(), json));
        json.writeEndObject();
    }

    static void writeMemory(long totalBytes, long freeBytes, JsonGenerator json) {
        json.writeObjectPropertyStart("mem");
        writeUse(totalBytes, freeBytes, json);
        long freePercent = percent(freeBytes, totalBytes);
        json.writeNumberProperty("free_percent", freePercent);
        json.writeNumberProperty("used_percent", 100 - freePercent);
        json.writeEndObject();
    }

    private static void writeUse(long total, long free, JsonGenerator json) {
        json.writeNumberProperty("total_in_bytes", total);
        json.writeNumberProperty("free_in_bytes", free);
        json.writeNumberProperty("used_in_bytes", total - free);
    }

    private static void writeProcess(JvmAndHost host, JsonGenerator json) {
        json.writeObjectPropertyStart("process");
        json.writeNumberProperty("timestamp", System.currentTimeMillis());
        json.writeNumberProperty("id", host.getPid());
        json.writeNumberProperty("open_file_descriptors", host.getOpenFiles());
        json.writeNumberProperty("max_file_descriptors", host.getMaxFiles());
        json.writeObjectPropertyStart("cpu");
        json.writeNumberProperty("percent", Math.round(host.getCpuPercent()));
        json.writeNumberProperty("total_in_millis", host.getCpuMillis());
        json.writeEndObject();
        json.writeObjectPropertyStart("mem");
        json.writeNumberProperty("resident_in_bytes", host.getResidentBytes());
        json.writeNumberProperty("total_virtual_in_bytes", host.getVirtualBytes());
        json.writeEndObject();
        json.writeEndObject();
    }

    private static void writeJvm(JvmAndHost host, JsonGenerator json) {
        json.writeObjectPropertyStart("jvm");
        json.writeNumberProperty("timestamp", System.currentTimeMillis());
        json.writeNumberProperty("uptime_in_millis", host.getUptimeMillis());
        writeJvmMemory(host, json);
        json.writeObjectPropertyStart("threads");
        json.writeNumberProperty("count", host.getThreads());
        json.writeNumberProperty("peak_count", host.getPeakThreads());
        json.writeEndObject();
        json.writeObjectPropertyStart("gc");
        JsonMembers.writeByKey(json, "collectors", host.getCollectorsList(), JvmAndHost.Collector::getName, gc -> {
            json.writeNumberProperty("collection_count", gc.getCount());
            json.writeNumberProperty("collection_time_in_millis", gc.getMillis());
        });
        json.writeEndObject();
        JsonMembers.writeByKey(json, "buffer_pools", host.getBufferPoolsList(), BufferPool::getName, pool -> {
            json.writeNumberProperty("count", pool.getCount());
            json.writeNumberProperty("used_in_bytes", pool.getUsedBytes());
            json.writeNumberProperty("total_capacity_in_bytes", pool.getCapacityBytes());
        });
        json.writeObjectPropertyStart("classes");
        json.writeNumberProperty("current_loaded_count", host.getLoadedClasses() - host.getUnloadedClasses());
        json.writeNumberProperty("total_loaded_count", host.getLoadedClasses());
        json.writeNumberProperty("total_unloaded_count", host.getUnloadedClasses());
        json.writeEndObject();
        json.writeEndObject();
    }

    private static void writeJvmMemory(JvmAndHost host, JsonGenerator json) {
        json.writeObjectPropertyStart("mem");
        json.writeNumberProperty("heap_used_in_bytes", host.getHeapUsedBytes());
        json.writeNumberProperty("heap_used_percent", percent(host.getHeapUsedBytes(), host.getHeapMaxBytes()));
        json.writeNumberProperty("heap_committed_in_bytes", host.getHeapCommittedBytes());
        json.writeNumberProperty("heap_max_in_bytes", host.getHeapMaxBytes());
        json.writeNumberProperty("non_heap_used_in_bytes", host.getNonHeapUsedBytes());
        json.writeNumberProperty("non_heap_committed_in_bytes", host.getNonHeapCommittedBytes());
        JsonMembers.writeByKey(json, "pools", host.getMemoryPoolsList(), JvmAndHost.MemoryPool::getName, pool -> {
            json.writeNumberProperty("used_in_bytes", pool.getUsedBytes());
            json.writeNumberProperty("max_in_bytes", pool.getMaxBytes());
            json.writeNumberProperty("peak_used_in_bytes", pool.getPeakUsedBytes());
            json.writeNumberProperty("peak_max_in_bytes", pool.getPeakMaxBytes());
        });
        json.writeEndObject();
    }

    private static void writeFileCache(JvmAndHost host, JsonGenerator json) {
        CacheStats cache = host.getFileCache();
        json.writeObjectPropertyStart("aggregate_file_cache");
        json.writeNumberProperty("timestamp", System.currentTimeMillis());
        json.writeNumberProperty("total_in_bytes", host.getFileCacheLimitBytes());
        json.writeNumberProperty("used_in_bytes", cache.getBytes());
        json.writeNumberProperty("evictions_in_bytes", cache.getEvictedBytes());
        json.writeNumberProperty("used_percent", percent(cache.getBytes(), host.getFileCacheLimitBytes()));
        json.writeNumberProperty("hit_count", cache.getHits());
        json.writeNumberProperty("miss_count", cache.getMisses());
        json.writeEndObject();
    }

    private static void writeTransport(JvmAndHost.Transport transport, JsonGenerator json) {
        json.writeObjectPropertyStart("transport");
        json.writeNumberProperty("server_open", transport.getOpenInboundConnections());
        json.writeNumberProperty("total_outbound_connections", transport.getOutboundConnections());
        json.writeNumberProperty("rx_count", transport.getReceivedMessages());
        json.writeNumberProperty("rx_size_in_bytes", transport.getReceivedBytes());
        json.writeNumberProperty("tx_count", transport.getSentMessages());
        json.writeNumberProperty("tx_size_in_bytes", transport.getSentBytes());
        json.writeEndObject();
    }

    /** Writes a coordinator's estimates of the data nodes, by their ids. The rank is in milliseconds. */
    static void writeAdaptiveSelection(Map<String, NodeLoad.Averages> nodes, JsonGenerator json) {
        JsonMembers.writeByKey(json, "adaptive_selection", nodes, node -> {
            json.writeNumberProperty("outgoing_searches", node.inFlight());
            json.writeNumberProperty("avg_queue_size", Math.round(node.queueSize()));
            json.writeNumberProperty("avg_service_time_ns", Math.round(node.serviceNanos()));
            json.writeNumberProperty("avg_response_time_ns", Math.round(node.responseNanos()));
            json.writeStringProperty("rank", String.format(Locale.ROOT, "%.1f", node.rank() / 1e6));
        });
    }

    private static void writeBreakers(JvmAndHost host, JsonGenerator json) {
        if (!host.hasRequestBreaker()) {
            return;
        }
        JvmAndHost.Breaker breaker = host.getRequestBreaker();
        json.writeObjectPropertyStart("request");
        json.writeNumberProperty("limit_size_in_bytes", breaker.getLimitBytes());
        json.writeStringProperty("limit_size", HumanReadable.bytes(breaker.getLimitBytes()));
        json.writeNumberProperty("estimated_size_in_bytes", breaker.getUsedBytes());
        json.writeStringProperty("estimated_size", HumanReadable.bytes(breaker.getUsedBytes()));
        json.writeNumberProperty("overhead", 1.0);
        json.writeNumberProperty("tripped", breaker.getTripped());
        json.writeEndObject();
    }

    private static void writeScripts(String name, JvmAndHost host, JsonGenerator json) {
        json.writeObjectPropertyStart(name);
        json.writeNumberProperty("compilations", host.getScriptCompilations());
        json.writeNumberProperty("cache_evictions", host.getScriptEvictions());
        json.writeNumberProperty("compilation_limit_triggered", 0); // there is no such limit
        json.writeEndObject();
    }

    private static void writeThreadPools(List<ThreadPoolStats> pools, JsonGenerator json) {
        JsonMembers.writeByKey(json, "thread_pool", pools, ThreadPoolStats::name, pool -> {
            json.writeNumberProperty("threads", pool.threads());
            json.writeNumberProperty("queue", pool.queue());
            json.writeNumberProperty("active", pool.active());
            json.writeNumberProperty("rejected", pool.rejected());
            if (pool.completed() >= 0) {
                json.writeNumberProperty("completed", pool.completed());
            }
        });
    }

    private static void writeDisk(JvmAndHost host, JsonGenerator json) {
        json.writeObjectPropertyStart("fs");
        JsonMembers.writeObject(
                json, "total", () -> writeSpace(host.getDiskTotalBytes(), host.getDiskFreeBytes(), json));
        json.writeArrayPropertyStart("data");
        json.writeStartObject();
        json.writeStringProperty("path", host.getDataPath());
        json.writeStringProperty("type", host.getDiskType());
        writeSpace(host.getDiskTotalBytes(), host.getDiskFreeBytes(), json);
        json.writeEndObject();
        json.writeEndArray();
        json.writeEndObject();
    }

    static void writeSpace(long totalBytes, long freeBytes, JsonGenerator json) {
        json.writeNumberProperty("total_in_bytes", totalBytes);
        json.writeNumberProperty("free_in_bytes", freeBytes);
        json.writeNumberProperty("available_in_bytes", freeBytes);
    }

    /** A node applies a state before it asks for the next, so none are waiting. */
    private static void writeDiscovery(JvmAndHost host, JsonGenerator json) {
        json.writeObjectPropertyStart("discovery");
        json.writeObjectPropertyStart("cluster_state_queue");
        for (String state : List.of("total", "pending", "committed")) {
            json.writeNumberProperty(state, 0);
        }
        json.writeEndObject();
        json.writeObjectPropertyStart("published_cluster_states");
        json.writeNumberProperty("full_states", host.getPublishedStates());
        json.writeNumberProperty("incompatible_diffs", 0);
        json.writeNumberProperty("compatible_diffs", host.getPublishedDiffs());
        json.writeEndObject();
        json.writeEndObject();
    }

    /** Data nodes limit the write requests of their primaries. Replicas execute what a primary has accepted. */
    private static void writeIndexingPressure(JvmAndHost host, JsonGenerator json) {
        if (host.getWriteRequestLimitBytes() == 0) {
            return;
        }
        json.writeObjectPropertyStart("memory");
        JsonMembers.writeObject(json, "current", () -> writePressure(host.getWriteRequestBytes(), json));
        json.writeObjectPropertyStart("total");
        writePressure(host.getWriteRequestTotalBytes(), json);
        json.writeNumberProperty("coordinating_rejections", 0);
        json.writeNumberProperty("primary_rejections", host.getWriteRequestRejected());
        json.writeNumberProperty("replica_rejections", 0);
        json.writeEndObject();
        json.writeNumberProperty("limit_in_bytes", host.getWriteRequestLimitBytes());
        json.writeEndObject();
    }

    private static void writePressure(long bytes, JsonGenerator json) {
        json.writeNumberProperty("combined_coordinating_and_primary_in_bytes", bytes);
        json.writeNumberProperty("coordinating_in_bytes", 0);
        json.writeNumberProperty("primary_in_bytes", bytes);
        json.writeNumberProperty("replica_in_bytes", 0);
        json.writeNumberProperty("all_in_bytes", bytes);
    }

    /** Writes the copies that the node does not open because they are corrupt or quarantined. */
    static void writeCorruptedCopies(NodeStats stats, ClusterState state, JsonGenerator json) {
        JsonMembers.writeObjects(json, "corrupted", stats.getCorruptionMarkersList(), copy -> {
            json.writeStringProperty("index", indexName(copy.getShard().getIndexUuid(), state));
            json.writeNumberProperty("shard", copy.getShard().getNumber());
            json.writeStringProperty("allocation_id", copy.getAllocationId());
            json.writeStringProperty("cause", LowerCase.of(copy.getCause().name()));
            json.writeStringProperty("reason", copy.getReason());
            json.writeNumberProperty("timestamp", copy.getMillis());
            json.writeStringProperty("path", copy.getPath());
        });
    }

    /** Writes the engine calls that were running when the previous process of the node died. */
    static void writeUncleanShutdown(UncleanShutdown shutdown, ClusterState state, JsonGenerator json) {
        json.writeObjectPropertyStart("unclean_shutdown");
        json.writeNumberProperty("timestamp", shutdown.getFoundMillis());
        JsonMembers.writeIfAny(json, "crash_report", shutdown.getCrashReport());
        JsonMembers.writeObjects(json, "calls", shutdown.getCallsList(), call -> {
            String uuid = call.getShard().getIndexUuid();
            if (!uuid.isEmpty()) {
                json.writeStringProperty("index", indexName(uuid, state));
                json.writeNumberProperty("shard", call.getShard().getNumber());
            }
            json.writeStringProperty("phase", LowerCase.of(call.getPhase()));
            json.writeStringProperty("request", call.getRequest());
        });
        json.writeEndObject();
    }

    private static String indexName(String uuid, ClusterState state) {
        return state.indexByUuid(uuid).map(IndexMetadata::getName).orElse(uuid);
    }
}
