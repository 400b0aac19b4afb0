package io.diagon.coordinator.api.reindex;

import io.diagon.protocol.write.WriteResult.Outcome;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The counts of one slice of a {@link ByQueryRun}. The thread of the slice writes them, and any thread may read them.
 */
final class SliceProgress {
    final int id;

    /** How many slices the run has. */
    final int slices;

    final AtomicLong total = new AtomicLong();
    final AtomicLong conflicts = new AtomicLong();
    final AtomicLong batches = new AtomicLong();
    final AtomicLong searchRetries = new AtomicLong();
    final AtomicLong throttledNanos = new AtomicLong();

    /** The {@link System#nanoTime} at which the current pause ends. It changes with the rate. */
    volatile LongSupplier pauseEnd = System::nanoTime;

    /** Its share of the rate of the run; infinite: not limited. Any thread may change it. */
    volatile double documentsPerSecond;

    private final Map<Outcome, Long> outcomes = new ConcurrentHashMap<>();

    SliceProgress(int id, int slices) {
        this.id = id;
        this.slices = slices;
    }

    void add(Outcome outcome) {
        outcomes.merge(outcome, 1L, Long::sum);
    }

    long count(Outcome outcome) {
        return outcomes.getOrDefault(outcome, 0L);
    }

    long remainingPauseMillis() {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(pauseEnd.getAsLong() - System.nanoTime()));
    }
}
