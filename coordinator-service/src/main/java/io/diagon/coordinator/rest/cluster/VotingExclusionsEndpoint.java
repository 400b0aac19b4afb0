package io.diagon.coordinator.rest.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.cluster.ClusterStateWatcher;
import io.diagon.coordinator.cluster.MasterClient;
import io.diagon.coordinator.rest.RestEndpoint;
import io.diagon.coordinator.rest.RestMethod;
import io.diagon.coordinator.rest.RestRequest;
import io.diagon.coordinator.rest.RestResponse;
import io.diagon.coordinator.rest.RestRoutes;
import io.diagon.coordinator.rest.TimeoutParameters;
import io.diagon.coordinator.security.Action;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.PutVotingConfigExclusionsCommand;
import io.diagon.protocol.cluster.VotingConfigExclusion;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;

/**
 * {@code _cluster/voting_config_exclusions}. Only the configured masters have a vote, and they cannot lose it while they run. So any other node can be
 * excluded, and stays so.
 */
@Component
final class VotingExclusionsEndpoint implements RestEndpoint {
    private static final String PATH = "/_cluster/voting_config_exclusions";
    private static final String ABSENT = "_absent_";

    private final ClusterStateWatcher watcher;
    private final MasterClient master;

    VotingExclusionsEndpoint(ClusterStateWatcher watcher, MasterClient master) {
        this.watcher = watcher;
        this.master = master;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.on(
                RestMethod.POST,
                PATH,
                Action.ADD_VOTING_EXCLUSIONS,
                this::add,
                TimeoutParameters.NAMES + ",node_ids,node_names");
        routes.on(
                RestMethod.DELETE,
                PATH,
                Action.CLEAR_VOTING_EXCLUSIONS,
                this::clear,
                TimeoutParameters.NAMES + ",wait_for_removal");
    }

    private RestResponse add(RestRequest request) {
        List<String> ids = request.list("node_ids");
        List<String> names = request.list("node_names");
        if (ids.isEmpty() == names.isEmpty()) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "Please set node identifiers correctly. One and only one of [node_name], [node_names] and [node_ids] "
                            + "has to be set");
        }
        ClusterState state = watcher.current();
        PutVotingConfigExclusionsCommand.Builder command =
                PutVotingConfigExclusionsCommand.newBuilder().setKeepOthers(true);
        for (String node : Stream.concat(ids.stream(), names.stream()).toList()) {
            if (!isInCluster(state, node)) {
                command.addExclusions(VotingConfigExclusion.newBuilder()
                        .setNodeId(ids.isEmpty() ? ABSENT : node)
                        .setNodeName(ids.isEmpty() ? node : ABSENT));
            }
        }
        return put(command, request);
    }

    /** Throws if the node is a master. */
    private static boolean isInCluster(ClusterState state, String idOrName) {
        for (Node node : state.nodes().values()) {
            if (!node.getId().equals(idOrName) && !node.getName().equals(idOrName)) {
                continue;
            }
            if (node.getRolesList().contains(NodeRole.MASTER)) {
                throw new SearchException(
                        ErrorCode.UNSUPPORTED_OPERATION,
                        "the masters vote as configured in [diagon.raft.peers], so [" + idOrName
                                + "] cannot be excluded while it runs");
            }
            return true;
        }
        return false;
    }

    private RestResponse clear(RestRequest request) {
        return put(PutVotingConfigExclusionsCommand.newBuilder(), request);
    }

    private RestResponse put(PutVotingConfigExclusionsCommand.Builder command, RestRequest request) {
        master.execute(
                ClusterCommand.newBuilder()
                        .setPutVotingConfigExclusions(command)
                        .build(),
                TimeoutParameters.master(request));
        return RestResponse.text("");
    }
}
