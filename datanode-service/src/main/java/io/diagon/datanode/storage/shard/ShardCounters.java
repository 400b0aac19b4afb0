package io.diagon.datanode.storage.shard;

import io.diagon.memory.FairShare;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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

    /** The searches that name the same group in {@code stats}. */
    public record Group(Operation query, Operation suggest, Operation fetch) {
        Group() {
            this(new Operation(), new Operation(), new Operation());
        }
    }

    /** Further groups are not counted. They stay as long as the shard, and a node may have a thousand shards. */
    private static final int MAX_BYTES_OF_GROUPS = 16 << 10;

    private static final int GROUP_BYTES = 400;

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
    private final Map<String, Group> groups = new ConcurrentHashMap<>();
    private final FairShare groupBytes = new FairShare(() -> MAX_BYTES_OF_GROUPS);
    private final Group allSearches = new Group(query, suggest, fetch);

    /** The counters of one phase of a search: that of the shard, and that of each named group. */
    public List<Operation> ofSearch(List<String> names, Function<Group, Operation> phase) {
        if (names.isEmpty()) {
            return List.of(phase.apply(allSearches));
        }
        Stream<Group> named = names.stream()
                .map(name -> groups.computeIfAbsent(name, this::newGroup))
                .filter(Objects::nonNull);
        return Stream.concat(Stream.of(allSearches), named).map(phase).toList();
    }

    private @Nullable Group newGroup(String name) {
        return groupBytes.tryAcquire(FairShare.NO_USER, GROUP_BYTES + 2L * name.length()) ? new Group() : null;
    }

    /** A live, read-only view, by the {@code stats} groups of the searches. */
    public Map<String, Group> groups() {
        return Collections.unmodifiableMap(groups);
    }
}
