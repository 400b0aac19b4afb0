package io.diagon.coordinator.api.lifecycle;

import io.diagon.coordinator.api.lifecycle.IndexCondition.Measure;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.jobs.Schedule;
import io.diagon.coordinator.core.notifications.JobNotice;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.ManagedIndex;
import io.diagon.protocol.lifecycle.Policy;
import io.diagon.settings.PolicySettings;
import io.diagon.settings.TimeValues;
import io.diagon.settings.ValueType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A policy of index state management. An index does the actions of its state one after the other, and then takes the
 * first transition that is due.
 *
 * @param templates attach the policy to new indices
 */
public record IndexPolicy(String defaultState, Map<String, State> states, List<Template> templates) {
    private static final Map<String, Measure> CONDITIONS = Map.of(
            "min_index_age",
            Measure.INDEX_AGE,
            "min_rollover_age",
            Measure.ROLLOVER_AGE,
            "min_state_age",
            Measure.STATE_AGE,
            "min_doc_count",
            Measure.DOCUMENTS,
            "min_size",
            Measure.SIZE,
            "no_alias",
            Measure.NO_ALIAS);

    public record State(List<Step> actions, List<Transition> transitions) {
        boolean has(String action) {
            return actions.stream().anyMatch(step -> step.name.equals(action));
        }
    }

    /**
     * An action with its limits.
     *
     * @param timeoutMillis since the start of the action
     * @param backoff {@code exponential}, {@code linear} or {@code constant}
     */
    public record Step(
            String name,
            Json options,
            IndexAction action,
            long timeoutMillis,
            int retries,
            String backoff,
            long delayMillis) {
        /** Fails if the cluster settings forbid the action. */
        void requireAllowed(Map<String, String> settings) {
            if (!Wildcards.matchesAny(PolicySettings.ALLOWED_ACTIONS.in(settings), name)) {
                throw SearchException.invalid("the setting [allow_list] lacks the action [" + name + "]");
            }
            String repository = options.textOr("repository", "");
            if (name.equals("snapshot")
                    && Wildcards.matchesAny(PolicySettings.DENIED_REPOSITORIES.in(settings), repository)) {
                throw SearchException.invalid(
                        "the setting [snapshot.deny_list] has the repository [" + repository + "]");
            }
        }

        /** How long to wait after this number of failures. */
        long delayMillis(int failures) {
            return (long) (delayMillis
                    * switch (backoff) {
                        case "constant" -> 1.0;
                        case "linear" -> failures;
                        default -> Math.pow(2, failures - 1.0);
                    });
        }
    }

    /**
     * @param conditions at most one; none: the transition is due at once
     * @param schedule null: there is no cron condition
     */
    public record Transition(
            String state,
            List<IndexCondition> conditions,
            @Nullable Schedule schedule) {}

    public record Template(List<String> patterns, int priority) {
        /** A pattern after a minus excludes names. A name that begins with a dot needs a pattern that does so too. */
        boolean matches(String name) {
            return included()
                            .anyMatch(pattern -> Wildcards.matches(pattern, name)
                                    && (pattern.startsWith(".") || !name.startsWith(".")))
                    && patterns.stream()
                            .noneMatch(pattern ->
                                    pattern.startsWith("-") && Wildcards.matches(pattern.substring(1), name));
        }

        Stream<String> included() {
            return patterns.stream().filter(pattern -> !pattern.startsWith("-"));
        }
    }

    /** Parses the stored definition on every call. */
    public static IndexPolicy of(Policy policy) {
        return parse(Policies.definition(policy));
    }

    /** Empty for a policy with malformed conditions, which version 1.0 has stored. It must not stop the others. */
    static Optional<IndexPolicy> ifValid(Policy policy) {
        try {
            return Optional.of(of(policy));
        } catch (SearchException malformed) {
            return Optional.empty();
        }
    }

    /** A malformed policy keeps its indices away from the templates of other policies. */
    static List<Template> templatesOf(Policy policy) {
        return each(Policies.definition(policy), "ism_template", IndexPolicy::template);
    }

    /** The state of the index. That of a malformed policy does nothing. */
    static State stateOf(ManagedIndex managed) {
        return ifValid(managed.getPolicy())
                .map(policy -> policy.state(managed.getState()))
                .orElse(new State(List.of(), List.of()));
    }

    /** Also refuses the mistakes that delete an index too early. Stored policies may have them. */
    static IndexPolicy parseNew(Json policy) {
        IndexPolicy parsed = parse(policy);
        parsed.states.forEach((name, state) -> {
            int deletion = state.actions.stream().map(Step::name).toList().indexOf("delete");
            if (deletion >= 0 && (deletion < state.actions.size() - 1 || !state.transitions.isEmpty())) {
                throw policy.invalid("State=" + name + " must have no action or transition after a delete action");
            }
        });
        for (Json transition : policy.valuesAt("states.transitions")) {
            boolean isEmpty = transition
                    .find("conditions")
                    .filter(given -> given.members().isEmpty())
                    .isPresent();
            if (isEmpty || transition(transition).conditions.stream().anyMatch(IndexCondition::isZeroAmount)) {
                throw transition.invalid("[conditions] needs one condition, and a count or size above 0");
            }
        }
        return parsed;
    }

