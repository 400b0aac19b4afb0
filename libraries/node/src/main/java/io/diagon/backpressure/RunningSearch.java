package io.diagon.backpressure;

/** A running search, or the search of one shard, with the resources that it has used so far. */
public interface RunningSearch {
    long elapsedMillis();

    long cpuMillis();

    long heapBytes();

    /** @param reason the resources by which the search is expensive */
    void cancel(String reason);
}
