package io.diagon.coordinator.core.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Resolves the expressions by which requests select nodes: ids, names, addresses, roles and attributes. */
public final class NodeResolver {
    private NodeResolver() {}

    /**
     * Returns the nodes that the expressions add, without those that a later one, such as {@code data:false}, removes.
     *
     * @param expressions empty: all nodes
     * @param localId the id of this coordinator
     */
    public static Collection<Node> resolve(ClusterState state, List<String> expressions, String localId) {
        Collection<Node> nodes = state.nodes().values();
        if (expressions.isEmpty()) {
            return nodes;
        }
        Set<Node> resolved = new LinkedHashSet<>();
        for (String expression : expressions) {
            int colon = expression.indexOf(':');
            String value = colon < 0 ? "" : expression.substring(colon + 1);
            String name = colon < 0 ? "" : expression.substring(0, colon).toLowerCase(Locale.ROOT);
            for (Node node : nodes) {
                if (colon >= 0 && isRole(name)) {
                    if (hasRole(node, name)) {
                        var _ = Boolean.parseBoolean(value) ? resolved.add(node) : resolved.remove(node);
                    }
                } else if (colon >= 0
                        ? hasAttribute(node, expression.substring(0, colon), value)
                        : isCalled(state, node, expression, localId)) {
                    resolved.add(node);
                }
            }
        }
        return resolved;
    }

    private static boolean isCalled(ClusterState state, Node node, String expression, String localId) {
        return switch (expression) {
            case "_all" -> true;
            case "_local" -> node.getId().equals(localId);
            case "_master", "_cluster_manager" -> node.getId().equals(state.masterNodeId());
            default ->
                node.getId().equals(expression)
                        || Wildcards.matches(expression, node.getName())
                        || Wildcards.matches(expression, node.getHost());
        };
    }

    private static boolean isRole(String name) {
        return switch (name) {
            case "data", "search", "master", "cluster_manager", "ingest", "coordinating_only" -> true;
            default -> false;
        };
    }

    private static boolean hasRole(Node node, String name) {
        return switch (name) {
            case "data" -> node.getRolesList().contains(NodeRole.DATA) && !node.getSearchOnly();
            case "search" -> node.getSearchOnly();
            case "master", "cluster_manager" -> node.getRolesList().contains(NodeRole.MASTER);
            case "coordinating_only" -> node.getRolesList().contains(NodeRole.COORDINATOR);
            default -> false;
        };
    }

    private static boolean hasAttribute(Node node, String name, String value) {
        return node.getAttributesMap().entrySet().stream()
                .anyMatch(attribute ->
                        Wildcards.matches(name, attribute.getKey()) && Wildcards.matches(value, attribute.getValue()));
    }
}
