package io.diagon.coordinator.core.tasks;

import io.diagon.coordinator.core.cluster.Cancellation;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.FairShare;
import io.diagon.memory.Ledger;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The searches of clients on this coordinator. Thread-safe. */
public final class SearchTasks implements AutoCloseable {

    private static final String ACTION = "indices:data/read/search";

    private final TaskRegistry tasks;

    private final FairShare running;
    private final LongAdder completed = new LongAdder();
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().name("diagon-search-timeouts").daemon().factory());

    /** @param callsPerNode the searches that may call one data node at a time. Users share them. */
    public SearchTasks(TaskRegistry tasks, IntSupplier callsPerNode) {
        this.running = tasks.ledger().share(Ledger.Item.SEARCHES, callsPerNode::getAsInt);
        this.tasks = tasks;
        timer.setRemoveOnCancelPolicy(true);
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
        RequestScope scope = RequestScope.current();
        memory.onClose(() -> {
            if (!scope.hasMoved()) {
                tasks.ledger().countSearch(user, task.isCancelled());
                completed.increment();
            }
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

    /** Counts the searches of clients. */
    public long completed() {
        return completed.sum();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
