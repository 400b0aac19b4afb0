package io.diagon.analysis.worker;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.worker.TextWork;
import io.diagon.worker.WorkerTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tells the supervisor how much CPU time each step of a call may take. A deadline would reject valid documents on a
 * busy node. Outside of a worker there is no limit. Used by one thread.
 */
public final class CpuBudget {
    /** The slow texts of a request to one shard may exceed their allowances by this much together. */
    public static final long SLOW_REQUEST_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long SLOW_TEXT_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** The allowance of a text; a hundred times the time of most analyzers. */
    private static final long NANOS_PER_BYTE = 20_000;
    /** For the analyzers of an index, an {@code _analyze} request, or a script. */
    static final long BUILD_NANOS = TimeUnit.SECONDS.toNanos(20);
    /** A replica may be slower than its primary, and must still index the same terms. */
    private static final int ESSENTIAL_FACTOR = 10;

    private final @Nullable WorkerTask task = RequestScope.current() instanceof WorkerTask own ? own : null;
    private final TextWork work;
    /** The allowances of the texts so far, and the time of the builds. */
    private long freeNanos;
    /** The CPU time of the task when the current build began; -1 during a text. */
    private long buildStartNanos = -1;

    CpuBudget(TextWork work) {
        this.work = work;
    }

    /** Fails with CIRCUIT_BREAKING if the request has no time for another text. */
    public static void requireTimeLeft(long slowNanos) {
        if (slowNanos >= SLOW_REQUEST_NANOS) {
            throw new SearchException(ErrorCode.CIRCUIT_BREAKING, "other texts have used up the time of the request");
        }
    }

    void beginBuild() {
        begin(BUILD_NANOS);
        buildStartNanos = usedNanos();
    }

    void beginText(int bytes) {
        begin(NANOS_PER_BYTE * bytes + SLOW_TEXT_NANOS);
        if (!work.getIsEssential()) {
            requireTimeLeft(work.getText().getSlowNanos() + slowNanos());
        }
        freeNanos += NANOS_PER_BYTE * bytes;
    }

    private void begin(long nanos) {
        freeNanos += buildStartNanos < 0 ? 0 : usedNanos() - buildStartNanos;
        buildStartNanos = -1;
        if (task != null) {
            task.checkCancelled();
            task.limitCpu(work.getIsEssential() ? ESSENTIAL_FACTOR * nanos : nanos);
        }
    }

    long usedNanos() {
        return task == null ? 0 : task.cpuNanos();
    }

    /** The time that the texts of this call have taken beyond their allowances. */
    long slowNanos() {
        return Math.max(0, usedNanos() - freeNanos);
    }
}
