package io.diagon.datanode.api.metrics;

import io.diagon.protocol.shard.NodeSample;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Supplier;

/** Keeps the load of the last ten minutes, so that the console can plot it without a monitoring system. Thread-safe. */
public final class NodeSampler {
    private static final long INTERVAL_MILLIS = 5000;
    private static final int MAX_SAMPLES = 120;

    /**
     * Each doubling of the latency has 4 buckets, so a percentile is at most a quarter too high. The last bucket ends
     * at 2^40 ns, or 18 minutes.
     */
    private static final int SUB_BUCKET_BITS = 2;

    private static final int SUB_BUCKETS = 1 << SUB_BUCKET_BITS;
    private static final int MAX_NANOS_BITS = 40;

    private final AtomicLongArray searches = new AtomicLongArray(MAX_NANOS_BITS * SUB_BUCKETS);
    private final AtomicLong indexed = new AtomicLong();
    private final Deque<NodeSample> samples = new ArrayDeque<>();
    private long lastMillis;

    void searched(long nanos) {
        long value = Math.clamp(nanos, 1000, (1L << MAX_NANOS_BITS) - 1);
        int power = 63 - Long.numberOfLeadingZeros(value);
        searches.incrementAndGet(power * SUB_BUCKETS + (int) (value >> (power - SUB_BUCKET_BITS)) - SUB_BUCKETS);
    }

    void indexed(int operations) {
        indexed.addAndGet(operations);
    }

    /**
     * Must be called every second. It takes a sample when the wall clock enters the next interval, so that the samples
     * of all nodes line up.
     *
     * @param usage a sample with the memory and the disk
     */
    public synchronized void tick(long nowMillis, Supplier<NodeSample.Builder> usage) {
        if (nowMillis / INTERVAL_MILLIS == lastMillis / INTERVAL_MILLIS) {
            return;
        }
        NodeSample.Builder sample = usage.get()
                .setMillis(nowMillis - nowMillis % INTERVAL_MILLIS)
                .setSpanMillis(lastMillis == 0 || lastMillis > nowMillis ? INTERVAL_MILLIS : nowMillis - lastMillis)
                .setIndexed(indexed.getAndSet(0));
        for (int bucket = 0; bucket < searches.length(); bucket++) {
            long count = searches.getAndSet(bucket, 0);
            if (count > 0) {
                sample.putSearches(
                        (long) (SUB_BUCKETS + bucket % SUB_BUCKETS + 1) << (bucket / SUB_BUCKETS - SUB_BUCKET_BITS),
                        count);
            }
        }
        lastMillis = nowMillis;
        samples.add(sample.build());
        if (samples.size() > MAX_SAMPLES) {
            samples.remove();
        }
    }

    /** The load samples that are newer than this epoch time, oldest first. */
    public synchronized List<NodeSample> after(long millis) {
        return samples.stream().filter(sample -> sample.getMillis() > millis).toList();
    }
}
