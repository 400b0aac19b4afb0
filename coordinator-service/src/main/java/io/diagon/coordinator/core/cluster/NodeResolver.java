package io.diagon.coordinator.core.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.text.LowerCase;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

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
            if (colon < 0) {
                nodes.stream()
                        .filter(node -> isCalled(state, node, expression, localId))
                        .forEach(resolved::add);
                continue;
            }
            String name = expression.substring(0, colon);
            String value = expression.substring(colon + 1);
            Predicate<Node> hasRole = role(LowerCase.of(name));
            if (hasRole == null) {
                nodes.stream().filter(node -> hasAttribute(node, name, value)).forEach(resolved::add);
            } else if (Boolean.parseBoolean(value)) {
                nodes.stream().filter(hasRole).forEach(resolved::add);
            } else {
                resolved.removeIf(hasRole);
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

    /** Tests whether a node has the role; null if no role has this name. */
    private static @Nullable Predicate<Node> role(String name) {
        return switch (name) {
            case "data" -> node -> node.getRolesList().contains(NodeRole.DATA) && !node.getSearchOnly();
            case "search" -> Node::getSearchOnly;
            case "master", "cluster_manager" -> node -> node.getRolesList().contains(NodeRole.MASTER);
            case "coordinating_only" -> node -> node.getRolesList().contains(NodeRole.COORDINATOR);
            case "ingest" -> _ -> false;
            default -> null;
        };
    }

    private static boolean hasAttribute(Node node, String name, String value) {
        return node.getAttributesMap().entrySet().stream()
                .anyMatch(attribute ->
                        Wildcards.matches(name, attribute.getKey()) && Wildcards.matches(value, attribute.getValue()));
    }
}
