package io.diagon.coordinator.http;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.MessageLite;
import com.sun.management.ThreadMXBean;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.FairShare;
import io.diagon.memory.LongWork;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.common.Failure;
import io.diagon.worker.CancelReason;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A request in the process that has its connection. A request that proves large is cancelled and starts again in the
 * worker. A handler may catch the exception that says so, so the state of this scope decides. Thread-safe.
 */
final class FrontScope extends RequestScope implements ClusterStateWatcher.Reader {
    private static final ThreadMXBean COUNTERS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    /** A notification of all waiting requests at each end would cost more. */
    private static final Duration ROOM_CHECK_INTERVAL = Duration.ofMillis(50);
    /** A request takes from the budget in such steps. */
    private static final long STEP = 64 << 10;

    private static final long STEPS_PER_READING = 4 << 10;
    /** The scope also reads the clock after this many calls. So it measures a loop that spends too few steps. */
    private static final int CALLS_PER_READING = 32;

    private static final long MAX_BUSY_NANOS = Duration.ofMillis(400).toNanos();
    /** A virtual thread has no clock of CPU time. More time between two readings may be a wait, or a class loading. */
    private static final long MAX_NANOS_OF_READING = Duration.ofMillis(20).toNanos();

    private static final LongWork LONG_WORK = new LongWork();
    private static final long PAUSE_NANOS = Duration.ofMillis(1).toNanos();
    /** More time between two pauses may include a wait. */
    private static final long MAX_TURN_NANOS = Duration.ofMillis(200).toNanos();

    private enum State {
        /** The coordinator has no worker, or the request has no route yet. */
        UNLIMITED,
        MAY_MOVE,
        MOVES,
        STAYS
    }

    /** @param bytes the most that a state has cost so far */
    private record Administration(long requestBytes, long version, long bytes) {}

    private final long startNanos;
    private final RequestMemory memory;
    private final AtomicReference<State> state = new AtomicReference<>(State.UNLIMITED);
    private final AtomicLong spent = new AtomicLong();
    private volatile long renewedNanos;
    private volatile boolean isLate;
    private volatile boolean isAbandoned;
    private volatile boolean hasChanged;
    private final FrontBudget budget;
    private volatile FairShare share;
    private volatile long taken;
    private volatile @Nullable Administration administration;
    /** Null before the first pause, and after a wait. */
    private volatile @Nullable Long resumedNanos;

    /** Threads may lose each other's counts. */
    private int calls;

    private long responseBytes;
    private long paidResponseBytes;
    private boolean hasEnded;
    private long readingThread;
    private long readingNanos;
    private long busyNanos;
    private volatile TaskRegistry.@Nullable Request listed;
    private @Nullable Task task;

    /** @param startNanos when the head of the request arrived */
    FrontScope(long startNanos, RequestMemory request, FrontBudget budget) {
        this.startNanos = startNanos;
        this.renewedNanos = startNanos;
        this.memory = request.part();
        this.budget = budget;
        this.share = budget.movable();
        memory.onClose(this::end);
    }

    long startNanos() {
        return startNanos;
    }

    /** Of the work in this process. The body outlives it. */
    RequestMemory memory() {
        return memory;
    }

    /** Limits the request to small work. Returns false if it must start in the worker, because there is no room. */
    boolean tryEnter(Placement placement) {
        state.set(State.MAY_MOVE);
        return tryTakeUpTo(placement.entryBytes());
    }

    /** The same for a request that cannot move. Blocks until there is room. */
    void awaitEntry(Placement placement) {
        state.set(State.STAYS);
        share = budget.fixed();
        while (!tryTakeUpTo(placement.entryBytes())) {
            checkWait();
            Uninterruptibles.sleepUninterruptibly(ROOM_CHECK_INTERVAL);
        }
    }

    void spendOnAdministration(long requestBytes) {
        ClusterState now = budget.state().get();
        long bytes = FrontBudget.bytesOfAdministration(now, requestBytes);
        read(bytes);
        administration = new Administration(requestBytes, now.version(), bytes);
    }

    /** The state may grow while administration waits. The request then pays the difference, or moves. */
    @Override
    public void onRead(ClusterState now) {
        Administration paid = administration;
        if (paid == null || paid.version() == now.version() || state.get() != State.MAY_MOVE) {
            return;
        }
        long bytes = Math.max(paid.bytes(), FrontBudget.bytesOfAdministration(now, paid.requestBytes()));
        administration = new Administration(paid.requestBytes(), now.version(), bytes);
        if (!trySpend(HEAP_FACTOR * (bytes - paid.bytes()))) {
            startMove();
        }
    }

    @Override
    public void allowMove() {
        if (!hasChanged) {
            state.compareAndSet(State.STAYS, State.MAY_MOVE);
        }
    }

    /** All bytes that this thread has allocated. It is constant on a virtual thread. */
    static long allocatedBytes() {
        return COUNTERS.getCurrentThreadAllocatedBytes();
    }

    /**
     * The request has allocated so much, and may hold it while it waits for data nodes. This counts also what no code
     * has spent. It stops at the budget of a request, because the first requests load classes.
     */
    void hold(long bytes) {
        long held = Math.min(bytes, FrontBudget.OF_REQUEST);
        if (taken > 0 && held - taken >= STEP && !tryTakeUpTo(held)) {
            takeUpTo(held);
            startMove();
        }
    }

    /** Cancels the request unless it must stay. It then starts again in the worker. */
    void startMove() {
        if (state.compareAndSet(State.MAY_MOVE, State.MOVES)) {
            Thread.startVirtualThread(memory::abandon); // the caller may hold locks
        }
    }

