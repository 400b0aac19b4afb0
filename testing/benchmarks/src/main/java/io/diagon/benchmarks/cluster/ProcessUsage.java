package io.diagon.benchmarks.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * CPU time and memory of a process, from {@code /proc}.
 *
 * @param cpuSeconds user and system time since the start of the process, with that of its ended workers
 * @param residentMegabytes resident memory, including mapped files
 */
public record ProcessUsage(double cpuSeconds, long residentMegabytes) {

    /** The unit of times in {@code /proc/PID/stat}, which is fixed on Linux. */
    private static final double TICKS_A_SECOND = 100;

    /** The process ids of a node and of its running workers. */
    public static List<Long> withWorkers(long pid) {
        Stream<ProcessHandle> workers = ProcessHandle.of(pid).stream().flatMap(ProcessHandle::descendants);
        return Stream.concat(Stream.of(pid), workers.map(ProcessHandle::pid)).toList();
    }

    public static ProcessUsage of(long pid) throws IOException {
        Path process = Path.of("/proc", Long.toString(pid));

        String resident = Files.readString(process.resolve("status"))
                .lines()
                .filter(line -> line.startsWith("VmRSS:"))
                .findFirst()
                .orElseThrow();
        return new ProcessUsage(readCpuSeconds(process), Long.parseLong(resident.replaceAll("\\D", "")) / 1024);
    }

    /** @param directory of a process or a thread in {@code /proc}; a process includes its ended workers */
    public static double readCpuSeconds(Path directory) throws IOException {
        String stat = Files.readString(directory.resolve("stat"));
        String[] afterName = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        long own = Long.parseLong(afterName[11]) + Long.parseLong(afterName[12]);
        boolean isProcess = Files.exists(directory.resolve("task"));
        long ended = isProcess ? Long.parseLong(afterName[13]) + Long.parseLong(afterName[14]) : 0;
        return (own + ended) / TICKS_A_SECOND;
    }
}
