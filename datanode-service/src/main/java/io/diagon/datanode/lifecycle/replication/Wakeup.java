package io.diagon.datanode.lifecycle.replication;

import io.diagon.datanode.storage.shard.Monitors;
import java.time.Duration;

/** Wakes one thread that looks for work in a loop. A signal before the wait is not lost. Thread-safe. */
final class Wakeup {
    private boolean isSignalled;

    synchronized void signal() {
        isSignalled = true;
        notifyAll();
    }

    /** Returns when there was a signal since the last wait, or after the timeout. */
    synchronized void await(Duration timeout) {
        Monitors.await(this, timeout, () -> isSignalled);
        isSignalled = false;
    }
}
