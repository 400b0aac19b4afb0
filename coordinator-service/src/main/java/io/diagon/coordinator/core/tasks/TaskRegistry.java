package io.diagon.coordinator.core.tasks;

import com.google.common.base.Throwables;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.FairShare;
import io.diagon.memory.Ledger;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/** The tasks that run on this coordinator. Thread-safe. */
public final class TaskRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(TaskRegistry.class);
    private static final int MAX_BACKGROUND_TASKS = 100;
    /** For the parts of all tasks. Each task also has the thread of its request. */
    private static final int MAX_THREADS = 64;

    private final String node;
    private final AtomicLong lastNumber = new AtomicLong();
    private final Map<Long, Task> running = new ConcurrentHashMap<>();
    private final Ledger ledger;
    private final FairShare background;
    private final FairShare threads;

    /** @param node the id of this coordinator */
    public TaskRegistry(String node, Ledger ledger) {
        this.node = node;
        this.ledger = ledger;
        this.background = ledger.share(Ledger.Item.BACKGROUND_TASKS, () -> MAX_BACKGROUND_TASKS);
        this.threads = ledger.share(Ledger.Item.THREADS, () -> MAX_THREADS);
    }

    Ledger ledger() {
        return ledger;
    }

    /**
     * Runs the work on this thread, and at the same time on the further threads that the user can get. Waits for all.
     *
     * @param wanted the most threads, with this one
     * @param work gets the number of threads
     */
    public void runInParallel(int wanted, IntConsumer work) {
        String user = CurrentUser.name();
        int further = threads.acquireUpTo(user, wanted - 1);
        List<Future<?>> started = new ArrayList<>();
        try (ExecutorService executor = CurrentUser.threadPerTask()) {
            for (int i = 0; i < further; i++) {
                started.add(executor.submit(() -> work.accept(further + 1)));
            }
            work.accept(further + 1);
        } finally {
            threads.release(user, further);
        }
        for (Future<?> thread : started) {
            if (thread.state() == Future.State.FAILED) {
                Throwables.throwIfUnchecked(thread.exceptionNow());
            }
        }
    }

    /** The node id of this coordinator. */
    public String node() {
        return node;
    }

    /** Runs a task on the calling thread. */
    public <T> T call(String action, String description, Task.Status status, Function<Task, T> work) {
        return call(register(action, () -> description, status, null), work);
    }

    /** Runs a part of a task, as a task of its own, on the calling thread. */
    public void runPart(Task parent, String description, Task.Status status, Consumer<Task> work) {
        run(register(parent.action(), () -> description, status, parent), work);
    }

    /** Starts a task and returns without waiting for it. */
    public Task start(String action, String description, Task.Status status, Consumer<Task> work) {
        String user = CurrentUser.name();
        if (!background.tryAcquire(user, 1)) {
            throw new SearchException(
                    ErrorCode.REJECTED_EXECUTION,
                    "too many tasks run in the background, the maximum is [" + MAX_BACKGROUND_TASKS + "]"
                            + FairShare.describeShare(user));
        }
        Task task = register(action, () -> description, status, null);
        RequestScope.current()
                .newThread(CurrentUser.bound(() -> {
                    try {
                        run(task, work);
                    } catch (RuntimeException failure) {
                        LOG.error("task failed [{}] [{}]", task.id(), action, failure);
                    } finally {
                        background.release(user, 1);
                    }
                }))
                .start();
        return task;
    }

    /**
     * Lists a request as a task until it is answered. It is cancelled when its client goes.
     *
     * @param parent the task that the request is a part of; null: none
     */
    public Task register(String action, Supplier<String> description, RequestMemory memory, @Nullable Task parent) {
        Task task = register(action, description, json -> {}, parent);
        task.track(memory);
        memory.onAbandon(task.cancellation()::cancel);
        memory.onClose(() -> running.remove(task.number()));
        return task;
    }

    private Task register(String action, Supplier<String> description, Task.Status status, @Nullable Task parent) {
        long number = lastNumber.incrementAndGet();
        long now = System.currentTimeMillis();
        Task task = new Task(node, number, action, description, status, MDC.get("opaque_id"), parent, now);
        running.put(number, task);
        return task;
    }

    private void run(Task task, Consumer<Task> work) {
        call(task, _ -> {
            work.accept(task);
            return task;
        });
    }

    private <T> T call(Task task, Function<Task, T> work) {
        try {
            return work.apply(task);
        } finally {
            running.remove(task.number());
        }
    }

    /** A snapshot of the running tasks, in the order of their numbers. */
    public List<Task> all() {
        return running.values().stream()
                .sorted(Comparator.comparingLong(Task::number))
                .toList();
    }

    /** Null if the task does not run here, or has ended. */
    public @Nullable Task find(String id) {
        return running.values().stream()
                .filter(task -> task.id().equals(id))
                .findFirst()
                .orElse(null);
    }
}
