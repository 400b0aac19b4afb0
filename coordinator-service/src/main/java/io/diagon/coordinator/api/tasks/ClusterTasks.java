package io.diagon.coordinator.api.tasks;

import static io.diagon.error.SearchException.invalid;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.admin.StatsCollector.Recovery;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.CoordinatorClient;
import io.diagon.coordinator.core.cluster.NodeResolver;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.shard.ShardRecovery;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * The tasks of all nodes. Each coordinator knows its own and asks the others over HTTP. The tasks of data nodes are
 * their recoveries. Tasks are described as {@code _tasks} returns them.
 */
@Component
public final class ClusterTasks {
    private static final Parameter<List<String>> NODES = Parameter.list("nodes");
    private static final Parameter<List<String>> ACTIONS = Parameter.list("actions");
    public static final Parameter<Boolean> DETAILED = Parameter.flag("detailed");
    private static final Parameter<String> PARENT_TASK_ID = Parameter.text("parent_task_id");

    public static final String LIST_ACTION = "cluster:monitor/tasks/lists";

    /** A task on another coordinator can only be polled. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    static final ParameterSet WAIT = ParameterSet.of(TaskRunner.WAIT_FOR_COMPLETION, TimeoutParameters.TIMEOUT);
    static final ParameterSet FILTER = ParameterSet.of(ACTIONS, PARENT_TASK_ID);

    /** The URL parameters of {@link #select}. */
    public static final ParameterSet SELECTION = ParameterSet.of(NODES, DETAILED, FILTER, WAIT);

    private final ClusterStateWatcher watcher;
    private final NodeTasks tasks;
    private final StatsCollector stats;
    private final CoordinatorClient peers;
    private final RequestBreaker breaker;

    ClusterTasks(
            ClusterStateWatcher watcher,
            NodeTasks tasks,
            StatsCollector stats,
            CoordinatorClient peers,
            RequestBreaker breaker) {
        this.breaker = breaker;
        this.peers = peers;
        this.stats = stats;
        this.watcher = watcher;
        this.tasks = tasks;
    }

    /**
     * Returns the tasks that the request selects, by node and id. Without a selection of actions, also nodes without
     * tasks are listed.
     *
     * @param cancels whether to cancel them
     */
    public Map<Node, Map<String, Json>> select(RestRequest request, boolean cancels) {
        ClusterState state = watcher.current();
        Map<Node, Map<String, Json>> byNode = new LinkedHashMap<>();
        Collection<Node> nodes = NodeResolver.resolve(state, request.list(NODES), stats.ownId());
        boolean hasDataNodes =
                nodes.stream().anyMatch(node -> node.getRolesList().contains(NodeRole.DATA));
        List<Task> recoveries =
                hasDataNodes && !cancels && command(request, false).selects("", Task.RECOVERY)
                        ? recoveries()
                        : List.of();
        for (Node node : nodes) {
            Map<String, Json> own = new LinkedHashMap<>(select(node, request, cancels));
            own.putAll(describe(recoveries.stream().filter(task -> runsOn(node, task)), request));
            byNode.put(node, own);
        }
        if (!request.list(ACTIONS).isEmpty() || cancels) {
            byNode.values().removeIf(Map::isEmpty);
        }
        long start = System.nanoTime();
        byNode.values()
                .forEach(own -> own.forEach((id, task) -> {
                    // The list contains its own task, and two lists would wait for each other.
                    if (!task.required("action").asText().equals(LIST_ACTION)) {
                        await(id, request, start);
                    }
                }));
        return byNode;
    }

    /** With {@code wait_for_completion}, waits until the task has ended. */
    void await(String id, RestRequest request, long startNanos) {
        long end = startNanos + TimeoutParameters.nodes(request).toNanos();
        while (request.get(TaskRunner.WAIT_FOR_COMPLETION, false) && find(id) != null) {
            if (System.nanoTime() - end >= 0) {
                throw new SearchException(
                        ErrorCode.RECEIVE_TIMEOUT, "Timed out waiting for completion of [" + id + "]");
            }
            pause();
        }
    }

    private static void pause() {
        RequestScope.current().checkWait();
        try {
            Thread.sleep(POLL_INTERVAL);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new SearchException(ErrorCode.TASK_CANCELLED, "interrupted while waiting for a task", interrupted);
        }
    }

    private Map<String, Json> select(Node node, RestRequest request, boolean cancels) {
        if (node.getId().equals(stats.ownId())) {
            return tasks.run(command(request, cancels), request.memory());
        }
        if (!node.getRolesList().contains(NodeRole.COORDINATOR)) {
            return Map.of();
        }
        String query = "?nodes=_local&detailed=" + request.get(DETAILED, false)
                + "&parent_task_id=" + encoded(request.get(PARENT_TASK_ID, "")) + "&actions="
                + encoded(String.join(",", request.list(ACTIONS)));
        return tasksOf(peers.ask(
                node, cancels ? "POST" : "GET", (cancels ? "/_tasks/_cancel" : "/_tasks") + query, request.memory()));
    }

