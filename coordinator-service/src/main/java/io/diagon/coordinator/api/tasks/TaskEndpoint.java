package io.diagon.coordinator.api.tasks;

import static io.diagon.coordinator.api.tasks.ClusterTasks.nodeId;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.api.cluster.NodeWriter;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestErrors;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.Node;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _tasks}: lists, shows, cancels and rethrottles the tasks of all coordinators. */
@Component
final class TaskEndpoint implements RestEndpoint {
    private static final Parameter<String> GROUP_BY = Parameter.text("group_by");

    private final ClusterStateWatcher watcher;
    private final TaskRegistry registry;
    private final ClusterTasks tasks;
    private final TaskResults results;

    TaskEndpoint(ClusterStateWatcher watcher, TaskRegistry registry, ClusterTasks tasks, TaskResults results) {
        this.watcher = watcher;
        this.registry = registry;
        this.tasks = tasks;
        this.results = results;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get(
                "/_tasks",
                Action.LIST_TASKS,
                request -> registry.call(ClusterTasks.LIST_ACTION, "", json -> {}, task -> {
                    task.track(request.memory());
                    return list(request, false);
                }),
                ClusterTasks.SELECTION,
                GROUP_BY);
        routes.post(
                "/_tasks/_cancel",
                Action.CANCEL_TASKS,
                request -> list(request, true),
                ClusterTasks.SELECTION,
                GROUP_BY);
        routes.get("/_tasks/{task_id}", Action.GET_TASK, this::get, ClusterTasks.WAIT);
        routes.post(
                "/_tasks/{task_id}/_cancel",
                Action.CANCEL_TASKS,
                this::cancel,
                ClusterTasks.FILTER,
                GROUP_BY,
                ClusterTasks.WAIT,
                Parameter.withoutEffect("nodes", "The id of the task names its node."));
        for (String run : List.of("/_reindex", "/_update_by_query", "/_delete_by_query")) {
            routes.post(
                    run + "/{task_id}/_rethrottle",
                    Action.RETHROTTLE,
                    this::rethrottle,
                    TaskRunner.REQUESTS_PER_SECOND,
                    GROUP_BY);
        }
    }

    private static String grouping(RestRequest request) {
        String grouping = request.get(GROUP_BY, "nodes");
        if (!List.of("nodes", "parents", "none").contains(grouping)) {
            throw SearchException.invalid("[group_by] must be [nodes, parents, none], got [" + grouping + "]");
        }
        return grouping;
    }

    private RestResponse list(RestRequest request, boolean cancels) {
        String grouping = grouping(request);
        Map<Node, Map<String, Json>> byNode = tasks.select(request, cancels);
        return RestResponse.object(json -> write(watcher.current(), byNode, grouping, json));
    }

    private static void write(
            ClusterState state, Map<Node, Map<String, Json>> byNode, String grouping, JsonGenerator json) {
        switch (grouping) {
            case "nodes" ->
                JsonMembers.writeByKey(json, "nodes", byNode.keySet(), Node::getId, node -> {
                    NodeWriter.write(state, node, json);
                    Map<String, Json> own = byNode.getOrDefault(node, Map.of());
                    JsonMembers.writeObject(json, "tasks", () -> own.forEach((id, task) -> write(id, task, json)));
                });
            case "parents" -> {
                Map<String, Map<String, Json>> byParent = byParent(byNode);
                Map<String, Json> roots = byParent.getOrDefault("", Map.of());
                JsonMembers.writeByKey(
                        json, "tasks", roots.entrySet(), Map.Entry::getKey, root -> writeTree(root, byParent, json));
            }
            default ->
                JsonMembers.writeArray(
                        json,
                        "tasks",
                        byNode.values(),
                        own -> own.values().forEach(task -> RawJson.copy(json, task.toBytes())));
        }
    }

    /** The tasks by the id of their parent. It is empty if the parent is not listed, or if there is none. */
    private static Map<String, Map<String, Json>> byParent(Map<Node, Map<String, Json>> byNode) {
        Map<String, Json> all = new LinkedHashMap<>();
        byNode.values().forEach(all::putAll);
        Map<String, Map<String, Json>> byParent = new HashMap<>();
        all.forEach((id, task) -> {
            Json parent = task.members().get("parent_task_id");
            String known = parent != null && all.containsKey(parent.asText()) ? parent.asText() : "";
            byParent.computeIfAbsent(known, _ -> new LinkedHashMap<>()).put(id, task);
        });
        return byParent;
    }

    private static void writeTree(
            Map.Entry<String, Json> task, Map<String, Map<String, Json>> byParent, JsonGenerator json) {
        task.getValue().members().forEach((name, value) -> write(name, value, json));
        Map<String, Json> children = byParent.get(task.getKey());
        if (children != null) {
            JsonMembers.writeObjects(json, "children", children.entrySet(), child -> writeTree(child, byParent, json));
        }
    }

    private static void write(String name, Json value, JsonGenerator json) {
        RawJson.copy(json.writeName(name), value.toBytes());
    }

    private RestResponse get(RestRequest request) {
        String id = request.variable("task_id");
        tasks.await(id, request, System.nanoTime());
        Json task = tasks.find(id);
        if (task != null) {
            return RestResponse.object(json -> {
                json.writeBooleanProperty("completed", false);
                write("task", task, json);
            });
        }
        RequestScope.current().allowMove(); // a stored result may have any size
        ByteString result = results.find(id, request.access(), request.memory());
        if (result == null) {
            throw missing(id);
        }
        return RestResponse.json(json -> RawJson.copy(json, result));
    }

    private RestResponse cancel(RestRequest request) {
        return change(request, id -> {
            Json task = tasks.cancel(id, request);
            if (task == null) {
                throw new SearchException(ErrorCode.RESOURCE_NOT_FOUND, "task [" + id + "] is not found");
            }
            tasks.await(id, request, System.nanoTime());
            return task;
        });
    }

    private RestResponse rethrottle(RestRequest request) {
        double rate = request.find(TaskRunner.REQUESTS_PER_SECOND)
                .orElseThrow(() -> SearchException.invalid("requests_per_second is a required parameter"));
        return change(request, id -> tasks.rethrottle(id, rate, request.memory()));
    }

    /** As in OpenSearch, the status is 200 also if the task has ended or does not take the change. */
    private RestResponse change(RestRequest request, Function<String, Json> change) {
        String grouping = grouping(request);
        String id = request.variable("task_id");
        ClusterState state = watcher.current();
        Node node = state.node(nodeId(id));
        try {
            if (node == null) {
                throw missing(id);
            }
            Json task = change.apply(id);
            return RestResponse.object(json -> write(state, Map.of(node, Map.of(id, task)), grouping, json));
        } catch (SearchException failure) {
            return RestResponse.object(json -> {
                JsonMembers.writeObjects(json, "node_failures", List.of(failure.toFailure()), cause -> {
                    json.writeStringProperty("type", "failed_node_exception");
                    json.writeStringProperty("reason", "Failed node [" + nodeId(id) + "]");
                    json.writeStringProperty("node_id", nodeId(id));
                    JsonMembers.writeObject(json, "caused_by", () -> RestErrors.writeFailure(cause, json));
                });
                write(state, Map.of(), grouping, json);
            });
        }
    }

    private SearchException missing(String id) {
        return new SearchException(
                ErrorCode.RESOURCE_NOT_FOUND,
                watcher.current().node(nodeId(id)) == null
                        ? "task [" + id + "] belongs to the node [" + nodeId(id)
                                + "] which isn't part of the cluster and there is no record of the task"
                        : "task [" + id + "] isn't running and hasn't stored its results");
    }
}
