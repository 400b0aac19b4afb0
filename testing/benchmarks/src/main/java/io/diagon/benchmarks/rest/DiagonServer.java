package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.cluster.Endpoint;
import io.diagon.benchmarks.cluster.ProcessUsage;
import io.diagon.testing.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;

/** Diagon with its master, coordinator and data nodes as separate processes. */
final class DiagonServer implements SearchServer {
    private final LocalCluster cluster;
    private final Endpoint endpoint;

    private DiagonServer(LocalCluster cluster) throws IOException {
        this.cluster = cluster;
        this.endpoint = Endpoint.of(cluster);
    }

    static DiagonServer start(int dataNodes, String... options) throws IOException {
        return new DiagonServer(LocalCluster.startForMeasurement(dataNodes, options));
    }

    /** Starts the services of another checkout. */
    static DiagonServer start(Path checkout, int dataNodes) throws IOException {
        return new DiagonServer(LocalCluster.startForMeasurement(checkout.toAbsolutePath(), dataNodes));
    }

    @Override
    public Endpoint endpoint() {
        return endpoint;
    }

    @Override
    public Collection<Long> processes() {
        return cluster.processes().values().stream()
                .flatMap(node -> ProcessUsage.withWorkers(node).stream())
                .toList();
    }

    @Override
    public long restart() throws IOException {
        cluster.stopNode("data-node-0");
        long stopped = System.nanoTime();
        cluster.startNodes("data-node-0");
        return stopped;
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }
}
