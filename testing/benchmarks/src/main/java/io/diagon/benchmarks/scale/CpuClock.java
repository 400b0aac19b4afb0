package io.diagon.benchmarks.scale;

import io.diagon.benchmarks.cluster.ProcessUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** The CPU time of a node and its workers without their JIT compilers, whose work ends in a long run. */
final class CpuClock {
    private final long pid;
    /** A compiler thread may end, so its last time is kept. */
    private final Map<Path, Double> compilers = new HashMap<>();

    private double last;

    CpuClock(long pid) {
        this.pid = pid;
    }

    /** Returns the milliseconds since the last call. */
    double lap() throws IOException {
        double seconds = 0;
        for (long id : ProcessUsage.withWorkers(pid)) {
            Path process = Path.of("/proc", Long.toString(id));
            try (Stream<Path> threads = Files.list(process.resolve("task"))) {
                threads.forEach(this::readIfCompiler);
            }
            seconds += ProcessUsage.readCpuSeconds(process);
        }
        double before = last;
        last = seconds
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
