package io.diagon.master.state;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureGate;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.state.Decision.Decider;
import io.diagon.metrics.LatencyBuckets;
import io.diagon.protocol.cluster.PendingTask;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.protocol.record.RecordBatch;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Executes cluster commands one at a time on a single thread: decide on the current state, replicate the records,
 * answer. So no command decides on a state that another command is about to change.
 */
public final class CommandQueue implements AutoCloseable {
    private static final int CAPACITY = 1000;
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);

    private final ReplicatedLog raft;
    private final Timer succeeded;
    private final Timer failed;
    private final ThreadPoolExecutor executor;
    private final AtomicLong lastOrder = new AtomicLong();
    private final Map<Long, Submitted> unfinished = new ConcurrentSkipListMap<>();
    private volatile long executingOrder;

    private record Submitted(String source, long nanoTime) {}

    public CommandQueue(ReplicatedLog raft, MeterRegistry registry) {
        this.raft = raft;
        this.succeeded = timer(registry, "done");
        this.failed = timer(registry, "failed");
        this.executor = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(CAPACITY),
                Thread.ofPlatform().name("cluster-commands").daemon().factory());
    }

    private static Timer timer(MeterRegistry registry, String outcome) {
        return Timer.builder("diagon.cluster.command")
                .description("time to decide and replicate a cluster command, without its time in the queue")
                .tag("outcome", outcome)
                .serviceLevelObjectives(LatencyBuckets.waited())
                .register(registry);
    }

    /** The number of queued commands, without the running one. */
    public int pending() {
        return executor.getQueue().size();
    }

    /** The command that is executed now and those that wait, the oldest first. */
    public List<PendingTask> pendingTasks() {
        List<PendingTask> tasks = new ArrayList<>();
        unfinished.forEach((order, command) -> tasks.add(PendingTask.newBuilder()
                .setInsertOrder(order)
                .setSource(command.source())
                .setTimeInQueueMillis(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - command.nanoTime()))
                .setExecuting(order == executingOrder)
                .build()));
        return tasks;
    }

    /**
     * Executes the command and returns the state after it.
     *
     * @param source the kind of command, for {@link #pendingTasks}
     */
    public ClusterState execute(String source, Decider decider, Duration timeout) {
        try {
            return submit(source, decider).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof SearchException exception) {
                throw exception;
            }
            throw new SearchException(ErrorCode.INTERNAL, "command failed [" + failure.getCause() + "]", failure);
        } catch (TimeoutException late) {
            throw new SearchException(
                    ErrorCode.PROCESS_CLUSTER_EVENT_TIMEOUT,
                    "failed to process cluster event within [" + timeout + "]",
                    late);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new SearchException(ErrorCode.TASK_CANCELLED, "interrupted", interrupted);
        }
    }

    CompletableFuture<ClusterState> submit(String source, Decider decider) {
        CompletableFuture<ClusterState> answer = new CompletableFuture<>();
        long order = lastOrder.incrementAndGet();
        unfinished.put(order, new Submitted(source, System.nanoTime()));
        try {
            executor.execute(() -> {
                executingOrder = order;
                long start = System.nanoTime();
                boolean success = false;
                try {
                    ClusterState after = decideAndReplicate(decider);
                    success = true;
                    answer.complete(after);
                } catch (InterruptedException stopping) {
                    Thread.currentThread().interrupt();
                    answer.completeExceptionally(
                            new SearchException(ErrorCode.NOT_MASTER, "master is stopping", stopping));
                } catch (RuntimeException failure) {
                    answer.completeExceptionally(failure);
                } finally {
                    (success ? succeeded : failed).record(System.nanoTime() - start, TimeUnit.NANOSECONDS);
                }
            });
        } catch (RejectedExecutionException full) {
            answer.completeExceptionally(new SearchException(
                    ErrorCode.REJECTED_EXECUTION, "too many pending cluster commands [" + CAPACITY + "]", full));
        }
        return answer.whenComplete((_, _) -> unfinished.remove(order));
    }

    private ClusterState decideAndReplicate(Decider decider) throws InterruptedException {
        long term = raft.term();
        if (!raft.leads()) {
            throw new SearchException(ErrorCode.NOT_MASTER, "not the master");
        }
        if (raft.hasPendingChange()) {
            throw new SearchException(
                    ErrorCode.PROCESS_CLUSTER_EVENT_TIMEOUT,
                    "an earlier change is not yet committed by a majority of masters");
        }
        ClusterState state = raft.stateMachine().current();
        List<RecordBatch> batches = decider.decide(state).toBatches(state);
        int level = batches.stream()
                .flatMap(batch -> batch.getRecordsList().stream())
                .mapToInt(ClusterRecord::getFeatureLevelRaised)
                .reduce(state.featureLevel(), Math::max);
        batches.forEach(batch -> FeatureGate.PROTOCOL.check(batch, level));
        for (RecordBatch batch : batches) {
            // Another leader may have changed the state during a long decision.
            if (raft.term() != term) {
                throw new SearchException(ErrorCode.NOT_MASTER, "an election came during the command");
            }
            raft.replicate(
                    batch.toBuilder().setFeatureLevel(state.featureLevel()).build(), COMMIT_TIMEOUT);
        }
        return raft.stateMachine().current();
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
