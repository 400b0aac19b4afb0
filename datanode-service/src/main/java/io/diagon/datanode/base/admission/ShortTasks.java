package io.diagon.datanode.base.admission;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.diagon.engine.NativeTexts;
import io.diagon.error.Attempt;
import io.diagon.memory.CurrentUser;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Knows which kinds of tasks are short, from the moving average of their times. Short tasks run on the event loop that
 * received them, because to wake a thread of a pool and the event loop again takes longer than they do. All others run
 * in a pool, because an event loop serves many calls.
 *
 * <p>A kind whose entry was overwritten by another kind is not known to be short. Thread-safe.
 */
public final class ShortTasks {
    /** An event loop may be busy for this long with the tasks of one call. */
    private static final long LIMIT_MICROS = 500;
    /** The limit for a task that probably delays no other call. */
    private static final long ALONE_MICROS = 3000;

    /** The average after a refusal. About 35 to 50 short tasks bring it below the limits. */
    private static final long REFUSED_MICROS = 100 * ALONE_MICROS;
    /** The newest time has this share of the average, so a single pause of the process does not count much. */
    private static final int NEWEST = 8;

    private static final int ENTRIES = 1 << 14;
    /** An entry has the average in microseconds in these lower bits, and a part of the kind's hash above them. */
    private static final int TIME_BITS = 24;

    private static final long MAX_MICROS = (1L << TIME_BITS) - 1;

    /** Fifty times the engine's limit, so that few pauses of the process count. */
    private static final Duration SLOW_TASK = Duration.ofMillis(500);

    private final AtomicLongArray entries = new AtomicLongArray(ENTRIES);
    private final LongSupplier nanoTime;
    private final Cache<String, Boolean> slowUsers;

    public ShortTasks(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.slowUsers = Caffeine.newBuilder()
                .ticker(nanoTime::getAsLong)
                .expireAfterWrite(Duration.ofMinutes(1))
                .executor(Runnable::run)
                .build();
    }

    /** Combines two numbers to the number of a kind. */
    public static long kind(long one, long other) {
        long mixed = (one ^ other * 0x9E3779B97F4A7C15L) * 0xBF58476D1CE4E5B9L;
        return mixed ^ mixed >>> 32;
    }

    /** @param count tasks of this kind that would run one after the other */
    public boolean areShort(long kind, int count) {
        return averageMicros(kind) * count < LIMIT_MICROS;
    }

    /** For a single task whose sender waits for no other one. */
    public boolean isShortAlone(long kind) {
        return averageMicros(kind) < ALONE_MICROS;
    }

    private long averageMicros(long kind) {
        long entry = entries.get(index(kind));
        return isOf(kind, entry) ? entry & MAX_MICROS : MAX_MICROS;
    }

    /**
     * Runs a task on the calling event loop. If the engine refuses it there, the next ones of its kind go to a pool.
     * If it holds the loop, all tasks of its user do for a minute. So a missing check in the engine costs the others
     * one task, and not one for each shard and request.
     */
    public <T> Attempt<T> tryOnEventLoop(long kind, Supplier<T> task) {
        if (slowUsers.getIfPresent(CurrentUser.name()) != null) {
            return new Attempt.Again<>(Attempt.Threads.WORKERS);
        }
        long start = nanoTime.getAsLong();
        try {
            Attempt<T> attempt = Attempt.of(() -> NativeTexts.onEventLoop(task));
            if (attempt.needs(Attempt.Threads.WORKERS)) {
                entries.set(index(kind), kind & ~MAX_MICROS | REFUSED_MICROS);
            }
            return attempt;
        } finally {
            if (nanoTime.getAsLong() - start > SLOW_TASK.toNanos()) {
                slowUsers.put(CurrentUser.name(), true);
            }
        }
    }

    /** Updates the moving average of the kind without a lock, so a concurrent update may be lost. */
    public void record(long kind, long nanos) {
        long entry = entries.get(index(kind));
        long micros = Math.min(nanos / 1000 + 1, MAX_MICROS);
        if (isOf(kind, entry)) {
            long average = entry & MAX_MICROS;
            micros = average + (micros - average) / NEWEST;
        }
        long updated = kind & ~MAX_MICROS | micros;
        if (updated != entry) {
            entries.set(index(kind), updated);
        }
    }

    private static int index(long kind) {
        return (int) kind & ENTRIES - 1;
    }

    private static boolean isOf(long kind, long entry) {
        return entry != 0 && (kind & ~MAX_MICROS) == (entry & ~MAX_MICROS);
    }
}
