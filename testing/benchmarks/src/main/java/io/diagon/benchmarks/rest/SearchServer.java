package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.cluster.Endpoint;
import io.diagon.benchmarks.cluster.ProcessUsage;
import java.io.IOException;
import java.util.Collection;

/** A server with OpenSearch's REST API, and its processes. */
interface SearchServer extends AutoCloseable {
    Endpoint endpoint();

    Collection<Long> processes() throws IOException;

    /** CPU time and memory of all processes together. */
    default ProcessUsage usage() throws IOException {
        double cpuSeconds = 0;
        long residentMegabytes = 0;
        for (long process : processes()) {
            ProcessUsage usage = ProcessUsage.of(process);
            cpuSeconds += usage.cpuSeconds();
            residentMegabytes += usage.residentMegabytes();
        }
        return new ProcessUsage(cpuSeconds, residentMegabytes);
    }

    @Override
    void close() throws IOException;

    /**
     * Stops the process with the shards of a cluster of one data node, and starts it again. Returns
     * {@link System#nanoTime} of the moment between.
     */
    long restart() throws IOException;
}
