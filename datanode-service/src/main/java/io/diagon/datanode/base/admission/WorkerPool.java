package io.diagon.datanode.base.admission;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CpuScheduler;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.FairExecutor;
import io.diagon.memory.FairShare;
import io.diagon.memory.Ledger;
import io.diagon.script.sandbox.SandboxThread;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A limited number of platform threads with a bounded queue, for native calls: these would pin the carrier of a virtual
 * thread. The threads are never interrupted.
 */
public final class WorkerPool implements AutoCloseable {
    /** The tasks beside a pool mostly wait for the disk or for replicas. */
    private static final int TASKS_BESIDE_A_THREAD = 4;
    /** The pool beside which the current thread runs a task. */
    private static final ScopedValue<WorkerPool> BESIDE = ScopedValue.newInstance();

    private final String name;
    private final int queueCapacity;
    private final FairExecutor executor;
    private final Ledger ledger;
    private final ExecutorService beside;
    private final Semaphore freeBeside;
    private final LongAdder completedBeside = new LongAdder();
    private final LongAdder activeBeside = new LongAdder();
    private final LongAdder rejected = new LongAdder();
    private WorkerPool remote = this;

    /** A pool for the node's own work. It has spare threads, so the shards of one owner cannot hold all. */
    public WorkerPool(String name, int threads, int queueCapacity) {
        this(name, threads, Math.ceilDiv(threads, 2), queueCapacity, null, new Ledger(), platformThreads(name));
    }

    /**
     * A pool for reads of users, in which long tasks get a low priority. Each workload group may use this many threads.
     */
    static WorkerPool forReads(String name, int threads, int queueCapacity, Ledger ledger) {
        return forUsers(name, threads, queueCapacity, true, ledger);
    }

    /** Like {@link #forReads}. Long tasks keep their priority, because other writes wait for their locks. */
    static WorkerPool forWrites(String name, int threads, int queueCapacity, Ledger ledger) {
        return forUsers(name, threads, queueCapacity, false, ledger);
    }

    private static WorkerPool forUsers(
            String name, int threads, int queueCapacity, boolean lowersLongTasks, Ledger ledger) {
        return new WorkerPool(
                name,
                threads,
                spareThreads(threads),
                queueCapacity,
                new FairExecutor.Scheduling(lowersLongTasks, ledger::addCpu),
                ledger,
                platformThreads(name));
    }

    /**
     * A pool whose threads may run the code of users. It has few spare threads, because each script may take much of
     * the heap.
     */
    public static WorkerPool sandboxed(String name, int threads, int queueCapacity, Ledger ledger) {
        return new WorkerPool(
                name,
                threads,
                Math.ceilDiv(threads, 2),
                queueCapacity,
                new FairExecutor.Scheduling(false, ledger::addCpu),
                ledger,
                SandboxThread.factory("diagon-" + name + "-"));
    }

    /** More would serve more busy groups at once, but each running task takes memory. */
    private static int spareThreads(int threads) {
        return 3 * threads;
    }

    private WorkerPool(
            String name,
            int threads,
            int spareThreads,
            int queueCapacity,
            FairExecutor.@Nullable Scheduling scheduling,
            Ledger ledger,
            ThreadFactory factory) {
        this.name = name;
        this.queueCapacity = queueCapacity;
        this.ledger = ledger;
        this.executor = new FairExecutor(threads, spareThreads, queueCapacity, scheduling, factory);
        this.beside = Executors.newCachedThreadPool(factory);
        this.freeBeside = new Semaphore(TASKS_BESIDE_A_THREAD * threads);
    }

    private static ThreadFactory platformThreads(String name) {
        return Thread.ofPlatform()
                .name("diagon-" + name + "-", 0)
                .stackSize(SandboxThread.STACK_BYTES)
                .daemon()
                .factory();
    }

    /** Sets the pool of {@link #orRemote}, before this one is shared. */
    WorkerPool withRemote(WorkerPool pool) {
        remote = pool;
        return this;
    }

    /**
     * Work that may wait for a repository runs in a pool with many threads. So a slow bucket does not delay the work on
     * other shards.
     */
    public WorkerPool orRemote(boolean mayWait) {
        return mayWait ? remote : this;
    }

