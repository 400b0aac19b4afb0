package io.diagon.coordinator.api.cluster;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.coordinator.core.access.resources.SecurityStore;
import io.diagon.coordinator.core.access.resources.WorkloadGroup;
import io.diagon.coordinator.core.admin.ResourceType;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.Resource;
import java.util.List;
import java.util.Optional;
import org.springframework.stereotype.Component;

/** {@code _wlm/workload_group}: creates, reads, changes and deletes workload groups. */
@Component
final class WorkloadGroupEndpoint implements RestEndpoint, ResourceType.Owner {
    private static final String PATH = "/_wlm/workload_group";
    private static final String LIMITS = "resource_limits";
    /** As in OpenSearch. It also bounds the time series of the metrics. */
    private static final int MAX_GROUPS = 100;

    private final IndexCommands commands;
    private final Optional<SecurityStore> security;

    WorkloadGroupEndpoint(IndexCommands commands, Optional<SecurityStore> security) {
        this.commands = commands;
        this.security = security;
    }

    @Override
    public List<ResourceType> resourceTypes() {
        return List.of(new ResourceType(WorkloadGroup.KIND, Action.UPDATE_WORKLOAD_GROUP, false));
    }

    @Override
    public void register(RestRoutes routes) {
        routes.put(PATH, Action.CREATE_WORKLOAD_GROUP, this::create, TimeoutParameters.MASTER);
        routes.post(PATH, Action.CREATE_WORKLOAD_GROUP, this::create, TimeoutParameters.MASTER);
        routes.put(PATH + "/{name}", Action.UPDATE_WORKLOAD_GROUP, this::update, TimeoutParameters.MASTER);
        routes.post(PATH + "/{name}", Action.UPDATE_WORKLOAD_GROUP, this::update, TimeoutParameters.MASTER);
        routes.get(
                PATH,
                Action.GET_WORKLOAD_GROUP,
                _ -> show(commands.state().objects().values(WorkloadGroup.KIND, Resource.class)));
        routes.get(PATH + "/{name}", Action.GET_WORKLOAD_GROUP, request -> show(List.of(named(request))));
        routes.delete(PATH + "/{name}", Action.DELETE_WORKLOAD_GROUP, this::delete, TimeoutParameters.MASTER);
    }

    private Resource named(RestRequest request) {
        Resource stored =
                commands.state().objects().value(WorkloadGroup.KIND, request.variable("name"), Resource.class);
        if (stored == null) {
            throw new SearchException(
                    ErrorCode.RESOURCE_NOT_FOUND,
                    "No WorkloadGroup exists with the provided name: " + request.variable("name"));
        }
        return stored;
    }

    private static RestResponse show(List<Resource> groups) {
        return RestResponse.json(
                Json.array(groups.stream().map(WorkloadGroup::definition).toList())
                        .under(WorkloadGroup.KIND)::writeTo);
    }

    private RestResponse create(RestRequest request) {
        Json body = request.json();
        body.allowOnly("workload_group", "name", "resiliency_mode", LIMITS, "allow_scripts");
        String name = WorkloadGroup.parse(body).name();
        if (WorkloadGroup.find(commands.state(), name).isPresent()) {
            throw SearchException.invalid(
                    "WorkloadGroup with name " + name + " already exists. Not creating a new one.");
        }
        if (WorkloadGroup.all(commands.state()).size() >= MAX_GROUPS) {
            throw SearchException.invalid("a cluster may have at most [" + MAX_GROUPS + "] workload groups");
        }
        return put(
                Resource.newBuilder().setKind(WorkloadGroup.KIND).setName(name),
                Json.of(name).under("_id").withAll(body),
                request);
    }

    /** The members and limits that the request leaves out keep their values. */
    private RestResponse update(RestRequest request) {
        Json body = request.json();
        body.allowOnly("workload_group", "resiliency_mode", LIMITS, "allow_scripts");
        Resource stored = named(request);
        Json old = WorkloadGroup.definition(stored);
        Json limits = Json.object(body.find(LIMITS).orElse(Json.EMPTY_OBJECT).asObject(LIMITS));
        return put(
                stored.toBuilder(),
                old.withAll(body).with(LIMITS, old.required(LIMITS).withAll(limits)),
                request);
    }

    private RestResponse put(Resource.Builder stored, Json definition, RestRequest request) {
        WorkloadGroup group = WorkloadGroup.parse(definition);
        group.limits().forEach((resource, limit) -> {
            double others = WorkloadGroup.all(commands.state()).stream()
                    .filter(other -> !other.name().equals(group.name()))
                    .mapToDouble(other -> other.limits().getOrDefault(resource, 0.0))
                    .sum();
            if ((float) (others + limit) > 1) {
                throw SearchException.invalid(
                        "Total resource allocation for " + resource + " will go above the max limit of 1.0.");
            }
        });
        Json shown = definition.with("updated_at", Json.of(System.currentTimeMillis()));
        store(stored.setDefinition(shown.toBytes()), request);
        return RestResponse.json(shown::writeTo);
    }

    private RestResponse delete(RestRequest request) {
        Resource stored = named(request);
        if (security.stream()
                .flatMap(store -> store.current().all(ResourceKind.ROLES).values().stream())
                .anyMatch(role -> role.workloadGroup().equals(stored.getName()))) {
            throw SearchException.invalid("a role names the workload group [" + stored.getName() + "]");
        }
        store(stored.toBuilder().clearDefinition(), request);
        return RestResponse.acknowledged(true);
    }

    private void store(Resource.Builder group, RestRequest request) {
        commands.execute(ClusterCommand.newBuilder().setPutResource(group), TimeoutParameters.master(request));
    }
}
