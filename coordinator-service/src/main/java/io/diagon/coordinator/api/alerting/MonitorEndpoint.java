package io.diagon.coordinator.api.alerting;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ResourceType;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.util.List;
import java.util.UUID;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/**
 * {@code _plugins/_alerting/monitors}: creates, reads, changes and deletes monitors. Responses have the members of a
 * document, because OpenSearch stores monitors in an index.
 */
@Component
final class MonitorEndpoint implements RestEndpoint, ResourceType.Owner {
    static final String PATH = "/_plugins/_alerting/monitors";
    private static final long PRIMARY_TERM = 1;
    private static final Parameter<Long> IF_SEQ_NO = Parameter.number("if_seq_no");
    private static final Parameter<Long> IF_PRIMARY_TERM = Parameter.number("if_primary_term");
    private static final Parameter<Void> REFRESH =
            Parameter.withoutEffect("refresh", "A change of a monitor is visible at once.");

    private final Monitors monitors;

    MonitorEndpoint(Monitors monitors) {
        this.monitors = monitors;
    }

    @Override
    public List<ResourceType> resourceTypes() {
        return List.of(new ResourceType(StoredMonitor.KIND, Action.PUT_MONITOR, true));
    }

    @Override
    public void register(RestRoutes routes) {
        routes.post(PATH, Action.PUT_MONITOR, this::create, REFRESH);
        routes.put(PATH + "/{id}", Action.PUT_MONITOR, this::update, IF_SEQ_NO, IF_PRIMARY_TERM, REFRESH);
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
        long seqNo = old.revision() - 1;
        if (request.get(IF_PRIMARY_TERM, PRIMARY_TERM) != PRIMARY_TERM || request.get(IF_SEQ_NO, seqNo) != seqNo) {
            throw new SearchException(
                    ErrorCode.VERSION_CONFLICT,
                    "[" + old.id() + "]: version conflict, current document has seqNo [" + seqNo
                            + "] and primary term [" + PRIMARY_TERM + "]");
        }
        return show(200, monitors.put(monitors.parse(request, old.id(), old), request));
    }

    private RestResponse delete(RestRequest request) {
        StoredMonitor old = named(request);
        monitors.delete(old);
        return RestResponse.object(
                json -> writeVersion(old.id(), old.revision() + 1, json).writeStringProperty("result", "deleted"));
    }

    private static RestResponse show(int status, StoredMonitor stored) {
        return RestResponse.object(
                status,
                json -> stored.monitor()
                        .json()
                        .writeTo(writeVersion(stored.id(), stored.revision(), json)
                                .writeName("monitor")));
    }

    private static JsonGenerator writeVersion(String id, long revision, JsonGenerator json) {
        versionOf(revision)
                .with("_id", Json.of(id))
                .members()
                .forEach((name, value) -> value.writeTo(json.writeName(name)));
        return json;
    }

    /** The members with which a document shows its version. */
    static Json versionOf(long revision) {
        return Json.of(revision)
                .under("_version")
                .with("_seq_no", Json.of(revision - 1))
                .with("_primary_term", Json.of(PRIMARY_TERM));
    }
}
