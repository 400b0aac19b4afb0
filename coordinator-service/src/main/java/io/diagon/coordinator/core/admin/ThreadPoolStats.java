package io.diagon.coordinator.core.admin;

import io.diagon.protocol.shard.JvmAndHost;
import java.util.List;

/**
 * A thread pool of a data node.
 *
 * @param queue the number of waiting tasks
 * @param rejected the number of tasks that found the queue full since the start of the node
 */
public record ThreadPoolStats(String name, long threads, long queue, long active, long rejected, long completed) {
    /** Returns the search pool, then the write pool. */
    public static List<ThreadPoolStats> of(JvmAndHost host) {
        return List.of(
                new ThreadPoolStats(
                        "search",
                        host.getSearchThreads(),
                        host.getSearchQueue(),
                        host.getSearchActive(),
                        host.getSearchRejected(),
                        host.getSearchCompleted()),
                new ThreadPoolStats(
                        "write",
                        host.getWriteThreads(),
                        host.getWriteQueue(),
                        host.getWriteActive(),
                        host.getWriteRejected(),
                        host.getWriteCompleted()));
    }
}
