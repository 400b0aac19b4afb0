package io.diagon.datanode.storage.shard;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Every in-sync copy of a shard is known to have the operations up to this sequence number, so no later primary lacks
 * them. Thread-safe.
 */
public final class GlobalCheckpoint {
    private volatile long seqNo = -1;
    private final Map<Runnable, Long> listeners = new HashMap<>();
    private int waiters;
    private boolean isClosed;

    /** Returns -1 if no operation is known to be on all copies. */
    public long get() {
        return seqNo;
    }

    /** Ignores a lower value. */
    public synchronized void advance(long checkpoint) {
        if (checkpoint > seqNo) {
            seqNo = checkpoint;
            notifyAll();
            if (!listeners.isEmpty()) {
                listeners.forEach(this::runIfReached);
            }
        }
    }

    private void runIfReached(Runnable listener, long wanted) {
        if (seqNo >= wanted || isClosed) {
            listener.run();
        }
    }

    /**
     * Runs the listener whenever the checkpoint has reached the sequence number, or the shard has closed. The listener
     * must not block. Unlike {@link #await}, it makes the primary remove no copy.
     */
    public synchronized void addListener(long wanted, Runnable listener) {
        listeners.put(listener, wanted);
        runIfReached(listener, wanted);
    }

    /** Does nothing for an unknown listener. */
    public synchronized void removeListener(Runnable listener) {
        listeners.remove(listener);
    }

    /** Returns whether the checkpoint has reached the sequence number in time. Fails if the shard closes first. */
    public synchronized boolean await(long wanted, Duration timeout) {
        waiters++;
        try {
            Monitors.await(this, timeout, () -> seqNo >= wanted || isClosed);
        } finally {
            waiters--;
        }
        if (seqNo < wanted && isClosed) {
            throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "shard is not started any more");
        }
        return seqNo >= wanted;
    }

    /** While a thread waits, the primary removes unreachable copies from the in-sync set. */
    public synchronized boolean hasWaiters() {
        return waiters > 0;
    }

    synchronized void close() {
        isClosed = true;
        notifyAll();
        listeners.forEach(this::runIfReached);
    }
}
