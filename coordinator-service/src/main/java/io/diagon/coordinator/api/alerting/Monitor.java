package io.diagon.coordinator.api.alerting;

import com.google.common.hash.Hashing;
import io.diagon.coordinator.core.jobs.JobStates;
import io.diagon.coordinator.core.jobs.Schedule;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.Failure;
import io.diagon.settings.TimeValues;
import io.diagon.text.UpperCase;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The definition of a monitor, or of a workflow, which is a monitor on other monitors. Immutable.
 *
 * @param json as responses show it: with the defaults, and with ids for all triggers and actions
 */
record Monitor(
        String name, boolean isEnabled, long delayMillis, MonitorInput input, List<Trigger> triggers, Json json) {
    /** As in OpenSearch. */
    private static final int MAX_TRIGGERS = 10;

    private static final Map<String, ChronoUnit> UNITS = Map.of(
            "SECONDS",
            ChronoUnit.SECONDS,
            "MINUTES",
            ChronoUnit.MINUTES,
            "HOURS",
            ChronoUnit.HOURS,
            "DAYS",
            ChronoUnit.DAYS);

    /** OpenSearch sets these itself, or only stores them. So an exported monitor is accepted as it is. */
    private static final List<String> DESCRIPTIVE = List.of(
            "type",
            "schema_version",
            "enabled_time",
            "last_update_time",
            "user",
            "owner",
            "createdBy",
            "audit_delegate_monitor_alerts",
            "description",
            "ui_metadata",
            "data_sources",
            "delete_query_index_in_every_run",
            "should_create_single_alert_for_findings");

    /** Checks the structure. It compiles no script, and runs no query. */
    static Monitor parse(Json json) {
        json.without(DESCRIPTIVE)
                .allowOnly(
                        "monitor",
                        "name",
                        "monitor_type",
                        "workflow_type",
                        "enabled",
                        "schedule",
                        "delay",
                        "inputs",
                        "triggers");
        boolean isWorkflow = json.find("workflow_type").isPresent();
        String typeMember = isWorkflow ? "workflow_type" : "monitor_type";
        Json type = json.find(typeMember).orElse(Json.of("query_level_monitor"));
        Trigger.Kind kind =
                switch (type.asText()) {
                    case "query_level_monitor", "cluster_metrics_monitor" -> Trigger.Kind.QUERY_LEVEL_TRIGGER;
                    case "bucket_level_monitor" -> Trigger.Kind.BUCKET_LEVEL_TRIGGER;
                    case "doc_level_monitor" -> Trigger.Kind.DOCUMENT_LEVEL_TRIGGER;
                    case "composite" -> Trigger.Kind.CHAINED_ALERT_TRIGGER;
                    case "ppl_monitor" -> Trigger.Kind.PPL_TRIGGER;
                    default ->
                        throw type.error(
                                ErrorCode.UNSUPPORTED_OPERATION,
                                "[monitor_type] is not supported [" + type.asText() + "]");
                };
        if (isWorkflow != (kind == Trigger.Kind.CHAINED_ALERT_TRIGGER)) {
            throw type.invalid("only a workflow has the type [composite], and it has no other");
        }
        List<Json> inputs = json.required("inputs").asList();
        List<Json> given = json.find("triggers").map(Json::asList).orElse(List.of());
        if (inputs.size() != 1 || given.size() > MAX_TRIGGERS) {
            throw json.invalid("a monitor has one of [inputs], and at most [" + MAX_TRIGGERS + "] of [triggers]");
        }
        MonitorInput input = at("inputs[0]", () -> MonitorInput.parse(inputs.getFirst(), kind));
        List<Trigger> triggers = each("triggers", given, trigger -> Trigger.parse(trigger, kind));
        requireUnique("triggers", triggers.stream().map(Trigger::id), json);
        if (triggers.stream()
                        .flatMap(trigger -> trigger.actions().stream())
                        .map(TriggerAction::channel)
                        .distinct()
                        .count()
                > JobStates.MAX_CHANNELS) {
            throw json.invalid("a monitor may use [" + JobStates.MAX_CHANNELS + "] channels");
        }
        if (input instanceof DocumentInput && json.flag("should_create_single_alert_for_findings", false)) {
            throw json.error(
                    ErrorCode.UNSUPPORTED_OPERATION, "[should_create_single_alert_for_findings] is not supported");
        }
        boolean isEnabled = json.flag("enabled", true);
        Monitor monitor = new Monitor(
                json.required("name").asText(),
                isEnabled,
                millis(json, "delay"),
                input,
                triggers,
                json.with("type", Json.of(isWorkflow ? "workflow" : "monitor"))
                        .with(typeMember, type)
                        .with("enabled", Json.of(isEnabled))
                        .with(
                                "triggers",
                                Json.array(triggers.stream()
                                        .map(trigger -> trigger.json().under(kind.label()))
                                        .toList())));
        var _ = at("schedule", () -> monitor.schedule(""));
        return monitor;
    }

    boolean isWorkflow() {
        return input instanceof MonitorInput.Delegates;
    }

    /** A hash of the id spreads the monitors over their interval. */
    Schedule schedule(String id) {
        Json schedule = json.required("schedule");
        schedule.allowOnly("schedule", "period", "cron");
        if (schedule.members().size() != 1) {
            throw schedule.invalid("either [period] or [cron] is required");
        }
        if (schedule.find("cron").isPresent()) {
            return Schedule.parse(schedule);
        }
        long millis = amount(schedule.required("period"), "period", "interval");
        return Schedule.every(
                millis,
                Math.floorMod(Hashing.murmur3_128().hashUnencodedChars(id).asLong(), millis));
    }

    /** The milliseconds of an object with a positive number and a {@code unit}. */
    static long amount(Json json, String object, String number) {
        json.allowOnly(object, number, "unit");
        ChronoUnit unit = UNITS.get(UpperCase.of(json.required("unit").asText()));
        if (unit == null) {
            throw json.invalid("[" + object + ".unit] is one of " + new TreeSet<>(UNITS.keySet()));
        }
        int count = json.required(number).asIntAtLeast(1, "[" + object + "." + number + "] must be positive");
        return unit.getDuration().toMillis() * count;
    }

    /** A time value such as {@code 30s}; 0 if the member is missing. */
    static long millis(Json json, String member) {
        long millis = TimeValues.millis(json.textOr(member, "0s"), member);
        if (millis < 0 || millis > Duration.ofDays(365).toMillis()) {
            throw json.invalid("[" + member + "] must be between [0s] and [365d]");
        }
        return millis;
    }

    static void requireUnique(String member, Stream<String> ids, Json json) {
        if (!ids.allMatch(new HashSet<String>()::add)) {
            throw json.invalid("two of [" + member + "] have the same [id]");
        }
    }

    static Json idOf(Json json) {
        String id = json.textOr("id", "");
        return Json.of(id.isEmpty() ? UUID.randomUUID().toString() : id);
    }

    static <E, T> List<T> each(String member, List<E> elements, Function<E, T> work) {
        return IntStream.range(0, elements.size())
                .mapToObj(i -> at(member + "[" + i + "]", () -> work.apply(elements.get(i))))
                .toList();
    }

    /** Puts the place before the reason of an error with status 400. */
    static <T> T at(String place, Supplier<T> work) {
        try {
            return work.get();
        } catch (SearchException failure) {
            if (failure.code().status() != 400) {
                throw failure;
            }
            throw new SearchException(
                    failure.code(), place + ": " + reasonOf(failure), failure.line(), failure.column());
        }
    }

    /** With its causes, because the error of a script has its details there. */
    static String reasonOf(SearchException failure) {
        StringBuilder reason = new StringBuilder(failure.toFailure().getReason());
        for (Failure cause = failure.toFailure(); cause.hasCausedBy(); ) {
            cause = cause.getCausedBy();
            if (reason.indexOf(cause.getReason()) < 0) {
                reason.append(": ").append(cause.getReason());
            }
        }
        return reason.toString();
    }
}
