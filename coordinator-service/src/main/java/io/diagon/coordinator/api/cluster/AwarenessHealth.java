package io.diagon.coordinator.api.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.settings.ClusterSettings;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.core.JsonGenerator;

/** Writes the nodes and shards of each zone, for {@code _cluster/health?level=awareness_attributes}. */
final class AwarenessHealth {
    private AwarenessHealth() {}

    /** @param wanted the name of one attribute; empty: all */
    static void write(ClusterState state, String wanted, JsonGenerator json) {
        Map<String, List<ShardRouting>> byNode = state.indices().values().stream()
                .flatMap(index -> state.shards(index.getUuid()).stream())
                .collect(Collectors.groupingBy(ShardRouting::getNodeId));
        json.writeObjectPropertyStart("awareness_attributes");
        for (String attribute : wanted.isEmpty() ? ClusterSettings.AWARENESS.in(state.settings()) : List.of(wanted)) {
            Map<String, List<Node>> zones = state.nodesWith(NodeRole.DATA).stream()
                    .filter(node -> node.containsAttributes(attribute))
                    .collect(Collectors.groupingBy(node -> node.getAttributesOrThrow(attribute)));
            JsonMembers.writeByKey(json, attribute, zones, nodes -> writeZone(nodes, byNode, json));
        }
        json.writeEndObject();
    }

    private static void writeZone(List<Node> nodes, Map<String, List<ShardRouting>> byNode, JsonGenerator json) {
        List<ShardRouting.State> states = nodes.stream()
                .flatMap(node -> byNode.getOrDefault(node.getId(), List.of()).stream())
                .map(ShardRouting::getState)
                .toList();
        json.writeNumberProperty("active_shards", Collections.frequency(states, ShardRouting.State.STARTED));
        json.writeNumberProperty("initializing_shards", Collections.frequency(states, ShardRouting.State.INITIALIZING));
        json.writeNumberProperty("relocating_shards", Collections.frequency(states, ShardRouting.State.RELOCATING));
        json.writeNumberProperty("unassigned_shards", -1); // unknown: such a copy belongs to no zone
        json.writeNumberProperty("data_nodes", nodes.size());
    }
}
