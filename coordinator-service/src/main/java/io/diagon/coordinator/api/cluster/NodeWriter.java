package io.diagon.coordinator.api.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.NodeResolver;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.settings.ClusterSettings;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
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
        writeAttributes("attributes", node, json);
    }

    static void writeAttributes(String name, Node node, JsonGenerator json) {
        JsonMembers.writeObject(json, name, () -> node.getAttributesMap().forEach(json::writeStringProperty));
    }

    /** Writes the first members of a response for which nodes were asked. */
    public static void writeHeader(ClusterState state, int total, int failed, JsonGenerator json) {
        json.writeObjectPropertyStart("_nodes");
        json.writeNumberProperty("total", total);
        json.writeNumberProperty("successful", total - failed);
        json.writeNumberProperty("failed", failed);
        json.writeEndObject();
        json.writeStringProperty("cluster_name", state.clusterName());
    }

    /**
     * Writes the member {@code nodes}.
     *
     * @param ofPeers the entries that other coordinators have written
     * @param members writes the entry of any other node
     */
    static void writeEntries(
            List<Node> nodes, Map<Node, Optional<Json>> ofPeers, JsonGenerator json, Consumer<Node> members) {
        json.writeObjectPropertyStart("nodes");
        for (Node node : nodes) {
            ofPeers.getOrDefault(node, Optional.empty())
                    .ifPresentOrElse(
                            own -> RawJson.write(json.writeName(node.getId()), own.toBytes()),
                            () -> JsonMembers.writeObject(json, node.getId(), () -> members.accept(node)));
        }
        json.writeEndObject();
    }

    /** The nodes that have answered. As in OpenSearch, the others have no entry in statistics. */
    static List<Node> answered(
            List<Node> nodes, StatsCollector.Collected collected, Map<Node, Optional<Json>> ofPeers) {
        return nodes.stream()
                .filter(node -> collected.nodes().containsKey(node)
                        || ofPeers.getOrDefault(node, Optional.empty()).isPresent())
                .toList();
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
