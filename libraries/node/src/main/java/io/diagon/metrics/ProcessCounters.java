package io.diagon.metrics;

import io.diagon.protocol.shard.JvmAndHost;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads statistics of the JVM and the host for the nodes stats API. */
public final class ProcessCounters {
    private static final int KIB = 1024;

    private ProcessCounters() {}

    public static JvmAndHost.Builder read() {
        JvmAndHost.Builder host = JvmAndHost.newBuilder()
                .setJvmVersion(Runtime.version().toString())
                .setPid(ProcessHandle.current().pid())
                .setProcessors(Runtime.getRuntime().availableProcessors())
                .setResidentBytes(residentBytes());
        addMemory(host);
        addHost(host);
        addDisk(host);
        return host;
    }

    private static void addMemory(JvmAndHost.Builder host) {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        long collections = 0;
        long millis = 0;
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            collections += Math.max(0, collector.getCollectionCount());
            millis += Math.max(0, collector.getCollectionTime());
        }
        for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
            if (pool.getName().equals("direct")) {
                host.setDirectBuffers(pool.getCount()).setDirectBufferBytes(pool.getMemoryUsed());
            }
        }
        host.setHeapUsedBytes(memory.getHeapMemoryUsage().getUsed())
                .setHeapMaxBytes(memory.getHeapMemoryUsage().getMax())
                .setHeapCommittedBytes(memory.getHeapMemoryUsage().getCommitted())
                .setNonHeapUsedBytes(memory.getNonHeapMemoryUsage().getUsed())
                .setUptimeMillis(ManagementFactory.getRuntimeMXBean().getUptime())
                .setThreads(ManagementFactory.getThreadMXBean().getThreadCount())
                .setGcCount(collections)
                .setGcMillis(millis);
    }

    private static void addHost(JvmAndHost.Builder host) {
        var system = ManagementFactory.getOperatingSystemMXBean();
        host.setLoadAverage(system.getSystemLoadAverage());
        addLongLoadAverages(host);
        if (system instanceof com.sun.management.UnixOperatingSystemMXBean unix) {
            host.setCpuPercent(Math.max(0, unix.getProcessCpuLoad() * 100))
                    .setMemoryTotalBytes(unix.getTotalMemorySize())
                    .setMemoryFreeBytes(unix.getFreeMemorySize())
                    .setOpenFiles(unix.getOpenFileDescriptorCount())
                    .setMaxFiles(unix.getMaxFileDescriptorCount());
        }
    }

    /** The disk of the working directory. Data nodes report that of their data instead. */
    private static void addDisk(JvmAndHost.Builder host) {
        Path directory = Path.of("").toAbsolutePath();
        try {
            FileStore disk = Files.getFileStore(directory);
            host.setDataPath(directory.toString())
                    .setDiskType(disk.type())
                    .setDiskTotalBytes(disk.getTotalSpace())
                    .setDiskFreeBytes(disk.getUsableSpace());
        } catch (IOException unreadable) {
            // it stays unknown
        }
    }

    /** Java has the load of the last minute only. */
    private static void addLongLoadAverages(JvmAndHost.Builder host) {
        try {
            String[] averages = Files.readString(Path.of("/proc/loadavg")).split(" ", -1);
            host.setLoadAverage5M(Double.parseDouble(averages[1])).setLoadAverage15M(Double.parseDouble(averages[2]));
        } catch (IOException notLinux) {
            // they stay unknown
        }
    }

    /** The resident memory of the process; 0 if the operating system is not Linux. */
    public static long residentBytes() {
        try {
            return Files.readAllLines(Path.of("/proc/self/status")).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) * KIB)
                    .findFirst()
                    .orElse(0);
        } catch (IOException e) {
            return 0;
        }
    }
}