    /** The objects with a message: the actions {@code notification}, and the {@code error_notification}. */
    static List<Json> notices(Json policy) {
        return Stream.concat(
                        policy.valuesAt("states.actions.notification").stream(),
                        policy.find("error_notification").stream())
                .toList();
    }

    /** Whether a coordinator of version 1.0 would refuse a member of the policy. */
    static boolean needsVersion11(Json policy) {
        return Stream.of(
                                "transitions.conditions.no_alias",
                                "actions.rollover.prevent_empty_rollover",
                                "actions.rollover.any_of",
                                "actions.rollup",
                                "actions.transform")
                        .anyMatch(path -> !policy.valuesAt("states." + path).isEmpty())
                || policy.valuesAt("states.actions.allocation.wait_for").stream()
                        .anyMatch(Json::asBoolean);
    }

    /** Rejects unknown keys, and duplicate or undefined states. */
    public static IndexPolicy parse(Json policy) {
        policy.allowOnly(
                "policy",
                "description",
                "default_state",
                "states",
                "ism_template",
                "error_notification",
                "policy_id",
                "last_updated_time",
                "schema_version");
        policy.find("error_notification").ifPresent(JobNotice::parse);
        Map<String, State> states = new LinkedHashMap<>();
        for (Json state : policy.required("states").asList()) {
            state.allowOnly("state", "name", "actions", "transitions");
            if (states.put(
                            state.required("name").asText(),
                            new State(
                                    each(state, "actions", IndexPolicy::step),
                                    each(state, "transitions", IndexPolicy::transition)))
                    != null) {
                throw state.invalid("Policy cannot have duplicate state names");
            }
        }
        IndexPolicy parsed = new IndexPolicy(
                policy.required("default_state").asText(), states, each(policy, "ism_template", IndexPolicy::template));
        Stream.concat(
                        Stream.of(parsed.defaultState),
                        states.values().stream()
                                .flatMap(state -> state.transitions.stream())
                                .map(Transition::state))
                .forEach(parsed::state);
        return parsed;
    }

    /**
     * Fails unless the user may do all actions to the index. The policy runs without a user, so it must not lend the
     * rights of its author.
     */
    void authorize(IndexMetadata index, Access access) {
        states.values()
                .forEach(state ->
                        state.actions.forEach(step -> IndexActions.authorize(step.name, step.options, index, access)));
    }

    /** Whether an index of another policy could be deleted because it starts anew, or skips a snapshot or rollover. */
    boolean needsStateAfter(ManagedIndex managed) {
        State old = of(managed.getPolicy()).state(managed.getState());
        State same = states.get(managed.getState());
        return deletes()
                && (same == null
                        || Stream.of("snapshot", "rollover").anyMatch(action -> same.has(action) && !old.has(action)));
    }

    boolean deletes() {
        return states.values().stream().anyMatch(state -> state.has("delete"));
    }

    /** Fails with {@code ILLEGAL_ARGUMENT} if the policy has no such state. */
    public State state(String name) {
        State state = states.get(name);
        if (state == null) {
            throw SearchException.invalid("Policy has no state [" + name + "]");
        }
        return state;
    }

    private static <T> List<T> each(Json object, String member, Function<Json, T> parse) {
        return object.find(member).stream()
                .flatMap(list -> list.asList().stream())
                .map(parse)
                .toList();
    }

    private static Step step(Json step) {
        Map<String, Json> actions =
                step.with("timeout", null).with("retry", null).members();
        if (actions.size() != 1) {
            throw step.invalid("an element of [actions] has exactly one action " + actions.keySet());
        }
        String name = actions.keySet().iterator().next();
        Json retry = step.find("retry").orElse(Json.EMPTY_OBJECT);
        retry.allowOnly("retry", "count", "backoff", "delay");
        return new Step(
                name,
                step.required(name),
                IndexActions.parse(name, step.required(name)),
                step.find("timeout")
                        .map(time -> TimeValues.millis(time.asText(), "timeout"))
                        .orElse(Long.MAX_VALUE),
                retry.find("count").map(Json::asInt).orElse(3),
                ValueType.choice("exponential", "constant", "linear")
                        .parse(retry.textOr("backoff", "exponential"), "backoff"),
                TimeValues.millis(retry.textOr("delay", "1m"), "delay"));
    }

    private static Transition transition(Json transition) {
        transition.allowOnly("transition", "state_name", "conditions");
        Json conditions = transition.find("conditions").orElse(Json.EMPTY_OBJECT);
        if (conditions.members().size() > 1) {
            throw conditions.invalid("Cannot provide more than one Transition condition");
        }
        return new Transition(
                transition.required("state_name").asText(),
                IndexCondition.parse(conditions.with("cron", null), CONDITIONS),
                conditions.members().containsKey("cron") ? Schedule.parse(conditions.required("cron")) : null);
    }

    private static Template template(Json template) {
        template.allowOnly("ism_template", "index_patterns", "priority", "last_updated_time");
        return new Template(
                template.required("index_patterns").asTexts(),
                template.find("priority").map(Json::asInt).orElse(0));
    }
}
