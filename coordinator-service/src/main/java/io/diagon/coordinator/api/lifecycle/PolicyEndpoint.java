package io.diagon.coordinator.api.lifecycle;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ResourceType;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.Policy;
import io.diagon.protocol.lifecycle.PolicyRun;
import io.diagon.text.UpperCase;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/**
 * The policies of {@code _plugins/_ism} and {@code _plugins/_sm}. Responses have the members of a document, because
 * OpenSearch stores policies in an index.
 */
@Component
final class PolicyEndpoint implements RestEndpoint, ResourceType.Owner {
    private static final Parameter<Long> IF_SEQ_NO = Parameter.number("if_seq_no");

    private static final Parameter<Long> IF_PRIMARY_TERM = Parameter.number("if_primary_term");
    private static final Parameter<String> POLICY_ID = Parameter.text("policyID");
    private static final long PRIMARY_TERM = 1;
    private static final String ISM = "/_plugins/_ism/policies";
    private static final String SM = "/_plugins/_sm/policies";
    private static final Parameter<Void> REFRESH =
            Parameter.withoutEffect("refresh", "A change of a policy is visible at once.");
    private static final ParameterSet WRITE = ParameterSet.of(IF_SEQ_NO, REFRESH, IF_PRIMARY_TERM);

    private final Policies policies;

    PolicyEndpoint(Policies policies) {
        this.policies = policies;
    }

    @Override
    public List<ResourceType> resourceTypes() {
        return List.of(
                ResourceType.of(Policy.Kind.INDEX, Action.PUT_INDEX_POLICY),
                ResourceType.of(Policy.Kind.SNAPSHOT, Action.PUT_SNAPSHOT_POLICY));
    }

    @Override
    public void register(RestRoutes routes) {
        routes.put(
                ISM + "/{name}",
                Action.PUT_INDEX_POLICY,
                request -> putIndexPolicy(request.variable("name"), request),
                WRITE);
        routes.put(
                ISM,
                Action.PUT_INDEX_POLICY,
                request -> putIndexPolicy(request.get(POLICY_ID, ""), request),
                WRITE,
                POLICY_ID);
        register(routes, ISM, Policy.Kind.INDEX, Action.GET_INDEX_POLICY, Action.DELETE_INDEX_POLICY);
        routes.post(SM + "/{name}", Action.PUT_SNAPSHOT_POLICY, this::putSnapshotPolicy, WRITE);
        routes.put(SM + "/{name}", Action.PUT_SNAPSHOT_POLICY, this::putSnapshotPolicy, WRITE);
        routes.post(SM + "/{name}/_start", Action.PUT_SNAPSHOT_POLICY, request -> enable(request, true));
        routes.post(SM + "/{name}/_stop", Action.PUT_SNAPSHOT_POLICY, request -> enable(request, false));
        routes.get(SM + "/{name}/_explain", Action.GET_SNAPSHOT_POLICY, this::explain);
        register(routes, SM, Policy.Kind.SNAPSHOT, Action.GET_SNAPSHOT_POLICY, Action.DELETE_SNAPSHOT_POLICY);
    }

    private void register(RestRoutes routes, String path, Policy.Kind kind, Action get, Action delete) {
        routes.get(path, get, request -> list(kind, request), ListParameters.ALL);
        routes.get(path + "/{name}", get, request -> {
            Policy policy = policies.get(kind, request.variable("name"));
            return RestResponse.object(json -> write(policy, false, json));
        });
        routes.delete(
                path + "/{name}",
                delete,
                request -> {
                    Policy policy = policies.get(kind, request.variable("name"));
                    policies.delete(policy);
                    return RestResponse.object(json -> writeDeleted(policy, json));
                },
                REFRESH);
    }

    private RestResponse putIndexPolicy(String name, RestRequest request) {
        if (name.isEmpty()) {
            throw SearchException.invalid("Missing policy ID");
        }
        request.access()
                .requireEverywhere(Action.SEARCH, Action.DELETE_INDEX, Action.PUT_SETTINGS, Action.CHANGE_ALIASES);
        request.json().allowOnly("policy", "policy");
        Json policy = request.json().required("policy");
        // Its templates can attach it to any index.
        IndexPolicy.parse(policy)
                .authorize(IndexMetadata.newBuilder().setName("*").build(), request.access());
        return put(Policy.Kind.INDEX, name, policy, request);
    }

    private RestResponse putSnapshotPolicy(RestRequest request) {
        request.access().requireEverywhere(Action.SEARCH);
        SnapshotPolicy policy = SnapshotPolicy.parse(request.variable("name"), request.json());
        request.access().require(Action.CREATE_SNAPSHOT);
        if (policy.deletion() != null) {
            request.access().require(Action.DELETE_SNAPSHOT);
        }
        policy.options().authorize(request.access());
        return put(Policy.Kind.SNAPSHOT, request.variable("name"), request.json(), request);
    }

