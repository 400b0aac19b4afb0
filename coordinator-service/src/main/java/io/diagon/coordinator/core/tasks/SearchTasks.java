package io.diagon.coordinator.core.tasks;

import io.diagon.backpressure.SearchBackpressure;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.cluster.Cancellation;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.FairShare;
import io.diagon.memory.Ledger;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.node.SearchStats;
import io.diagon.settings.BackpressureSettings;
import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The searches of clients on this coordinator, with search backpressure. Thread-safe. */
public final class SearchTasks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SearchTasks.class);
    private static final String ACTION = "indices:data/read/search";

    private final TaskRegistry tasks;

    private final FairShare running;
    private final SearchBackpressure backpressure;
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().name("diagon-backpressure").daemon().factory());

    /** @param callsPerNode the searches that may call one data node at a time. Users share them. */
    public SearchTasks(TaskRegistry tasks, Supplier<ClusterState> state, IntSupplier callsPerNode) {
        this.running = tasks.ledger().share(Ledger.Item.SEARCHES, callsPerNode::getAsInt);
        this.tasks = tasks;
        timer.setRemoveOnCancelPolicy(true);
        this.backpressure = new SearchBackpressure(
                BackpressureSettings.SEARCH_TASK,
                () -> state.get().settings(),
                () -> tasks.all().stream()
                        .filter(task -> task.action().equals(ACTION))
                        .toList());
    }

    /** Runs search backpressure once a second in the background. */
    public void start() {
        var _ = timer.scheduleWithFixedDelay(this::cancelExpensive, 1, 1, TimeUnit.SECONDS);
    }

    private void cancelExpensive() {
        try {
            backpressure.run();
        } catch (RuntimeException failure) {
            LOG.error("search backpressure failed", failure);
        }
    }

    /**
     * Lists a search as a task until it is answered.
     *
     * @param parent the task that the search is a part of; null: none
     */
    public Task register(Supplier<String> description, RequestMemory memory, @Nullable Task parent) {
        String user = memory.user();
        if (!user.isEmpty() && parent == null) {
            if (!running.tryAcquire(user, 1)) {
                throw new SearchException(ErrorCode.REJECTED_EXECUTION, "too many searches of the user are running");
            }
            memory.onClose(() -> running.release(user, 1));
        }
        Task task = tasks.register(ACTION, description, memory, parent);
        memory.onClose(() -> tasks.ledger().countSearch(user, task.isCancelled()));
        memory.onClose(() -> {
            backpressure.onHeapUsed(memory.totalBytes());
            backpressure.onCompleted();
        });
        return task;
    }

    /** Cancels a search unless it is answered in time, which closes its memory. */
    public void cancelAfter(Duration limit, Cancellation search, RequestMemory memory) {
        ScheduledFuture<?> cancellation = timer.schedule(search::cancel, limit.toNanos(), TimeUnit.NANOSECONDS);
        memory.onClose(() -> cancellation.cancel(false));
    }

    /** Lists the request for a further page of a scroll as a task until it is answered. */
    public Task registerScroll(String scrollId, RequestMemory memory, @Nullable Task parent) {
        return tasks.register("indices:data/read/scroll", () -> "scrollId[" + scrollId + "]", memory, parent);
    }

    /** The statistics of search backpressure on this coordinator. */
    public SearchStats stats() {
        return backpressure.stats();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