    @Override
    public boolean isInFront() {
        return state.get() == State.MAY_MOVE || state.get() == State.MOVES;
    }

    @Override
    public void requireWorker() {
        startMove();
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
        hasChanged = true;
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
    public void spend(long steps) {
        if (isInFront()) {
            if (isCancelled() || !trySpend(steps)) {
                requireWorker();
            }
        } else if (Thread.currentThread().isVirtual()) {
            spendWithoutMove(spent.addAndGet(steps));
        }
    }

    /** Requests that pause or wait are in the heap together. So one that cannot move pays for its steps. */
    private void spendWithoutMove(long total) {
        if (total > taken + STEP
                && share.equals(budget.fixed())
                && !tryTakeUpTo(Math.min(total, Placement.STATISTICS.entryBytes()))) {
            throw new SearchException(ErrorCode.REJECTED_EXECUTION, "too many long requests run in the coordinator");
        }
        if (total > FrontBudget.OF_REQUEST) {
            spent.set(0);
            if (state.get() == State.STAYS) {
                checkClientAndDeadline();
                awaitTurn();
            } else {
                // Without workers the process trusts its user. After a yield, the carrier would take this thread again.
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    private void awaitTurn() {
        Long resumed = resumedNanos;
        long took = resumed == null ? 0 : System.nanoTime() - resumed;
        LONG_WORK.awaitTurn(Duration.ofNanos(Math.clamp(took, PAUSE_NANOS, MAX_TURN_NANOS)));
        resumedNanos = System.nanoTime();
    }

    /** A request that cannot move pays for what its entry does not cover. One that polls pays for one round. */
    @Override
    public void onResponse(MessageLite response) {
        if ((share.equals(budget.fixed()) || administration != null) && !isInFront()) {
            long unpaid = addResponse((long) RESPONSE_FACTOR * response.getSerializedSize());
            if (unpaid > 0) {
                memory.add(unpaid, "<node_response>");
            }
        }
    }

    @Override
    public Failure keep(Failure failure) {
        return memory.paid(failure);
    }

    private synchronized long addResponse(long bytes) {
        responseBytes += bytes;
        long unpaid = responseBytes - taken - paidResponseBytes;
        paidResponseBytes += Math.max(0, unpaid);
        return unpaid;
    }

    private boolean trySpend(long steps) {
        long total = spent.addAndGet(steps);
        boolean isReadingDue =
                ++calls % CALLS_PER_READING == 0 || total / STEPS_PER_READING != (total - steps) / STEPS_PER_READING;
        return total <= FrontBudget.OF_REQUEST
                && (total - taken < STEP || tryTakeUpTo(total))
                && !(isReadingDue && provesCostly());
    }

    /** Steps are estimates, and may be far too low. This measures the time and the heap. */
    private synchronized boolean provesCostly() {
        long now = budget.workClock().getAsLong();
        if (readingThread == Thread.currentThread().threadId()) { // the searches of an _msearch wait side by side
            busyNanos += Math.min(now - readingNanos, MAX_NANOS_OF_READING);
            if (now - readingNanos > MAX_NANOS_OF_READING) {
                calls = -1; // the next call tells a wait from slow work
            }
        }
        readingThread = Thread.currentThread().threadId();
        readingNanos = now;
        return busyNanos > MAX_BUSY_NANOS || HeapAlarm.OF_PROCESS.isOn();
    }

    private synchronized boolean tryTakeUpTo(long total) {
        if (hasEnded || total <= taken) {
            return true;
        }
        boolean isGranted = share.tryAcquire(memory.user(), total - taken);
        if (isGranted) {
            taken = total;
        }
        return isGranted;
    }

    private synchronized void takeUpTo(long total) {
        if (!hasEnded && total > taken) {
            share.add(memory.user(), total - taken);
            taken = total;
        }
    }

    private synchronized void end() {
        hasEnded = true;
        if (taken > 0) {
            share.release(memory.user(), taken);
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

    @Override
    public void extendDeadline() {
        renewedNanos = System.nanoTime() + LONG_WAIT.toNanos();
    }

    @Override
    public void checkWait() {
        checkCancelled();
        if (state.get() == State.STAYS) {
            spent.set(0); // the short steps of a long wait are no long work
            resumedNanos = null;
            synchronized (this) {
                responseBytes = 0;
            }
        }
        checkClientAndDeadline();
    }

    private void checkClientAndDeadline() {
        if (isAbandoned && !hasChanged) {
            throw CancelReason.DISCONNECT.toException();
        }
        if (exceedsDeadline(System.nanoTime()) && !memory.isClosed()) { // a background task outlives its request
            throw CancelReason.DEADLINE.toException();
        }
    }

    /** The client has gone. */
    void abandon() {
        isAbandoned = true;
    }

    /** Cancels the searches of a late request. */
    void checkDeadline(long nowNanos) {
        if (exceedsDeadline(nowNanos)) {
            isLate = true;
            memory.abandon();
        }
    }

    private boolean exceedsDeadline(long nowNanos) {
        return budget.timeLimit().minusNanos(nowNanos - renewedNanos).isNegative();
    }

    /** Lets {@code _tasks} list the request. */
    void describe(TaskRegistry.Request description) {
        listed = description;
    }

    @Override
    public synchronized void onOwnTask() {
        listed = null;
        task = null;
    }

    /** The first listing creates the task, so other requests allocate none. */
    synchronized Optional<Task> task(TaskRegistry registry) {
        TaskRegistry.Request description = listed;
        if (task == null && description != null) {
            task = registry.newSmallTask(description, startNanos);
        }
        return hasEnded ? Optional.empty() : Optional.ofNullable(task);
    }
}
