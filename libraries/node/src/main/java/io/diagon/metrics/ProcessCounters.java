package io.diagon.metrics;

import io.diagon.memory.MemoryProbe;
import io.diagon.memory.RequestBreaker;
import io.diagon.protocol.shard.JvmAndHost;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.springframework.boot.logging.LoggingSystemProperty;

/** Reads statistics of the JVM and the host for the nodes stats API. */
public final class ProcessCounters {
    /** Monitoring programs know the collectors as young and old. */
    private static final Map<String, String> COLLECTORS = Map.of(
            "Copy",
            "young",
            "PS Scavenge",
            "young",
            "G1 Young Generation",
            "young",
            "MarkSweepCompact",
            "old",
            "PS MarkSweep",
            "old",
            "G1 Old Generation",
            "old");

    private ProcessCounters() {}

    /** The statistics of a process that serves requests. */
    public static JvmAndHost.Builder read(RequestBreaker breaker) {
        return read().setRequestBreaker(JvmAndHost.Breaker.newBuilder()
                .setUsedBytes(breaker.usedBytes())
                .setLimitBytes(breaker.limitBytes())
                .setTripped(breaker.tripped()));
    }

    /** Takes a new sample at each call. The disk values are those of the working directory. */
    public static JvmAndHost.Builder read() {
        JvmAndHost.Builder host = JvmAndHost.newBuilder()
                .setJvmVersion(Runtime.version().toString())
                .setJvmName(System.getProperty("java.vm.name"))
                .setJvmVendor(System.getProperty("java.vm.vendor"))
                .setOsName(System.getProperty("os.name"))
                .setOsVersion(System.getProperty("os.version"))
                .setOsArch(System.getProperty("os.arch"))
                .setHomePath(System.getProperty("user.dir"))
                .setLogPath(logPath())
                .setTransport(TransportCounters.read())
                .setPid(ProcessHandle.current().pid())
                .setProcessors(Runtime.getRuntime().availableProcessors())
                .setResidentBytes(MemoryProbe.residentBytes().orElse(0));
        var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        host.getCarriersBuilder()
                .setThreads(scheduler.getPoolSize())
                .setActive(scheduler.getMountedVirtualThreadCount())
                .setQueue(scheduler.getQueuedVirtualThreadCount());
        addMemory(host);
        addHost(host);
        addDisk(host);
        return host;
    }

    private static String logPath() {
        String file = System.getProperty(LoggingSystemProperty.LOG_FILE.getEnvironmentVariableName());
        return file == null
                ? "/dev/stdout"
                : String.valueOf(Path.of(file).toAbsolutePath().getParent());
    }

    private static void addMemory(JvmAndHost.Builder host) {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            host.addCollectorsBuilder()
                    .setName(COLLECTORS.getOrDefault(collector.getName(), collector.getName()))
                    .setCount(Math.max(0, collector.getCollectionCount()))
                    .setMillis(Math.max(0, collector.getCollectionTime()));
        }
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            if (pool.getType() == MemoryType.HEAP) {
                host.addMemoryPoolsBuilder()
                        .setName(
                                pool.getName().contains("Eden")
                                        ? "young"
                                        : pool.getName().contains("Survivor") ? "survivor" : "old")
                        .setUsedBytes(pool.getUsage().getUsed())
                        .setMaxBytes(Math.max(0, pool.getUsage().getMax()))
                        .setPeakUsedBytes(pool.getPeakUsage().getUsed())
                        .setPeakMaxBytes(Math.max(0, pool.getPeakUsage().getMax()));
            }
        }
        for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
            host.addBufferPoolsBuilder()
                    .setName(pool.getName())
                    .setCount(pool.getCount())
                    .setUsedBytes(pool.getMemoryUsed())
                    .setCapacityBytes(pool.getTotalCapacity());
        }
        host.setHeapUsedBytes(memory.getHeapMemoryUsage().getUsed())
                .setHeapInitBytes(memory.getHeapMemoryUsage().getInit())
                .setNonHeapInitBytes(memory.getNonHeapMemoryUsage().getInit())
                .setHeapMaxBytes(memory.getHeapMemoryUsage().getMax())
                .setHeapCommittedBytes(memory.getHeapMemoryUsage().getCommitted())
                .setNonHeapUsedBytes(memory.getNonHeapMemoryUsage().getUsed())
                .setUptimeMillis(ManagementFactory.getRuntimeMXBean().getUptime())
                .setThreads(ManagementFactory.getThreadMXBean().getThreadCount())
                .setPeakThreads(ManagementFactory.getThreadMXBean().getPeakThreadCount())
                .setNonHeapCommittedBytes(memory.getNonHeapMemoryUsage().getCommitted())
                .setLoadedClasses(ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount())
                .setUnloadedClasses(ManagementFactory.getClassLoadingMXBean().getUnloadedClassCount());
    }

    private static void addHost(JvmAndHost.Builder host) {
        var system = ManagementFactory.getOperatingSystemMXBean();
        host.setLoadAverage(system.getSystemLoadAverage());
        addLongLoadAverages(host);
        if (system instanceof com.sun.management.UnixOperatingSystemMXBean unix) {
            host.setCpuPercent(Math.max(0, unix.getProcessCpuLoad() * 100))
                    .setHostCpuPercent(Math.max(0, unix.getCpuLoad() * 100))
                    .setCpuMillis(unix.getProcessCpuTime() / 1_000_000)
                    .setVirtualBytes(unix.getCommittedVirtualMemorySize())
                    .setSwapTotalBytes(unix.getTotalSwapSpaceSize())
                    .setSwapFreeBytes(unix.getFreeSwapSpaceSize())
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
}
