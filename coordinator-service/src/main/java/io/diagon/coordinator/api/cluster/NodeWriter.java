package io.diagon.coordinator.api.cluster;

import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import tools.jackson.core.JsonGenerator;

/** Writes the members that describe a node in the nodes API and the tasks API. */
public final class NodeWriter {
    private NodeWriter() {}

    public static void write(Node node, JsonGenerator json) {
        json.writeStringProperty("name", node.getName());
        json.writeStringProperty("transport_address", node.getHost() + ":" + node.getGrpcPort());
        json.writeStringProperty("host", node.getHost());
        json.writeStringProperty("ip", node.getHost());
        json.writeStringProperty("version", MainEndpoint.API_VERSION);
        json.writeStringProperty("build_type", "diagon");
        json.writeStringProperty("build_hash", node.getVersion());
        json.writeArrayPropertyStart("roles");
        for (NodeRole role : node.getRolesList()) {
            switch (role) {
                case DATA -> json.writeString("data");
                case MASTER -> json.writeString("cluster_manager");
                case COORDINATOR, NODE_ROLE_UNSPECIFIED, UNRECOGNIZED -> {}
            }
        }
        json.writeEndArray();
        json.writeObjectPropertyStart("attributes");
        node.getAttributesMap().forEach(json::writeStringProperty);
        json.writeEndObject();
    }
}