    private static String encoded(String parameter) {
        return URLEncoder.encode(parameter, StandardCharsets.UTF_8);
    }

    private static TaskCommand command(RestRequest request, boolean cancels) {
        return new TaskCommand(
                "", request.get(PARENT_TASK_ID, ""), request.list(ACTIONS), request.get(DETAILED, false), cancels, 0);
    }

    private static Map<String, Json> describe(Stream<Task> tasks, RestRequest request) {
        Map<String, Json> described = new LinkedHashMap<>();
        tasks.forEach(task -> described.put(task.id(), NodeTasks.describe(task, request.get(DETAILED, false))));
        return described;
    }

    private static boolean runsOn(Node node, Task task) {
        return task.id().startsWith(node.getId() + ':');
    }

    private List<Task> recoveries() {
        ClusterState state = watcher.current();
        return stats.recoveries(state, List.copyOf(state.indices().values()), true).stream()
                .map(ClusterTasks::task)
                .toList();
    }

    private static Task task(Recovery recovery) {
        ShardRecovery progress = recovery.progress();
        int shard = progress.getShard().getNumber();
        long start = progress.getStartMillis();
        return Task.recovery(
                recovery.target().getId(),
                Objects.hash(recovery.index().getUuid(), shard, start) & Integer.MAX_VALUE,
                "recovery of [" + recovery.index().getName() + "][" + shard + "] on "
                        + recovery.target().getName(),
                start);
    }

    private @Nullable Json runHere(String id, boolean cancels, double rate) {
        return nodeId(id).equals(stats.ownId())
                ? tasks.run(TaskCommand.of(id, cancels, rate), MemoryAccount.ofScope())
                        .get(id)
                : null;
    }

    /** The description of a running task; null if it has ended. */
    public @Nullable Json find(String id) {
        Json here = runHere(id, false, 0);
        if (here != null) {
            return here;
        }
        Node node = nodeOf(id);
        if (node != null && !node.getRolesList().contains(NodeRole.COORDINATOR)) {
            return recoveries().stream()
                    .filter(task -> task.id().equals(id))
                    .findFirst()
                    .map(task -> NodeTasks.describe(task, true))
                    .orElse(null);
        }
        try (RequestMemory memory = breaker.open()) { // a request that waits asks again and again
            return node == null
                    ? null
                    : tasksOf(peers.ask(node, "GET", "/_tasks?nodes=_local&detailed=true", memory))
                            .get(id);
        }
    }

    /** Cancels a running task, if the request selects it. Returns its description; null if it has ended. */
    public @Nullable Json cancel(String id, RestRequest request) {
        Json running = find(id);
        if (running != null
                && !(running.required("cancellable").asBoolean()
                        && command(request, true)
                                .selects(
                                        running.textOr("parent_task_id", ""),
                                        running.required("action").asText()))) {
            throw unsupported(id);
        }
        Json here = runHere(id, true, 0);
        if (here != null) {
            return here;
        }
        Node node = nodeOf(id);
        if (running != null && node != null) {
            peers.ask(node, "POST", "/_tasks/" + id + "/_cancel", request.memory());
        }
        return running;
    }

    /** Changes the rate of a run by query, and returns its description. Fails for any other task. */
    Json rethrottle(String id, double perSecond, MemoryAccount memory) {
        Json here = runHere(id, false, perSecond);
        if (here != null) {
            return here;
        }
        Node node = nodeOf(id);
        if (node != null && node.getRolesList().contains(NodeRole.COORDINATOR)) {
            Json answer = peers.ask(
                    node, "POST", "/_reindex/" + encoded(id) + "/_rethrottle?requests_per_second=" + perSecond, memory);
            if (answer == null) {
                throw new SearchException(
                        ErrorCode.NODE_NOT_CONNECTED, "coordinator does not answer [" + node.getName() + "]");
            }
            Json changed = tasksOf(answer).get(id);
            if (changed != null) {
                return changed;
            }
        }
        throw find(id) == null
                ? new SearchException(ErrorCode.RESOURCE_NOT_FOUND, "task [" + id + "] is missing")
                : unsupported(id);
    }

    private static SearchException unsupported(String id) {
        return invalid("task [" + id + "] doesn't support this operation");
    }

    static String nodeId(String taskId) {
        int colon = taskId.lastIndexOf(':');
        if (colon < 0) {
            throw invalid("malformed task id " + taskId);
        }
        return taskId.substring(0, colon);
    }

    /** The other coordinator that runs the task; null if there is none. */
    private @Nullable Node nodeOf(String taskId) {
        String id = nodeId(taskId);
        return id.equals(stats.ownId()) ? null : watcher.current().node(id);
    }

    /** @param answer of another coordinator about its own tasks */
    private static Map<String, Json> tasksOf(@Nullable Json answer) {
        Map<String, Json> tasks = new LinkedHashMap<>();
        if (answer != null) {
            members(answer, "nodes").values().forEach(node -> tasks.putAll(members(node, "tasks")));
        }
        return tasks;
    }

    private static Map<String, Json> members(Json object, String name) {
        return object.find(name).map(Json::members).orElse(Map.of());
    }
}
