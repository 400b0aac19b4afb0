package io.diagon.coordinator.api.alerting;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.jobs.JobStates;
import io.diagon.coordinator.core.jobs.Outbox;
import io.diagon.coordinator.core.jobs.SystemDocuments;
import io.diagon.coordinator.core.jobs.SystemIndex;
import io.diagon.coordinator.http.LocalRequests;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.IndexNames;
import io.diagon.protocol.jobs.Alert;
import io.diagon.protocol.jobs.Delivery;
import io.diagon.protocol.jobs.MonitorProgress;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.VersionType;
import io.diagon.protocol.write.WriteOperation;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Lists and acknowledges alerts, and lists findings. */
@Component
final class AlertEndpoint implements RestEndpoint {
    private static final String ALL = "ALL";
    private static final Parameter<String> SORT = Parameter.text("sortString");
    private static final Parameter<String> ORDER = Parameter.text("sortOrder");
    private static final Parameter<String> MISSING = Parameter.text("missing");
    private static final Parameter<Integer> SIZE = Parameter.integer("size");
    private static final Parameter<Integer> FROM = Parameter.integer("startIndex");
    private static final Parameter<String> TEXT = Parameter.text("searchString");
    private static final Parameter<String> SEVERITY = Parameter.text("severityLevel");
    private static final Parameter<String> STATE = Parameter.text("alertState");
    private static final Parameter<String> MONITOR = Parameter.text("monitorId");
    private static final Parameter<List<String>> WORKFLOWS = Parameter.list("workflowIds");
    private static final Parameter<Boolean> ASSOCIATED = Parameter.flag("getAssociatedAlerts");
    private static final Parameter<String> FINDING = Parameter.text("findingId");
    private static final Parameter<Void> REFRESH =
            Parameter.withoutEffect("refresh", "An acknowledgement is visible at once.");

    private final Monitors monitors;
    private final JobStates states;
    private final Outbox outbox;
    private final SystemDocuments documents;
    private final LocalRequests requests;
    private final InstantSource clock;

    AlertEndpoint(
            Monitors monitors,
            JobStates states,
            Outbox outbox,
            SystemDocuments documents,
            LocalRequests requests,
            InstantSource clock) {
        this.monitors = monitors;
        this.states = states;
        this.outbox = outbox;
        this.documents = documents;
        this.requests = requests;
        this.clock = clock;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get(
                MonitorEndpoint.PATH + "/alerts",
                Action.GET_ALERTS,
                request -> list(request, List.of()),
                ParameterSet.of(SORT, ORDER, MISSING, SIZE, FROM, TEXT, SEVERITY, STATE, MONITOR));
        routes.get(
                MonitorEndpoint.WORKFLOWS + "/alerts",
                Action.GET_WORKFLOW_ALERTS,
                this::listOfWorkflows,
                ParameterSet.of(SORT, ORDER, MISSING, SIZE, FROM, TEXT, SEVERITY, STATE, WORKFLOWS, ASSOCIATED));
        routes.post(
                MonitorEndpoint.WORKFLOWS + "/{id}/_acknowledge/alerts",
                Action.ACKNOWLEDGE_WORKFLOW_ALERTS,
                request -> acknowledge(request, true),
                REFRESH);
        routes.get(
                "/_plugins/_alerting/findings/_search",
                Action.GET_FINDINGS,
                this::findings,
                ParameterSet.of(SORT, ORDER, MISSING, SIZE, FROM, TEXT, FINDING));
        routes.post(
                MonitorEndpoint.PATH + "/{id}/_acknowledge/alerts",
                Action.ACKNOWLEDGE_ALERTS,
                request -> acknowledge(request, false),
                REFRESH);
    }

    private RestResponse listOfWorkflows(RestRequest request) {
        if (request.get(ASSOCIATED, false)) {
            throw new SearchException(
                    ErrorCode.UNSUPPORTED_OPERATION, "the delegates of a workflow have no audit alerts");
        }
        List<Json> ids = request.list(WORKFLOWS).stream().map(Json::of).toList();
        Json selection = ids.isEmpty()
                ? Json.of("workflow_id").under("field").under("exists")
                : Json.array(ids).under("workflow_id").under("terms");
        return list(request, List.of(selection));
    }