    /**
     * Queues the task for the current user. Fails with {@code REJECTED_EXECUTION} if the queue, or the share of the
     * user, is full.
     */
    public void execute(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException full) {
            rejected.increment();
            ledger.countRejection(CurrentUser.name(), false);
            throw new SearchException(
                    ErrorCode.REJECTED_EXECUTION,
                    "queue of pool [" + name + "] is full, capacity [" + queueCapacity + "]");
        }
    }

    /**
     * Runs a small task that may block on a further platform thread, which also runs its {@link #call}s. On a virtual
     * thread, a single write cost 16 wake-ups instead of 7.
     *
     * @param otherwise gets the task if too many such tasks run
     */
    public void executeBeside(Runnable task, Executor otherwise) {
        if (!freeBeside.tryAcquire()) {
            otherwise.execute(task);
            return;
        }
        beside.execute(() -> {
            try {
                ScopedValue.where(BESIDE, this).run(task);
            } finally {
                freeBeside.release();
            }
        });
    }

    /**
     * Runs the work on a thread of the pool and waits for it. The caller is a virtual thread. An interrupt does not end
     * the wait, because the work continues.
     */
    public <T> T call(Supplier<T> work) {
        return call(work, this::execute);
    }

    private <T> T call(Supplier<T> work, Executor queue) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                result.complete(work.get());
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        };
        if (BESIDE.isBound() && BESIDE.get() == this) {
            activeBeside.increment();
            String user = CurrentUser.name();
            CpuScheduler.run(nanos -> ledger.addCpu(user, nanos), task);
            activeBeside.decrement();
            completedBeside.increment();
        } else {
            queue.execute(task);
        }
        try {
            return result.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new SearchException(ErrorCode.INTERNAL, "unexpected failure [" + e.getCause() + "]", e);
        }
    }

    /** Like {@link #call}. */
    public void run(Runnable work) {
        call(() -> {
            work.run();
            return work;
        });
    }

    /**
     * Like {@link #call}, for work on a shard of this owner. Without a current user, it waits in the owner's queue. In
     * a common queue, the long work of one owner would delay the shards of all others.
     */
    public <T> T callFor(String owner, Supplier<T> work) {
        return CurrentUser.name().equals(FairShare.NO_USER)
                ? call(work, CurrentUser.inQueueOf(owner, task -> execute((FairExecutor.Internal) task::run)))
                : call(work);
    }

    /** Like {@link #callFor}. */
    public void runFor(String owner, Runnable work) {
        callFor(owner, () -> {
            work.run();
            return work;
        });
    }

    /** Counts work of the current user that ran outside this pool: on an event loop, or in the worker. */
    public void countCpu(long nanos) {
        ledger.addCpu(CurrentUser.name(), nanos);
    }

    /** The name in metrics and rejection messages, such as {@code search}. */
    public String name() {
        return name;
    }

    /** The configured size, without spare threads. */
    public int threads() {
        return executor.threads();
    }

    /** The number of tasks that may wait. Further ones fail with {@code REJECTED_EXECUTION}. */
    public int queueCapacity() {
        return queueCapacity;
    }

    /** The number of tasks that wait for a thread now. */
    public int queued() {
        return executor.queued();
    }

    /** See {@link FairExecutor#removeWaiting}. */
    public List<Runnable> removeWaiting(Predicate<Runnable> test) {
        return executor.removeWaiting(test);
    }

    /** The approximate number of threads that run a task now. */
    public int active() {
        return executor.active() + activeBeside.intValue();
    }

    /** The number of tasks since the start that found the queue full or the pool closed. */
    public long rejected() {
        return rejected.sum();
    }

    /** The approximate number of tasks that have ended since the start. */
    public long completed() {
        return executor.completed() + completedBeside.sum();
    }

    /** Waits up to 10 seconds for queued tasks, and as long for the tasks beside the pool. */
    @Override
    public void close() {
        beside.shutdown();

        try {
            executor.close(Duration.ofSeconds(10));
            var _ = beside.awaitTermination(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