    private RestResponse put(Policy.Kind kind, String name, Json definition, RestRequest request) {
        long term = request.get(IF_PRIMARY_TERM, PRIMARY_TERM);
        if (request.get(IF_SEQ_NO, -1L) >= 0 && term != PRIMARY_TERM) {
            throw new SearchException(
                    ErrorCode.VERSION_CONFLICT,
                    "[" + name + "]: version conflict, required primary term [" + term + "]");
        }
        Policy policy = policies.put(kind, name, definition, request.get(IF_SEQ_NO, -1L));
        return RestResponse.object(
                policy.getSeqNo() == 0 ? 201 : 200, json -> write(policy, kind == Policy.Kind.INDEX, json));
    }

    private RestResponse enable(RestRequest request, boolean isEnabled) {
        Policy policy = policies.get(Policy.Kind.SNAPSHOT, request.variable("name"));
        policies.put(
                policy.getKind(),
                policy.getName(),
                SnapshotPolicy.enabled(Policies.definition(policy), isEnabled),
                policy.getSeqNo());
        return RestResponse.acknowledged(true);
    }

    private RestResponse list(Policy.Kind kind, RestRequest request) {
        List<Policy> all = ListParameters.select(
                request,
                policies.matching(kind, List.of()),
                Policy::getName,
                Map.of(
                        "policy_id", Comparator.comparing(Policy::getName),
                        "last_updated_time", Comparator.comparingLong(Policy::getUpdatedMillis),
                        "description",
                                Comparator.comparing(
                                        policy -> Policies.definition(policy).textOr("description", ""))));
        List<Policy> page = ListParameters.page(request, all, 20);
        return RestResponse.object(json -> {
            JsonMembers.writeObjects(json, "policies", page, policy -> write(policy, false, json));
            json.writeNumberProperty("total_policies", all.size());
        });
    }

    /** Clients read this as the deletion of a document. Policies are in the cluster state, so no shard takes part. */
    private static void writeDeleted(Policy policy, JsonGenerator json) {
        writeId(policy, json)
                .writeStringProperty("_index", ".opendistro-ism-config")
                .writeStringProperty("result", "deleted");
        json.writeObjectPropertyStart("_shards");
        List.of("total", "successful", "failed").forEach(count -> json.writeNumberProperty(count, 0));
        json.writeEndObject();
    }

    private static JsonGenerator writeId(Policy policy, JsonGenerator json) {
        return json.writeStringProperty(
                        "_id", policy.getName() + (policy.getKind() == Policy.Kind.INDEX ? "" : "-sm-policy"))
                .writeNumberProperty("_version", policy.getSeqNo() + 1)
                .writeNumberProperty("_seq_no", policy.getSeqNo())
                .writeNumberProperty("_primary_term", PRIMARY_TERM);
    }

    /** @param isWrapped whether the definition is inside a second {@code policy} object */
    private static void write(Policy policy, boolean isWrapped, JsonGenerator json) {
        boolean isIndex = policy.getKind() == Policy.Kind.INDEX;
        Json definition = Policies.definition(policy)
                .with(isIndex ? "policy_id" : "name", Json.of(policy.getName()))
                .with("last_updated_time", Json.of(policy.getUpdatedMillis()));
        if (!isIndex) {
            definition = definition.with("enabled", Json.of(definition.flag("enabled", true)));
        }
        RawJson.write(
                writeId(policy, json).writeName(isIndex ? "policy" : "sm_policy"),
                (isWrapped ? Json.EMPTY_OBJECT.with("policy", definition) : definition).toBytes());
    }

    private RestResponse explain(RestRequest request) {
        List<Policy> found = policies.matching(Policy.Kind.SNAPSHOT, request.variableList("name"));
        return RestResponse.object(json -> JsonMembers.writeObjects(json, "policies", found, policy -> {
            SnapshotPolicy parsed = SnapshotPolicy.of(policy);
            json.writeStringProperty("name", policy.getName());
            writeJob("creation", parsed.creation(), policy, policy.getCreation(), json);
            if (parsed.deletion() != null) {
                writeJob("deletion", parsed.deletion(), policy, policy.getDeletion(), json);
            }
            json.writeNumberProperty("policy_seq_no", policy.getSeqNo())
                    .writeNumberProperty("policy_primary_term", PRIMARY_TERM)
                    .writeBooleanProperty("enabled", parsed.isEnabled());
        }));
    }

    private static void writeJob(
            String name, SnapshotPolicy.Job job, Policy policy, PolicyRun run, JsonGenerator json) {
        boolean isRunning = run.getStatus() == PolicyRun.Status.IN_PROGRESS;
        json.writeObjectPropertyStart(name)
                .writeStringProperty(
                        "current_state",
                        !isRunning ? UpperCase.of(name) + "_START" : name.equals("creation") ? "CREATING" : "DELETING");
        JsonMembers.writeObject(json, "trigger", () -> json.writeNumberProperty("time", job.nextMillis(policy, run)));
        if (run.getStatus() != PolicyRun.Status.NONE) {
            json.writeObjectPropertyStart("latest_execution")
                    .writeStringProperty("status", run.getStatus().name())
                    .writeNumberProperty("start_time", run.getStartMillis());
            if (!isRunning) {
                json.writeNumberProperty("end_time", run.getEndMillis())
                        .writeObjectPropertyStart("info")
                        .writeStringProperty("message", run.getMessage())
                        .writeEndObject();
            }
            json.writeEndObject();
        }
        json.writeEndObject();
    }
}
