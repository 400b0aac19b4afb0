package io.diagon.memory;

import io.diagon.protocol.shard.WorkloadUsage;
import io.diagon.text.LowerCase;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Says who uses what in one process. Each limited resource is an {@link Item} with a {@link FairShare}. Methods take
 * the key of a {@link Sender}. Thread-safe.
 */
public final class Ledger {
    /** The counters of further users are summed up by group. Their shares stay their own. */
    private static final int MAX_COUNTED_USERS = 1000;
    /** The current use of CPU is a moving average over this time. */
    private static final double CPU_WINDOW_NANOS = 10e9;

    /** A resource that users share. */
    public enum Item {
        CONNECTIONS,
        SEARCHES,
        WORKER_CALLS,
        BACKGROUND_TASKS,
        THREADS,
        SCROLLS,
        POINTS_IN_TIME,
        QUERY_READERS,
        REQUEST_BYTES,
        BODY_BYTES,
        WRITE_BYTES,
        SPILL_BYTES,
        SHARDS,
        SHARD_BYTES,
        STATE_BYTES,
        CODE_BYTES;

        /** The name in statistics and metrics. */
        public String label() {
            return LowerCase.of(name());
        }

        /** Whether the share of memory of a group applies. */
        private boolean isMemory() {
            return this == REQUEST_BYTES || this == BODY_BYTES || this == WRITE_BYTES;
        }
    }

    private final Map<FairShare, Item> shares = new ConcurrentHashMap<>();
    private final Map<String, Counters> counters = new ConcurrentHashMap<>();

    /**
     * Adds a resource, for the life of the ledger.
     *
     * @param limit for all users together; read at every reservation
     */
    public FairShare share(Item item, LongSupplier limit) {
        FairShare share = new FairShare(limit, item.isMemory(), user -> countRejection(user, item.isMemory()));
        shares.put(share, item);
        return share;
    }

    /** Counts a request that found no room. A {@link #share} counts its own. */
    public void countRejection(String user, boolean isForMemory) {
        Counters own = countersOf(user);
        own.rejections.increment();
        own.memoryRejections.add(isForMemory ? 1 : 0);
    }

    /** Counts a search that has ended. */
    public void countSearch(String user, boolean isCancelled) {
        Counters own = countersOf(user);
        (isCancelled ? own.cancellations : own.completions).increment();
    }

    /** Counts CPU time that the user has just used. */
    public void addCpu(String user, long nanos) {
        countersOf(user).addCpu(nanos);
    }

    private Counters countersOf(String user) {
        Sender sender = Sender.of(user);
        Counters known = counters.get(sender.owner());
        if (known != null) {
            return known;
        }
        Sender counted = counters.size() < MAX_COUNTED_USERS ? sender : Sender.inGroup("", sender.groupId());
        return counters.computeIfAbsent(counted.owner(), _ -> new Counters());
    }

    /** One entry for each user of each group. */
    public List<WorkloadUsage> usage() {
        Map<String, WorkloadUsage.Builder> byOwner = new HashMap<>();
        counters.forEach((owner, own) -> own.writeTo(byOwner.computeIfAbsent(owner, Ledger::newUsage)));
        shares.forEach((share, item) -> share.held().forEach((owner, amount) -> {
            WorkloadUsage.Builder usage = byOwner.computeIfAbsent(owner, Ledger::newUsage);
            addHeld(usage, item.label(), amount);
            if (item == Item.REQUEST_BYTES) {
                usage.setMemory((double) amount / Math.max(1, share.limit()));
            }
        }));
        return byOwner.values().stream().map(WorkloadUsage.Builder::build).toList();
    }

    private static WorkloadUsage.Builder newUsage(String owner) {
        Sender sender = Sender.of(owner);
        return WorkloadUsage.newBuilder().setGroup(sender.groupId()).setUser(sender.user());
    }

    private static void addHeld(WorkloadUsage.Builder usage, String item, long amount) {
        usage.putHeld(item, usage.getHeldOrDefault(item, 0) + amount);
    }

    /** By the name of the group in statistics. These name no user and no token. The default group is always there. */
    public static SortedMap<String, List<WorkloadUsage>> byGroup(Collection<WorkloadUsage> entries) {
        SortedMap<String, List<WorkloadUsage>> groups = new TreeMap<>();
        groups.put(Sender.DEFAULT_GROUP, new ArrayList<>());
        for (WorkloadUsage usage : entries) {
            boolean isDefault = usage.getGroup().isEmpty() || usage.getGroup().startsWith(Sender.REMOTE_GROUP);
            groups.computeIfAbsent(isDefault ? Sender.DEFAULT_GROUP : usage.getGroup(), _ -> new ArrayList<>())
                    .add(usage);
        }
        return groups;
    }

    /** Adds up entries, also those of several processes. The result names no group and no user. */
    public static WorkloadUsage sum(Collection<WorkloadUsage> entries) {
        WorkloadUsage.Builder sum = WorkloadUsage.newBuilder();
        for (WorkloadUsage usage : entries) {
            usage.getHeldMap().forEach((item, amount) -> addHeld(sum, item, amount));
            sum.setCompletions(sum.getCompletions() + usage.getCompletions())
                    .setCancellations(sum.getCancellations() + usage.getCancellations())
                    .setRejections(sum.getRejections() + usage.getRejections())
                    .setMemoryRejections(sum.getMemoryRejections() + usage.getMemoryRejections())
                    .setCpuNanos(sum.getCpuNanos() + usage.getCpuNanos())
                    .setCpu(sum.getCpu() + usage.getCpu())
                    .setMemory(sum.getMemory() + usage.getMemory());
        }
        return sum.build();
    }

    private static final class Counters {
        private final LongAdder completions = new LongAdder();
        private final LongAdder cancellations = new LongAdder();
        private final LongAdder rejections = new LongAdder();
        private final LongAdder memoryRejections = new LongAdder();
        private long cpuNanos;
        private double recentCpuNanos;
        private long updated = System.nanoTime();

        synchronized void addCpu(long nanos) {
            long now = System.nanoTime();
            recentCpuNanos = recentCpuNanos * Math.exp((updated - now) / CPU_WINDOW_NANOS) + nanos;
            updated = now;
            cpuNanos += nanos;
        }

        synchronized void writeTo(WorkloadUsage.Builder usage) {
            addCpu(0);
            usage.setCompletions(completions.sum())
                    .setCancellations(cancellations.sum())
                    .setRejections(rejections.sum())
                    .setMemoryRejections(memoryRejections.sum())
                    .setCpuNanos(cpuNanos)
                    .setCpu(recentCpuNanos
                            / CPU_WINDOW_NANOS
                            / Runtime.getRuntime().availableProcessors());
        }
    }
}
