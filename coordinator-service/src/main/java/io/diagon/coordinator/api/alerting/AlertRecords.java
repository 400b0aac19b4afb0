package io.diagon.coordinator.api.alerting;

import com.google.common.base.Joiner;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.jobs.Outbox;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.jobs.Alert;
import io.diagon.protocol.jobs.AlertOrBuilder;
import io.diagon.protocol.jobs.Delivery;
import io.diagon.protocol.jobs.MonitorProgressOrBuilder;
import io.diagon.script.runtime.JsonMaps;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An alert as JSON: for the index of alerts and its API, and for scripts and templates. */
final class AlertRecords {
    /** The member of a record with {@link Alert#getReader}. */
    static final String READER = "reader";

    private static final String HIDDEN = "only the user of the monitor sees the reason";

    private AlertRecords() {}

    /** Gives the alert its next version, and returns the record of that. */
    static Delivery next(String monitorId, MonitorProgressOrBuilder monitor, Alert.Builder alert) {
        alert.setVersion(alert.getVersion() + 1);
        Map<String, @Nullable Object> record = members(alert);
        Findings.OF_TEMPLATES.forEach(record::remove);
        record.put("monitor_id", monitorId);
        record.put("monitor_version", monitor.getMonitorVersion());
        record.put("monitor_name", monitor.getMonitorName());
        record.put(
                "monitor_user", Map.of("name", monitor.getUserName(), "backend_roles", monitor.getBackendRolesList()));
        if (monitor.getIsWorkflow()) {
            record.put("workflow_id", monitorId);
            record.put("workflow_name", monitor.getMonitorName());
        }
        record.put(READER, alert.getReader());
        return Delivery.newBuilder()
                .setKey(alert.getId() + ':' + alert.getVersion())
                .setChannel(Outbox.RECORDS)
                .setSubject(alert.getId())
                .setVersion(alert.getVersion())
                .setRecord(JsonMaps.write(record))
                .build();
    }

    private static Map<String, @Nullable Object> members(AlertOrBuilder alert) {
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        members.put("id", alert.getId());
        members.put("version", alert.getVersion());
        members.put("trigger_id", alert.getTriggerId());
        members.put("trigger_name", alert.getTriggerName());
        members.put("severity", alert.getSeverity());
        members.put("state", alert.getState().name());
        members.put(
                "error_message",
                alert.getState() == Alert.State.ERROR && alert.getFailuresCount() > 0
                        ? alert.getFailures(0).getMessage()
                        : null);
        members.put(
                "alert_history",
                alert.getFailuresList().stream()
                        .map(failure -> Map.of("timestamp", failure.getMillis(), "message", failure.getMessage()))
                        .toList());
        members.put(
                "action_execution_results",
                alert.getExecutionsMap().entrySet().stream()
                        .map(each -> Map.of(
                                "action_id",
                                each.getKey(),
                                "last_execution_time",
                                each.getValue().getMillis(),
                                "throttled_count",
                                each.getValue().getThrottled()))
                        .toList());
        members.put("start_time", alert.getStartMillis());
        members.put("last_notification_time", orNull(alert.getNotifiedMillis()));
        members.put("acknowledged_time", orNull(alert.getAcknowledgedMillis()));
        members.put("end_time", orNull(alert.getEndMillis()));
        if (!alert.getContent().isEmpty()) {
            members.put("agg_alert_content", JsonMaps.read(alert.getContent()));
        }
        if (!alert.getDocument().isEmpty()) {
            members.putAll(JsonMaps.readObject(alert.getDocument()));
        }
        return members;
    }

    private static @Nullable Long orNull(long millis) {
        return millis == 0 ? null : millis;
    }

    /** {@code ctx.alert}, or an element of {@code ctx.newAlerts}. It has nothing that another user has read. */
    static Map<String, @Nullable Object> variables(Alert alert, String reader) {
        Map<String, @Nullable Object> members = members(
                alert.getReader().equals(reader)
                        ? alert
                        : alert.toBuilder().clearContent().clearFailures());
        members.put("isAcknowledged", alert.getState() == Alert.State.ACKNOWLEDGED);
        if (members.get("agg_alert_content") instanceof Map<?, ?> content
                && content.get("bucket_keys") instanceof List<?> keys) {
            members.put("parent_bucket_path", content.get("parent_bucket_path"));
            members.put("bucket_keys", Joiner.on(',').join(keys));
        }
        return members;
    }

    /**
     * Buckets, findings and failures may quote documents. So only their reader, and the readers of all documents, get
     * them.
     */
    static Json shownTo(Access access, Json record) {
        Json shown = record.with(READER, null);
        if (access.maySeeResultsOf(record.textOr(READER, ""))) {
            return shown;
        }
        return shown.without(List.of("agg_alert_content", "related_doc_ids"))
                .with("alert_history", Json.array(List.of()))
                .with(
                        "error_message",
                        shown.at("error_message").isNull() ? shown.at("error_message") : Json.of(HIDDEN));
    }
}
