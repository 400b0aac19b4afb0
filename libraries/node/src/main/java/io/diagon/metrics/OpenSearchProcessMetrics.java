package io.diagon.metrics;

import io.diagon.protocol.cluster.NodeRole;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ClassLoadingMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Reports the process, the host and the node role under the metric names of the OpenSearch Prometheus exporter. */
public final class OpenSearchProcessMetrics {
    private static final double MILLIS = 1e3;
    private static final double PERCENT = 100;

    private OpenSearchProcessMetrics() {}

    /** The scope of the {@code opensearch_*} metrics that are labelled with the name and the id of a node. */
    public static Samples ofNode(Samples samples, String nodeName, String nodeId) {
        return samples.scope("opensearch_", "node", nodeName, "nodeid", nodeId);
    }

    /** Adds the current values to the scope {@link #ofNode}. */
    public static void add(Samples samples, String nodeName, String nodeId, NodeRole role) {
        Samples node = ofNode(samples, nodeName, nodeId);
        role(node, role);
        memory(node);
        threadsAndCollections(node);
        buffersAndClasses(node);
        host(node);
    }

    private static void role(Samples node, NodeRole own) {
        for (String role : List.of("master", "data", "ingest", "coordinator")) {
            boolean has = role.equals(own.name().toLowerCase(Locale.ROOT));
            node.gauge("node_role_bool", "whether the node has the role", has ? 1 : 0, "role", role);
        }
    }

    private static void memory(Samples node) {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        MemoryUsage heap = memory.getHeapMemoryUsage();
        MemoryUsage other = memory.getNonHeapMemoryUsage();
        node.gauge("jvm_mem_heap_max_bytes", "maximum heap size", heap.getMax());
        node.gauge("jvm_mem_heap_used_bytes", "used heap", heap.getUsed());
        node.gauge("jvm_mem_heap_used_percent", "used percentage of the heap", (long)
                (PERCENT * heap.getUsed() / heap.getMax()));
        node.gauge("jvm_mem_heap_committed_bytes", "committed heap", heap.getCommitted());
        node.gauge("jvm_mem_nonheap_used_bytes", "used non-heap memory", other.getUsed());
        node.gauge("jvm_mem_nonheap_committed_bytes", "committed non-heap memory", other.getCommitted());
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            Samples ofPool = node.scope("", "pool", pool.getName());
            MemoryUsage usage = pool.getUsage();
            MemoryUsage peak = pool.getPeakUsage();
            if (usage.getMax() >= 0) {
                ofPool.gauge("jvm_mem_pool_max_bytes", "maximum size of a memory pool", usage.getMax());
            }
            ofPool.gauge("jvm_mem_pool_used_bytes", "used memory of a pool", usage.getUsed());
            ofPool.gauge("jvm_mem_pool_peak_used_bytes", "peak usage of a memory pool", peak.getUsed());
        }
    }

    private static void threadsAndCollections(Samples node) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        node.gauge(
                "jvm_uptime_seconds",
                "uptime of the process",
                ManagementFactory.getRuntimeMXBean().getUptime() / MILLIS);
        node.gauge("jvm_threads_number", "number of platform threads", threads.getThreadCount());
        node.gauge("jvm_threads_peak_number", "peak number of platform threads", threads.getPeakThreadCount());
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            double seconds = collector.getCollectionTime() / MILLIS;
            node.scope("", "gc", collector.getName())
                    .gauge("jvm_gc_collection_count", "number of garbage collections", collector.getCollectionCount())
                    .gauge("jvm_gc_collection_time_seconds", "time spent in garbage collections", seconds);
        }
    }

    private static void buffersAndClasses(Samples node) {
        for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
            long capacity = pool.getTotalCapacity();
            node.scope("", "bufferpool", pool.getName())
                    .gauge("jvm_bufferpool_number", "number of buffers in a pool", pool.getCount())
                    .gauge("jvm_bufferpool_total_capacity_bytes", "total capacity of a buffer pool", capacity)
                    .gauge("jvm_bufferpool_used_bytes", "used memory of a buffer pool", pool.getMemoryUsed());
        }
        ClassLoadingMXBean classes = ManagementFactory.getClassLoadingMXBean();
        node.gauge("jvm_classes_loaded_number", "loaded classes", classes.getLoadedClassCount());
        node.gauge(
                "jvm_classes_total_loaded_number",
                "classes loaded since the start",
                classes.getTotalLoadedClassCount());
        node.gauge("jvm_classes_unloaded_number", "classes unloaded since the start", classes.getUnloadedClassCount());
    }

    private static void host(Samples node) {
        if (!(ManagementFactory.getOperatingSystemMXBean()
                instanceof com.sun.management.UnixOperatingSystemMXBean unix)) {
            return;
        }
        percent(node, "os_cpu_percent", "CPU usage of the host or container", unix.getCpuLoad());
        percent(node, "process_cpu_percent", "CPU usage of the process", unix.getProcessCpuLoad());
        node.gauge(
                "process_cpu_time_seconds",
                "CPU time of the process",
                (double) unix.getProcessCpuTime() / TimeUnit.SECONDS.toNanos(1));
        if (unix.getSystemLoadAverage() >= 0) {
            node.gauge("os_load_average_one_minute", "load", unix.getSystemLoadAverage());
        }
        long total = unix.getTotalMemorySize();
        long free = unix.getFreeMemorySize();
        node.gauge("os_mem_total_bytes", "memory", total);
        node.gauge("os_mem_free_bytes", "free memory", free);
        node.gauge("os_mem_used_bytes", "used memory", total - free);
        node.gauge("os_mem_free_percent", "free memory", (long) (PERCENT * free / total));
        node.gauge("os_mem_used_percent", "used memory", (long) (PERCENT * (total - free) / total));
        long swap = unix.getTotalSwapSpaceSize();
        node.gauge("os_swap_total_bytes", "swap", swap);
        node.gauge("os_swap_free_bytes", "free swap", unix.getFreeSwapSpaceSize());
        node.gauge("os_swap_used_bytes", "used swap", swap - unix.getFreeSwapSpaceSize());
        node.gauge("process_mem_total_virtual_bytes", "address space", unix.getCommittedVirtualMemorySize());
        node.gauge("process_file_descriptors_open_number", "open files", unix.getOpenFileDescriptorCount());
        node.gauge("process_file_descriptors_max_number", "limit of open files", unix.getMaxFileDescriptorCount());
    }

    /** @param load from 0 to 1; negative if unknown */
    private static void percent(Samples node, String name, String help, double load) {
        if (load >= 0) {
            node.gauge(name, help, Math.round(PERCENT * load));
        }
    }
}
