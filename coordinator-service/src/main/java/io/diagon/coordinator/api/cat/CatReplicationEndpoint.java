package io.diagon.coordinator.api.cat;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardKey;
import io.diagon.coordinator.api.cat.CatTable.Cell;
import io.diagon.coordinator.api.cat.CatTable.Column;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.shard.ReplicaProgress;
import io.diagon.protocol.shard.TransferProgress;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;

/** {@code _cat/segment_replication}: how far each replica is behind its primary. A checkpoint is a view. */
@Component
final class CatReplicationEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> ACTIVE_ONLY = Parameter.flag("active_only");
    private static final Parameter<Boolean> DETAILED = Parameter.flag("detailed");
    private static final Parameter<List<String>> SHARDS = Parameter.list("shards");

    private static final List<Column> LAG = List.of(
            Column.text("shardId", "s", "index and number of the shard"),
            Column.text("target_node", "tnode", "name of the replica's node"),
            Column.text("target_host", "thost", "address of the replica's node"),
            Column.number("checkpoints_behind", "cpb", "refreshes and merges that the replica lacks"),
            Column.number("bytes_behind", "bb", "size of the segments that it lacks"),
            Column.number("current_lag", "clag", "for how long it has been behind"),
            Column.number("last_completed_lag", "lcl", "its lag at the end of the last transfer"),
            Column.number("rejected_requests", "rr", "always 0: the lag of segments rejects no write"));
    private static final List<Column> TRANSFER = List.of(
            Column.text("stage", "st", "stage of the current or last transfer"),
            Column.number("time", "t,ti", "its duration"),
            Column.number("files_fetched", "ff", "files that were sent"),
            Column.number("files_percent", "fp", "their share of the missing files"),
            Column.number("bytes_fetched", "bf", "bytes that were sent"),
            Column.number("bytes_percent", "bp", "their share of the missing bytes"),
            Column.text("start_time", "start", "when the transfer began"),
            Column.text("stop_time", "stop", "when it ended"),
            Column.number("files", "f", "files that were missing"),
            Column.number("files_total", "tf", "all files"),
            Column.number("bytes", "b", "bytes that were missing"),
            Column.number("bytes_total", "tb", "all bytes"));

    private final ClusterStateWatcher watcher;
    private final StatsCollector stats;

    CatReplicationEndpoint(ClusterStateWatcher watcher, StatsCollector stats) {
        this.watcher = watcher;
        this.stats = stats;
    }

    @Override
    public void register(RestRoutes routes) {
        ParameterSet parameters =
                ParameterSet.of(CatResponse.PARAMETERS, IndexParameters.OPTIONS, ACTIVE_ONLY, DETAILED, SHARDS);
        routes.get("/_cat/segment_replication", Action.SEGMENT_REPLICATION, this::replicas, parameters);
        routes.get("/_cat/segment_replication/{index}", Action.SEGMENT_REPLICATION, this::replicas, parameters);
    }

    private RestResponse replicas(RestRequest request) {
        ClusterState state = request.view(watcher.current());
        List<IndexMetadata> indices = IndexParameters.resolve(state, request, IndexParameters.OPEN);
        boolean isDetailed = request.get(DETAILED, false);
        boolean isActiveOnly = request.get(ACTIVE_ONLY, false);
        List<String> shards = request.list(SHARDS);
        CatTable table = new CatTable(Stream.concat(
                        LAG.stream(), TRANSFER.stream().map(column -> isDetailed ? column : column.hidden()))
                .toList());
        for (ReplicaProgress replica : stats.replicas(state, indices)) {
            Node node = state.node(replica.getNodeId());
            if (node != null
                    && (!isActiveOnly || replica.getViewsBehind() > 0)
                    && (shards.isEmpty()
                            || shards.contains(
                                    Integer.toString(replica.getShard().getNumber())))) {
                table.add(row(replica, node));
            }
        }
        return CatResponse.of(request, table);
    }

    private static List<Cell> row(ReplicaProgress replica, Node node) {
        ShardId shard = replica.getShard();
        TransferProgress transfer = replica.getTransfer();
        long end = transfer.getStopMillis() > 0 ? transfer.getStopMillis() : System.currentTimeMillis();
        return List.of(
                Cell.of(ShardKey.describe(shard)),
                Cell.of(node.getName()),
                Cell.of(node.getHost()),
                Cell.of(replica.getViewsBehind()),
                Cell.bytes(replica.getBytesBehind()),
                Cell.duration(replica.getLagMillis()),
                Cell.duration(replica.getLastLagMillis()),
                Cell.of(0),
                Cell.of(stage(transfer)),
                Cell.duration(transfer.getStartMillis() == 0 ? 0 : Math.max(0, end - transfer.getStartMillis())),
                Cell.of(transfer.getFilesSent()),
                Cell.percent(transfer.getFilesSent(), transfer.getFilesMissing()),
                Cell.of(transfer.getBytesSent()),
                Cell.percent(transfer.getBytesSent(), transfer.getBytesMissing()),
                Cell.time(transfer.getStartMillis()),
                Cell.time(transfer.getStopMillis()),
                Cell.of(transfer.getFilesMissing()),
                Cell.of(transfer.getFilesTotal()),
                Cell.bytes(transfer.getBytesMissing()),
                Cell.bytes(transfer.getBytesTotal()));
    }

    private static String stage(TransferProgress transfer) {
        if (transfer.getStartMillis() == 0) {
            return "init";
        }
        if (transfer.getStopMillis() > 0) {
            return "done";
        }
        return transfer.getFilesSent() < transfer.getFilesMissing() ? "get_files" : "finalize_replication";
    }
}
