package io.diagon.coordinator.core.tasks;

import com.google.common.base.Throwables;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.FairShare;
import io.diagon.memory.Ledger;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.worker.WorkerTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/** The tasks that run in this process. Thread-safe. */
public final class TaskRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(TaskRegistry.class);
    private static final int MAX_BACKGROUND_TASKS = 100;
    /** For the parts of all tasks. Each task also has the thread of its request. */
    private static final int MAX_THREADS = 64;

    /** Each life of a worker has its own range of numbers. */
    private static final long NUMBERS_PER_PROCESS = 1_000_000_000_000L;
    /** The CPU time in which a cancelled task must end by itself. */
    private static final Duration GRACE = Duration.ofSeconds(1);
    /** A run by query finishes its pages first. */
    private static final Duration GRACE_OF_BATCHES = Duration.ofSeconds(10);

    private final String node;
    private final AtomicLong lastNumber = new AtomicLong();
    private final Map<Long, Task> running = new ConcurrentHashMap<>();
    /** In a worker. A running task with the same number takes the place of its request. */
    private final Map<RequestScope, Task> forwarded = new ConcurrentHashMap<>();

    private volatile Supplier<Stream<Task>> small = Stream::empty;

    private final Ledger ledger;
    private final FairShare background;
    private final FairShare threads;

    /**
     * A request that has no task of its own.
     *
     * @param opaqueId its header {@code X-Opaque-Id}; null: none
     */
    public record Request(
            String action,
            Supplier<String> description,
            @Nullable String opaqueId) {}

    /**
     * @param node the id of this coordinator
     * @param worker the number of this worker; 0 in the front
     */
    public TaskRegistry(String node, int worker, Ledger ledger) {
        lastNumber.set(worker * NUMBERS_PER_PROCESS);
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
        RequestScope.current().onOwnTask();
        long now = System.currentTimeMillis();
        LongFunction<Task> create =
                number -> new Task(node, number, action, description, status, MDC.get("opaque_id"), parent, now);
        if (parent != null || !(RequestScope.current() instanceof WorkerTask scope)) {
            return add(create.apply(lastNumber.incrementAndGet()));
        }
        Task request = forwarded.get(scope);
        Task first = request == null ? null : create.apply(request.number());
        Task task = first != null && running.putIfAbsent(first.number(), first) == null
                ? first
                : add(create.apply(lastNumber.incrementAndGet()));
        task.setRequest(scope);
        Duration grace = status instanceof Task.Throttled ? GRACE_OF_BATCHES : GRACE;
        task.onCancelByUser(() -> scope.cancelUnless(() -> !task.equals(running.get(task.number())), grace));
        return task;
    }

    private Task add(Task task) {
        running.put(task.number(), task);
        return task;
    }

    /** The front lists a request while the work passes it to a worker. */
    public <T> T callInWorker(Request request, Runnable cancel, Function<Task, T> work) {
        Task task = newTask(lastNumber.incrementAndGet(), request, System.currentTimeMillis());
        task.onCancelByUser(cancel);
        return call(add(task), work);
    }

    /** A worker lists a request under its number in the front, until the memory is closed. */
    public void registerForwarded(long number, Request request, WorkerTask scope, RequestMemory memory) {
        Task task = newTask(number, request, System.currentTimeMillis());
        task.setRequest(scope);
        scope.onCancel(task.cancellation()::cancel);
        scope.onCpu(nanos -> ledger.addCpu(memory.user(), nanos));
        forwarded.put(scope, task);
        memory.onClose(() -> forwarded.remove(scope));
    }

    /** The front lists its small requests only when somebody asks. */
    public void listSmallRequests(Supplier<Stream<Task>> requests) {
        small = requests;
    }

    /** For {@link #listSmallRequests}. As in OpenSearch, users cannot cancel it. */
    public Task newSmallTask(Request request, long startNanos) {
        long elapsed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        return newTask(lastNumber.incrementAndGet(), request, System.currentTimeMillis() - elapsed)
                .notCancellable();
    }

    private Task newTask(long number, Request request, long start) {
        return new Task(node, number, request.action, request.description, _ -> {}, request.opaqueId, null, start);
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

    /** The requests in this process that have no task of their own now. This process does not cancel them. */
    public List<Task> otherRequests() {
        return Stream.concat(forwarded.values().stream(), small.get())
                .filter(task -> !running.containsKey(task.number()))
                .toList();
    }
}