    private RestResponse list(RestRequest request, List<Json> selection) {
        List<Json> filters = new ArrayList<>(selection);
        Map.of("severity", SEVERITY, "state", STATE, "monitor_id", MONITOR)
                .forEach((field, parameter) -> request.find(parameter)
                        .filter(value -> !value.equals(ALL))
                        .ifPresent(
                                value -> filters.add(Json.of(value).under(field).under("term"))));
        request.find(TEXT)
                .filter(text -> !text.isBlank())
                .ifPresent(text -> filters.add(Json.of("*" + text + "*")
                        .under("query")
                        .with("fields", Json.array(List.of(Json.of("monitor_name"), Json.of("trigger_name"))))
                        .with("default_operator", Json.of("and"))
                        .under("query_string")));
        if (monitors.isFiltered() && !request.access().readsEverything()) {
            filters.add(sharesRole("monitor_user.backend_roles", request.access()));
        }
        // No state has the alerts about documents, so they do not end with their monitor.
        Json ofMonitors = Json.array(monitors.all().stream()
                        .map(each -> Json.of(each.getName()))
                        .toList())
                .under("monitor_id")
                .under("terms");
        Json isOnDocument = Json.of("found_time").under("field").under("exists");
        filters.add(isOnDocument
                .under("filter")
                .with("must_not", ofMonitors)
                .under("bool")
                .under("must_not")
                .under("bool"));
        Json hits = search(IndexNames.ALERTS, filters, "monitor_name.keyword", "start_time", request);
        List<Json> alerts = hits.at("hits").elements().stream()
                .map(hit -> AlertRecords.shownTo(request.access(), hit.at("_source")))
                .toList();
        return RestResponse.json(
                Json.array(alerts).under("alerts").with("totalAlerts", hits.at("total", "value"))::writeTo);
    }

    /** A finding tells about a document. So only the user of its run, and the readers of all documents, get it. */
    private RestResponse findings(RestRequest request) {
        List<Json> filters = new ArrayList<>();
        request.find(FINDING)
                .ifPresent(id -> filters.add(Json.of(id).under("id").under("term")));
        request.find(TEXT)
                .filter(text -> !text.isBlank())
                .ifPresent(text -> filters.add(Json.of(text)
                        .under("query")
                        .with("operator", Json.of("and"))
                        .with("lenient", Json.of(true))
                        .under("multi_match")));
        if (!request.access().readsEverything()) {
            filters.add(Json.of(request.access().user().principal())
                    .under(AlertRecords.READER)
                    .under("term"));
        }
        Json hits = search(IndexNames.FINDINGS, filters, "id", "timestamp", request);
        List<Json> findings = hits.at("hits").elements().stream()
                .map(hit -> hit.at("_source").with(AlertRecords.READER, null))
                .map(finding -> finding.under("finding")
                        .with("document_list", Json.array(List.of(documentOf(finding, request)))))
                .toList();
        return RestResponse.json(
                hits.at("total", "value").under("total_findings").with("findings", Json.array(findings))::writeTo);
    }

    /** It reads with the permissions of the caller. It searches, because a finding lacks the routing. */
    private Json documentOf(Json finding, RestRequest request) {
        Json id = finding.at("related_doc_ids").elements().getFirst();
        Json body = Json.array(List.of(id))
                .under("values")
                .under("ids")
                .under("query")
                .with("size", Json.of(1));
        List<Json> found = List.of();
        try {
            Map<String, String> parameters =
                    Map.of("index", finding.required("index").asText(), "search_pipeline", "_none");
            ByteString response = requests.call(
                    request.access(),
                    request.memory(),
                    "POST /{index}/_search",
                    parameters,
                    body.toBytes(),
                    clock.millis());
            found = Json.parse(response, request.memory()).at("hits", "hits").elements();
        } catch (SearchException failure) {
            if (failure.code().retryable() || failure.code().status() >= 429) {
                throw failure;
            }
        }
        return finding.at("index")
                .under("index")
                .with("id", id)
                .with("found", Json.of(!found.isEmpty()))
                .with(
                        "document",
                        Json.of(
                                found.isEmpty()
                                        ? ""
                                        : found.getFirst().at("_source").asTextOrJson()));
    }

    /** Returns the {@code hits} of the page that the request names. */
    private Json search(String index, List<Json> filters, String defaultSort, String time, RestRequest request) {
        Json order = Json.of(request.get(ORDER, "asc"))
                .under("order")
                .with("missing", request.find(MISSING).map(Json::of).orElse(null));
        Json body = within(Json.EMPTY_OBJECT.at("query"), filters)
                .under("query")
                .with("from", Json.of(request.get(FROM, 0)))
                .with("size", Json.of(request.get(SIZE, 20)))
                .with("track_total_hits", Json.of(true))
                .with(
                        "sort",
                        Json.array(List.of(
                                order.under(request.get(SORT, defaultSort)),
                                Json.of("desc").under(time))));
        call("POST /{index}/_refresh", index, ByteString.EMPTY, request);
        return call("POST /{index}/_search", index, body.toBytes(), request).at("hits");
    }

