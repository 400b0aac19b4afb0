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

    /** How often a node got the full state since the start of this master. */
    public long whole() {
        return whole.sum();
    }

    /** How often a node got only the changes since the start of this master. */
    public long diffs() {
        return diffs.sum();
    }
}
