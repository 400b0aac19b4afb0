package io.diagon.memory;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A pool of threads with a bounded queue for each workload group. A free thread serves the group with the lowest load
 * in the {@link CpuScheduler}, and groups with equal loads take turns. So the wait of one group does not grow with the
 * tasks of another.
 *
 * <p>It is no {@code ThreadPoolExecutor}, because a thread with a lowered priority has to end without starting its
 * successor. Threads also end after an idle minute. Thread-safe.
 */
public final class FairExecutor implements Executor, AutoCloseable {
    private final int threads;
    private final int maxThreads;
    private final int capacity;
    private final @Nullable Scheduling scheduling;
    private final ThreadFactory factory;
    /** An empty element ends the thread that takes it. */
    private final SynchronousQueue<Optional<Job>> idle = new SynchronousQueue<>();

    private final CountDownLatch terminated = new CountDownLatch(1);
    /** Those with jobs, in the order of their turns. */
    private final LinkedHashMap<String, Group> groups = new LinkedHashMap<>();

    private final AtomicInteger queued = new AtomicInteger();
    private int active;
    private long completed;
    private volatile boolean isShutdown;

    /**
     * Makes the tasks those of the {@link CpuScheduler}.
     *
     * @param lowersLongTasks whether a task gets a low priority after 50 ms of CPU
     * @param onCpu gets the CPU time of each user
     */
    public record Scheduling(boolean lowersLongTasks, ObjLongConsumer<String> onCpu) {}

    /** A task that may pass the long tasks of its own group, unless one of them has the same shape. */
    public interface Shaped extends Runnable {
        /** Is equal for tasks that probably take equally long. */
        long shape();
    }

    /** A task of the node itself. It waits in the queue of its group, but the group's share does not refuse it. */
    public interface Internal extends Runnable {}

    private record Group(String name, Deque<Job> waiting, List<Job> running) {}

    private final class Job implements CpuScheduler.Listener {
        private final String user = CurrentUser.name();
        private final String group = Sender.of(user).group();
        private final Runnable task;
        private final long shape;
        private volatile boolean isLong;
        /** It has the shape of a long job beside it, so it starts with a low priority. */
        private boolean isLikelyLong;

        Job(Runnable task) {
            this.task = task;
            this.shape = task instanceof Shaped shaped ? shaped.shape() : 0;
        }

