package io.diagon.master.rpc;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.state.Decision;
import io.diagon.master.state.Decision.Decider;
import io.diagon.memory.RequestScope;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * Limits the CPU time of the decisions on users' commands, because all other commands wait for them. A decider is
 * pure, so it runs on its own thread, and the queue may abandon it. That thread ends at its next
 * {@link RequestScope#spend}. Until then, the commands of its user are refused. Thread-safe.
 */
final class UserDecisions {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private final Duration limit;
    /** By user. */
    private final Map<String, Thread> abandoned = new ConcurrentHashMap<>();

    UserDecisions(Duration limit) {
        this.limit = limit;
    }

    Decider limited(String user, Decider decider) {
        return state -> {
            abandoned.values().removeIf(thread -> !thread.isAlive());
            if (abandoned.containsKey(user)) {
                throw new SearchException(ErrorCode.REJECTED_EXECUTION, "the master still works on a refused change");
            }
            FutureTask<Decision> decision = new FutureTask<>(() -> decider.decide(state));
            Thread thread =
                    Thread.ofPlatform().name("cluster-decision").daemon().start(() -> new Scope().run(decision));
            while (!decision.isDone()) {
                if (ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId()) > limit.toNanos()) {
                    thread.interrupt();
                    abandoned.put(user, thread);
                    throw tooLong();
                }
                Uninterruptibles.joinUninterruptibly(thread, CHECK_INTERVAL);
            }
            if (decision.state() == Future.State.FAILED) {
                Throwables.throwIfUnchecked(decision.exceptionNow());
            }
            return decision.resultNow();
        };
    }

    private SearchException tooLong() {
        return SearchException.invalid(
                "the change takes the master too long; change less at a time, limit [" + limit.toSeconds() + "s]");
    }

    private final class Scope extends RequestScope {
        @Override
        public void spend(long steps) {
            checkCancelled();
        }

        @Override
        public void checkCancelled() {
            if (Thread.currentThread().isInterrupted()) {
                throw tooLong();
            }
        }
    }
}
