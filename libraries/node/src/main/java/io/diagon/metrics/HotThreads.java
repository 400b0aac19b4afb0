package io.diagon.metrics;

import io.diagon.protocol.shard.HotThreadsRequest;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Finds the threads of this process that use the most CPU time. A virtual thread counts for the platform thread that
 * carries it.
 */
public final class HotThreads {

    private static final int MAX_FRAMES = 64;
    private static final Duration BETWEEN_SNAPSHOTS = Duration.ofMillis(10);

    private HotThreads() {}

    /** Returns the text of OpenSearch's hot threads API. Blocks for the interval and the snapshots. */
    public static String describe(HotThreadsRequest request) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        Map<Long, Long> nanos = cpuNanos(threads, request.getIntervalMillis());
        long[] busiest = nanos.entrySet().stream()
                .filter(thread -> thread.getValue() > 0 || !request.getIgnoreIdleThreads())
                .sorted(Map.Entry.<Long, Long>comparingByValue().reversed())
                .limit(request.getThreads())
                .mapToLong(Map.Entry::getKey)
                .toArray();
        List<ThreadInfo> snapshots = new ArrayList<>();
        for (int i = 0; i < request.getSnapshots(); i++) {
            Arrays.stream(threads.getThreadInfo(busiest, MAX_FRAMES))
                    .filter(Objects::nonNull)
                    .forEach(snapshots::add);
            LockSupport.parkNanos(BETWEEN_SNAPSHOTS.toNanos());
        }
        StringBuilder text = new StringBuilder(String.format(
                Locale.ROOT,
                "   Hot threads at %s, interval=%dms, busiestThreads=%d, ignoreIdleThreads=%b:%n",
                Instant.ofEpochMilli(System.currentTimeMillis()),
                request.getIntervalMillis(),
                request.getThreads(),
                request.getIgnoreIdleThreads()));
        for (long id : busiest) {
            List<ThreadInfo> own = snapshots.stream()
                    .filter(snapshot -> snapshot.getThreadId() == id)
                    .toList();
            if (!own.isEmpty()) {
                describe(own, nanos.getOrDefault(id, 0L) / 1e6, request.getIntervalMillis(), text);
            }
        }
        return text.toString();
    }

    /** By the id of the thread. */
    private static Map<Long, Long> cpuNanos(ThreadMXBean threads, int intervalMillis) {
        Map<Long, Long> nanos = new HashMap<>();
        for (long id : threads.getAllThreadIds()) {
            nanos.put(id, threads.getThreadCpuTime(id));
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(intervalMillis));
        nanos.replaceAll((id, before) -> Math.max(0, threads.getThreadCpuTime(id) - before));
        return nanos;
    }

    private static void describe(List<ThreadInfo> snapshots, double millis, int intervalMillis, StringBuilder text) {
        text.append(String.format(
                Locale.ROOT,
                "%n   %4.1f%% (%.1fms out of %dms) cpu usage by thread '%s'%n",
                100 * millis / intervalMillis,
                millis,
                intervalMillis,
                snapshots.getFirst().getThreadName()));
        snapshots.stream()
                .collect(Collectors.groupingBy(
                        snapshot -> List.of(snapshot.getStackTrace()), LinkedHashMap::new, Collectors.counting()))
                .forEach((stack, count) -> {
                    text.append("     " + count + "/" + snapshots.size() + " snapshots sharing following "
                            + stack.size() + " elements\n");
                    stack.forEach(frame -> text.append("       ").append(frame).append('\n'));
                });
    }
}
