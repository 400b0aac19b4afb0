package io.diagon.backpressure;

import com.sun.management.OperatingSystemMXBean;
import io.diagon.protocol.node.SearchStats;
import io.diagon.settings.BackpressureSettings;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cancels expensive searches while the node is in duress, OpenSearch's search backpressure. The owner calls
 * {@link #run} every second, and reports each search that ends. Thread-safe.
 */
public final class SearchBackpressure {
    private static final Logger LOG = LoggerFactory.getLogger(SearchBackpressure.class);

    private enum Resource {
        CPU,
        ELAPSED,
        HEAP
    }

    /**
     * A search that uses more than its thresholds allow.
     *
     * @param excess how many times it exceeds them; the search with the highest sum is cancelled first
     */
    private record Expensive(RunningSearch search, Map<Resource, Double> excess) {
        double score() {
            return excess.values().stream().mapToDouble(Double::doubleValue).sum();
        }

        String reason() {
            StringJoiner reason = new StringJoiner(", ", "cancelled task with reason: ", "");
            for (Resource resource : excess.keySet()) {
                reason.add(
                        switch (resource) {
                            case CPU -> "cpu usage exceeded [" + search.cpuMillis() + "ms]";
                            case ELAPSED -> "elapsed time exceeded [" + search.elapsedMillis() + "ms]";
                            case HEAP -> "heap usage exceeded [" + search.heapBytes() + "b]";
                        });
            }
            return reason.toString();
        }
    }

    private final BackpressureSettings settings;
    private final Supplier<Map<String, String>> cluster;
    private final Supplier<? extends Collection<? extends RunningSearch>> running;
    private final NodeDuress duress = new NodeDuress();
    private final TokenBucket byTime = new TokenBucket();
    private final TokenBucket byCompletions = new TokenBucket();
    private final LongAdder completed = new LongAdder();
    private final Map<Resource, Long> cancellations = new EnumMap<>(Resource.class);
    private long cancelled;
    private long limitReached;
    private volatile double averageHeap;

    /**
     * @param cluster the cluster settings
     * @param running the searches that run now
     */
    public SearchBackpressure(
            BackpressureSettings settings,
            Supplier<Map<String, String>> cluster,
            Supplier<? extends Collection<? extends RunningSearch>> running) {
        this.settings = settings;
        this.cluster = cluster;
        this.running = running;
    }

    /** Counts a search that has ended. */
    public void onCompleted() {
        completed.increment();
    }

    /** Adds a search to the average heap of earlier ones. Concurrent calls may lose one of them. */
    public void onHeapUsed(long bytes) {
        int window = settings.heapWindow().in(cluster.get());
        double average = averageHeap;
        averageHeap = window == 0 ? 0 : average + (bytes - average) / Math.min(window, completed.sum() + 1);
    }

    /** Measures the node and cancels searches if it is in duress. */
    public void run() {
        double cpu = ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? system.getProcessCpuLoad()
                : 0;
        double heap = (double)
                        ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed()
                / Runtime.getRuntime().maxMemory();
        run(cpu, heap, TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    synchronized void run(double cpu, double heap, long nowMillis) {
        Map<String, String> values = cluster.get();
        String mode = BackpressureSettings.MODE.in(values);
        duress.add(cpu, heap, values);
        if (mode.equals("disabled") || !(duress.isCpuInDuress() || duress.isHeapInDuress())) {
            return;
        }
        List<Expensive> expensive = expensive(values);
        if (!mode.equals("enforced")) {
            if (!expensive.isEmpty()) {
                LOG.warn(
                        "node is in duress, mode [{}] keeps [{}] expensive searches, the first: {}",
                        mode,
                        expensive.size(),
                        expensive.getFirst().reason());
            }
            return;
        }
        for (Expensive each : expensive) {
            double burst = settings.cancellationBurst().in(values);
            if (!byTime.tryTake(nowMillis, settings.cancellationRate().in(values), burst)
                    && !byCompletions.tryTake(
                            completed.sum(), settings.cancellationRatio().in(values), burst)) {
                limitReached++;
                return;
            }
            cancelled++;
            each.excess.keySet().forEach(resource -> cancellations.merge(resource, 1L, Long::sum));
            LOG.warn("node is in duress, {}", each.reason());
            each.search.cancel(each.reason());
        }
    }

    /** The searches that exceed a threshold, the most expensive first. */
    private List<Expensive> expensive(Map<String, String> values) {
        long maxHeap = Runtime.getRuntime().maxMemory();
        Collection<? extends RunningSearch> searches = running.get();
        boolean heapCounts = duress.isHeapInDuress()
                && sum(searches, RunningSearch::heapBytes)
                        >= settings.totalHeapPercent().in(values) * maxHeap;
        double heapLimit = Math.max(
                settings.heapPercent().in(values) * maxHeap,
                settings.heapVariance().in(values) * averageHeap);
        List<Expensive> expensive = new ArrayList<>();
        for (RunningSearch search : searches) {
            Map<Resource, Double> excess = new EnumMap<>(Resource.class);
            if (duress.isCpuInDuress()) {
                add(Resource.CPU, search.cpuMillis(), settings.cpuMillis().in(values), excess);
            }
            add(
                    Resource.ELAPSED,
                    search.elapsedMillis(),
                    settings.elapsedMillis().in(values),
                    excess);
            if (heapCounts) {
                add(Resource.HEAP, search.heapBytes(), heapLimit, excess);
            }
            if (!excess.isEmpty()) {
                expensive.add(new Expensive(search, excess));
            }
        }
        expensive.sort(Comparator.comparingDouble(Expensive::score).reversed());
        return expensive;
    }

    private static void add(Resource resource, long used, double limit, Map<Resource, Double> excess) {
        if (used > 0 && used >= limit) {
            excess.put(resource, used / Math.max(1, limit));
        }
    }

    private static long sum(Collection<? extends RunningSearch> searches, ToLongFunction<RunningSearch> resource) {
        return searches.stream().mapToLong(resource).sum();
    }

    /** The resources that the searches use, and the cancellations. */
    public synchronized SearchStats stats() {
        Collection<? extends RunningSearch> searches = running.get();
        return SearchStats.newBuilder()
                .setCompleted(completed.sum())
                .setCancelled(cancelled)
                .setLimitReached(limitReached)
                .setCpuMillis(resource(Resource.CPU, searches, RunningSearch::cpuMillis))
                .setElapsedMillis(resource(Resource.ELAPSED, searches, RunningSearch::elapsedMillis))
                .setHeapBytes(resource(Resource.HEAP, searches, RunningSearch::heapBytes))
                .setRollingAvgHeapBytes((long) averageHeap)
                .build();
    }

    private SearchStats.Resource resource(
            Resource resource, Collection<? extends RunningSearch> searches, ToLongFunction<RunningSearch> used) {
        return SearchStats.Resource.newBuilder()
                .setCancellations(cancellations.getOrDefault(resource, 0L))
                .setCurrentMax(searches.stream().mapToLong(used).max().orElse(0))
                .setCurrentAvg(
                        (long) searches.stream().mapToLong(used).average().orElse(0))
                .build();
    }
}
