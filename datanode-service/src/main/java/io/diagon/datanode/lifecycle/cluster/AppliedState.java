package io.diagon.datanode.lifecycle.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.OldDefinitions;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/** The newest cluster state that this node knows. Threads can wait for a newer one. Thread-safe. */
public final class AppliedState {
    private static final Duration VERSION_WAIT = Duration.ofSeconds(5);

    private final OldDefinitions oldDefinitions = new OldDefinitions();
    /** No monitor: with hundreds of virtual threads in timed waits on one, two stayed pinned and froze the node. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();
    private volatile ClusterState current = ClusterState.UNKNOWN;
    private volatile boolean isStored = true;

    /** {@link ClusterState#UNKNOWN} until the first state is applied. */
    public ClusterState current() {
        return current;
    }

    /** Takes the state from the disk, or a later one. One thread at a time calls it. */
    public void set(ClusterState state) {
        assert !current.known() || state.replaces(current);
        current = state;
        oldDefinitions.follow(state);
        signal();
    }

    private void signal() {
        lock.lock();
        try {
            changed.signalAll();
        } finally {
            lock.unlock();
        }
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
    public void setStored(boolean isStored) {
        this.isStored = isStored;
        signal();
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
    public ClusterState await(Predicate<ClusterState> wanted, Duration timeout) throws InterruptedException {
        lock.lock();
        try {
            ClusterState seen = current;
            for (long left = timeout.toNanos(); !wanted.test(seen) && left > 0; seen = current) {
                left = changed.awaitNanos(left);
            }
            return seen;
        } finally {
            lock.unlock();
        }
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
