package io.diagon.coordinator.api.cat;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.api.cat.CatTable.Cell;
import io.diagon.coordinator.api.cat.CatTable.Column;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.NodeResolver;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.protocol.cluster.IndexRouting;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.shard.JvmAndHost;
import io.diagon.protocol.shard.NodeStats;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** {@code _cat/allocation}. */
@Component
final class CatAllocationEndpoint implements RestEndpoint {
    private static final String UNASSIGNED = "UNASSIGNED";
    private static final List<Column> COLUMNS = List.of(
            Column.number("shards", "s", "number of shards on node"),
            Column.number("disk.indices", "di,diskIndices", "disk used by indices"),
            Column.number("disk.used", "du,diskUsed", "disk used (total, not just indices)"),
            Column.number("disk.avail", "da,diskAvail", "disk available"),
            Column.number("disk.total", "dt,diskTotal", "total capacity of all volumes"),
            Column.number("disk.percent", "dp,diskPercent", "percent disk used"),
            Column.text("host", "h", "host of node"),
            Column.text("ip", "", "ip of node"),
            Column.text("node", "n", "name of node"));

    private final ClusterStateWatcher watcher;
    private final StatsCollector stats;

    CatAllocationEndpoint(ClusterStateWatcher watcher, StatsCollector stats) {
        this.watcher = watcher;
        this.stats = stats;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get("/_cat/allocation", Action.NODES_STATS, this::allocation, CatResponse.PARAMETERS);
        routes.get("/_cat/allocation/{nodes}", Action.NODES_STATS, this::allocation, CatResponse.PARAMETERS);
    }

    private RestResponse allocation(RestRequest request) {
        ClusterState state = watcher.current();
        Map<String, Integer> copies = new HashMap<>();
        for (IndexRouting index : state.table().routing().values()) {
            for (ShardRouting copy : index.getShardsList()) {
                copies.merge(copy.getNodeId(), 1, Integer::sum);
            }
        }
        Map<Node, NodeStats> statsByNode = stats.ofNodes(state.nodes().values()).nodes();
        List<String> names = request.variableList("nodes");
        CatTable table = new CatTable(COLUMNS);
        for (Node node : NodeResolver.resolve(state, names, stats.ownId())) {
            if (!names.isEmpty() || node.getRolesList().contains(NodeRole.DATA)) {
                int count = copies.getOrDefault(node.getId(), 0);
                table.add(row(node, count, statsByNode.get(node)));
            }
        }
        int unassigned = copies.getOrDefault("", 0);
        if (unassigned > 0 && names.isEmpty()) {
            List<Cell> row = new ArrayList<>(List.of(Cell.of(unassigned)));
            row.addAll(Collections.nCopies(COLUMNS.size() - 2, Cell.EMPTY));
            row.add(Cell.of(UNASSIGNED));
            table.add(row);
        }
        return CatResponse.of(request, table);
    }

    private static List<Cell> row(Node node, int copies, @Nullable NodeStats stats) {
        JvmAndHost host = stats == null ? JvmAndHost.getDefaultInstance() : stats.getHost();
        long total = host.getDiskTotalBytes();
        boolean hasDiskStats = total > 0;
        long used = total - host.getDiskFreeBytes();
        long indices = stats == null ? 0 : StatsCollector.storeBytes(stats.getShardsList());
        return List.of(
                Cell.of(copies),
                Cell.bytes(indices),
                Cell.bytes(used),
                hasDiskStats ? Cell.bytes(host.getDiskFreeBytes()) : Cell.EMPTY,
                hasDiskStats ? Cell.bytes(total) : Cell.EMPTY,
                hasDiskStats ? Cell.of(100 * used / total) : Cell.EMPTY,
                Cell.of(node.getHost()),
                Cell.of(node.getHost()),
                Cell.of(node.getName()));
    }
}
