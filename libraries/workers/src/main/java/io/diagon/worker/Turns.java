package io.diagon.worker;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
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
 * Lets at most four requests for each core compute, and lets users take turns. A request that waits for a node or a
 * client does not count, so slow clients cannot hold all turns. A user without a computing request never waits.
 * Thread-safe.
 */
final class Turns {
    private static final int LIMIT = 4 * Runtime.getRuntime().availableProcessors();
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

    /** @param busy the tasks that have used CPU since the last call */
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

    private void admit() {
        while (!waiting.isEmpty()) {
            Multiset<String> users = HashMultiset.create();
            computing.keySet().forEach(task -> users.add(task.header().getUser()));
            WorkerTask next = Collections.min(
                    waiting.keySet(),
                    Comparator.comparingInt(task -> users.count(task.header().getUser())));
            if (computing.size() >= LIMIT && users.contains(next.header().getUser())) {
                return;
            }
            computing.put(next, System.nanoTime());
            Objects.requireNonNull(waiting.remove(next)).complete(true);
        }
    }
}
