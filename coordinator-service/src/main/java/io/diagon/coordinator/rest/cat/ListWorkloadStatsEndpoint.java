package io.diagon.coordinator.rest.cat;

import io.diagon.coordinator.admin.NodeSearches;
import io.diagon.coordinator.cluster.ClusterStateWatcher;
import io.diagon.coordinator.cluster.NodeResolver;
import io.diagon.coordinator.rest.RestEndpoint;
import io.diagon.coordinator.rest.RestMethod;
import io.diagon.coordinator.rest.RestRequest;
import io.diagon.coordinator.rest.RestResponse;
import io.diagon.coordinator.rest.RestRoutes;
import io.diagon.coordinator.rest.cat.CatTable.Cell;
import io.diagon.coordinator.rest.cat.CatTable.Column;
import io.diagon.coordinator.security.Action;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.node.SearchStats;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.stereotype.Component;

/** {@code _list/wlm_stats}: the same as {@code _wlm/stats}, as a table that is read page by page. */
@Component
final class ListWorkloadStatsEndpoint implements RestEndpoint {
    private static final int MAX_SIZE = 100;
    private static final List<String> COLUMNS = List.of(
            "NODE_ID",
            "WORKLOAD_GROUP_ID",
            "TOTAL_COMPLETIONS",
            "TOTAL_REJECTIONS",
            "TOTAL_CANCELLATIONS",
            "CPU_USAGE",
            "MEMORY_USAGE");

    private final ClusterStateWatcher watcher;
    private final NodeSearches searches;

    ListWorkloadStatsEndpoint(ClusterStateWatcher watcher, NodeSearches searches) {
        this.watcher = watcher;
        this.searches = searches;
    }

    @Override
    public void register(RestRoutes routes) {
        String parameters = "size,next_token,sort,order,v";
        routes.on(RestMethod.GET, "/_list/wlm_stats", Action.WORKLOAD_STATS, this::list, parameters);
        routes.on(RestMethod.GET, "/_list/wlm_stats/{node}/stats", Action.WORKLOAD_STATS, this::list, parameters);
    }

    private RestResponse list(RestRequest request) {
        long size = request.number("size", 10);
        require(size >= 1 && size <= MAX_SIZE, "Invalid value for 'size'. Allowed range: 1 to " + MAX_SIZE);
        String sort = request.parameter("sort", "node_id");
        require(
                Set.of("node_id", "workload_group").contains(sort),
                "Invalid value for 'sort'. Allowed: 'node_id', 'workload_group'");
        String order = request.parameter("order", "asc");
        require(Set.of("asc", "desc").contains(order), "Invalid value for 'order'. Allowed: 'asc', 'desc'");

        Map<Node, SearchStats> stats =
                searches.collect(NodeResolver.resolve(watcher.current(), request.list("node"), searches.ownId()));
        // With a single group, both fields sort the rows by node.
        List<Node> nodes = new ArrayList<>(stats.keySet());
        if (order.equals("desc")) {
            Collections.reverse(nodes);
        }
        int hash = nodes.stream().map(Node::getId).toList().hashCode();
        int from = 0;
        if (request.has("next_token")) {
            from = position(request.parameter("next_token", ""), hash);
            if (from < 0 || from >= nodes.size()) {
                return RestResponse.object(400, json -> {
                    json.writeStringProperty(
                            "error",
                            "Pagination state has changed (e.g., new workload groups added or removed). Please restart pagination from the beginning by omitting the 'next_token' parameter.");
                    json.writeStringProperty("details", "Invalid pagination token format");
                });
            }
        }
        int to = (int) Math.min(nodes.size(), from + size);
        CatTable table = new CatTable(separated(COLUMNS).stream()
                .map(name -> Column.text(name, "", ""))
                .toList());
        for (Node node : nodes.subList(from, to)) {
            SearchStats of = stats.getOrDefault(node, SearchStats.getDefaultInstance());
            add(
                    table,
                    List.of(
                            node.getId(),
                            NodeSearches.WORKLOAD_GROUP,
                            Long.toString(of.getCompleted()),
                            Long.toString(of.getRejected()),
                            Long.toString(of.getCancelled()),
                            Double.toString(of.getCpuUsage()),
                            Double.toString(of.getHeapUsage())));
        }
        String last = to < nodes.size() ? token(to, hash) : "No more pages available";
        add(table, List.of(last, "-", "-", "-", "-", "-", "-"));
        return CatResponse.of(request, table);
    }

    private static void require(boolean valid, String reason) {
        if (!valid) {
            throw new SearchException(ErrorCode.PARSE, reason);
        }
    }

    private static void add(CatTable table, List<String> cells) {
        table.add(separated(cells).stream().map(Cell::of).toList());
    }

    /** Puts a column with bars between each two columns. */
    private static List<String> separated(List<String> cells) {
        List<String> separated = new ArrayList<>();
        for (String cell : cells) {
            if (!separated.isEmpty()) {
                separated.add("|");
            }
            separated.add(cell);
        }
        return separated;
    }

    /** @param hash of the sorted nodes; a token is valid while they stay the same */
    private static String token(int position, int hash) {
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString((position + ":" + hash).getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns -1 if the token is malformed or of other nodes. */
    private static int position(String token, int hash) {
        try {
            String[] parts = new String(Base64.getUrlDecoder().decode(token), StandardCharsets.US_ASCII).split(":", -1);
            return parts.length == 2 && Integer.parseInt(parts[1]) == hash ? Integer.parseInt(parts[0]) : -1;
        } catch (IllegalArgumentException malformed) {
            return -1;
        }
    }
}
