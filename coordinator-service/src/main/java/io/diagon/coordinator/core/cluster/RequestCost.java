package io.diagon.coordinator.core.cluster;

import io.diagon.protocol.node.ShardResult;

/** The work that data nodes have done for a search so far, and the time of its phases. Thread-safe. */
public final class RequestCost {
    private long engineNanos;
    private long cpuNanos;
    private long allocatedBytes;
    private long queryNanos;
    private long fetchNanos;

    public synchronized void add(ShardResult shard) {
        engineNanos += shard.getTookNanos();
        cpuNanos += shard.getCpuNanos();
        allocatedBytes += shard.getAllocatedBytes();
    }

    public synchronized void addPhases(long query, long fetch) {
        queryNanos += query;
        fetchNanos += fetch;
    }

    /** The sum of the elapsed times of the shards. */
    public synchronized long engineNanos() {
        return engineNanos;
    }

    public synchronized long cpuNanos() {
        return cpuNanos;
    }

    public synchronized long allocatedBytes() {
        return allocatedBytes;
    }

    public synchronized long queryNanos() {
        return queryNanos;
    }

    public synchronized long fetchNanos() {
        return fetchNanos;
    }
}
