package io.diagon.coordinator.api.lifecycle;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ShardBroadcast;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.cluster.ClusterCommand;
import java.util.List;
import org.springframework.stereotype.Component;

/** {@code _rollover}. */
@Component
final class RolloverEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> DRY_RUN = Parameter.flag("dry_run");

    private final IndexCommands commands;
    private final Rollovers rollovers;
    private final ShardBroadcast broadcast;

    RolloverEndpoint(IndexCommands commands, Rollovers rollovers, ShardBroadcast broadcast) {
        this.commands = commands;
        this.rollovers = rollovers;
        this.broadcast = broadcast;
    }

    @Override
    public void register(RestRoutes routes) {
        for (String path : List.of("/{index}/_rollover", "/{index}/_rollover/{new_index}")) {
            routes.post(path, Action.ROLLOVER, this::rollOver, TimeoutParameters.CHANGE_OF_SHARDS, DRY_RUN);
        }
    }

    private RestResponse rollOver(RestRequest request) {
        Json body = request.optionalJson();
        Rollovers.Plan plan = rollovers.plan(
                request.variable("index"),
                request.variable("new_index", ""),
                body.find("conditions").map(Rollovers::parseConditions).orElse(List.of()),
                body.with("conditions", null),
                request.access());
        boolean isDryRun = request.get(DRY_RUN, false);
        boolean rolls = plan.isDue() && !isDryRun;
        int copies = request.get(TimeoutParameters.ACTIVE_SHARDS, 1);
        if (rolls) {
            commands.as(request.access())
                    .execute(
                            ClusterCommand.newBuilder().setRollover(plan.command()), TimeoutParameters.master(request));
        }
        boolean isApplied = rolls && broadcast.awaitMappings(commands.state(), List.of(plan.oldIndex()));
        boolean isActive = rolls && commands.awaitCopies(plan.newIndex(), copies, TimeoutParameters.nodes(request));
        return RestResponse.object(json -> {
            json.writeBooleanProperty("acknowledged", isApplied)
                    .writeBooleanProperty("shards_acknowledged", isActive)
                    .writeStringProperty("old_index", plan.oldIndex().getName())
                    .writeStringProperty("new_index", plan.newIndex())
                    .writeBooleanProperty("rolled_over", rolls)
                    .writeBooleanProperty("dry_run", isDryRun)
                    .writeObjectPropertyStart("conditions");
            plan.conditions().forEach(json::writeBooleanProperty);
            json.writeEndObject();
        });
    }
}
