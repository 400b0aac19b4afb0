package io.diagon.master.rpc;

import java.util.concurrent.atomic.LongAdder;

/** Counts the cluster states that this master has sent to other nodes, over gRPC and HTTP. Thread-safe. */
public final class PublishedStates {
    private final LongAdder whole = new LongAdder();
    private final LongAdder diffs = new LongAdder();

    /** @param isWhole false: the node gets only the changes */
    void count(boolean isWhole) {
        (isWhole ? whole : diffs).increment();
    }

    public long whole() {
        return whole.sum();
    }

    public long diffs() {
        return diffs.sum();
    }
}
