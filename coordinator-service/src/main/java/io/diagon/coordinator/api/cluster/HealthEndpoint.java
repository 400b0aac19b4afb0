package io.diagon.coordinator.api.cluster;

import static io.diagon.error.SearchException.invalid;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ClusterHealth;
import io.diagon.coordinator.core.admin.ClusterHealth.Counts;
import io.diagon.coordinator.core.admin.ClusterHealth.IndexHealth;
import io.diagon.coordinator.core.admin.ClusterHealth.Status;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.MasterClient;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.core.index.ResolvedIndex;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.PendingTask;
import io.diagon.text.HumanReadable;
import io.diagon.text.LowerCase;
import io.diagon.text.UpperCase;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/**
 * {@code _cluster/health}, which can wait until the cluster fulfils the {@code wait_for} parameters. Also the pending
 * tasks of the master.
 */
@Component
final class HealthEndpoint implements RestEndpoint {
    private static final Parameter<String> WAIT_FOR_EVENTS = Parameter.of("wait_for_events", HealthEndpoint::priority);
    private static final Parameter<String> LEVEL = Parameter.text("level");
    private static final Parameter<String> AWARENESS_ATTRIBUTE = Parameter.text("awareness_attribute");
    private static final Parameter<String> WAIT_FOR_RELOCATING_SHARDS = Parameter.text("wait_for_relocating_shards");
    private static final Parameter<String> WAIT_FOR_STATUS = Parameter.text("wait_for_status");
    private static final Parameter<Boolean> WAIT_FOR_NO_RELOCATING_SHARDS =
            Parameter.flag("wait_for_no_relocating_shards");
    private static final Parameter<Boolean> WAIT_FOR_NO_INITIALIZING_SHARDS =
            Parameter.flag("wait_for_no_initializing_shards");
    private static final Parameter<String> WAIT_FOR_NODES = Parameter.text("wait_for_nodes");

    private static final long ALL_COPIES = Long.MAX_VALUE;
    private static final Parameter<Long> WAIT_FOR_ACTIVE_SHARDS =
            Parameter.number("wait_for_active_shards").or("all", ALL_COPIES);

    private static final ParameterSet PARAMETERS = ParameterSet.of(
            IndexParameters.OPTIONS,
            TimeoutParameters.TIMEOUT,
            TimeoutParameters.LOCAL,
            TimeoutParameters.UNUSED_MASTER,
            LEVEL,
            AWARENESS_ATTRIBUTE,
            Parameter.withoutEffect("ensure_node_weighed_in", "Zones have no weights, so every node is weighed in."),
            WAIT_FOR_STATUS,
            WAIT_FOR_NODES,
            WAIT_FOR_ACTIVE_SHARDS,
            WAIT_FOR_NO_RELOCATING_SHARDS,
            WAIT_FOR_NO_INITIALIZING_SHARDS,
            WAIT_FOR_EVENTS,
            WAIT_FOR_RELOCATING_SHARDS);

    /** Indices that do not exist yet can be waited for. */
    private static final IndexOptions LENIENT = new IndexOptions(true, true, true, true, true);

    private final ClusterStateWatcher watcher;
    private final MasterClient master;

    HealthEndpoint(ClusterStateWatcher watcher, MasterClient master) {
        this.master = master;
        this.watcher = watcher;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get("/_cluster/health", Action.HEALTH, this::health, PARAMETERS);
        routes.get("/_cluster/health/{index}", Action.HEALTH, this::health, PARAMETERS);
        routes.get(
                "/_cluster/pending_tasks",
                Action.PENDING_TASKS,
                this::pendingTasks,
                TimeoutParameters.LOCAL,
                TimeoutParameters.MASTER);
    }

    /** The master executes its commands in order, so all have the same priority. */
    private RestResponse pendingTasks(RestRequest request) {
        List<PendingTask> tasks = master.pendingTasks(TimeoutParameters.master(request));
        return RestResponse.object(json -> JsonMembers.writeObjects(json, "tasks", tasks, task -> {
            json.writeNumberProperty("insert_order", task.getInsertOrder());
            json.writeStringProperty("priority", "NORMAL");
            json.writeStringProperty("source", task.getSource());
            json.writeBooleanProperty("executing", task.getExecuting());
            json.writeNumberProperty("time_in_queue_millis", task.getTimeInQueueMillis());
            json.writeStringProperty("time_in_queue", HumanReadable.duration(task.getTimeInQueueMillis()));
        }));
    }

