package io.diagon.coordinator.api.alerting;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.notifications.Channels;
import io.diagon.dsl.ScriptParser;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.template.Template;
import io.diagon.protocol.script.Script;
import io.diagon.settings.ValueType;
import io.diagon.text.UpperCase;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A message that a trigger sends.
 *
 * @param throttleMillis the least time between two messages about an alert
 * @param changes those of an alert that send the message
 * @param isPerAlert false: one message tells about all alerts of a run
 * @param json as responses show it
 */
record TriggerAction(
        String id,
        String name,
        String channel,
        @Nullable Script subject,
        Script message,
        long throttleMillis,
        Set<Change> changes,
        boolean isPerAlert,
        Json json) {
    /** What a run does to an alert, by OpenSearch's names. */
    enum Change {
        NEW,
        DEDUPED,
        COMPLETED
    }

    static TriggerAction parse(Json json, Trigger.Kind kind) {
        json.allowOnly(
                "action",
                "id",
                "name",
                "destination_id",
                "subject_template",
                "message_template",
                "throttle_enabled",
                "throttle",
                "action_execution_policy",
                "notify_on");
        boolean isThrottled = json.flag("throttle_enabled", false);
        Json id = Monitor.idOf(json);
        Json shown = json.with("id", id).with("throttle_enabled", Json.of(isThrottled));
        for (String template : List.of("subject_template", "message_template")) {
            shown = shown.with(
                    template,
                    json.find(template)
                            .map(given -> Trigger.withLang(given, "mustache"))
                            .orElse(null));
        }
        // As in OpenSearch, only a trigger on buckets or documents has a policy.
        boolean isOnDocuments = kind == Trigger.Kind.DOCUMENT_LEVEL_TRIGGER;
        Json scope = isOnDocuments || kind == Trigger.Kind.BUCKET_LEVEL_TRIGGER
                ? json.at("action_execution_policy", "action_execution_scope")
                : Json.EMPTY_OBJECT;
        if (scope.isObject()) {
            scope.allowOnly("action_execution_scope", "per_alert", "per_execution");
        }
        return new TriggerAction(
                id.text(),
                json.required("name").asText(),
                Channels.reference(json.required("destination_id"), "destination_id"),
                json.find("subject_template").map(ScriptParser::template).orElse(null),
                ScriptParser.template(json.required("message_template")),
                isThrottled ? Monitor.amount(json.required("throttle"), "throttle", "value") : 0,
                changes(json, isOnDocuments ? Json.EMPTY_OBJECT : scope),
                scope.find("per_execution").isEmpty(),
                shown);
    }

    private static Set<Change> changes(Json action, Json scope) {
        Set<Change> changes = EnumSet.noneOf(Change.class);
        Optional<Json> states = action.find("notify_on");
        for (String state : states.map(Json::asTexts).orElse(List.of())) {
            changes.addAll(
                    ValueType.choice("ACTIVE", "COMPLETED")
                                    .parse(state, "notify_on")
                                    .equalsIgnoreCase("ACTIVE")
                            ? List.of(Change.NEW, Change.DEDUPED)
                            : List.of(Change.COMPLETED));
        }
        if (states.isPresent()) {
            return changes;
        }
        Json listed = scope.at("per_alert", "actionable_alerts");
        if (listed.isNull()) {
            return scope.find("per_execution").isPresent()
                    ? EnumSet.allOf(Change.class)
                    : EnumSet.of(Change.NEW, Change.DEDUPED);
        }
        listed.asTexts()
                .forEach(name -> changes.add(Change.valueOf(UpperCase.of(
                        ValueType.choice("NEW", "DEDUPED", "COMPLETED").parse(name, "actionable_alerts")))));
        return changes;
    }

    /** Fails if a template is malformed. Returns whether one shows {@code sample_documents}. */
    boolean showsDocuments(ClusterState state) {
        List<Template> templates = Stream.of(subject, message)
                .filter(Objects::nonNull)
                .map(script -> Monitor.at(
                        script.equals(message) ? "message_template" : "subject_template",
                        () -> Template.of(script, state)))
                .toList();
        return templates.stream()
                .anyMatch(template -> template.source().matches("(?s).*\\{\\{[^}]*sample_documents.*"));
    }
}
