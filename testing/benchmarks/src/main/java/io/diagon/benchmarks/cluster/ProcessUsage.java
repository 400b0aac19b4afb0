package io.diagon.benchmarks.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * CPU time and memory of a process, from {@code /proc}.
 *
 * @param cpuSeconds user and system time since the start of the process
 * @param residentMegabytes resident memory, including mapped files
 */
public record ProcessUsage(double cpuSeconds, long residentMegabytes) {

    /** The unit of times in {@code /proc/PID/stat}, which is fixed on Linux. */
    private static final double TICKS_A_SECOND = 100;

    public static ProcessUsage of(long pid) throws IOException {
        Path process = Path.of("/proc", Long.toString(pid));

        String resident = Files.readString(process.resolve("status"))
                .lines()
                .filter(line -> line.startsWith("VmRSS:"))
                .findFirst()
                .orElseThrow();
        return new ProcessUsage(readCpuSeconds(process), Long.parseLong(resident.replaceAll("\\D", "")) / 1024);
    }

    /** @param directory of a process or a thread in {@code /proc} */
    public static double readCpuSeconds(Path directory) throws IOException {
        String stat = Files.readString(directory.resolve("stat"));
        String[] afterName = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(afterName[11]) + Long.parseLong(afterName[12])) / TICKS_A_SECOND;
    }
}
