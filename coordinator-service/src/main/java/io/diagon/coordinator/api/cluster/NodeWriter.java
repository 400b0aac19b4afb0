package io.diagon.coordinator.api.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.cluster.NodeResolver;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.settings.ClusterSettings;
import java.util.Comparator;
import java.util.List;
import tools.jackson.core.JsonGenerator;

/** Writes the members that describe a node in the nodes API and the tasks API. */
public final class NodeWriter {
    private NodeWriter() {}

    /** Writes into an open object. The coordinator role is not listed in {@code roles}. */
    public static void write(ClusterState state, Node node, JsonGenerator json) {
        json.writeStringProperty("name", node.getName());
        json.writeStringProperty("transport_address", transportAddress(node));
        json.writeStringProperty("host", node.getHost());
        json.writeStringProperty("ip", node.getHost());
        json.writeStringProperty("version", ClusterSettings.REPORTED_VERSION.in(state.settings()));
        json.writeStringProperty("build_type", "diagon");
        json.writeStringProperty("build_hash", node.getVersion());
        json.writeArrayPropertyStart("roles");
        for (NodeRole role : node.getRolesList()) {
            switch (role) {
                case DATA -> json.writeString(node.getSearchOnly() ? "search" : "data");
                case MASTER -> json.writeString("cluster_manager");
                case COORDINATOR, NODE_ROLE_UNSPECIFIED, UNRECOGNIZED -> {}
            }
        }
        json.writeEndArray();
        JsonMembers.writeObject(
                json, "attributes", () -> node.getAttributesMap().forEach(json::writeStringProperty));
    }

    /** Writes the first members of a response for which nodes were asked. */
    static void writeHeader(ClusterState state, int total, int failed, JsonGenerator json) {
        json.writeObjectPropertyStart("_nodes");
        json.writeNumberProperty("total", total);
        json.writeNumberProperty("successful", total - failed);
        json.writeNumberProperty("failed", failed);
        json.writeEndObject();
        json.writeStringProperty("cluster_name", state.clusterName());
    }

    /** The host and the port for calls from other nodes. */
    static String transportAddress(Node node) {
        return node.getHost() + ":" + node.getGrpcPort();
    }

    /** A rounded percentage for the statistics of a node; 0 if the whole is unknown. */
    public static long percent(long part, long whole) {
        return whole <= 0 ? 0 : Math.round(100.0 * part / whole);
    }

    /** The nodes that the expressions name. The data nodes come first, then the others, each by name. */
    static List<Node> select(ClusterState state, List<String> expressions, String ownId) {
        return NodeResolver.resolve(state, expressions, ownId).stream()
                .sorted(Comparator.<Node, Boolean>comparing(
                                node -> !node.getRolesList().contains(NodeRole.DATA))
                        .thenComparing(Node::getName))
                .toList();
    }
}
