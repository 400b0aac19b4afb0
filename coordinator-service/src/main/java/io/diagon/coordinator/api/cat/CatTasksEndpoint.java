package io.diagon.coordinator.api.cat;

import io.diagon.coordinator.api.cat.CatTable.Cell;
import io.diagon.coordinator.api.cat.CatTable.Column;
import io.diagon.coordinator.api.tasks.ClusterTasks;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.cluster.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.springframework.stereotype.Component;

/** {@code _cat/tasks}. */
@Component
final class CatTasksEndpoint implements RestEndpoint {
    private static final List<Column> TASKS = List.of(
            Column.text("id", "", "id of the task with the node").hidden(),
            Column.text("action", "ac", "task action"),
            Column.text("task_id", "ti", "unique task id"),
            Column.text("parent_task_id", "pti", "parent task id"),
            Column.text("type", "ty", "task type"),
            Column.text("start_time", "start", "start time in ms"),
            Column.text("timestamp", "ts,hms,hhmmss", "start time in HH:MM:SS"),
            Column.text("running_time_ns", "time", "running time ns").hidden(),
            Column.text("running_time", "time", "running time"),
            Column.text("node_id", "ni", "unique node id").hidden(),
            Column.text("ip", "i", "ip address"),
            Column.text("port", "po", "bound transport port").hidden(),
            Column.text("node", "n", "node name"),
            Column.text("version", "v", "version").hidden(),
            Column.text("x_opaque_id", "x", "X-Opaque-ID header").hidden());
    private static final Column DESCRIPTION = Column.text("description", "desc", "task action description");

    private final ClusterTasks tasks;
    private final TaskRegistry registry;

    CatTasksEndpoint(ClusterTasks tasks, TaskRegistry registry) {
        this.tasks = tasks;
        this.registry = registry;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get(
                "/_cat/tasks",
                Action.LIST_TASKS,
                request -> registry.call(ClusterTasks.LIST_ACTION, "", json -> {}, task -> list(request)),
                CatResponse.WITH_TIMEOUT,
                ClusterTasks.SELECTION);
    }

    private RestResponse list(RestRequest request) {
        boolean detailed = request.get(ClusterTasks.DETAILED, false);
        List<Column> columns = new ArrayList<>(TASKS);
        if (detailed) {
            columns.add(DESCRIPTION);
        }
        CatTable table = new CatTable(columns);
        tasks.select(request, false)
                .forEach((node, own) -> own.forEach((id, task) -> table.add(row(node, id, task, detailed))));
        return CatResponse.of(request, table);
    }

    /** {@link io.diagon.coordinator.core.tasks.Task} always writes the required members. */
    private static List<Cell> row(Node node, String id, Json task, boolean detailed) {
        long start = task.required("start_time_in_millis").asLong();
        long nanos = task.required("running_time_in_nanos").asLong();
        Json opaqueId = task.required("headers").members().get("X-Opaque-Id");
        Json parent = task.members().get("parent_task_id");
        List<Cell> row = new ArrayList<>(List.of(
                Cell.of(task.required("id").asLong()),
                Cell.of(task.required("action").asText()),
                Cell.of(id),
                Cell.of(parent == null ? "-" : parent.asText()),
                Cell.of(task.required("type").asText()),
                Cell.of(start),
                Cell.timeOfDay(Duration.ofMillis(start).toSeconds()),
                Cell.of(nanos),
                Cell.duration(Duration.ofNanos(nanos).toMillis()),
                Cell.of(node.getId()),
                Cell.of(node.getHost()),
                Cell.of(node.getGrpcPort()),
                Cell.of(node.getName()),
                Cell.of(node.getVersion()),
                opaqueId == null ? Cell.of("-") : Cell.of(opaqueId.asText())));
        if (detailed) {
            row.add(Cell.of(task.required("description").asText()));
        }
        return row;
    }
}
