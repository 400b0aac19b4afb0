package io.diagon.coordinator.api.alerting;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ResourceType;
import io.diagon.coordinator.core.jobs.JobRunner;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.Revisions;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.util.List;
import java.util.UUID;
import org.springframework.stereotype.Component;

/**
 * {@code _plugins/_alerting/monitors} and {@code workflows}: creates, reads, changes and deletes them. Responses have
 * the members of a document, because OpenSearch stores monitors in an index.
 */
@Component
final class MonitorEndpoint implements RestEndpoint, ResourceType.Owner {
    static final String PATH = "/_plugins/_alerting/monitors";
    static final String WORKFLOWS = "/_plugins/_alerting/workflows";

    private static final Parameter<Boolean> DELETE_DELEGATES = Parameter.flag("deleteDelegateMonitors");

    private static final Parameter<String> ID = Parameter.text("id");
    private static final Parameter<Void> REFRESH =
            Parameter.withoutEffect("refresh", "A change of a monitor is visible at once.");

    private final Monitors monitors;
    private final JobRunner runner;

    MonitorEndpoint(Monitors monitors, JobRunner runner) {
        this.runner = runner;
        this.monitors = monitors;
    }

    @Override
    public List<ResourceType> resourceTypes() {
        return List.of(new ResourceType(StoredMonitor.KIND, Action.PUT_MONITOR, true));
    }

    @Override
    public void register(RestRoutes routes) {
        routes.post(PATH, Action.PUT_MONITOR, request -> create(request, false), ID, REFRESH);
        routes.put(
                PATH + "/{id}", Action.PUT_MONITOR, request -> update(request, false), Revisions.PARAMETERS, REFRESH);
        routes.get(PATH + "/{id}", Action.GET_MONITOR, request -> show(200, monitors.named(request, false)));
        routes.delete(
                PATH + "/{id}", Action.DELETE_MONITOR, request -> delete(monitors.named(request, false)), REFRESH);
        routes.post(WORKFLOWS, Action.PUT_WORKFLOW, request -> create(request, true), ID, REFRESH);
        routes.put(
                WORKFLOWS + "/{id}",
                Action.PUT_WORKFLOW,
                request -> update(request, true),
                Revisions.PARAMETERS,
                REFRESH);
        routes.get(WORKFLOWS + "/{id}", Action.GET_WORKFLOW, request -> show(200, monitors.named(request, true)));
        routes.delete(WORKFLOWS + "/{id}", Action.DELETE_WORKFLOW, this::deleteWorkflow, DELETE_DELEGATES, REFRESH);
    }

    /** Only an administrator chooses the id, because a monitor inherits the history of a deleted one. */
    private RestResponse create(RestRequest request, boolean isWorkflow) {
        String random = UUID.randomUUID().toString();
        String id = request.get(ID, random);
        if (!id.equals(random) && !request.access().readsEverything()) {
            throw new SearchException(ErrorCode.FORBIDDEN, "only a user who may read all indices can choose the [id]");
        }
        ResourceType.checkId(id, "id");
        StoredMonitor stored = monitors.put(monitors.parse(request, id, null, isWorkflow), request);
        return RestResponse.located(show(201, stored), (isWorkflow ? WORKFLOWS : PATH) + "/" + stored.id());
    }

    private RestResponse update(RestRequest request, boolean isWorkflow) {
        StoredMonitor old = monitors.named(request, isWorkflow);
        Revisions.check(request, old.id(), old.revision(), false);
        return show(200, monitors.put(monitors.parse(request, old.id(), old, isWorkflow), request));
    }

    private RestResponse delete(StoredMonitor old) {
        List<String> workflows = monitors.workflowsOf(old.id());
        if (!workflows.isEmpty()) {
            throw SearchException.invalid("the monitor is a delegate of the workflows " + workflows);
        }
        remove(old);
        return RestResponse.json(Revisions.ofDeleted(old.id(), old.revision())::writeTo);
    }

    /** A delegate of another workflow stays. */
    private RestResponse deleteWorkflow(RestRequest request) {
        StoredMonitor old = monitors.named(request, true);
        List<StoredMonitor> delegates = List.of();
        if (request.get(DELETE_DELEGATES, false)) {
            request.access().require(Action.DELETE_MONITOR);
            delegates = ((MonitorInput.Delegates) old.monitor().input())
                    .ids().stream()
                            .filter(id -> monitors.workflowsOf(id).size() == 1)
                            .map(id -> monitors.get(id, request.access()))
                            .toList();
        }
        RestResponse response = delete(old);
        delegates.forEach(this::remove);
        return response;
    }

    private void remove(StoredMonitor stored) {
        monitors.delete(stored);
        runner.onDeleted(stored.job());
    }

    private static RestResponse show(int status, StoredMonitor stored) {
        return RestResponse.json(
                status,
                Revisions.of(stored.id(), stored.revision())
                        .with(
                                stored.monitor().json().required("type").asText(),
                                stored.monitor().json())::writeTo);
    }
}
