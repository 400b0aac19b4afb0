package io.diagon.master.rpc;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.management.ThreadMXBean;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.HeapGuard;
import io.diagon.memory.RequestScope;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Limits the CPU time and the heap of the decisions on users' commands, because all other commands wait for them. A
 * decider is pure, so it runs on its own thread, and the queue may abandon it. That thread ends at its next
 * {@link RequestScope#spend}. Until then, the commands of its user are refused. Thread-safe.
 */
final class UserDecisions {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    /** A decision asks the {@link HeapGuard} whenever it has allocated so much more. */
    private static final long STEP_BYTES = 2 << 20;
    /** Code that does not spend may copy or encode all that a decision holds. So it needs room for that, up to this. */
    private static final long MAX_COPY_BYTES = Runtime.getRuntime().maxMemory() / 6;

    private final Duration limit;
    private final LongConsumer requireRoom;
    /** By user. */
    private final Map<String, Thread> abandoned = new ConcurrentHashMap<>();

    UserDecisions(Duration limit) {
        this(limit, bytes -> HeapGuard.require(bytes, "<cluster_change>"));
    }

    UserDecisions(Duration limit, LongConsumer requireRoom) {
        this.limit = limit;
        this.requireRoom = requireRoom;
    }

    /** @param user empty: the work of nodes, which has no limits */
    <T> T run(String user, Supplier<T> pureWork) {
        if (user.isEmpty()) {
            return pureWork.get();
        }
        abandoned.values().removeIf(thread -> !thread.isAlive());
        if (abandoned.containsKey(user)) {
            throw new SearchException(ErrorCode.REJECTED_EXECUTION, "the master still works on a refused change");
        }
        FutureTask<T> result = new FutureTask<>(pureWork::get);
        Thread thread = Thread.ofPlatform().name("cluster-decision").daemon().start(() -> new Scope().run(result));
        while (!result.isDone()) {
            if (THREADS.getThreadCpuTime(thread.threadId()) > limit.toNanos()) {
                thread.interrupt();
                abandoned.put(user, thread);
                throw tooLong();
            }
            Uninterruptibles.joinUninterruptibly(thread, CHECK_INTERVAL);
        }
        if (result.state() == Future.State.FAILED) {
            Throwables.throwIfUnchecked(result.exceptionNow());
        }
        return result.resultNow();
    }

    private SearchException tooLong() {
        return SearchException.invalid(
                "the change takes the master too long; change less at a time, limit [" + limit.toSeconds() + "s]");
    }

    private final class Scope extends RequestScope {
        private long checkedBytes;

        @Override
        public void spend(long steps) {
            checkCancelled();
        }

        @Override
        public void checkCancelled() {
            if (Thread.currentThread().isInterrupted()) {
                throw tooLong();
            }
            long allocated = THREADS.getCurrentThreadAllocatedBytes();
            if (allocated - checkedBytes >= STEP_BYTES) {
                checkedBytes = allocated;
                requireRoom.accept(Math.min(allocated, MAX_COPY_BYTES));
            }
        }
    }
}
