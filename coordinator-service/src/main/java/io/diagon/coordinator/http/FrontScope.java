package io.diagon.coordinator.http;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.FairShare;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.worker.CancelReason;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A request in the process that has its connection. A request that proves large is cancelled and starts again in the
 * worker. A handler may catch the exception that says so, so the state of this scope decides. Thread-safe.
 */
final class FrontScope extends RequestScope {
    /** The reserved bytes and the steps of a small request, together. */
    private static final long BUDGET = 8 << 20;
    /** The same for all requests in progress: many small ones are large work too. */
    static final long TOTAL_BUDGET = Math.max(2 * BUDGET, Runtime.getRuntime().maxMemory() / 8);
    /** A request takes from the total in such steps, so most take nothing. */
    private static final long STEP = 64 << 10;

    private enum State {
        /** The coordinator has no worker, or the request has no route yet. */
        UNLIMITED,
        MAY_MOVE,
        MOVES,
        STAYS
    }

    private final long startNanos;
    private final RequestMemory memory;
    private final AtomicReference<State> state = new AtomicReference<>(State.UNLIMITED);
    private final AtomicLong spent = new AtomicLong();
    private volatile long renewedNanos;
    private volatile boolean isLate;
    private final FairShare budgets;
    private volatile long taken;
    private boolean hasEnded;

    /** @param startNanos when the head of the request arrived */
    FrontScope(long startNanos, RequestMemory request, FairShare budgets) {
        this.startNanos = startNanos;
        this.renewedNanos = startNanos;
        this.memory = request.part();
        this.budgets = budgets;
        memory.onClose(this::end);
    }

    long startNanos() {
        return startNanos;
    }

    /** Of the work in this process. The body outlives it. */
    RequestMemory memory() {
        return memory;
    }

    void limitToSmallWork(boolean mayMove) {
        state.set(mayMove ? State.MAY_MOVE : State.STAYS);
    }

    @Override
    public boolean isInFront() {
        return state.get() == State.MAY_MOVE || state.get() == State.MOVES;
    }

    @Override
    public void requireWorker() {
        if (state.compareAndSet(State.MAY_MOVE, State.MOVES)) {
            Thread.startVirtualThread(memory::abandon); // the caller may hold locks
        }
        checkCancelled();
        if (state.get() == State.STAYS) {
            throw new SearchException(
                    ErrorCode.REJECTED_EXECUTION, "the request has begun, and cannot move to a worker");
        }
    }

    @Override
    public void beforeChange() {
        state.compareAndSet(State.MAY_MOVE, State.STAYS);
        checkCancelled();
    }

    /** Decides for good whether the worker answers. */
    boolean moves() {
        return !state.compareAndSet(State.MAY_MOVE, State.STAYS) && state.get() == State.MOVES;
    }

    @Override
    public void onReserve(long bytes) {
        spend(bytes);
    }

    @Override
    @SuppressWarnings("ThreadPriorityCheck")
    public void spend(long steps) {
        if (isInFront()) {
            long total = spent.addAndGet(steps);
            if (total > BUDGET || (total - taken >= STEP && !tryTakeUpTo(total))) {

                requireWorker();
            }
        } else if (Thread.currentThread().isVirtual() && spent.addAndGet(steps) > BUDGET) {
            spent.set(0);
            Thread.yield(); // nothing preempts a virtual thread, and all requests share one carrier for each core
        }
    }

    private synchronized boolean tryTakeUpTo(long total) {
        if (hasEnded || total <= taken) {
            return true;
        }
        boolean isGranted = budgets.tryAcquire(memory.user(), total - taken);
        if (isGranted) {
            taken = total;
        }
        return isGranted;
    }

    private synchronized void end() {
        hasEnded = true;
        if (taken > 0) {
            budgets.release(memory.user(), taken);
        }
    }

    @Override
    public void checkCancelled() {
        if (state.get() == State.MOVES) {
            throw new SearchException(ErrorCode.TASK_CANCELLED, "the request starts again in a worker");
        }
    }

    @Override
    public boolean isCancelled() {
        return state.get() == State.MOVES;
    }

    @Override
    public Throwable explain(Throwable failure) {
        return isLate && failure instanceof SearchException known && known.code() == ErrorCode.TASK_CANCELLED
                ? CancelReason.DEADLINE.toException()
                : failure;
    }

    @Override
    public void renewDeadline() {
        renewedNanos = System.nanoTime();
    }

    /** Cancels the searches of a late request. A wait for shards or for a snapshot has a timeout of its own. */
    void checkDeadline(long nowNanos, Duration limit) {
        if (limit.minusNanos(nowNanos - renewedNanos).isNegative()) {
            isLate = true;
            memory.abandon();
        }
    }
}
