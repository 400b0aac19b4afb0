package io.diagon.coordinator.api.cat;

import io.diagon.coordinator.api.cat.CatTable.Cell;
import io.diagon.coordinator.api.cat.CatTable.Column;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.WorkloadStats;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import org.springframework.stereotype.Component;

/** {@code _list/wlm_stats}: pages of {@code _wlm/stats}, with a row for each node and group. */
@Component
final class ListWorkloadsEndpoint implements RestEndpoint {
    private static final int MAX_SIZE = 100;
    private static final Parameter<Integer> SIZE = Parameter.integer("size");
    private static final Parameter<String> NEXT_TOKEN = Parameter.text("next_token");
    private static final Parameter<Boolean> BY_GROUP = isSecond("sort", "node_id", "workload_group");
    private static final Parameter<Boolean> DESCENDING = isSecond("order", "asc", "desc");
    private static final List<Column> COLUMNS = List.of(
            Column.text("NODE_ID", "", "id of the node"),
            Column.text("WORKLOAD_GROUP_ID", "", "id of the group"),
            Column.number("TOTAL_COMPLETIONS", "", "completed searches"),
            Column.number("TOTAL_REJECTIONS", "", "rejected requests"),
            Column.number("TOTAL_CANCELLATIONS", "", "cancelled searches"),
            Column.number("CPU_USAGE", "", "part of the processors"),
            Column.number("MEMORY_USAGE", "", "part of the request breaker"));

    private final ClusterStateWatcher watcher;
    private final WorkloadStats stats;

    private record Row(String node, String group, Json usage) {
        String token() {
            return Base64.getUrlEncoder()
                    .withoutPadding()
                    .encodeToString((node + '|' + group).getBytes(StandardCharsets.UTF_8));
        }

        List<Cell> cells() {
            return List.of(
                    Cell.of(node),
                    Cell.of(group),
                    cell("total_completions"),
                    cell("total_rejections"),
                    cell("total_cancellations"),
                    cell("cpu", "current_usage"),
                    cell("memory", "current_usage"));
        }

        private Cell cell(String... path) {
            return new Cell(usage.at(path).asText(), usage.at(path).asDouble());
        }
    }

    ListWorkloadsEndpoint(ClusterStateWatcher watcher, WorkloadStats stats) {
        this.watcher = watcher;
        this.stats = stats;
    }

    private static Parameter<Boolean> isSecond(String name, String first, String second) {
        return Parameter.of(name, value -> {
            if (!value.equalsIgnoreCase(first) && !value.equalsIgnoreCase(second)) {
                throw SearchException.invalid(
                        "Invalid value for '%s'. Allowed: '%s', '%s'".formatted(name, first, second));
            }
            return value.equalsIgnoreCase(second);
        });
    }

    @Override
    public void register(RestRoutes routes) {
        for (String path : List.of("", "/stats/{group}", "/{node}/stats", "/{node}/stats/{group}")) {
            routes.get(
                    "/_list/wlm_stats" + path,
                    Action.WORKLOAD_STATS,
                    this::list,
                    CatResponse.LAYOUT,
                    SIZE,
                    NEXT_TOKEN,
                    BY_GROUP,
                    DESCENDING);
        }
    }

    private RestResponse list(RestRequest request) {
        int size = request.get(SIZE, 10);
        if (size < 1 || size > MAX_SIZE) {
            throw SearchException.invalid("Invalid value for 'size'. Allowed range: 1 to " + MAX_SIZE);
        }
        List<Row> rows = rows(request);
        int from = rows.stream().map(Row::token).toList().indexOf(request.get(NEXT_TOKEN, "")) + 1;
        if (from == 0 && request.has(NEXT_TOKEN)) {
            return RestResponse.object(
                    400,
                    json -> json.writeStringProperty(
                            "error",
                            "Pagination state has changed (e.g., new workload groups added or removed). "
                                    + "Please restart pagination from the beginning "
                                    + "by omitting the 'next_token' parameter."));
        }
        List<Row> page = rows.subList(from, Math.min(rows.size(), from + size));
        CatTable table = new CatTable(COLUMNS);
        page.forEach(row -> table.add(row.cells()));
        return CatResponse.ofPage(
                request,
                table,
                "wlm_stats",
                new ListPage<>(page, from + size < rows.size() ? page.getLast().token() : null));
    }

    private List<Row> rows(RestRequest request) {
        List<Row> rows = new ArrayList<>();
        stats.collect(
                        watcher.current(),
                        request.variableList("node"),
                        request.variableList("group"),
                        false,
                        false,
                        request.memory())
                .groups()
                .forEach((node, groups) -> groups.forEach((group, usage) -> rows.add(new Row(node, group, usage))));
        if (request.get(BY_GROUP, false)) {
            rows.sort(Comparator.comparing(Row::group));
        }
        return request.get(DESCENDING, false) ? rows.reversed() : rows;
    }
}
