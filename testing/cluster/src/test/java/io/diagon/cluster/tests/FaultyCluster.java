package io.diagon.cluster.tests;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.RestClient;
import io.diagon.testing.TcpProxy;
import io.diagon.testing.UnreliableS3;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Three masters, four data nodes and a coordinator. Each data node has a proxy for incoming connections, and one for
 * its connections to each master.
 */
final class FaultyCluster implements AutoCloseable {
    static final int DATA_NODES = 4;
    private static final int MASTERS = 3;

    private final LocalCluster cluster;
    private final List<TcpProxy> toNodes = new ArrayList<>();
    private final List<List<TcpProxy>> toMasters = new ArrayList<>();

    FaultyCluster() {
        cluster = LocalCluster.start(UnreliableS3.environment(), MASTERS, 0, "--diagon.failure-detector.timeout=3s");
        for (int node = 0; node < DATA_NODES; node++) {
            List<TcpProxy> masters = new ArrayList<>();
            for (int master = 0; master < MASTERS; master++) {
                TcpProxy proxy = new TcpProxy();
                proxy.forwardTo(cluster.grpcPort("master-" + master));
                masters.add(proxy);
            }
            toMasters.add(masters);
            toNodes.add(new TcpProxy());
        }
        for (int node = 0; node < DATA_NODES; node++) {
            start(node);
            toNodes.get(node).forwardTo(cluster.grpcPort(name(node)));
        }
        cluster.awaitNodes(DATA_NODES);
    }

    static String name(int node) {
        return "data-node-" + node;
    }

    LocalCluster nodes() {
        return cluster;
    }

    RestClient rest() {
        return cluster.rest();
    }

    void start(int node) {
        String masters = toMasters.get(node).stream()
                .map(proxy -> "127.0.0.1:" + proxy.port())
                .collect(Collectors.joining(","));
        cluster.startNode(
                name(node),
                masters,
                "--diagon.path.s3-endpoints=http://127.0.0.1:*",
                "--diagon.grpc.advertised-port=" + toNodes.get(node).port());
    }

    /** Drops all traffic to the node, and from the node to the masters. */
    void isolate(int node) {
        toNodes.get(node).blackhole();
        toMasters.get(node).forEach(TcpProxy::blackhole);
    }

    /** Drops only the traffic between the node and the masters. */
    void partitionFromMasters(int node) {
        toMasters.get(node).forEach(TcpProxy::blackhole);
    }

    /** Drops the traffic from other nodes to this node. Its own connections work. */
    void dropRequests(int node) {
        toNodes.get(node).blackhole();
    }

    /** Delivers requests to the node, but drops its responses. */
    void dropResponses(int node) {
        toNodes.get(node).holdResponses();
    }

    /** Delivers the node's requests to the masters, but drops their responses. */
    void dropMasterResponses(int node) {
        toMasters.get(node).forEach(TcpProxy::holdResponses);
    }

    void delayResponses(int node, Duration delay) {
        toNodes.get(node).delayResponses(delay);
    }

    /** Resets all connections to the node once. */
    void resetConnections(int node) {
        toNodes.get(node).reset();
        toNodes.get(node).heal();
    }

    void heal(int node) {
        toNodes.get(node).heal();
        toMasters.get(node).forEach(TcpProxy::heal);
    }

    String leader() {
        return rest().send("GET", "/_cat/master?h=node", "").text().strip();
    }

    @Override
    public void close() {
        cluster.close();
        toNodes.forEach(TcpProxy::close);
        toMasters.forEach(masters -> masters.forEach(TcpProxy::close));
    }
}
