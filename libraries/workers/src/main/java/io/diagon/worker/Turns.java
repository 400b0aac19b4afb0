package io.diagon.worker;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.diagon.memory.CpuScheduler;
import io.diagon.memory.Sender;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Starts at most four computing requests for each core, which bounds their memory. A request that waits for a node or a
 * client does not count, so slow clients cannot hold all turns. Each group may always start one for each core, so that
 * the {@link CpuScheduler} can give it its share. Thread-safe.
 */
final class Turns {
    private static final int CORES = Runtime.getRuntime().availableProcessors();
    private static final int LIMIT = 4 * CORES;
    /** The kernel may leave a runnable thread without CPU for this long. */
    private static final long COMPUTING_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** When each task was last seen computing. */
    private final Map<WorkerTask, Long> computing = new HashMap<>();

    private final Map<WorkerTask, CompletableFuture<Boolean>> waiting = new LinkedHashMap<>();

    /** Returns early if the task is cancelled. */
    void await(WorkerTask task) {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        synchronized (this) {
            waiting.put(task, turn);
            admit();
        }
        if (!turn.isDone()) {
            task.onCancel(() -> turn.complete(false));
            turn.join();
        }
    }

    /** @param busy the tasks that have used CPU since the last call and still run, or are paused */
    synchronized void update(List<WorkerTask> busy) {
        long now = System.nanoTime();
        busy.stream().filter(task -> !waiting.containsKey(task)).forEach(task -> computing.put(task, now));
        computing.values().removeIf(seen -> now - seen > COMPUTING_NANOS);
        admit();
    }

    synchronized void remove(WorkerTask task) {
        waiting.remove(task);
        computing.remove(task);
        admit();
    }

    private static String groupOf(WorkerTask task) {
        return Sender.of(task.header().getUser()).group();
    }

    private void admit() {
        while (!waiting.isEmpty()) {
            Multiset<String> groups = HashMultiset.create();
            computing.keySet().forEach(task -> groups.add(groupOf(task)));
            WorkerTask next =
                    Collections.min(waiting.keySet(), Comparator.comparingInt(task -> groups.count(groupOf(task))));
            if (computing.size() >= LIMIT && groups.count(groupOf(next)) >= CORES) {
                return;
            }
            computing.put(next, System.nanoTime());
            Objects.requireNonNull(waiting.remove(next)).complete(true);
        }
    }
}
