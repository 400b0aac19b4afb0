package io.diagon.ingest.pipeline;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** How many documents went through a processor or a pipeline, and how long that took. */
public final class OperationStats {
    private final LongAdder started = new LongAdder();
    private final LongAdder ended = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder nanos = new LongAdder();

    public void start() {
        started.increment();
    }

    public void end(long duration, boolean hasFailed) {
        ended.increment();
        nanos.add(duration);
        if (hasFailed) {
            failed.increment();
        }
    }

    public long count() {
        return ended.sum();
    }

    public long current() {
        return Math.max(0, started.sum() - ended.sum());
    }

    public long failed() {
        return failed.sum();
    }

    public long millis() {
        return TimeUnit.NANOSECONDS.toMillis(nanos.sum());
    }
}
