package io.diagon.master.state;

import io.diagon.error.SearchException;
import io.diagon.master.state.Decision.Decider;
import io.diagon.memory.RequestScope;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Ends the decision on a user's command when it has taken too much CPU time, because all other commands wait for it. A
 * loop that multiplies two inputs calls {@link #spend}. Used by one platform thread.
 */
final class DecisionScope extends RequestScope {
    private static final Duration LIMIT = Duration.ofSeconds(5);
    private static final long STEPS_PER_CHECK = 1 << 16;

    private final long startNanos = cpuNanos();
    private final Duration limit;
    private long uncheckedSteps;

    DecisionScope(Duration limit) {
        this.limit = limit;
    }

    static Decider around(Decider decider) {
        return state -> {
            List<Decision> result = new ArrayList<>();
            new DecisionScope(LIMIT).run(() -> result.add(decider.decide(state)));
            return result.getFirst();
        };
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    @Override
    public void spend(long steps) {
        uncheckedSteps += steps;
        if (uncheckedSteps >= STEPS_PER_CHECK) {
            uncheckedSteps = 0;
            checkCancelled();
        }
    }

    @Override
    public void checkCancelled() {
        if (cpuNanos() - startNanos >= limit.toNanos()) {
            throw SearchException.invalid(
                    "the change takes the master too long; change less at a time, limit [" + limit.toSeconds() + "s]");
        }
    }
}
