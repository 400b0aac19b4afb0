package io.diagon.ingest.pipeline;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** How many documents or searches went through a processor or a pipeline, and how long that took. */
public final class OperationStats {
    private final LongAdder started = new LongAdder();
    private final LongAdder ended = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder nanos = new LongAdder();

    /** Counts a document as in progress until {@link #end}. Thread-safe. */
    public void start() {
        started.increment();
    }

    /** Must follow each {@link #start}. The duration is in nanoseconds. */
    public void end(long duration, boolean hasFailed) {
        ended.increment();
        nanos.add(duration);
        if (hasFailed) {
            failed.increment();
        }
    }

    /** Runs the work as one operation, which fails if the work throws. */
    public void measure(Runnable work) {
        start();
        long begin = System.nanoTime();
        boolean hasFailed = true;
        try {
            work.run();
            hasFailed = false;
        } finally {
            end(System.nanoTime() - begin, hasFailed);
        }
    }

    /** The number of finished documents, including the failed ones. */
    public long count() {
        return ended.sum();
    }

    /** The number of documents in progress. It is approximate during concurrent updates. */
    public long current() {
        return Math.max(0, started.sum() - ended.sum());
    }

    /** The number of documents that ended with a failure. They are part of {@link #count}. */
    public long failed() {
        return failed.sum();
    }

    /** The summed elapsed time of all finished documents. */
    public long millis() {
        return TimeUnit.NANOSECONDS.toMillis(nanos.sum());
    }
}