    private RestResponse health(RestRequest request) {
        watcher.requireOwnCluster();
        boolean listsZones = request.get(LEVEL, "").equals("awareness_attributes");
        if (listsZones && request.hasVariable("index")) {
            throw SearchException.validation("awareness_attribute is not a supported parameter with index health");
        }
        if (!listsZones && request.has(AWARENESS_ATTRIBUTE)) {
            throw SearchException.validation(
                    "level=awareness_attributes is required with awareness_attribute parameter");
        }
        IndexParameters.requireValidNames(request);
        Predicate<ClusterState> condition = condition(request);
        Duration timeout = request.get(TimeoutParameters.TIMEOUT, Duration.ofSeconds(30));
        long start = System.nanoTime();
        Optional<ClusterState> reached = request.find(WAIT_FOR_EVENTS).isEmpty() || awaitPendingTasks(timeout)
                ? watcher.awaitState(condition, timeout.minusNanos(System.nanoTime() - start))
                : Optional.empty();
        MasterClient.QueueStats queue = master.queueStats();
        ClusterState state = reached.orElseGet(watcher::current);
        if (!state.known()) {
            throw new SearchException(ErrorCode.MASTER_NOT_DISCOVERED, "cluster manager not discovered");
        }
        ClusterHealth health = reached.isEmpty() && request.hasVariable("index") && !namesExist(state, request)
                ? healthOfMissingName(state, request)
                : health(state, request);
        return RestResponse.object(reached.isPresent() ? 200 : 408, json -> {
            write(state, health, queue, reached.isEmpty(), request.get(LEVEL, "cluster"), json);
            if (listsZones) {
                AwarenessHealth.write(state, request.get(AWARENESS_ATTRIBUTE, ""), json);
            }
        });
    }

    /** Waits for the commands of all priorities. Returns false if the timeout passes first. */
    private boolean awaitPendingTasks(Duration timeout) {
        try {
            master.execute(
                    ClusterCommand.newBuilder().setAwaitPendingTasks(true).build(), timeout);
            return true;
        } catch (SearchException late) {
            return false;
        }
    }

    /** The health of the whole cluster names no index, so it also counts those that the user may not see. */
    private static ClusterHealth health(ClusterState state, RestRequest request) {
        boolean namesIndices = request.hasVariable("index") || listsIndices(request.get(LEVEL, "cluster"));
        return ClusterHealth.of(
                state, IndexParameters.resolve(namesIndices ? request.view(state) : state, request, LENIENT));
    }

    /** A missing name is red, also with {@code ignore_unavailable=false}. The counts are those of the other names. */
    private static ClusterHealth healthOfMissingName(ClusterState state, RestRequest request) {
        ClusterHealth found = ClusterHealth.of(
                state,
                IndexResolver.resolve(request.view(state), request.variable("index"), LENIENT.lenientIf(true)).stream()
                        .map(ResolvedIndex::index)
                        .toList());
        return new ClusterHealth(Status.RED, found.nodes(), found.dataNodes(), found.counts(), found.indices());
    }

    private static boolean listsIndices(String level) {
        return level.equals("indices") || level.equals("shards");
    }

    private static Predicate<ClusterState> condition(RestRequest request) {
        if (request.has(WAIT_FOR_RELOCATING_SHARDS)) {
            throw invalid("wait_for_relocating_shards has been removed, use wait_for_no_relocating_shards "
                    + "[true/false] instead");
        }
        Predicate<ClusterState> condition = ClusterState::known;
        if (request.hasVariable("index")) {
            condition = condition.and(state -> namesExist(state, request));
        }
        if (request.has(WAIT_FOR_STATUS)) {
            Status expected = status(request.get(WAIT_FOR_STATUS, ""));
            condition = condition.and(state -> health(state, request).status().atLeast(expected));
        }
        if (request.get(WAIT_FOR_NO_RELOCATING_SHARDS, false)) {
            condition = condition.and(state -> health(state, request).counts().relocating() == 0);
        }
        if (request.get(WAIT_FOR_NO_INITIALIZING_SHARDS, false)) {
            condition = condition.and(state -> health(state, request).counts().initializing() == 0);
        }
        long expectedCopies = request.get(WAIT_FOR_ACTIVE_SHARDS, 0L);
        if (expectedCopies == ALL_COPIES) {
            condition = condition.and(state -> {
                Counts counts = health(state, request).counts();
                return counts.initializing() + counts.unassigned() == 0;
            });
        } else if (expectedCopies > 0) {
            condition = condition.and(state -> health(state, request).counts().active() >= expectedCopies);
        }
        if (request.has(WAIT_FOR_NODES)) {
            NodeCount expected = NodeCount.parse(request.get(WAIT_FOR_NODES, ""));
            condition = condition.and(state -> expected.test(state.nodes().size()));
        }
        return condition;
    }

    private static boolean namesExist(ClusterState state, RestRequest request) {
        try {
            var _ = IndexResolver.resolve(
                    request.view(state),
                    request.variable("index"),
                    IndexParameters.ALL.lenientIf(!request.access().isUnrestricted()));
            return true;
        } catch (SearchException failure) {
            return failure.code() != ErrorCode.INDEX_NOT_FOUND; // the response reports any other failure
        }
    }

