package io.diagon.cluster;

import io.diagon.settings.ClusterSettings;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The limit of the request breaker in bytes. A percentage refers to the heap that an idle service leaves free. */
public final class BreakerLimit implements LongSupplier {
    /** The heap usage of an idle service, measured. */
    private static final long IDLE_BYTES = 48 << 20;

    private final Supplier<ClusterState> state;
    private final long heapBytes;

    public BreakerLimit(Supplier<ClusterState> state, long heapBytes) {
        this.state = state;
        this.heapBytes = Math.max(heapBytes / 2, heapBytes - IDLE_BYTES);
    }

    @Override
    public long getAsLong() {
        return ClusterSettings.REQUEST_MEMORY.in(state.get().settings()).of(heapBytes);
    }
}
