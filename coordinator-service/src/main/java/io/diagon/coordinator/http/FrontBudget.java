package io.diagon.coordinator.http;

import io.diagon.cluster.ClusterState;
import io.diagon.memory.FairShare;
import io.diagon.settings.ClusterSettings;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The heap and the steps of all requests that run in the front. Each one takes its {@link Placement#entryBytes} first,
 * so the budget also bounds their number. Thread-safe.
 *
 * @param movable for requests that start in the worker if there is no room
 * @param fixed for requests that only the front can answer. They wait for room
 * @param workClock in nanoseconds; it measures how long a request computes
 */
record FrontBudget(FairShare movable, FairShare fixed, Supplier<ClusterState> state, LongSupplier workClock) {
    /** The bytes and the steps of one small request, together. */
    static final long OF_REQUEST = 8 << 20;

    static final long DEFAULT_LIMIT =
            Math.max(2 * OF_REQUEST, Runtime.getRuntime().maxMemory() / 8);

    /** The encoded statistics of a shard copy, with its row in a table. */
    private static final int COPY_BYTES = 512;

    FrontBudget(long limit, Supplier<ClusterState> state, LongSupplier workClock) {
        this(new FairShare(() -> limit), new FairShare(() -> limit), state, workClock);
    }

    Duration timeLimit() {
        return ClusterSettings.REQUEST_TIMEOUT.in(state.get().settings());
    }

    /** Administration may copy the whole state, ask each shard, and apply its whole request to each index. */
    static long bytesOfAdministration(ClusterState now, long requestBytes) {
        long encoded = now.snapshots().getSerializedSize()
                + now.objects()
                        .all()
                        .mapToLong(object -> object.value().getSerializedSize())
                        .sum();
        return encoded
                + now.allIndices().stream()
                        .mapToLong(index -> index.getSerializedSize()
                                + requestBytes
                                + (long) COPY_BYTES
                                        * now.shards(index.getUuid()).size())
                        .sum();
    }
}
