package io.diagon.memory;

import com.google.common.util.concurrent.Uninterruptibles;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses large allocations while the heap is really full, like the parent breaker of OpenSearch. Accounts share the
 * heap fairly, but they only estimate, and do not know of each other. Data nodes and masters enable it. Thread-safe.
 */
public final class HeapGuard {
    /** Callers check after this many bytes. So a user who holds less always passes. */
    public static final int STEP_BYTES = 256 << 10;

    /** Below this, the rest of the used heap is young. The JVM collects that in time. */
    private static final double OLD_SHARE = 0.6;

    private static final double COLLECT_SHARE = 0.85;
    private static final double REFUSE_SHARE = 0.75;
    /** The rest of the heap absorbs an error of this size in an estimate. */
    private static final double ERROR_SHARE = 1 - COLLECT_SHARE;

    private static final Duration PAUSE = Duration.ofSeconds(1);
    /** Writes that fill the heap end within about this many pauses. */
    private static final int MAX_PAUSES = 120;

    private static volatile @Nullable HeapGuard ofProcess;

    private final long maxBytes;
    private final LongSupplier usedBytes;
    private final LongSupplier oldBytes;
    private final Runnable collect;
    private final AtomicLong collections = new AtomicLong();
    /** After the last collection, with the bytes that it has allowed. */
    private long liveBytes;

    private boolean wasFull;
    private long nextNanos = System.nanoTime();
    /** Whether a collection has found the heap full, and one caller waits for the next. */
    private volatile boolean refusesAtOnce;

    HeapGuard(long maxBytes, LongSupplier usedBytes, LongSupplier oldBytes, Runnable collect) {
        this.maxBytes = maxBytes;
        this.usedBytes = usedBytes;
        this.oldBytes = oldBytes;
        this.collect = collect;
    }

    /** Guards the heap of this process from now on. */
    public static void enable() {
        Runtime jvm = Runtime.getRuntime();
        LongSupplier used = () -> jvm.totalMemory() - jvm.freeMemory();
        LongSupplier old = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.isUsageThresholdSupported() && pool.isCollectionUsageThresholdSupported())
                .findFirst()
                .<LongSupplier>map(pool -> () -> pool.getUsage().getUsed())
                .orElse(used);
        ofProcess = new HeapGuard(jvm.maxMemory(), used, old, System::gc);
    }

    /** Fails with CIRCUIT_BREAKING if the heap has no room for these bytes. Reserves nothing. */
    public static void require(long bytes, String label) {
        HeapGuard guard = ofProcess;
        if (guard != null && !guard.hasRoomForEstimate(bytes)) {
            throw new SearchException(
                    ErrorCode.CIRCUIT_BREAKING,
                    "[parent] Data too large, the heap has no room for [" + label + "] with [" + bytes + "] bytes");
        }
    }

    /** For work that must not fail, such as a replay. It waits for room if the array is larger than a usual batch. */
    public static byte[] newArray(int length) {
        return whenRoom(length, () -> new byte[length]);
    }

    /** The same for a caller that allocates the bytes itself. */
    public static void awaitRoom(long bytes) {
        var _ = whenRoom(bytes, () -> true);
    }

    private static <T> T whenRoom(long length, Supplier<T> allocate) {
        HeapGuard guard = length > 16 * STEP_BYTES ? ofProcess : null;
        for (int pauses = 0; guard != null && pauses < MAX_PAUSES; pauses++) {
            synchronized (guard) {
                if (guard.hasRoom(length)) {
                    return allocate.get();
                }
            }
            Uninterruptibles.sleepUninterruptibly(PAUSE);
        }
        return allocate.get();
    }

    /** The real size may be twice the estimate. So a huge request is refused earlier than an exact one would be. */
    boolean hasRoomForEstimate(long bytes) {
        return hasRoom(bytes + Math.max(0, bytes - (long) (ERROR_SHARE * maxBytes)));
    }

    /**
     * Only a collection tells garbage from live objects. The JVM would soon need one too. Callers that wait together
     * share it, and collections take half of the time at most. In a full heap only one caller waits, because each one
     * holds its request meanwhile.
     */
    boolean hasRoom(long bytes) {
        if (usedBytes.getAsLong() + bytes <= COLLECT_SHARE * maxBytes
                || oldBytes.getAsLong() + bytes <= OLD_SHARE * maxBytes) {
            return true;
        }
        if (refusesAtOnce) {
            return false;
        }
        long seen = collections.get();
        synchronized (this) {
            if (collections.get() == seen) {
                refusesAtOnce = wasFull;
                Uninterruptibles.sleepUninterruptibly(Duration.ofNanos(nextNanos - System.nanoTime()));
                long start = System.nanoTime();
                collect.run();
                liveBytes = usedBytes.getAsLong();
                nextNanos = 2 * System.nanoTime() - start;
                wasFull = liveBytes > REFUSE_SHARE * maxBytes;
                refusesAtOnce = false;
                collections.incrementAndGet();
            }
            boolean fits = liveBytes + bytes <= REFUSE_SHARE * maxBytes;
            liveBytes += fits ? bytes : 0;
            return fits;
        }
    }
}
