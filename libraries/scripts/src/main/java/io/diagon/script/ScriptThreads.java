package io.diagon.script;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.FairExecutor;
import io.diagon.memory.RequestScope;
import io.diagon.memory.ThreadPoolStats;
import io.diagon.script.sandbox.Sandbox;
import io.diagon.script.sandbox.SandboxThread;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Runs scripts and pipelines on a few threads. Each has a {@link Sandbox}, and the users share them fairly.
 */
public final class ScriptThreads implements AutoCloseable {
    private static final int MAX_WAITING = 1000;
    /** For other users, while the tasks of one user hold all threads. */
    private static final int SPARE_THREADS = 4;

    private final String name;
    private final FairExecutor threads;

    private final Scripts scripts;
    private final Duration maxTime;
    private final LongAdder rejected = new LongAdder();

    /** @param maxTime for the scripts of a task, with the time that it waits */
    public ScriptThreads(String name, int count, Duration maxTime, Scripts scripts) {
        this.name = name;
        this.scripts = scripts;
        this.maxTime = maxTime;
        threads = new FairExecutor(
                count,
                SPARE_THREADS,
                MAX_WAITING,
                new FairExecutor.Scheduling(false, (_, _) -> {}),
                SandboxThread.factory(name + "-"));
    }

    /** The same instance that {@link #call} passes to its tasks. */
    public Scripts scripts() {
        return scripts;
    }

    /**
     * Runs the task and waits for it.
     *
     * @throws SearchException REJECTED_EXECUTION if too many requests wait already
     */
    public <T> T call(Function<Scripts, T> task) {
        RequestScope request = RequestScope.current();
        request.requireWorker();
        BooleanSupplier isLate = Sandbox.after(maxTime);
        BooleanSupplier isOverdue = () -> request.isCancelled() || isLate.getAsBoolean();
        FutureTask<T> running = new FutureTask<>(() -> Sandbox.until(isOverdue, () -> {
            Sandbox.checkDeadline();
            return task.apply(scripts);
        }));
        try {
            threads.execute(() -> request.run(running));
        } catch (RejectedExecutionException full) {
            rejected.increment();
            throw new SearchException(
                    ErrorCode.REJECTED_EXECUTION,
                    "too many requests wait for their scripts or pipelines, limit [" + MAX_WAITING + "]");
        }
        try {
            return running.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof StackOverflowError deep) {
                throw deep;
            }
            throw failed.getCause() instanceof RuntimeException failure
                    ? failure
                    : new IllegalStateException(failed.getCause());
        } catch (InterruptedException interrupted) {
            running.cancel(false);
            Thread.currentThread().interrupt();
            throw new SearchException(ErrorCode.TASK_CANCELLED, "interrupted while waiting for scripts", interrupted);
        }
    }

    /** Takes a new sample at each call. */
    public ThreadPoolStats stats() {
        return new ThreadPoolStats(
                name,
                false,
                threads.threads(),
                MAX_WAITING,
                threads.queued(),
                threads.active(),
                rejected.sum(),
                threads.completed());
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
