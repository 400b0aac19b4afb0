package io.diagon.datanode.lifecycle.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.OldDefinitions;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.time.Duration;
import java.util.function.Predicate;

/** The newest cluster state that this node knows. Threads can wait for a newer one. Thread-safe. */
public final class AppliedState {
    private static final Duration VERSION_WAIT = Duration.ofSeconds(5);

    private final OldDefinitions oldDefinitions = new OldDefinitions();
    private ClusterState current = ClusterState.UNKNOWN;
    private volatile boolean isStored = true;

    /** {@link ClusterState#UNKNOWN} until the first state is applied. */
    public synchronized ClusterState current() {
        return current;
    }

    /** Takes the state from the disk, or a later one. One thread at a time calls it. */
    public synchronized void set(ClusterState state) {
        assert !current.known() || state.replaces(current);
        current = state;
        oldDefinitions.follow(state);
        notifyAll();
    }

    /** Those of the states before the current one. */
    public OldDefinitions oldDefinitions() {
        return oldDefinitions;
    }

    /** False from a failed write of the {@link StateFile} to the next successful one. */
    public boolean isStored() {
        return isStored;
    }

    /** Tells whether the disk has the state that {@link #set} has got, or gets next. */
    public synchronized void setStored(boolean isStored) {
        this.isStored = isStored;
        notifyAll();
    }

    /** @throws SearchException IO if the disk still lacks the state after the timeout */
    public void awaitStored(Duration timeout) {
        try {
            if (!isStored) { // each write calls this, so the common case takes no lock
                await(_ -> isStored, timeout);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!isStored) {
            throw new SearchException(ErrorCode.IO, "the data node cannot store the cluster state; see its log");
        }
    }

    /**
     * Waits until the state matches or the timeout ends. Returns the current state, which does not match after a
     * timeout.
     */
    public synchronized ClusterState await(Predicate<ClusterState> wanted, Duration timeout)
            throws InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        while (!wanted.test(current)) {
            long remaining = (end - System.nanoTime()) / 1_000_000;
            if (remaining <= 0) {
                break;
            }
            wait(remaining);
        }
        return current;
    }

    /** Returns the current state, after waiting a few seconds for this version if it is older. */
    public ClusterState awaitVersion(long version) {
        try {
            return await(state -> state.version() >= version, VERSION_WAIT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return current();
        }
    }
}