    private Json call(String route, String index, ByteString body, RestRequest request) {
        Map<String, String> parameters = new HashMap<>(Map.of("index", index, "ignore_unavailable", "true"));
        parameters.put("allow_partial_search_results", "false");
        return Json.parse(
                requests.call(Access.UNRESTRICTED, request.memory(), route, parameters, body, clock.millis()),
                request.memory());
    }

    /** @param query JSON's null: all documents */
    static Json within(Json query, List<Json> filters) {
        return Json.array(filters)
                .under("filter")
                .with("must", query.isNull() ? null : query)
                .under("bool");
    }

    /** Fails if the search has a member that could leave the filter of its query. */
    static void requirePlainSearch(Json body) {
        body.allowOnly(
                "search",
                "query",
                "from",
                "size",
                "sort",
                "search_after",
                "track_total_hits",
                "version",
                "seq_no_primary_term");
    }

    static Json sharesRole(String field, Access access) {
        return Json.array(access.user().backendRoles().stream().map(Json::of).toList())
                .under(field)
                .under("terms");
    }

    /** An alert about a document is only a record. Returns its earlier state; null: it is missing. */
    private Alert.@Nullable State acknowledgeRecord(StoredMonitor stored, String id) {
        GetResponse.Document found = documents.get(SystemIndex.ALERTS, id);
        Json record = found.getFound() ? Json.parse(found.getSource()) : Json.EMPTY_OBJECT;
        if (!record.textOr("monitor_id", "").equals(stored.id())
                || record.find("found_time").isEmpty()) {
            return null;
        }
        Alert.State state = Alert.State.valueOf(record.required("state").asText());
        if (state == Alert.State.ACTIVE) {
            long version = record.required("version").asLong() + 1;
            WriteOperation.Builder operation = WriteOperation.newBuilder()
                    .setId(id)
                    .setVersionType(VersionType.EXTERNAL_GTE)
                    .setVersion(version)
                    .setSource(record.with("version", Json.of(version))
                            .with("state", Json.of(Alert.State.ACKNOWLEDGED.name()))
                            .with("acknowledged_time", Json.of(clock.millis()))
                            .toBytes());
            documents.write(SystemIndex.ALERTS, operation, RefreshPolicy.NONE);
        }
        return state;
    }

    /** It writes the state of the monitor, so a run that has not seen it loses its conflict and runs again. */
    private RestResponse acknowledge(RestRequest request, boolean onlyWorkflows) {
        request.json().allowOnly("acknowledgement", "alerts");
        Set<String> ids = new LinkedHashSet<>(request.json().required("alerts").asTexts());
        StoredMonitor stored = monitors.named(request, onlyWorkflows);
        Map<String, Alert.State> found = new HashMap<>();
        var _ = states.read(stored.job());
        JobStates.Version result = states.update(stored.job(), state -> {
            found.clear();
            MonitorProgress.Builder progress = MonitorRun.progressOf(state).toBuilder();
            List<Delivery> records = new ArrayList<>();
            for (Alert.Builder alert : progress.getAlertsBuilderList()) {
                found.put(alert.getId(), alert.getState());
                if (ids.contains(alert.getId()) && alert.getState() == Alert.State.ACTIVE) {
                    alert.setState(Alert.State.ACKNOWLEDGED).setAcknowledgedMillis(clock.millis());
                    records.add(AlertRecords.next(stored.id(), progress, alert));
                }
            }
            return Outbox.add(state.toBuilder(), records, clock.millis())
                    .setProgress(progress.build().toByteString())
                    .build();
        });
        if (!result.isSaved()) {
            throw new SearchException(ErrorCode.UNAVAILABLE_SHARDS, "the state of the monitor cannot be written");
        }
        outbox.deliver(stored.job(), Outbox.RECORDS);
        if (stored.monitor().input() instanceof DocumentInput) {
            ids.forEach(id -> found.computeIfAbsent(id, _ -> acknowledgeRecord(stored, id)));
        }
        Map<Boolean, List<String>> bySuccess =
                ids.stream().collect(Collectors.partitioningBy(id -> found.get(id) == Alert.State.ACTIVE));
        return RestResponse.object(json -> {
            JsonMembers.writeTexts(json, "success", bySuccess.getOrDefault(true, List.of()));
            JsonMembers.writeObjects(
                    json,
                    "failed",
                    bySuccess.getOrDefault(false, List.of()),
                    id -> json.writeStringProperty("id", id)
                            .writeStringProperty(
                                    "failed_reason",
                                    found.containsKey(id)
                                            ? "Alert is in state " + found.get(id) + " and can not be acknowledged."
                                            : "Alert: " + id + " does not exist (it may have already completed)."));
        });
    }
}
