package io.diagon.coordinator.api.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.ShardKey;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.MasterClient;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.AllocationDecision;
import io.diagon.protocol.cluster.ExplainAllocationRequest;
import io.diagon.protocol.cluster.ExplainAllocationResponse;
import io.diagon.protocol.cluster.ExplainAllocationResponse.NodeDecision;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.shard.JvmAndHost;
import io.diagon.protocol.shard.NodeStats;
import io.diagon.protocol.shard.ShardStats;
import io.diagon.text.HumanReadable;
import io.diagon.text.LowerCase;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _cluster/allocation/explain}. */
@Component
final class AllocationExplainEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> INCLUDE_YES_DECISIONS = Parameter.flag("include_yes_decisions");
    private static final Parameter<Boolean> INCLUDE_DISK_INFO = Parameter.flag("include_disk_info");

    private final ClusterStateWatcher watcher;
    private final MasterClient master;
    private final StatsCollector stats;

    AllocationExplainEndpoint(ClusterStateWatcher watcher, MasterClient master, StatsCollector stats) {
        this.stats = stats;
        this.watcher = watcher;
        this.master = master;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.getOrPost(
                "/_cluster/allocation/explain",
                Action.EXPLAIN_ALLOCATION,
                this::explain,
                INCLUDE_YES_DECISIONS,
                INCLUDE_DISK_INFO,
                TimeoutParameters.MASTER);
    }

    private RestResponse explain(RestRequest request) {
        ClusterState state = request.view(watcher.current());
        ExplainAllocationRequest explainRequest = parse(request.optionalJson(), state)
                .setIncludeYesDecisions(request.get(INCLUDE_YES_DECISIONS, false))
                .build();
        ExplainAllocationResponse answer =
                master.call(stub -> stub.explainAllocation(explainRequest), TimeoutParameters.master(request));
        Map<Node, NodeStats> disks = request.get(INCLUDE_DISK_INFO, false)
                ? stats.ofProcesses(state.nodesWith(NodeRole.DATA)).nodes()
                : Map.of();
        return RestResponse.object(json -> {
            write(state, explainRequest, answer, json);
            if (request.get(INCLUDE_DISK_INFO, false)) {
                writeDisks(state, disks, json);
            }
        });
    }

    /** Each data node has one path for its data, which is thus both the fullest and the emptiest. */
    private static void writeDisks(ClusterState view, Map<Node, NodeStats> nodes, JsonGenerator json) {
        json.writeObjectPropertyStart("cluster_info");
        json.writeObjectPropertyStart("nodes");
        nodes.forEach((node, nodeStats) -> {
            JvmAndHost host = nodeStats.getHost();
            long freePerMille = NodeWriter.percent(10 * host.getDiskFreeBytes(), host.getDiskTotalBytes());
            json.writeObjectPropertyStart(node.getId());
            json.writeStringProperty("node_name", node.getName());
            for (String path : List.of("least_available", "most_available")) {
                json.writeObjectPropertyStart(path);
                json.writeStringProperty("path", host.getDataPath());
                json.writeNumberProperty("total_bytes", host.getDiskTotalBytes());
                json.writeNumberProperty("used_bytes", host.getDiskTotalBytes() - host.getDiskFreeBytes());
                json.writeNumberProperty("free_bytes", host.getDiskFreeBytes());
                json.writeNumberProperty("free_disk_percent", freePerMille / 10.0);
                json.writeNumberProperty("used_disk_percent", (1000 - freePerMille) / 10.0);
                json.writeEndObject();
            }
            json.writeEndObject();
        });
        json.writeEndObject();
        Map<String, Long> sizes = new TreeMap<>();
        Map<String, String> paths = new TreeMap<>();
        nodes.forEach((node, nodeStats) -> {
            for (ShardStats copy : nodeStats.getShardsList()) {
                if (view.indices().containsKey(copy.getShard().getIndexName())) {
                    String shard = ShardKey.describe(copy.getShard());
                    sizes.put(
                            shard + (copy.getPrimary() ? "[p]" : "[r]") + "_bytes",
                            copy.getEngine().getStoreBytes());
                    paths.put(shard + ", node[" + node.getId() + "]", copy.getDataPath());
                }
            }
        });
        JsonMembers.writeObject(json, "shard_sizes", () -> sizes.forEach(json::writeNumberProperty));
        JsonMembers.writeObject(json, "shard_paths", () -> paths.forEach(json::writeStringProperty));
        json.writeArrayPropertyStart("reserved_sizes").writeEndArray(); // recoveries reserve no space
        json.writeEndObject();
    }

    private static ExplainAllocationRequest.Builder parse(Json body, ClusterState state) {
        ExplainAllocationRequest.Builder explainRequest = ExplainAllocationRequest.newBuilder();
        String index = "";
        int shard = -1;
        boolean primary = false;
        for (Map.Entry<String, Json> member : body.members().entrySet()) {
            Json value = member.getValue();
            switch (member.getKey()) {
                case "index" -> index = value.asText();
                case "shard" -> shard = value.asInt();
                case "primary" -> {
                    explainRequest.setPrimary(value.asBoolean());
                    primary = true;
                }
                case "current_node" ->
                    explainRequest.setNodeId(
                            RerouteParser.node(state, value.asText()).getId());
                default ->
                    throw value.malformed("[cluster/allocation/explain] unknown field [" + member.getKey() + "]");
            }
        }
        if (index.isEmpty() && shard < 0 && !primary) {
            return anyUnassigned(state);
        }
        if (index.isEmpty() || shard < 0 || !primary) {
            throw SearchException.validation("index, shard and primary must be specified");
        }
        return explainRequest.setShard(RerouteParser.shard(state, index, shard));
    }

    /** A copy that repeatedly fails to open counts as unassigned. */
    private static boolean isUnassigned(ShardRouting copy) {
        return copy.getState() == ShardRouting.State.UNASSIGNED
                || (copy.getState() == ShardRouting.State.INITIALIZING && copy.getFailedAllocations() > 0);
    }

    /** Finds an unassigned copy to explain. Primaries come first, because without them the shard is unavailable. */
    private static ExplainAllocationRequest.Builder anyUnassigned(ClusterState state) {
        for (boolean primary : new boolean[] {true, false}) {
            for (IndexMetadata index : state.indices().values()) {
                for (ShardRouting copy : state.shards(index.getUuid())) {
                    if (isUnassigned(copy) && copy.getPrimary() == primary) {
                        return ExplainAllocationRequest.newBuilder()
                                .setShard(RerouteParser.shard(state, index.getName(), copy.getShard()))
                                .setPrimary(primary);
                    }
                }
            }
        }
        throw SearchException.invalid("unable to find any unassigned shards to explain "
                + "[ClusterAllocationExplainRequest[useAnyUnassignedShard=true]]");
    }

    private static void write(
            ClusterState state,
            ExplainAllocationRequest explainRequest,
            ExplainAllocationResponse answer,
            JsonGenerator json) {
        ShardRouting copy = answer.getCopy();
        json.writeStringProperty("index", explainRequest.getShard().getIndexName());
        json.writeNumberProperty("shard", explainRequest.getShard().getNumber());
        json.writeBooleanProperty("primary", copy.getPrimary());
        json.writeStringProperty("current_state", LowerCase.of(copy.getState().name()));
        if (!copy.getUnassignedReason().isEmpty()) {
            unassigned(copy, answer.getCanAllocate(), json);
        }
        Node current = state.node(copy.getNodeId());
        if (current != null) {
            json.writeObjectPropertyStart("current_node");
            json.writeStringProperty("id", current.getId());
            json.writeStringProperty("name", current.getName());
            json.writeStringProperty("transport_address", NodeWriter.transportAddress(current));
            NodeWriter.writeAttributes("attributes", current, json);
            json.writeNumberProperty("weight_ranking", answer.getWeightRanking());
            json.writeEndObject();
        }
        writeDecision(answer, json);
        if (answer.getNodesCount() > 0) {
            JsonMembers.writeObjects(
                    json,
                    "node_allocation_decisions",
                    answer.getNodesList(),
                    decision -> node(state, copy, decision, json));
        }
    }

    private static void unassigned(ShardRouting copy, String next, JsonGenerator json) {
        json.writeObjectPropertyStart("unassigned_info");
        // Clients reject a reason that OpenSearch does not have.
        json.writeStringProperty(
                "reason", copy.getUnassignedReason().replace(ShardCopies.NODE_RESTARTED, ShardCopies.NODE_LEFT));
        json.writeStringProperty("at", HumanReadable.time(copy.getUnassignedMillis()));
        if (copy.getFailedAllocations() > 0) {
            json.writeNumberProperty("failed_allocation_attempts", copy.getFailedAllocations());
        }
        JsonMembers.writeIfAny(json, "details", copy.getUnassignedDetails());
        json.writeStringProperty("last_allocation_status", next.isEmpty() ? "no_attempt" : next);
        json.writeEndObject();
    }

    private static void writeDecision(ExplainAllocationResponse answer, JsonGenerator json) {
        if (!answer.getCanAllocate().isEmpty()) {
            json.writeStringProperty("can_allocate", answer.getCanAllocate());
            json.writeStringProperty("allocate_explanation", answer.getExplanation());
            if (answer.getRemainingDelayMillis() > 0) {
                json.writeStringProperty("remaining_delay", HumanReadable.duration(answer.getRemainingDelayMillis()));
                json.writeNumberProperty("remaining_delay_in_millis", answer.getRemainingDelayMillis());
            }
            return;
        }
        if (answer.getCanRemain().isEmpty()) {
            json.writeStringProperty("explanation", answer.getExplanation());
            return;
        }
        json.writeStringProperty("can_remain_on_current_node", answer.getCanRemain());
        if (answer.getCanRemain().equals("no")) {
            json.writeStringProperty("can_move_to_other_node", answer.getCanMove());
            json.writeStringProperty("move_explanation", answer.getExplanation());
        } else {
            json.writeStringProperty("can_rebalance_cluster", answer.getRebalancingRefused() ? "no" : "yes");
            json.writeStringProperty("can_rebalance_to_other_node", answer.getCanMove());
            json.writeStringProperty("rebalance_explanation", answer.getExplanation());
        }
    }

    private static void node(ClusterState state, ShardRouting copy, NodeDecision decision, JsonGenerator json) {
        Node node = Objects.requireNonNullElse(state.node(decision.getNodeId()), Node.getDefaultInstance());
        json.writeStringProperty("node_id", decision.getNodeId());
        json.writeStringProperty("node_name", node.getName());
        json.writeStringProperty("transport_address", NodeWriter.transportAddress(node));
        NodeWriter.writeAttributes("node_attributes", node, json);
        AllocationDecision.Verdict verdict = decision.getVerdict();
        json.writeStringProperty(
                "node_decision",
                verdict == AllocationDecision.Verdict.THROTTLE ? "throttled" : LowerCase.of(verdict.name()));
        if (decision.getWeightRanking() > 0) {
            json.writeNumberProperty("weight_ranking", decision.getWeightRanking());
        }
        if (copy.getPrimary()
                && isUnassigned(copy)
                && !decision.getAllocationId().isEmpty()) {
            json.writeObjectPropertyStart("store");
            json.writeBooleanProperty("in_sync", decision.getInSync());
            json.writeStringProperty("allocation_id", decision.getAllocationId());
            json.writeEndObject();
        }
        RerouteEndpoint.writeDecisions("deciders", decision.getDecidersList(), json);
    }
}
