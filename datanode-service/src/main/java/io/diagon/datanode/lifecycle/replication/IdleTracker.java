package io.diagon.datanode.lifecycle.replication;

import io.diagon.protocol.upload.IdleMark;

/**
 * The idle mark of a shard, as its primary sees it during one term. A request may reach the masters at any later time.
 * So from a request to set the mark on, the primary takes no write until they have recorded a later request to clear
 * it. Thread-safe.
 */
public final class IdleTracker {
    private final long term;
    private IdleMark last = IdleMark.getDefaultInstance();
    private boolean mayBeIdle;

    /** @param isIdle whether the mark was set when the term began */
    public IdleTracker(long term, boolean isIdle) {
        this.term = term;
        this.mayBeIdle = isIdle;
    }

    /** Whether the masters have the idle mark, or may still record it. The primary then takes no write. */
    public synchronized boolean mayBeIdle() {
        return mayBeIdle;
    }

    /**
     * Returns the next request. To set the mark, the recorded manifest must have all operations, and no write may run.
     */
    public synchronized IdleMark request(boolean idle) {
        mayBeIdle |= idle;
        if (last.getNumber() == 0 || last.getIdle() != idle) {
            last = IdleMark.newBuilder()
                    .setPrimaryTerm(term)
                    .setNumber(last.getNumber() + 1)
                    .setIdle(idle)
                    .build();
        }
        return last;
    }

    /** Returns whether the mark of the masters is that of the last request. */
    public synchronized boolean onRecorded(IdleMark mark) {
        if (mark.equals(last)) {
            mayBeIdle = mark.getIdle();
        }
        return mark.equals(last);
    }
}
