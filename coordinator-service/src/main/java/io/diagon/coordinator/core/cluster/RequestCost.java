package io.diagon.coordinator.core.cluster;

import io.diagon.protocol.node.ShardResult;

/** The work that data nodes have done for a search so far, and the time of its phases. Thread-safe. */
public final class RequestCost {
    private long engineNanos;
    private long cpuNanos;
    private long allocatedBytes;
    private long queryNanos;
    private long fetchNanos;

    /** Adds the engine time, the CPU time and the allocated bytes that the shard reports. */
    public synchronized void add(ShardResult shard) {
        engineNanos += shard.getTookNanos();
        cpuNanos += shard.getCpuNanos();
        allocatedBytes += shard.getAllocatedBytes();
    }

    /** Adds the elapsed times of both phases, in nanoseconds. */
    public synchronized void addPhases(long query, long fetch) {
        queryNanos += query;
        fetchNanos += fetch;
    }

    /** The sum of the elapsed times of the shards. */
    public synchronized long engineNanos() {
        return engineNanos;
    }

    /** The CPU time of all engine threads, summed over the shards that have responded. */
    public synchronized long cpuNanos() {
        return cpuNanos;
    }

    /** The sum over the shards that have responded; not a peak. */
    public synchronized long allocatedBytes() {
        return allocatedBytes;
    }

    /** Elapsed time on the coordinator; 0 before {@link #addPhases}. */
    public synchronized long queryNanos() {
        return queryNanos;
    }

    /** Elapsed time on the coordinator; 0 before {@link #addPhases}. */
    public synchronized long fetchNanos() {
        return fetchNanos;
    }
}
