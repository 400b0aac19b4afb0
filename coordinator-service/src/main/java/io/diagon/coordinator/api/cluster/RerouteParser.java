package io.diagon.coordinator.api.cluster;

import static io.diagon.error.SearchException.invalid;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardKey;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.RerouteCommand.Step;
import io.diagon.protocol.common.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Parses the commands of a reroute request. Indices and nodes must exist; the master checks everything else. */
final class RerouteParser {
    private RerouteParser() {}

    /** @param body an object with {@code commands} */
    static List<Step> parse(Json body, ClusterState state) {
        List<Step> steps = new ArrayList<>();
        for (Map.Entry<String, Json> member : body.members().entrySet()) {
            switch (member.getKey()) {
                case "commands" ->
                    member.getValue().asList().forEach(command -> steps.add(parseCommand(command, state)));
                case "dry_run", "explain" -> member.getValue().asBoolean();
                default ->
                    throw member.getValue().malformed("[cluster_reroute] unknown field [" + member.getKey() + "]");
            }
        }
        return steps;
    }

    private static Step parseCommand(Json command, ClusterState state) {
        if (!command.isObject() || command.members().size() != 1) {
            throw command.malformed("[reroute] expected an object with the name of one command");
        }
        Map.Entry<String, Json> only = command.members().entrySet().iterator().next();
        Step.Type type =
                switch (only.getKey()) {
                    case "move" -> Step.Type.MOVE;
                    case "cancel" -> Step.Type.CANCEL;
                    case "allocate_replica" -> Step.Type.ALLOCATE_REPLICA;
                    case "allocate_stale_primary" -> Step.Type.ALLOCATE_STALE_PRIMARY;
                    case "allocate_empty_primary" -> Step.Type.ALLOCATE_EMPTY_PRIMARY;
                    default -> throw only.getValue().malformed("unknown allocation command [" + only.getKey() + "]");
                };
        return step(only.getKey(), type, only.getValue(), state);
    }

    private static Step step(String name, Step.Type type, Json parameters, ClusterState state) {
        Step.Builder step = Step.newBuilder().setType(type);
        String index = "";
        int shard = -1;
        for (Map.Entry<String, Json> member : parameters.members().entrySet()) {
            Json value = member.getValue();
            String parameter = member.getKey();
            boolean isMove = type == Step.Type.MOVE;
            if (parameter.equals("index")) {
                index = value.asText();
            } else if (parameter.equals("shard")) {
                shard = value.asInt();
            } else if (parameter.equals(isMove ? "to_node" : "node")) {
                step.setNodeId(node(state, value.asText()).getId());
            } else if (isMove && parameter.equals("from_node")) {
                step.setFromNodeId(node(state, value.asText()).getId());
            } else if (type == Step.Type.CANCEL && parameter.equals("allow_primary")) {
                step.setAllowPrimary(value.asBoolean());
            } else if (canLoseData(type) && parameter.equals("accept_data_loss")) {
                step.setAcceptDataLoss(value.asBoolean());
            } else {
                throw value.malformed("[" + name + "] unknown field [" + parameter + "]");
            }
        }
        require(name, "index", !index.isEmpty());
        require(name, "shard", shard >= 0);
        require(
                name,
                type == Step.Type.MOVE ? "to_node" : "node",
                !step.getNodeId().isEmpty());
        require(
                name,
                "from_node",
                type != Step.Type.MOVE || !step.getFromNodeId().isEmpty());
        if (canLoseData(type) && !step.getAcceptDataLoss()) {
            throw invalid("[" + name + "] allocating a primary this way loses writes of shard [" + index + "][" + shard
                    + "]; confirm it by [accept_data_loss: true]");
        }
        return step.setShard(ShardKey.id(index(state, index), shard)).build();
    }

    private static boolean canLoseData(Step.Type type) {
        return type == Step.Type.ALLOCATE_STALE_PRIMARY || type == Step.Type.ALLOCATE_EMPTY_PRIMARY;
    }

    private static void require(String command, String parameter, boolean present) {
        if (!present) {
            throw invalid("[" + command + "] command missing the " + parameter + " parameter");
        }
    }

    private static IndexMetadata index(ClusterState state, String name) {
        IndexMetadata index = state.indices().get(name);
        if (index == null) {
            throw SearchException.noSuchIndex(name);
        }
        return index;
    }

    /** Throws if the index or the shard does not exist. */
    static ShardId shard(ClusterState state, String index, int shard) {
        IndexMetadata metadata = index(state, index);
        if (shard < 0 || shard >= metadata.getNumberOfShards()) {
            throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "no such shard [" + index + "][" + shard + "]");
        }
        return ShardKey.id(metadata, shard);
    }

    /** Finds a data node by its id or its name. */
    static Node node(ClusterState state, String name) {
        return state.nodesWith(NodeRole.DATA).stream()
                .filter(node -> node.getId().equals(name) || node.getName().equals(name))
                .findFirst()
                .orElseThrow(() -> invalid("failed to resolve [" + name + "], no matching nodes"));
    }
}