        void run() {
            if (isLikelyLong) {
                KernelThread.current().lowerPriority();
            }
            try {
                CurrentUser.run(user, scheduling == null ? task : () -> CpuScheduler.run(this, task));
            } catch (RuntimeException | Error failure) {
                Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), failure);
            }
        }

        @Override
        public void onCpu(long nanos) {
            Objects.requireNonNull(scheduling).onCpu().accept(user, nanos);
        }

        @Override
        public void onLong(KernelThread thread) {
            if (Objects.requireNonNull(scheduling).lowersLongTasks()) {
                isLong = true;
                thread.lowerPriority();
                startWaiting();
            }
        }
    }

    public FairExecutor(int threads, int capacity, ThreadFactory factory) {
        this(threads, 0, capacity, null, factory);
    }

    /**
     * @param threads that one group may use
     * @param spareThreads serve further groups, and tasks that pass long ones
     * @param capacity of all queues together
     */
    public FairExecutor(
            int threads, int spareThreads, int capacity, @Nullable Scheduling scheduling, ThreadFactory factory) {
        this.threads = threads;
        this.maxThreads = threads + spareThreads;
        this.capacity = capacity;
        this.scheduling = scheduling;
        this.factory = factory;
    }

    /** @throws RejectedExecutionException if the queue is full, or the group has more than its share of it */
    @Override
    public void execute(Runnable task) {
        Job job = new Job(task);
        Job next;
        synchronized (this) {
            Group own = groups.get(job.group);
            int held = own == null || job.group.isEmpty() || task instanceof Internal ? 0 : own.waiting.size();
            if (isShutdown || !FairShare.allows(held, capacity - queued.get() - 1L)) {
                throw new RejectedExecutionException();
            }
            groupOf(job).waiting.add(job);
            queued.incrementAndGet();
            next = take();
        }
        if (next != null) {
            start(next);
        }
    }

    private Group groupOf(Job job) {
        return groups.computeIfAbsent(job.group, name -> new Group(name, new ArrayDeque<>(), new ArrayList<>()));
    }

    /** Counts the next job as running. Null: none may start now. */
    private synchronized @Nullable Job take() {
        if (active == maxThreads) {
            return null;
        }
        Job next = null;
        for (Group group : groups.values()) {
            if (next == null || CpuScheduler.load(group.name) < CpuScheduler.load(next.group)) {
                Job own = nextOf(group);
                next = own == null ? next : own;
            }
        }
        if (next != null) {
            Group group = groupOf(next);
            group.waiting.remove(next);
            for (Job other : group.running) {
                next.isLikelyLong |= other.isLong && other.shape == next.shape && next.task instanceof Shaped;
            }
            group.running.add(next);
            groups.putLast(group.name, group);
            queued.decrementAndGet();
            active++;
        }
        return next;
    }

    private @Nullable Job nextOf(Group group) {
        if (group.running.size() < threads) {
            return group.waiting.peek();
        }
        Set<Long> longShapes = new HashSet<>();
        for (Job job : group.running) {
            if (job.isLong) {
                longShapes.add(job.shape);
            }
        }
        return longShapes.isEmpty() || group.running.size() >= 2 * threads
                ? null
                : group.waiting.stream()
                        .filter(job -> !longShapes.contains(job.shape))
                        .findFirst()
                        .orElse(null);
    }

    private void startWaiting() {
        Stream.generate(this::take).takeWhile(Objects::nonNull).toList().forEach(this::start);
    }

    private void start(Job job) {
        if (!idle.offer(Optional.of(job))) {
            CpuScheduler.atNormalPriority(() -> startThread(job));
        }
    }

    private void startThread(Job job) {
        try {
            AtomicReference<@Nullable Job> first = new AtomicReference<>(job); // an idle thread keeps no request
            factory.newThread(() -> work(first.getAndSet(null))).start();
        } catch (OutOfMemoryError tooManyThreads) {
            synchronized (this) { // the job gets the next free thread
                groupOf(job).running.remove(job);
                groupOf(job).waiting.addFirst(job);
                queued.incrementAndGet();
                active--;
            }
        }
    }

    private void work(@Nullable Job job) {
        while (job != null) {
            job.run();
            var _ = Thread.interrupted(); // the next task is not cancelled
            if (job.isLong || job.isLikelyLong) {
                finish(job);
                startWaiting();
                return;
            }
            job = finishAndTake(job);
            if (job == null) {
                job = awaitJob();
            }
        }
    }

    private synchronized @Nullable Job finishAndTake(Job job) {
        finish(job);
        return take();
    }

    private synchronized void finish(Job job) {
        Group group = groupOf(job);
        group.running.remove(job);
        active--;
        completed++;
        if (group.running.isEmpty() && group.waiting.isEmpty()) {
            groups.remove(group.name);
        }
        if (isShutdown && groups.isEmpty()) {
            terminated.countDown();
        }
    }

    private @Nullable Job awaitJob() {
        try {
            return isShutdown
                    ? null
                    : Objects.requireNonNullElse(idle.poll(1, TimeUnit.MINUTES), Optional.<Job>empty())
                            .orElse(null);
        } catch (InterruptedException _) {
            return null;
        }
    }

    /** Takes these tasks out of the queues and returns them. They do not run. The test runs under the pool's lock. */
    public synchronized List<Runnable> removeWaiting(Predicate<Runnable> test) {
        List<Runnable> removed = new ArrayList<>();
        for (Group group : groups.values()) {
            group.waiting.removeIf(job -> test.test(job.task) && removed.add(job.task));
        }
        groups.values().removeIf(group -> group.running.isEmpty() && group.waiting.isEmpty());
        queued.addAndGet(-removed.size());
        return removed;
    }

    /** The configured size, without spare threads. */
    public int threads() {
        return threads;
    }

    /** The number of tasks that wait for a thread. */
    public int queued() {
        return queued.get();
    }

    /** The number of tasks that have a thread. */
    public synchronized int active() {
        return active;
    }

    /** The number of tasks that have ended. */
    public synchronized long completed() {
        return completed;
    }

    /** Rejects new tasks. Those that wait still run. */
    public synchronized void shutdown() {
        isShutdown = true;
        while (idle.offer(Optional.empty())) {}
        if (groups.isEmpty()) {
            terminated.countDown();
        }
    }

    /** Waits this long for all tasks, and then drops those that have not started. */
    public void close(Duration limit) throws InterruptedException {
        shutdown();
        if (!terminated.await(limit.toNanos(), TimeUnit.NANOSECONDS)) {
            removeWaiting(_ -> true);
        }
    }

    /** Waits for all tasks. */
    @Override
    public void close() {
        shutdown();
        Uninterruptibles.awaitUninterruptibly(terminated);
    }
}
