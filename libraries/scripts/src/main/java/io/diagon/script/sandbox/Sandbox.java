package io.diagon.script.sandbox;

import com.sun.management.ThreadMXBean;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CpuScheduler;
import io.diagon.memory.MemoryAccount;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The limits of the code that runs on one thread. A run is one call of a script, or of a WASM function for a block of
 * documents.
 *
 * <p>{@link Metering} makes the code count its instructions. Clocks cost more than most scripts, so they are only read
 * at checkpoints, which short runs never reach. The limits give usual mistakes a clear error. They are no wall: a
 * script that passes them ends its worker.
 */
public final class Sandbox {
    /** What a run may allocate, garbage included. Also limits what the scripts of a request keep. */
    public static final long MAX_BYTES = Math.clamp(
            Runtime.getRuntime().maxMemory() / (8L * Runtime.getRuntime().availableProcessors()), 32 << 20, 256 << 20);

    private static final long MAX_INSTRUCTIONS = 200_000_000;
    private static final long MAX_CPU_SECONDS = 2;
    private static final int MAX_DEPTH = 500;
    /** Instructions and estimated bytes between two checkpoints. */
    private static final int CHECKPOINT = 20_000;

    /** Reading the CPU time is a system call, so it is done this seldom. */
    private static final long CLOCK_NANOS = 1_000_000;

    private static final String OUT_OF_TIME = "the scripts of the request have run out of time";
    private static final int RUNS_PER_DEADLINE_CHECK = 256;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** A {@link SandboxThread} finds its sandbox faster. */
    private static final ThreadLocal<Sandbox> OF_OTHER_THREADS = ThreadLocal.withInitial(Sandbox::new);

    /** Scripts can not catch it, because it is no exception. */
    public static final class LimitExceeded extends Error {
        public LimitExceeded(String reason) {
            super(reason);
        }
    }

    private BooleanSupplier isOverdue = () -> false;
    private int runs;
    private int checkpoints;
    private long instructions;
    private long nextCheckpoint;
    private int depth;
    /** At the first checkpoint of the run; -1 before. */
    private long startBytes;

    private long startCpuNanos;
    private long nextClockNanos;
    private long reservedBytes;

    Sandbox() {}

    private static Sandbox current() {
        return Thread.currentThread() instanceof SandboxThread thread ? thread.sandbox : OF_OTHER_THREADS.get();
    }

    /** Pays for one input of user code, such as a document. The threads that run such code are few. */
    public static MemoryAccount account() {
        return MemoryAccount.upTo(MAX_BYTES);
    }

    /** Runs the scripts of a request. They fail once it is overdue. */
    public static <T> T until(BooleanSupplier isOverdue, Supplier<T> request) {
        Sandbox sandbox = current();
        BooleanSupplier outer = sandbox.isOverdue;
        sandbox.isOverdue = isOverdue;
        try {
            return request.get();
        } finally {
            sandbox.isOverdue = outer;
        }
    }

    /** The condition for {@link #until} that holds when the time has passed. */
    public static BooleanSupplier after(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        return () -> System.nanoTime() - end > 0;
    }

    /** Resets the limits of a run on this thread. Every 256th call also checks the deadline. */
    public static void beginRun() {
        Sandbox sandbox = current();
        sandbox.reset();
        if (++sandbox.runs % RUNS_PER_DEADLINE_CHECK == 0) {
            checkDeadline();
        }
    }

    private void reset() {
        instructions = 0;
        nextCheckpoint = CHECKPOINT;
        depth = 0;
        startBytes = -1;
        reservedBytes = 0;
    }

    /** Fails with SCRIPT if the request is overdue. Does nothing outside of {@link #until}. */
    public static void checkDeadline() {
        if (!current().awaitTurn()) {
            throw outOfTime();
        }
    }

    /** The error of a request that is overdue. */
    public static SearchException outOfTime() {
        return new SearchException(ErrorCode.SCRIPT, OUT_OF_TIME);
    }

    /** Called before each backward jump. */
    public static void count(int instructions) {
        Sandbox sandbox = current();
        sandbox.instructions += instructions;
        if (sandbox.instructions > sandbox.nextCheckpoint) {
            sandbox.checkpoint(0);
        }
    }

    /** Called at the start of each function. */
    public static void enter(int instructions) {
        if (++current().depth > MAX_DEPTH) {
            throw new LimitExceeded("functions call each other more than [" + MAX_DEPTH + "] levels deep");
        }
        count(instructions);
    }

    /** Called when a function returns or throws. It removes the level of depth that {@link #enter} has added. */
    public static void leave() {
        current().depth--;
    }

    /** Called before work that allocates about this many bytes. */
    public static void expect(long bytes) {
        Sandbox sandbox = current();
        sandbox.nextCheckpoint -= bytes;
        if (sandbox.instructions > sandbox.nextCheckpoint) {
            sandbox.checkpoint(bytes);
        }
    }

    /** Counts bytes that a library may allocate later, where no checkpoint sees it. */
    public static void reserve(long bytes) {
        expect(bytes);
        current().reservedBytes += bytes;
    }

    /** The bytes that this thread has allocated since it started. */
    public static long allocatedBytes() {
        return THREADS.getCurrentThreadAllocatedBytes();
    }

    /** Fails with SCRIPT if scripts have produced more than {@link #MAX_BYTES} for a request. */
    public static void checkKept(long bytes) {
        if (bytes > MAX_BYTES) {
            throw new SearchException(
                    ErrorCode.SCRIPT, "the scripts of the request keep more than [" + MAX_BYTES + "] bytes");
        }
    }

    /** Changes at each checkpoint of this thread. A run that reaches none has allocated little. */
    public static int checkpoints() {
        return current().checkpoints;
    }

    private void checkpoint(long expectedBytes) {
        checkpoints++;
        if (startBytes < 0) {
            startBytes = allocatedBytes();
            nextClockNanos = System.nanoTime() + CLOCK_NANOS;
            startCpuNanos = -1;
        }
        if (instructions > MAX_INSTRUCTIONS) {
            throw new LimitExceeded("the script runs more than [" + MAX_INSTRUCTIONS + "] instructions");
        }
        if (expectedBytes > MAX_BYTES - reservedBytes - (allocatedBytes() - startBytes)) {
            throw new LimitExceeded("the script allocates more than [" + MAX_BYTES + "] bytes");
        }
        nextCheckpoint = instructions + CHECKPOINT;
        if (System.nanoTime() - nextClockNanos > 0) {
            checkTime();
        }
    }

    /** Returns false if the request is overdue. */
    private boolean awaitTurn() {
        while (!isOverdue.getAsBoolean()) {
            if (CpuScheduler.awaitTurn()) {
                return true;
            }
        }
        return false;
    }

    private void checkTime() {
        long cpuNanos = THREADS.getCurrentThreadCpuTime();
        startCpuNanos = startCpuNanos < 0 ? cpuNanos : startCpuNanos;
        if (cpuNanos - startCpuNanos > TimeUnit.SECONDS.toNanos(MAX_CPU_SECONDS)) {
            throw new LimitExceeded("the script computes longer than [" + MAX_CPU_SECONDS + "s]");
        }
        if (!awaitTurn()) {
            throw new LimitExceeded(OUT_OF_TIME);
        }
        nextClockNanos = System.nanoTime() + CLOCK_NANOS;
    }
}
