package io.diagon.coordinator.api.alerting;

import io.diagon.dsl.ScriptParser;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.script.Script;
import io.diagon.settings.ValueType;
import io.diagon.text.LowerCase;
import java.util.List;

/**
 * A condition of a monitor, and its actions.
 *
 * @param forMillis how long the condition must hold before an alert begins
 * @param json as responses show it, without the object that names its kind
 */
record Trigger(
        String id,
        String name,
        String severity,
        long forMillis,
        Condition condition,
        List<TriggerAction> actions,
        Json json) {
    enum Kind {
        QUERY_LEVEL_TRIGGER,
        BUCKET_LEVEL_TRIGGER,
        DOCUMENT_LEVEL_TRIGGER,
        CHAINED_ALERT_TRIGGER,
        PPL_TRIGGER;

        String label() {
            return LowerCase.of(name());
        }
    }

    sealed interface Condition permits OnResult, OnRowCount, OnRows, BucketCondition, OnQueries, OnMonitors {}

    /** It holds for a document, by the queries that match it. */
    record OnQueries(TermExpression expression) implements Condition {}

    /** It holds for a period, by the delegates that have a trigger which holds. */
    record OnMonitors(TermExpression expression) implements Condition {}

    /** A script on {@code ctx}. */
    record OnResult(Script script) implements Condition {}

    record OnRowCount(String operator, long count) implements Condition {
        boolean holds(long rows) {
            return (operator.contains("=") && !operator.equals("!=") && rows == count)
                    || ((operator.contains(">") || operator.equals("!=")) && rows > count)
                    || ((operator.contains("<") || operator.equals("!=")) && rows < count);
        }
    }

    /** It holds if the query has rows with this further command. */
    record OnRows(String where) implements Condition {}

    /** @param given may lack the object that names its kind, as before OpenSearch 1.1 */
    static Trigger parse(Json given, Kind kind) {
        if (given.find(kind.label()).isPresent() && given.find("actions").isPresent()) { // as in OpenSearch's manual
            return parse(
                    given.with("actions", null)
                            .with(kind.label(), given.at(kind.label()).with("actions", given.at("actions"))),
                    kind);
        }
        boolean isWrapped = given.asObject("trigger").size() == 1
                && given.members().keySet().iterator().next().endsWith("_trigger");
        if (isWrapped && given.find(kind.label()).isEmpty()) {
            throw given.invalid("this [monitor_type] needs a [" + kind.label() + "]");
        }
        Json json = isWrapped ? given.required(kind.label()) : given;
        if (kind == Kind.DOCUMENT_LEVEL_TRIGGER && json.find("for").isPresent()) {
            throw json.invalid("a trigger on documents has no [for]");
        }
        Json own = json.without(List.of("id", "name", "severity", "for", "actions"));
        Condition condition = kind == Kind.PPL_TRIGGER ? ofPpl(own) : ofScript(own, kind);
        List<TriggerAction> actions = Monitor.each(
                "actions",
                json.find("actions").map(Json::asList).orElse(List.of()),
                action -> TriggerAction.parse(action, kind));
        Monitor.requireUnique("actions", actions.stream().map(TriggerAction::id), json);
        Json id = Monitor.idOf(json);
        String severity = json.required("severity").asText();
        Json shown = json.with("id", id)
                .with("severity", Json.of(severity))
                .with(
                        "actions",
                        Json.array(actions.stream().map(TriggerAction::json).toList()));
        Json script = json.at("condition", "script");
        if (!script.isNull()) {
            shown = shown.with("condition", json.required("condition").with("script", withLang(script, "painless")));
        }
        return new Trigger(
                id.text(),
                json.required("name").asText(),
                severity,
                Monitor.millis(json, "for"),
                condition,
                actions,
                shown);
    }

    /** A script or a template as responses show it. */
    static Json withLang(Json script, String lang) {
        Json object = script.isObject() ? script : script.under("source");
        return object.find("id").isPresent() ? object : object.with("lang", Json.of(object.textOr("lang", lang)));
    }

    private static Condition ofScript(Json json, Kind kind) {
        // Dashboards sends the last two from its form, and OpenSearch gives them no meaning.
        json.allowOnly("trigger", "condition", "min_time_between_executions", "rolling_window_size");
        Json condition = json.required("condition");
        if (kind == Kind.BUCKET_LEVEL_TRIGGER) {
            return BucketCondition.parse(condition);
        }
        if (kind == Kind.DOCUMENT_LEVEL_TRIGGER) {
            return new OnQueries(TermExpression.parse(condition, TermExpression.QUERY));
        }
        if (kind == Kind.CHAINED_ALERT_TRIGGER) {
            return new OnMonitors(TermExpression.parse(condition, TermExpression.MONITOR));
        }
        condition.allowOnly("condition", "script");
        return new OnResult(ScriptParser.script(condition.required("script"), Script.Context.PROCESSOR_CONDITIONAL));
    }

    private static Condition ofPpl(Json json) {
        json.allowOnly("ppl_trigger", "type", "num_results_condition", "num_results_value", "custom_condition");
        if (ValueType.choice("number_of_results", "custom")
                .parse(json.required("type").asText(), "type")
                .equals("custom")) {
            String where = json.required("custom_condition").asText().strip();
            if (!where.regionMatches(true, 0, "where", 0, "where".length())) {
                throw json.invalid("[custom_condition] must begin with [where]");
            }
            return new OnRows(where);
        }
        return new OnRowCount(
                ValueType.choice(">", ">=", "<", "<=", "==", "!=")
                        .parse(json.required("num_results_condition").asText(), "num_results_condition"),
                json.required("num_results_value").asLong());
    }
}
