package io.diagon.coordinator.core.admin;

import com.google.common.collect.Maps;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.ShardKey;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.CrashingRequests;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.cluster.RequestFingerprint;
import io.diagon.coordinator.core.cluster.TrackedRequest;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.shard.AnalyzeResponse;
import io.diagon.protocol.shard.NodeAnalyzeRequest;
import io.diagon.protocol.shard.ShardAdminServiceGrpc;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends analyze requests to a data node, and to the next one if the first is unreachable. */
public final class AnalyzeClient {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final NodeClient client;
    private final ClusterStateWatcher watcher;
    private final CrashingRequests crashes;

    public AnalyzeClient(NodeClient client, ClusterStateWatcher watcher, CrashingRequests crashes) {
        this.watcher = watcher;
        this.client = client;
        this.crashes = crashes;
    }

    /** @param index the index whose analyzers and fields the request can use; null if any data node can answer */
    public AnalyzeResponse analyze(ClusterState state, @Nullable IndexMetadata index, AnalyzeRequest request) {
        RequestScope.current().requireWorker();
        return call(index == null ? state : watcher.awaitFailovers(state, List.of(index)), index, request);
    }

    private AnalyzeResponse call(ClusterState state, @Nullable IndexMetadata index, AnalyzeRequest request) {
        TrackedRequest tracked =
                new TrackedRequest(crashes, () -> RequestFingerprint.of(index == null ? "" : index.getName(), request));
        SearchException failure = new SearchException(
                ErrorCode.NO_SHARD_AVAILABLE,
                index == null
                        ? "no data node is available to analyze"
                        : "No shard available for [analyze [" + index.getName() + "]]");
        for (Map.Entry<Node, NodeAnalyzeRequest> call :
                (index == null ? toDataNodes(state, request) : toShardCopies(state, index, request)).entrySet()) {
            Node node = call.getKey();
            CrashingRequests.Turn turn = tracked.awaitTurn(node);
            SearchException error = null;
            try {
                AnalyzeResponse response =
                        client.call(node, ShardAdminServiceGrpc.getAnalyzeMethod(), call.getValue(), LIMIT);
                tracked.onAnswered();
                return response;
            } catch (SearchException failed) {
                error = failed;
                tracked.onFailure(node, failed);
                tracked.requireAllowed();
                failure = switch (failed.code()) {
                    case NODE_NOT_CONNECTED, CIRCUIT_OPEN, SHARD_NOT_FOUND -> failed;
                    default -> throw failed;
                };
            } finally {
                turn.end(error);
            }
        }
        throw failure;
    }

    private static Map<Node, NodeAnalyzeRequest> toDataNodes(ClusterState state, AnalyzeRequest request) {
        NodeAnalyzeRequest call = NodeAnalyzeRequest.newBuilder()
                .setRequest(request)
                .setUser(CurrentUser.name())
                .build();
        return Maps.toMap(state.nodesWith(NodeRole.DATA), _ -> call);
    }

    private static Map<Node, NodeAnalyzeRequest> toShardCopies(
            ClusterState state, IndexMetadata index, AnalyzeRequest request) {
        Map<Node, NodeAnalyzeRequest> requests = new LinkedHashMap<>();
        for (ShardRouting copy : state.shards(index.getUuid())) {
            Node node = state.node(copy.getNodeId());
            if (ShardCopies.isActive(copy) && node != null) {
                requests.putIfAbsent(
                        node,
                        NodeAnalyzeRequest.newBuilder()
                                .setRequest(request)
                                .setUser(CurrentUser.name())
                                .setShard(ShardKey.id(index, copy.getShard()))
                                .build());
            }
        }
        return requests;
    }
}
