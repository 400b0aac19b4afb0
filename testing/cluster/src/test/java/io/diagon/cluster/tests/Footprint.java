package io.diagon.cluster.tests;

import io.diagon.testing.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Measures the resources of a JVM that runs with {@link #JVM_OPTIONS}. */
final class Footprint {
    /**
     * The whole heap is resident, so the rest of the anonymous memory is native. A full collection leaves neither soft
     * caches nor dead space.
     */
    static final String JVM_OPTIONS = "-XX:InitialRAMPercentage=100 -XX:+AlwaysPreTouch -XX:SoftRefLRUPolicyMSPerMB=0"
            + " -XX:MarkSweepDeadRatio=0";

    private Footprint() {}

    /**
     * Some garbage needs two full collections: TLS engines have finalizers, and Ratis empties its weak cache of log
     * positions only every 4,096 entries. A node that never had a full collection would show all that as live.
     */
    static void collectGarbage(long pid) {
        jcmd(pid, "GC.run");
    }

    /**
     * @param report gets the threads, the open files and the live objects, which explain a leak. It also gets the
     *     statistics of malloc and of compiled code, which tell a leak from fragmentation
     */
    static Map<String, Long> of(long pid, Path report) throws IOException {
        String objects = jcmd(pid, "GC.class_histogram");
        jcmd(pid, "System.trim_native_heap");
        long maxHeap = number(jcmd(pid, "VM.flags"), ":MaxHeapSize=");
        String status = Files.readString(Path.of("/proc/" + pid + "/status"));
        String files = list("ls -l /proc/%d/fd; grep /indices/ /proc/%1$d/maps".formatted(pid));
        // The JVM bounds the carriers of virtual threads, and retires them slowly. A virtual thread is on the heap.
        String threads = list("sort /proc/%d/task/*/comm | grep -v ForkJoinPool".formatted(pid));
        String nativeMemory = jcmd(pid, "System.native_heap_info") + jcmd(pid, "Compiler.codecache");
        Files.writeString(report, threads + files + objects + nativeMemory);
        return Map.of(
                "heap KiB",
                number(objects, "\nTotal +\\d+") >> 10,
                "native KiB",
                number(status, "RssAnon:") - (maxHeap >> 10),
                "open and mapped files",
                files.lines().count(),
                "threads",
                threads.lines().count());
    }

    private static String jcmd(long pid, String command) {
        return Tools.run(Map.of(), List.of(System.getProperty("java.home") + "/bin/jcmd", Long.toString(pid), command));
    }

    /** An entry may vanish meanwhile. */
    private static String list(String command) {
        return Tools.run(Map.of(), List.of("bash", "-c", command + "; true"));
    }

    private static long number(String text, String label) {
        return Long.parseLong(Pattern.compile(label + "\\s*(\\d+)")
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
    }
}
