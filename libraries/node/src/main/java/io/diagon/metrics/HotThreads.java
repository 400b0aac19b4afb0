package io.diagon.metrics;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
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
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongUnaryOperator;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Finds the threads of this process that compute, wait or are blocked for the longest time. A virtual thread counts for
 * the platform thread that carries it.
 */
public final class HotThreads {

    private static final int MAX_FRAMES = 64;
    /** Of all threads and snapshots of a request. They take about 14 MB. */
    private static final int MAX_STACKS = 2000;

    private static final Duration BETWEEN_SNAPSHOTS = Duration.ofMillis(10);

    /** Each request keeps all its snapshots, and pauses the process for each. */
    private static final Semaphore RUNNING = new Semaphore(4);

    private static int contentionRequests;

    private HotThreads() {}

    /** How long {@link #describe} sleeps. */
    public static Duration duration(HotThreadsRequest request) {
        return BETWEEN_SNAPSHOTS.multipliedBy(request.getSnapshots()).plusMillis(request.getIntervalMillis());
    }

    /** Returns the text of OpenSearch's hot threads API. Blocks for the interval and the snapshots. */
    public static String describe(HotThreadsRequest request) {
        if (!RUNNING.tryAcquire()) {
            throw new SearchException(ErrorCode.REJECTED_EXECUTION, "too many requests for hot threads are running");
        }
        try {
            return sample(request);
        } finally {
            RUNNING.release();
        }
    }

    private static String sample(HotThreadsRequest request) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        Map<Long, Long> nanos = measure(threads, request);
        long[] busiest = nanos.entrySet().stream()
                .filter(thread -> thread.getValue() > 0 || !request.getIgnoreIdleThreads())
                .sorted(Map.Entry.<Long, Long>comparingByValue().reversed())
                .limit(Math.min(request.getThreads(), MAX_STACKS / Math.max(1, request.getSnapshots())))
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
                describe(own, nanos.getOrDefault(id, 0L) / 1e6, request, text);
            }
        }
        return text.toString();
    }

    /** Nanoseconds by the id of the thread. */
    private static Map<Long, Long> measure(ThreadMXBean threads, HotThreadsRequest request) {
        if (request.getType() == HotThreadsRequest.Type.CPU) {
            return growth(threads, request, threads::getThreadCpuTime);
        }
        ToLongFunction<ThreadInfo> millis = request.getType() == HotThreadsRequest.Type.WAIT
                ? ThreadInfo::getWaitedTime
                : ThreadInfo::getBlockedTime;
        countContentionRequests(threads, 1);
        try {
            return growth(threads, request, id -> {
                ThreadInfo thread = threads.getThreadInfo(id);
                return thread == null ? 0 : TimeUnit.MILLISECONDS.toNanos(millis.applyAsLong(thread));
            });
        } finally {
            countContentionRequests(threads, -1);
        }
    }

    /** The JVM times the waits of all threads only while a request needs that. */
    private static synchronized void countContentionRequests(ThreadMXBean threads, int change) {
        contentionRequests += change;
        threads.setThreadContentionMonitoringEnabled(contentionRequests > 0);
    }

    private static Map<Long, Long> growth(ThreadMXBean threads, HotThreadsRequest request, LongUnaryOperator clock) {
        Map<Long, Long> nanos = new HashMap<>();
        for (long id : threads.getAllThreadIds()) {
            nanos.put(id, clock.applyAsLong(id));
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(request.getIntervalMillis()));
        nanos.replaceAll((id, before) -> Math.max(0, clock.applyAsLong(id) - before));
        return nanos;
    }

    private static void describe(
            List<ThreadInfo> snapshots, double millis, HotThreadsRequest request, StringBuilder text) {
        int intervalMillis = request.getIntervalMillis();
        text.append(String.format(
                Locale.ROOT,
                "%n   %4.1f%% (%.1fms out of %dms) %s usage by thread '%s'%n",
                100 * millis / intervalMillis,
                millis,
                intervalMillis,
                request.getType().name().toLowerCase(Locale.ROOT),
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
