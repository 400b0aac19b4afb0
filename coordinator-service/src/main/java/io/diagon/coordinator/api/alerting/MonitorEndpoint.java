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
import io.diagon.dsl.json.Json;
import java.util.List;
import java.util.UUID;
import org.springframework.stereotype.Component;

/**
 * {@code _plugins/_alerting/monitors}: creates, reads, changes and deletes monitors. Responses have the members of a
 * document, because OpenSearch stores monitors in an index.
 */
@Component
final class MonitorEndpoint implements RestEndpoint, ResourceType.Owner {
    static final String PATH = "/_plugins/_alerting/monitors";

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
        routes.post(PATH, Action.PUT_MONITOR, this::create, REFRESH);
        routes.put(PATH + "/{id}", Action.PUT_MONITOR, this::update, Revisions.PARAMETERS, REFRESH);
        routes.get(PATH + "/{id}", Action.GET_MONITOR, request -> show(200, named(request)));
        routes.delete(PATH + "/{id}", Action.DELETE_MONITOR, this::delete, REFRESH);
    }

    private StoredMonitor named(RestRequest request) {
        return monitors.get(request.variable("id"), request.access());
    }

    private RestResponse create(RestRequest request) {
        StoredMonitor stored =
                monitors.put(monitors.parse(request, UUID.randomUUID().toString(), null), request);
        return RestResponse.located(show(201, stored), PATH + "/" + stored.id());
    }

    private RestResponse update(RestRequest request) {
        StoredMonitor old = named(request);
        Revisions.check(request, old.id(), old.revision(), false);
        return show(200, monitors.put(monitors.parse(request, old.id(), old), request));
    }

    private RestResponse delete(RestRequest request) {
        StoredMonitor old = named(request);
        monitors.delete(old);
        runner.onDeleted(old.job());
        return RestResponse.json(
                Revisions.of(old.id(), old.revision() + 1).with("result", Json.of("deleted"))::writeTo);
    }

    private static RestResponse show(int status, StoredMonitor stored) {
        return RestResponse.json(
                status,
                Revisions.of(stored.id(), stored.revision())
                        .with("monitor", stored.monitor().json())::writeTo);
    }
}
