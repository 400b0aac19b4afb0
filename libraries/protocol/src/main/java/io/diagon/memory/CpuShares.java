package io.diagon.memory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides which tasks pause, so that busy groups get CPU by their weights. The <em>load</em> of a group is its recent
 * CPU time, divided by its weight. The groups take the processors in the order of their loads, and tasks without a
 * processor pause. So the loads become equal, and no task pauses while a processor is free.
 *
 * <p>Only {@link #load} is thread-safe.
 */
final class CpuShares<T extends CpuShares.Task> {
    /**
     * CPU time fades to 1/e in this time. A longer one is more exact for tasks that cannot pause, but pauses others for
     * longer.
     */
    private static final double WINDOW_NANOS = 500e6;

    /**
     * A shorter task never pauses while its group asks for less than its share. So bursts of others do not delay
     * it.
     */
    private static final long SHORT_NANOS = 5_000_000;

    private static final double FORGOTTEN_NANOS = 10_000;

    private final int processors;
    private final Map<String, Group> groups = new ConcurrentHashMap<>();
    /** Those with tasks. */
    private final List<Group> active = new ArrayList<>();

    private boolean hasPaused;

    /** The work of one thread. */
    static class Task {
        final Sender sender;
        long cpuNanos;
        /** Whether it would compute if it were not paused. */
        volatile boolean wantsCpu = true;

        volatile boolean isPaused;

        Task(Sender sender) {
            this.sender = sender;
        }

        void onResume() {}
    }

    private final class Group {
        private final List<T> tasks = new ArrayList<>();
        private volatile double weight = Sender.DEFAULT_CPU;
        private volatile double recentNanos;
        /** Like the recent CPU time, but with the time that its tasks have waited for a processor. */
        private double demandNanos;

        double load() {
            return recentNanos / weight;
        }

        void update(double factor, long addedNanos) {
            double before = recentNanos;
            recentNanos = before * factor + addedNanos;
        }
    }

    CpuShares(int processors) {
        this.processors = processors;
    }

    double load(String group) {
        Group known = groups.get(group);
        return known == null ? 0 : known.load();
    }

    boolean isEmpty() {
        return groups.isEmpty();
    }

    List<T> tasks() {
        return active.stream().flatMap(group -> group.tasks.stream()).toList();
    }

    private Group groupOf(T task) {
        return groups.computeIfAbsent(task.sender.group(), _ -> new Group());
    }

    void add(T task) {
        Group group = groupOf(task);
        group.weight = task.sender.cpu();
        if (group.tasks.isEmpty()) {
            active.add(group);
        }
        group.tasks.add(task);
        assign();
    }

    void remove(T task) {
        Group group = groupOf(task);
        group.tasks.remove(task);
        if (group.tasks.isEmpty()) {
            active.remove(group);
        }
        assign();
    }

    /** Counts the CPU time of the task up to this total, and returns the new part. */
    long charge(T task, long totalNanos) {
        long added = Math.max(0, totalNanos - task.cpuNanos);
        task.cpuNanos += added;
        groupOf(task).update(1, added);
        return added;
    }

    void advance(long elapsedNanos) {
        double factor = Math.exp(-elapsedNanos / WINDOW_NANOS);
        for (Group group : groups.values()) {
            group.update(factor, 0);
            group.demandNanos = group.demandNanos * factor
                    + (1 - factor)
                            * WINDOW_NANOS
                            * group.tasks.stream().filter(task -> task.wantsCpu).count();
        }
        groups.values().removeIf(group -> group.tasks.isEmpty() && group.recentNanos < FORGOTTEN_NANOS);
        assign();
    }

    private void assign() {
        if (active.size() < 2 && !hasPaused) {
            return;
        }
        hasPaused = false;
        active.sort(Comparator.comparingDouble(Group::load));
        double weights = 0;
        for (Group group : active) {
            weights += group.weight;
        }
        int free = processors;
        for (Group group : active) {
            boolean isFirst = free == processors; // the kernel shares the processors within it
            boolean asksLittle = group.demandNanos < processors * WINDOW_NANOS * group.weight / weights;
            group.tasks.sort(Comparator.comparingLong(task -> task.cpuNanos));
            for (T task : group.tasks) {
                boolean lacksProcessor = task.wantsCpu && --free < 0;
                setPaused(task, lacksProcessor && !isFirst && !(asksLittle && task.cpuNanos < SHORT_NANOS));
            }
        }
    }

    private void setPaused(T task, boolean isPaused) {
        boolean resumes = task.isPaused && !isPaused;
        task.isPaused = isPaused;
        hasPaused |= isPaused;
        if (resumes) {
            task.onResume();
        }
    }
}
