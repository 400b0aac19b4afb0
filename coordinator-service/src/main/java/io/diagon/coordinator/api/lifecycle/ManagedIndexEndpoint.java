package io.diagon.coordinator.api.lifecycle;

import io.diagon.cluster.FeatureLevels;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestHandler;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.ManagedIndex;
import io.diagon.protocol.lifecycle.Policy;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _plugins/_ism}: adds, changes, retries, removes and explains the policies of indices. */
@Component
final class ManagedIndexEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> SHOW_POLICY = Parameter.flag("show_policy");

    private static final String PATH = "/_plugins/_ism/";
    private static final String NOT_MANAGED = "This index does not have a policy";

    private final IndexCommands commands;
    private final Policies policies;
    private final ManagedIndices indices;

    ManagedIndexEndpoint(IndexCommands commands, Policies policies, ManagedIndices indices) {
        this.commands = commands;
        this.policies = policies;
        this.indices = indices;
    }

    @Override
    public void register(RestRoutes routes) {
        Map.<String, RestHandler>of(
                        "add", this::add, "remove", this::remove, "change_policy", this::change, "retry", this::retry)
                .forEach((name, handler) -> {
                    routes.post(PATH + name + "/{index}", Action.MANAGE_INDEX, handler, TimeoutParameters.UNUSED);
                    routes.post(
                            PATH + name,
                            Action.MANAGE_INDEX,
                            _ -> { // the parameter [index] selects the route above
                                throw SearchException.invalid("Missing indices");
                            });
                });
        for (String path : List.of("explain", "explain/{index}")) {
            routes.getOrPost(
                    PATH + path,
                    Action.EXPLAIN_MANAGED_INDEX,
                    this::explain,
                    SHOW_POLICY,
                    ListParameters.ALL,
                    TimeoutParameters.LOCAL,
                    TimeoutParameters.UNUSED);
        }
    }

    private Policy policy(Json body) {
        return policies.get(Policy.Kind.INDEX, body.required("policy_id").asText());
    }

    private RestResponse add(RestRequest request) {
        Json body = request.json();
        body.allowOnly("add", "policy_id", "state", "start_time");
        Policy policy = policy(body);
        IndexPolicy parsed = IndexPolicy.of(policy);
        String state = body.textOr("state", parsed.defaultState());
        parsed.state(state);
        long now = System.currentTimeMillis();
        long start = body.find("start_time").map(Json::asLong).orElse(now);
        resolve(request).forEach(index -> parsed.authorize(index, request.access()));
        return update(request, _ -> true, managed -> {
            require(
                    !managed.hasPolicy(),
                    "This index already has a policy, use the update policy API to update index policies");
            return ManagedIndices.begin(policy, state, now).setStateMillis(Math.clamp(start, 0, now));
        });
    }

    private RestResponse remove(RestRequest request) {
        // A template may be about to give its policy to a new index.
        resolve(request).stream()
                .filter(index -> !index.hasManaged())
                .forEach(index -> indices.update(index, ManagedIndex::toBuilder));
        return update(request, _ -> true, managed -> {
            require(managed.hasPolicy(), NOT_MANAGED);
            return ManagedIndex.newBuilder();
        });
    }

    /**
     * The new policy applies at once if it has the current state with the same actions, and otherwise when the actions
     * of the state are done.
     */
    private RestResponse change(RestRequest request) {
        Json body = request.json();
        body.allowOnly("change_policy", "policy_id", "state", "include");
        Policy policy = policy(body);
        IndexPolicy parsed = IndexPolicy.of(policy);
        resolve(request).forEach(index -> parsed.authorize(index, request.access()));
        String state = body.textOr("state", "");
        parsed.state(state.isEmpty() ? parsed.defaultState() : state);
        List<String> included = body.find("include").stream()
                .flatMap(filters -> filters.asList().stream())
                .map(filter -> filter.required("state").asText())
                .toList();
        return update(request, managed -> included.isEmpty() || included.contains(managed.getState()), managed -> {
            require(managed.hasPolicy(), NOT_MANAGED);
            require(!state.isEmpty() || !parsed.needsStateAfter(managed), ManagedIndices.NEEDS_STATE);
            boolean fits = state.isEmpty()
                    && parsed.states().containsKey(managed.getState())
                    && actions(parsed, managed).equals(actions(IndexPolicy.of(managed.getPolicy()), managed));
            if (!fits) {
                // A coordinator of 1.0 would begin with the default state.
                require(
                        !state.isEmpty()
                                || !parsed.deletes()
                                || commands.state().featureLevel() >= FeatureLevels.VERSION_1_1,
                        ManagedIndices.NEEDS_STATE);
                return managed.toBuilder().setNextPolicy(policy).setNextState(state);
            }
            // A cron condition counts from the end of the actions. Its times before the change are not due.
            boolean isActing = managed.getAction() < actions(parsed, managed).size();
            return managed.toBuilder()
                    .setPolicy(policy)
                    .clearNextPolicy()
                    .setActionMillis(isActing ? managed.getActionMillis() : System.currentTimeMillis());
        });
    }

    private static List<String> actions(IndexPolicy policy, ManagedIndex managed) {
        return policy.state(managed.getState()).actions().stream()
                .map(IndexPolicy.Step::name)
                .toList();
    }

    private RestResponse retry(RestRequest request) {
        Json body = request.optionalJson();
        body.allowOnly("retry", "state");
        resolve(request).stream()
                .filter(index -> index.getManaged().hasPolicy())
                .forEach(index -> IndexPolicy.ifValid(index.getManaged().getPolicy())
                        .ifPresent(policy -> policy.authorize(index, request.access())));
        return update(request, _ -> true, managed -> {
            require(managed.hasPolicy(), "This index is not being managed.");
            require(managed.getFailed(), "This index is not in failed state.");
            ManagedIndex.Builder next = managed.toBuilder()
                    .clearFailed()
                    .clearRetries()
                    .setActionMillis(System.currentTimeMillis())
                    .setMessage("Pending retry of failed managed index");
            body.find("state").map(Json::asText).ifPresent(state -> {
                IndexPolicy.of(managed.getPolicy()).state(state);
                next.setState(state).setStateMillis(next.getActionMillis()).clearAction();
            });
            return next;
        });
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw SearchException.invalid(otherwise);
        }
    }

    private List<IndexMetadata> resolve(RestRequest request) {
        return IndexParameters.resolve(request.view(commands.state()), request, IndexParameters.OPEN_AND_CLOSED);
    }

    private RestResponse update(
            RestRequest request,
            Predicate<ManagedIndex> isIncluded,
            Function<ManagedIndex, ManagedIndex.Builder> edit) {
        List<IndexMetadata> selected = resolve(request).stream()
                .filter(index -> isIncluded.test(index.getManaged()))
                .toList();
        Map<IndexMetadata, String> failures = new LinkedHashMap<>();
        for (IndexMetadata index : selected) {
            try {
                indices.update(index, edit.andThen(next -> {
                    require(
                            !next.hasPolicy() || !ManagedIndices.isRestricted(commands.state(), index),
                            "Matches restricted index pattern");
                    return next;
                }));
            } catch (SearchException failure) {
                failures.put(index, failure.toFailure().getReason());
            }
        }
        return RestResponse.object(json -> {
            json.writeNumberProperty("updated_indices", selected.size() - failures.size())
                    .writeBooleanProperty("failures", !failures.isEmpty());
            JsonMembers.writeObjects(json, "failed_indices", failures, (index, reason) -> {
                json.writeStringProperty("index_name", index.getName());
                json.writeStringProperty("index_uuid", index.getUuid());
                json.writeStringProperty("reason", reason);
            });
        });
    }

    private RestResponse explain(RestRequest request) {
        request.optionalJson().allowOnly("explain");
        List<IndexMetadata> selected = ListParameters.select(
                request,
                resolve(request).stream()
                        .filter(index -> request.hasVariable("index")
                                || index.getManaged().hasPolicy())
                        .toList(),
                IndexMetadata::getName,
                Map.of(
                        "index",
                        Comparator.comparing(IndexMetadata::getName),
                        "policy_id",
                        Comparator.comparing(
                                index -> index.getManaged().getPolicy().getName())));
        boolean showsPolicy = request.get(SHOW_POLICY, false);
        return RestResponse.object(json -> {
            ListParameters.page(request, selected, Long.MAX_VALUE).forEach(index -> explain(index, showsPolicy, json));
            json.writeNumberProperty(
                    "total_managed_indices",
                    selected.stream()
                            .filter(index -> index.getManaged().hasPolicy())
                            .count());
        });
    }

    private static void explain(IndexMetadata index, boolean showsPolicy, JsonGenerator json) {
        ManagedIndex managed = index.getManaged();
        String name = managed.hasPolicy() ? managed.getPolicy().getName() : null;
        json.writeObjectPropertyStart(index.getName())
                .writeStringProperty("index.plugins.index_state_management.policy_id", name)
                .writeStringProperty("index.opendistro.index_state_management.policy_id", name);
        if (name == null) {
            json.writeNullProperty("enabled").writeEndObject();
            return;
        }
        PolicyProgress.write(index, managed, json);
        if (showsPolicy) {
            RawJson.write(json.writeName("policy"), managed.getPolicy().getDefinition());
        }
        json.writeEndObject();
    }
}
