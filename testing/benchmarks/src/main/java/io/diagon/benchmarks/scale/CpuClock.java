package io.diagon.benchmarks.scale;

import io.diagon.benchmarks.cluster.ProcessUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** The CPU time of a JVM without its JIT compilers, whose work ends in a long run. */
final class CpuClock {
    private final Path process;
    /** A compiler thread may end, so its last time is kept. */
    private final Map<Path, Double> compilers = new HashMap<>();

    private double last;

    CpuClock(long pid) {
        process = Path.of("/proc", Long.toString(pid));
    }

    /** Returns the milliseconds since the last call. */
    double lap() throws IOException {
        try (Stream<Path> threads = Files.list(process.resolve("task"))) {
            threads.forEach(this::readIfCompiler);
        }
        double before = last;
        last = ProcessUsage.readCpuSeconds(process)
                - compilers.values().stream().mapToDouble(Double::doubleValue).sum();
        return 1000 * Math.max(0, last - before);
    }

    private void readIfCompiler(Path thread) {
        try {
            if (Files.readString(thread.resolve("comm")).contains("Compiler")) {
                compilers.put(thread, ProcessUsage.readCpuSeconds(thread));
            }
        } catch (IOException _) {
            // The thread has just ended.
        }
    }
}
