package io.diagon.master.state;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureGate;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.state.Decision.Decider;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.FairShare;
import io.diagon.metrics.LatencyBuckets;
import io.diagon.protocol.cluster.PendingTask;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.protocol.record.RecordBatch;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Executes cluster commands one at a time on a single thread: decide on the current state, replicate the records,
 * answer. So no command decides on a state that another command is about to change.
 *
 * <p>The commands of nodes go first, so no user delays a failover by more than one decision. The {@link CurrentUser}s
 * take turns.
 */
public final class CommandQueue implements AutoCloseable {
    /** For each user, and for all nodes together. */
    private static final int CAPACITY = 1000;

    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);

    private final ReplicatedLog raft;
    private final Timer succeeded;
    private final Timer failed;
    /** The JDK holds a single-thread executor until its shutdown, and with it each master that a simulation kills. */
    private final ExecutorService executor = Executors.newFixedThreadPool(
            1, Thread.ofPlatform().name("cluster-commands").daemon().factory());
    /** By user, in the order of their turns. Guarded by this. */
    private final Map<String, Queue<Submitted>> waiting = new LinkedHashMap<>();

    private final AtomicLong lastOrder = new AtomicLong();
    private final Map<Long, Submitted> unfinished = new ConcurrentSkipListMap<>();
    private volatile long executingOrder;

    private record Submitted(
            long order,
            String source,
            String user,
            long nanoTime,
            Decider decider,
            CompletableFuture<ClusterState> answer) {}

    public CommandQueue(ReplicatedLog raft, MeterRegistry registry) {
        this.raft = raft;
        this.succeeded = timer(registry, "done");
        this.failed = timer(registry, "failed");
    }

    private static Timer timer(MeterRegistry registry, String outcome) {
        return Timer.builder("diagon.cluster.command")
                .description("time to decide and replicate a cluster command, without its time in the queue")
                .tag("outcome", outcome)
                .serviceLevelObjectives(LatencyBuckets.waited())
                .register(registry);
    }

    /** The number of queued commands, without the running one. */
    public synchronized int pending() {
        return waiting.values().stream().mapToInt(Queue::size).sum();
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
     * Executes the command and returns the state after it. A command that has not begun by the timeout is dropped.
     *
     * @param source the kind of command, for {@link #pendingTasks}
     */
    public ClusterState execute(String source, Decider decider, Duration timeout) {
        CompletableFuture<ClusterState> answer = submit(source, decider);
        try {
            return answer.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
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
        } finally {
            drop(answer);
        }
    }

    synchronized CompletableFuture<ClusterState> submit(String source, Decider decider) {
        String user = CurrentUser.name();
        Queue<Submitted> own = waiting.computeIfAbsent(user, _ -> new ArrayDeque<>());
        if (own.size() >= CAPACITY || executor.isShutdown()) {
            return CompletableFuture.failedFuture(new SearchException(
                    ErrorCode.REJECTED_EXECUTION, "too many pending cluster commands [" + CAPACITY + "]"));
        }
        Submitted command = new Submitted(
                lastOrder.incrementAndGet(), source, user, System.nanoTime(), decider, new CompletableFuture<>());
        own.add(command);
        unfinished.put(command.order, command);
        executor.execute(() -> next().ifPresent(this::run));
        return command.answer;
    }

    @SuppressWarnings("ReferenceEquality") // each command has its own future
    private synchronized void drop(CompletableFuture<ClusterState> answer) {
        Queue<Submitted> own = waiting.get(CurrentUser.name());
        if (own != null && !answer.isDone()) {
            own.stream().filter(command -> command.answer == answer).findAny().ifPresent(command -> {
                own.remove(command);
                unfinished.remove(command.order);
            });
        }
    }

    private synchronized Optional<Submitted> next() {
        waiting.values().removeIf(Queue::isEmpty);
        return Optional.ofNullable(waiting.get(FairShare.NO_USER))
                .or(() -> waiting.values().stream().findFirst())
                .map(Queue::remove);
    }

    private synchronized void end(Submitted command) {
        unfinished.remove(command.order);
        Queue<Submitted> own = waiting.remove(command.user);
        if (own != null) {
            waiting.put(command.user, own);
        }
    }

    private void run(Submitted command) {
        executingOrder = command.order;
        long start = System.nanoTime();
        boolean success = false;
        try {
            ClusterState after;
            try {
                after = decideAndReplicate(command.decider);
            } finally {
                end(command);
            }
            success = true;
            command.answer.complete(after);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            command.answer.completeExceptionally(
                    new SearchException(ErrorCode.NOT_MASTER, "master is stopping", stopping));
        } catch (RuntimeException | StackOverflowError failure) {
            command.answer.completeExceptionally(failure);
        } finally {
            (success ? succeeded : failed).record(System.nanoTime() - start, TimeUnit.NANOSECONDS);
        }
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
    public synchronized void close() {
        executor.shutdownNow();
    }
}
