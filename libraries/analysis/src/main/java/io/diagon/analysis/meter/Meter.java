package io.diagon.analysis.meter;

import static io.diagon.error.SearchException.invalid;

import com.sun.management.ThreadMXBean;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The limits of the texts of one request. Used by one platform thread.
 *
 * <p>{@link MeteredClassLoader} makes loops and allocations report here. Clocks cost more than most texts, so only
 * checkpoints read them.
 */
public final class Meter {
    /** A text may take this much CPU time for each byte; a hundred times that of most analyzers. */
    private static final long NANOS_PER_BYTE = 20_000;
    /** A text may take this much longer, and all texts of a request together the second. */
    private static final long SLOW_TEXT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long SLOW_REQUEST_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** For the synonyms and dictionaries of an index, and for an {@code _analyze} request. */
    private static final long BUILD_NANOS = TimeUnit.SECONDS.toNanos(20);
    /** A replica may be slower than its primary, and must still index the same terms. */
    private static final int ACKNOWLEDGED_FACTOR = 10;

    private static final int STEPS_PER_CHECKPOINT = 4096;
    private static final long CLOCK_NANOS = 1_000_000;
    private static final int BYTES_PER_HEAP_CHECK = 1 << 20;

    /**
     * The steps until the next checkpoint, in a cache line for each thread. A thread-local variable would cost a hash
     * lookup in each step. Threads may share a counter, which only changes when their checkpoints come.
     */
    private static final int[] STEPS_LEFT = new int[256 * 16];

    private static final ThreadLocal<@Nullable Meter> CURRENT = new ThreadLocal<>();
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** No exception, because Lucene and OpenSearch catch those. */
    private static final class LimitExceeded extends Error {
        final ErrorCode code;

        LimitExceeded(ErrorCode code, String reason) {
            super(reason, null, false, false);
            this.code = code;
        }
    }

    private final boolean isAcknowledged;
    private long slowNanos;

    // Of the current text. The CPU time and the bytes are counted from the first checkpoint on; -1 before.
    private long maxNanos;
    private long nextClockNanos;
    private long startCpuNanos;
    private long checkedBytes;

    /**
     * @param slowNanos what earlier texts of the request have used
     * @param isAcknowledged the primary has accepted the texts
     */
    public Meter(long slowNanos, boolean isAcknowledged) {
        this.slowNanos = slowNanos;
        this.isAcknowledged = isAcknowledged;
    }

    /** The CPU time that texts have taken beyond the allowance for their bytes. */
    public long slowNanos() {
        return slowNanos;
    }

    /**
     * @throws SearchException CIRCUIT_BREAKING if the heap is full, and ILLEGAL_ARGUMENT or SCRIPT for all other
     *     failures of the work
     */
    public <T> T forText(int bytes, Callable<T> work) {
        long allowance = NANOS_PER_BYTE * bytes;
        try {
            return run(
                    isAcknowledged
                            ? ACKNOWLEDGED_FACTOR * (allowance + SLOW_TEXT_NANOS)
                            : allowance + Math.clamp(SLOW_REQUEST_NANOS - slowNanos, 0, SLOW_TEXT_NANOS),
                    work);
        } finally {
            if (startCpuNanos >= 0) {
                slowNanos += Math.max(0, THREADS.getCurrentThreadCpuTime() - startCpuNanos - allowance);
            }
        }
    }

    /** Throws like {@link #forText}. */
    public static <T> T forBuild(Callable<T> work) {
        return new Meter(0, false).run(BUILD_NANOS, work);
    }

    private <T> T run(long nanos, Callable<T> work) {
        maxNanos = nanos;
        startCpuNanos = checkedBytes = -1;
        CURRENT.set(this);
        try {
            return work.call();
        } catch (SearchException known) {
            throw known;
        } catch (LimitExceeded exceeded) {
            throw new SearchException(exceeded.code, String.valueOf(exceeded.getMessage()));
        } catch (StackOverflowError deep) {
            throw invalid("the analysis nests too deeply");
        } catch (Exception failure) {
            throw invalid(reason(failure));
        } finally {
            CURRENT.set(null);
        }
    }

    /**
     * OpenSearch lists the mistakes of several analyzers as suppressed exceptions. A script's failure has its details
     * in its cause.
     */
    private static String reason(Throwable failure) {
        String message = failure.getMessage() == null ? failure.toString() : failure.getMessage();
        Stream<String> details = failure instanceof SearchException known
                ? Stream.of(known.toFailure().getCausedBy().getReason())
                : Stream.concat(Arrays.stream(failure.getSuppressed()), Stream.ofNullable(failure.getCause()))
                        .map(Meter::reason);
        return details.filter(detail -> !message.contains(detail))
                .map(detail -> "; " + detail)
                .collect(Collectors.joining("", message, ""));
    }

    /** Called before each backward jump. */
    public static void step() {
        steps(1);
    }

    static void steps(int count) {
        int counter = ((int) Thread.currentThread().threadId() & 255) * 16;
        if ((STEPS_LEFT[counter] -= count) < 0) {
            STEPS_LEFT[counter] = STEPS_PER_CHECKPOINT;
            checkpoint();
        }
    }

    /** Called before code of the JDK, which may do much work without a step. */
    public static void call() {
        steps(STEPS_PER_CHECKPOINT / 16);
    }

    /** Called before an array is allocated. */
    public static void allocate(int length, int elementBytes) {
        long bytes = (long) length * elementBytes;
        if (bytes >= BYTES_PER_HEAP_CHECK) {
            allocate(bytes);
        } else if (bytes >= STEPS_PER_CHECKPOINT) {
            steps((int) (bytes >> 10));
        }
    }

    static void allocate(long bytes) {
        Meter meter = CURRENT.get();
        if (meter != null && bytes >= BYTES_PER_HEAP_CHECK) {
            meter.checkHeap(bytes);
        }
    }

    /** Called before each run of a script. */
    public static void checkpoint() {
        Meter meter = CURRENT.get();
        if (meter != null) {
            meter.check();
        }
    }

    private void check() {
        long allocated = THREADS.getCurrentThreadAllocatedBytes();
        if (checkedBytes < 0) {
            checkedBytes = allocated;
            nextClockNanos = System.nanoTime() + CLOCK_NANOS;
        } else if (allocated - checkedBytes >= BYTES_PER_HEAP_CHECK) {
            checkedBytes = allocated;
            checkHeap(0);
        }
        if (System.nanoTime() - nextClockNanos > 0) {
            long cpuNanos = THREADS.getCurrentThreadCpuTime();
            startCpuNanos = startCpuNanos < 0 ? cpuNanos : startCpuNanos;
            nextClockNanos = System.nanoTime() + CLOCK_NANOS;
            if (cpuNanos - startCpuNanos > maxNanos) {
                fail(ErrorCode.ILLEGAL_ARGUMENT, "the analysis takes longer than [" + maxNanos / 1_000_000 + "ms]");
            }
        }
    }

    private void checkHeap(long bytes) {
        if (!Heap.hasRoom(bytes, isAcknowledged ? 0.9 : 0.7)) {
            fail(ErrorCode.CIRCUIT_BREAKING, "the analysis needs more heap than the data node has left");
        }
    }

    /** A class whose initializer fails stays unusable. So the work goes on until the initializer has ended. */
    private static void fail(ErrorCode code, String reason) {
        if (StackWalker.getInstance()
                .walk(frames -> frames.noneMatch(frame -> frame.getMethodName().equals("<clinit>")))) {
            throw new LimitExceeded(code, reason);
        }
    }
}