    private static Status status(String text) {
        try {
            return Status.valueOf(UpperCase.of(text));
        } catch (IllegalArgumentException unknown) {
            throw invalid("unknown cluster health status [" + text + "]", unknown);
        }
    }

    private void write(
            ClusterState state,
            ClusterHealth health,
            MasterClient.QueueStats queue,
            boolean timedOut,
            String level,
            JsonGenerator json) {
        json.writeStringProperty("cluster_name", state.clusterName());
        json.writeStringProperty("status", health.status().text());
        json.writeBooleanProperty("timed_out", timedOut);
        json.writeNumberProperty("number_of_nodes", health.nodes());
        json.writeNumberProperty("number_of_data_nodes", health.dataNodes());
        boolean hasMaster = watcher.isConnected() && state.node(state.masterNodeId()) != null;
        json.writeBooleanProperty("discovered_master", hasMaster);
        json.writeBooleanProperty("discovered_cluster_manager", hasMaster);
        json.writeNumberProperty("active_primary_shards", health.counts().activePrimary());
        counts(health.counts(), json);
        json.writeNumberProperty("delayed_unassigned_shards", health.counts().delayed());
        json.writeNumberProperty("number_of_pending_tasks", queue.tasks());
        json.writeNumberProperty(
                "number_of_in_flight_fetch", 0); // nodes report their copies, and the master fetches none
        json.writeNumberProperty("task_max_waiting_in_queue_millis", queue.maxWaitMillis());
        json.writeNumberProperty(
                "active_shards_percent_as_number", health.counts().activePercent());
        if (!queue.failingDuties().isEmpty()) {
            // The reasons may name indices that the user may not see. They are in the log of the leader.
            JsonMembers.writeTexts(json, "failing_cluster_manager_duties", queue.failingDuties());
        }
        if (listsIndices(level)) {
            json.writeObjectPropertyStart("indices");
            health.indices().forEach(index -> index(index, level.equals("shards"), json));
            json.writeEndObject();
        }
    }

    private static void counts(Counts counts, JsonGenerator json) {
        json.writeNumberProperty("active_shards", counts.active());
        json.writeNumberProperty("relocating_shards", counts.relocating());
        json.writeNumberProperty("initializing_shards", counts.initializing());
        json.writeNumberProperty("unassigned_shards", counts.unassigned());
    }

    private static void index(IndexHealth health, boolean shards, JsonGenerator json) {
        json.writeObjectPropertyStart(health.index().getName());
        json.writeStringProperty("status", health.status().text());
        json.writeNumberProperty("number_of_shards", health.index().getNumberOfShards());
        json.writeNumberProperty("number_of_replicas", health.index().getNumberOfReplicas());
        json.writeNumberProperty("active_primary_shards", health.counts().activePrimary());
        counts(health.counts(), json);
        if (shards) {
            JsonMembers.writeByKey(json, "shards", health.shards(), shard -> Integer.toString(shard.shard()), shard -> {
                json.writeStringProperty("status", shard.status().text());
                json.writeBooleanProperty("primary_active", shard.counts().activePrimary() > 0);
                counts(shard.counts(), json);
            });
        }
        json.writeEndObject();
    }

    /** The condition of {@code wait_for_nodes}, such as {@code 3}, {@code >=3} or {@code ge(3)}. */
    private record NodeCount(String comparison, int count) {
        private static final Pattern SYNTAX = Pattern.compile(
                "(?:(>=|<=|>|<)?\\s*(\\d{1,9}))|(?:(ge|le|gt|lt)\\((\\d{1,9})\\))", Pattern.CASE_INSENSITIVE);

        static NodeCount parse(String text) {
            Matcher matcher = SYNTAX.matcher(text.trim());
            if (!matcher.matches()) {
                throw invalid("malformed number of nodes [" + text + "]");
            }
            if (matcher.group(4) != null) {
                return new NodeCount(LowerCase.of(matcher.group(3)), Integer.parseInt(matcher.group(4)));
            }
            return new NodeCount(matcher.group(1) == null ? "" : matcher.group(1), Integer.parseInt(matcher.group(2)));
        }

        boolean test(int nodes) {
            return switch (comparison) {
                case ">=", "ge" -> nodes >= count;
                case "<=", "le" -> nodes <= count;
                case ">", "gt" -> nodes > count;
                case "<", "lt" -> nodes < count;
                default -> nodes == count;
            };
        }
    }

    private static String priority(String name) {
        if (!name.matches("(?i)immediate|urgent|high|normal|low|languid")) {
            throw invalid("unknown priority [" + name + "]");
        }
        return name;
    }
}
