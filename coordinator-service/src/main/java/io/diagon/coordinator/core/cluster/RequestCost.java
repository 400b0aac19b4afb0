package io.diagon.coordinator.core.cluster;

import io.diagon.protocol.node.ShardResult;
import java.util.EnumMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The work that data nodes have done for a search so far, and the time of its phases. Thread-safe. */
public final class RequestCost {

    private final LongSummaryStatistics cpuNanos = new LongSummaryStatistics();
    private final LongSummaryStatistics allocatedBytes = new LongSummaryStatistics();
    private final Map<TimedPhase, Long> phaseNanos = new EnumMap<>(TimedPhase.class);

    /** Adds the CPU time and the allocated bytes that the shard reports. */
    public synchronized void add(ShardResult shard) {

        cpuNanos.accept(shard.getCpuNanos());
        allocatedBytes.accept(shard.getAllocatedBytes());
    }

    /** Adds elapsed time on the coordinator. */
    public synchronized void add(TimedPhase phase, long nanos) {
        phaseNanos.merge(phase, nanos, Long::sum);
    }

    /** Runs a phase that blocks, and adds its time. */
    public <T> T measure(TimedPhase phase, Supplier<T> work) {
        long start = System.nanoTime();
        T result = work.get();
        add(phase, System.nanoTime() - start);
        return result;
    }

    /** The CPU time of all engine threads, summed over the shards that have responded. */
    public synchronized long cpuNanos() {
        return cpuNanos.getSum();
    }

    /** The sum over the shards that have responded; not a peak. */
    public synchronized long allocatedBytes() {
        return allocatedBytes.getSum();
    }

    /** Adds the CPU time and the allocated bytes of a search that has ended. */
    public synchronized void addPart(RequestCost part) {
        part.addShardsTo(cpuNanos, allocatedBytes);
    }

    /** Adds the CPU time and the allocated bytes of each shard that has responded to the statistics. */
    public synchronized void addShardsTo(LongSummaryStatistics nanos, LongSummaryStatistics bytes) {
        nanos.combine(cpuNanos);
        bytes.combine(allocatedBytes);
    }

    /** Elapsed time on the coordinator; 0 if the phase has not run. */
    public synchronized long millis(TimedPhase phase) {
        return TimeUnit.NANOSECONDS.toMillis(phaseNanos.getOrDefault(phase, 0L));
    }
}
