package io.diagon.datanode.replication;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the writes of a primary to half of the rate at which a recovering copy replays the log. A primary writes with several threads and a copy with
 * one, so without a limit the copy might never catch up. With it, the copy replays at most about twice its backlog. Thread-safe.
 */
final class CatchUpThrottle {
    /** So many operations pass at once. */
    static final int BURST = 10_000;
    /** A copy that has not answered for this long holds no write back. */
    static final Duration STALLED = Duration.ofSeconds(2);

    private static final int REPLAYS_PER_WRITE = 2;
    private static final long MAX_CREDIT = (long) BURST * REPLAYS_PER_WRITE;

    private final LongSupplier nanoTime;
    private boolean isActive;
    /** Replayed operations that no write has used yet. */
    private long credit;

    private long checkpoint;
    private long answeredNanos;

    CatchUpThrottle(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** The copy has replayed the log up to this sequence number, and is not in sync yet. The first call starts the limit. */
    synchronized void onReplayed(long seqNo) {
        credit = isActive ? Math.min(credit + seqNo - checkpoint, MAX_CREDIT) : MAX_CREDIT;
        isActive = true;
        checkpoint = seqNo;
        answeredNanos = nanoTime.getAsLong();
        notifyAll();
    }

    /** The copy is in sync, or its stream has ended. */
    synchronized void end() {
        isActive = false;
        notifyAll();
    }

    /** Returns whether a write may start now, and counts its operations if so. */
    synchronized boolean tryAcquire(int operations) {
        if (!isActive || nanosUntilStalled() <= 0) {
            return true;
        }
        boolean hasCredit = credit > 0;
        if (hasCredit) {
            credit -= (long) operations * REPLAYS_PER_WRITE;
        }
        return hasCredit;
    }

    /** Waits until {@link #tryAcquire} succeeds, but not beyond the deadline: a recovery fails no write. */
    synchronized void acquire(int operations, long deadlineNanos) {
        try {
            while (!tryAcquire(operations) && deadlineNanos - nanoTime.getAsLong() > 0) {
                TimeUnit.NANOSECONDS.timedWait(
                        this, Math.min(nanosUntilStalled(), deadlineNanos - nanoTime.getAsLong()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SearchException(ErrorCode.TASK_CANCELLED, "interrupted while waiting for a recovering copy", e);
        }
    }

    private long nanosUntilStalled() {
        return answeredNanos + STALLED.toNanos() - nanoTime.getAsLong();
    }
}
