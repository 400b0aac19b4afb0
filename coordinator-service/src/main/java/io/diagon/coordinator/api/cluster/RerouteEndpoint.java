package io.diagon.coordinator.api.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.MasterClient;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.protocol.cluster.AllocationDecision;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.CommandResponse;
import io.diagon.protocol.cluster.RerouteCommand;
import io.diagon.protocol.cluster.RerouteCommand.Step;
import io.diagon.protocol.cluster.RerouteResponse;
import io.diagon.text.LowerCase;
import java.util.List;
import java.util.Map;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _cluster/reroute}. */
@Component
final class RerouteEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> DRY_RUN = Parameter.flag("dry_run");
    private static final Parameter<Boolean> EXPLAIN = Parameter.flag("explain");
    private static final Parameter<Boolean> RETRY_FAILED = Parameter.flag("retry_failed");
    private static final Parameter<List<String>> METRIC = Parameter.list("metric");

    private static final Parameter<Boolean> FLAT_SETTINGS = Parameter.flag("flat_settings");
    private static final List<String> METRICS =
            List.of("version", "master_node", "cluster_manager_node", "nodes", "routing_table");

    private final ClusterStateWatcher watcher;
    private final MasterClient master;

    RerouteEndpoint(ClusterStateWatcher watcher, MasterClient master) {
        this.watcher = watcher;
        this.master = master;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.post(
                "/_cluster/reroute",
                Action.REROUTE,
                this::reroute,
                DRY_RUN,
                EXPLAIN,
                RETRY_FAILED,
                METRIC,
                FLAT_SETTINGS,
                TimeoutParameters.CHANGE);
    }

    private RestResponse reroute(RestRequest request) {
        RerouteCommand.Builder command = RerouteCommand.newBuilder();
        boolean dryRun = request.get(DRY_RUN, false);
        boolean explain = request.get(EXPLAIN, false);
        Json body = request.optionalJson();
        command.addAllSteps(RerouteParser.parse(body, request.view(watcher.current())));
        List<Json> commands = body.find("commands").map(Json::asList).orElse(List.of());
        dryRun |= body.flag("dry_run", false);
        explain |= body.flag("explain", false);
        command.setDryRun(dryRun).setExplain(explain).setRetryFailed(request.get(RETRY_FAILED, false));
        CommandResponse answer = master.execute(
                ClusterCommand.newBuilder().setReroute(command).build(), TimeoutParameters.master(request));
        RerouteResponse rerouteAnswer = answer.getReroute();
        ClusterState newState =
                request.view(rerouteAnswer.hasState() ? ClusterState.of(rerouteAnswer.getState()) : watcher.current());
        List<String> metrics = request.has(METRIC) ? request.list(METRIC) : METRICS;
        return RestResponse.object(json -> {
            json.writeBooleanProperty("acknowledged", answer.getAcknowledged());
            if (!metrics.equals(List.of("none"))) {
                json.writeObjectPropertyStart("state");
                ClusterStateEndpoint.write(
                        newState,
                        List.copyOf(newState.indices().values()),
                        metrics,
                        request.get(FLAT_SETTINGS, false),
                        json);
                json.writeEndObject();
            }
            if (command.getExplain()) {
                JsonMembers.writeObjects(
                        json,
                        "explanations",
                        rerouteAnswer.getExplanationsList(),
                        explanation -> explanation(command, commands, explanation, json));
            }
        });
    }

    private static void explanation(
            RerouteCommand.Builder command,
            List<Json> commands,
            RerouteResponse.Explanation explanation,
            JsonGenerator json) {
        if (explanation.getStep() < command.getStepsCount()) {
            Step step = command.getSteps(explanation.getStep());
            Map<String, Json> given = commands.get(explanation.getStep())
                    .members()
                    .values()
                    .iterator()
                    .next()
                    .members();
            json.writeStringProperty("command", LowerCase.of(step.getType().name()));
            json.writeObjectPropertyStart("parameters");
            json.writeStringProperty("index", step.getShard().getIndexName());
            json.writeNumberProperty("shard", step.getShard().getNumber());
            switch (step.getType()) {
                case CANCEL -> json.writeBooleanProperty("allow_primary", step.getAllowPrimary());
                case ALLOCATE_STALE_PRIMARY, ALLOCATE_EMPTY_PRIMARY ->
                    json.writeBooleanProperty("accept_data_loss", step.getAcceptDataLoss());
                case MOVE, ALLOCATE_REPLICA, UNRECOGNIZED -> {}
            }
            // Nodes are called what the request calls them: by their id or their name.
            for (String parameter : List.of("node", "from_node", "to_node")) {
                Json node = given.get(parameter);
                if (node != null) {
                    json.writeStringProperty(parameter, node.asText());
                }
            }
            json.writeEndObject();
        }
        writeDecisions("decisions", explanation.getDecisionsList(), json);
    }

    static void writeDecisions(String name, List<AllocationDecision> decisions, JsonGenerator json) {
        JsonMembers.writeObjects(json, name, decisions, decision -> {
            json.writeStringProperty("decider", decision.getDecider());
            json.writeStringProperty("decision", decision.getVerdict().name());
            json.writeStringProperty("explanation", decision.getExplanation());
        });
    }
}
