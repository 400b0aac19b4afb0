package io.diagon.coordinator.core.admin;

import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.node.SearchStats;
import io.diagon.protocol.node.SearchStatsRequest;
import io.diagon.protocol.node.ShardSearchServiceGrpc;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Collects the statistics of the searches that run on nodes. */
public final class NodeSearches {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final NodeClient client;
    private final Supplier<Long> completed;
    private final String ownId;

    /** @param ownId the id of this node */
    public NodeSearches(NodeClient client, Supplier<Long> completed, String ownId) {
        this.client = client;
        this.completed = completed;
        this.ownId = ownId;
    }

    /**
     * Returns the statistics of this node and of data nodes, by ascending id. Nodes that do not answer are left out.
     */
    public Map<Node, SearchStats> collect(Collection<Node> nodes) {
        Map<Node, SearchStats> collected = new TreeMap<>(Comparator.comparing(Node::getId));
        Map<Node, SearchStatsRequest> requests = new LinkedHashMap<>();
        for (Node node : nodes) {
            if (node.getId().equals(ownId)) {
                collected.put(
                        node,
                        SearchStats.newBuilder().setCompleted(completed.get()).build());
            } else if (node.getRolesList().contains(NodeRole.DATA)) {
                requests.put(node, SearchStatsRequest.getDefaultInstance());
            }
        }
        collected.putAll(
                client.collectResponses(requests, ShardSearchServiceGrpc.getCollectSearchStatsMethod(), TIMEOUT));
        return collected;
    }
}
