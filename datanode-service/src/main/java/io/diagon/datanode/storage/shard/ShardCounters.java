package io.diagon.datanode.storage.shard;

import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/** Counters of a shard since it was opened. */
public final class ShardCounters {
    /** Number and total duration of operations. */
    public static final class Operation {
        private final LongAdder count = new LongAdder();
        private final LongAdder nanos = new LongAdder();
        private final AtomicInteger current = new AtomicInteger();

        /** The operations count as running until {@link #end}. */
        public void begin(int operations) {
            current.addAndGet(operations);
        }

        /** Reverses {@link #begin}. Adds nothing to the count or the duration. */
        public void end(int operations) {
            current.addAndGet(-operations);
        }

        /** The number of operations between {@link #begin} and {@link #end}. */
        public int current() {
            return current.get();
        }

        /** Counts one finished operation. Does not change {@link #current}. */
        public void record(long elapsedNanos) {
            record(1, elapsedNanos);
        }

        /** Counts several operations; the duration is their total. */
        public void record(long times, long elapsedNanos) {
            count.add(times);
            nanos.add(elapsedNanos);
        }

        /** The number of recorded operations, without the running ones. */
        public long count() {
            return count.sum();
        }

        /** The total duration of the recorded operations. */
        public long nanos() {
            return nanos.sum();
        }
    }

    /** More groups are not counted, so that requests with ever new names do not fill the memory. */
    private static final int MAX_GROUPS = 1000;

    public final Operation index = new Operation();
    public final Operation delete = new Operation();
    public final Operation get = new Operation();
    public final Operation query = new Operation();
    public final Operation suggest = new Operation();
    /** The writes that wait for merges. */
    public final Operation throttle = new Operation();

    public final Operation fetch = new Operation();
    public final Operation refresh = new Operation();
    public final Operation flush = new Operation();
    public final Operation merge = new Operation();
    public final Operation getMissing = new Operation();
    public final Operation scroll = new Operation();
    public final Operation pointInTime = new Operation();

    /** Counts the transfers of files to recovering copies. The time is that of their throttling. */
    public final Operation recoverySource = new Operation();

    public final LongAdder indexFailed = new LongAdder();
    /** Writes by the first digit of their HTTP status. */
    public final AtomicLongArray writeStatuses = new AtomicLongArray(6);

    public final LongAdder noopUpdates = new LongAdder();
    public final LongAdder periodicFlushes = new LongAdder();
    public final LongAdder queryFailed = new LongAdder();
    public final LongAdder requestCacheHits = new LongAdder();
    public final LongAdder requestCacheMisses = new LongAdder();
    private final Map<String, Operation> queryByGroup = new ConcurrentHashMap<>();

    /** The searches of a group that users have named. */
    public Operation queryOf(String group) {
        Operation known = queryByGroup.get(group);
        if (known != null) {
            return known;
        }
        return queryByGroup.size() < MAX_GROUPS
                ? queryByGroup.computeIfAbsent(group, key -> new Operation())
                : new Operation();
    }

    /** A live, read-only view, by the {@code stats} groups of the searches. */
    public Map<String, Operation> queryByGroup() {
        return Collections.unmodifiableMap(queryByGroup);
    }
}
