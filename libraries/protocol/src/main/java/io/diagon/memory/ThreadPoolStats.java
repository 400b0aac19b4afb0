package io.diagon.memory;

import io.diagon.protocol.shard.JvmAndHost;
import java.util.ArrayList;
import java.util.List;

/**
 * A thread pool of a node.
 *
 * @param isFixed false: the number of threads follows the load
 * @param queueCapacity -1: no limit
 * @param queue the number of waiting tasks
 * @param rejected the number of tasks that found the queue full since the start of the node
 * @param completed -1: not counted
 */
public record ThreadPoolStats(
        String name,
        boolean isFixed,
        long threads,
        long queueCapacity,
        long queue,
        long active,
        long rejected,
        long completed) {
    /** The pool of virtual threads, which run all work that has no pool of its own. */
    private static final String GENERIC = "generic";

    /** The type in the terms of OpenSearch. */
    public String type() {
        return isFixed ? "fixed" : "scaling";
    }

    /** Returns a new list. Only data nodes have pools for searches and writes. */
    public static List<ThreadPoolStats> of(JvmAndHost host, boolean isData) {
        List<ThreadPoolStats> pools = new ArrayList<>(isData ? ofShards(host) : List.of());
        if (host.hasCarriers()) {
            JvmAndHost.Carriers carriers = host.getCarriers();
            pools.addFirst(new ThreadPoolStats(
                    GENERIC, false, carriers.getThreads(), -1, carriers.getQueue(), carriers.getActive(), 0, -1));
        }
        return pools;
    }

    private static List<ThreadPoolStats> ofShards(JvmAndHost host) {
        return List.of(
                new ThreadPoolStats(
                        "search",
                        true,
                        host.getSearchThreads(),
                        host.getSearchQueueCapacity(),
                        host.getSearchQueue(),
                        host.getSearchActive(),
                        host.getSearchRejected(),
                        host.getSearchCompleted()),
                new ThreadPoolStats(
                        "write",
                        true,
                        host.getWriteThreads(),
                        host.getWriteQueueCapacity(),
                        host.getWriteQueue(),
                        host.getWriteActive(),
                        host.getWriteRejected(),
                        host.getWriteCompleted()));
    }
}
